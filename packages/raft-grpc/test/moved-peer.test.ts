/**
 * A peer that restarted at another address is reached there immediately, though discovery names the former one for much
 * longer.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { PeerDiscovery } from '@k8sop/raft-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NodeAddress } from '../src/peer-addresses.ts';
import { freePorts } from './free-ports.ts';
import { type AddressBook, linked, TestNode } from './node.ts';

const hourMs = 3_600_000;
const patient = { connectTimeoutMs: hourMs, reconnectMinMs: hourMs, reconnectMaxMs: hourMs };
const local = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
/** IPv6 where the machine has it. */
const hosts = ['127.0.0.3', ...local.filter((address) => address === '::1')];

/** The peer's former address: it accepts connections and never responds. */
let former: Server;
let formerPort = 0;

/** On Linux, loopback has all of 127.0.0.0/8. On macOS it has only 127.0.0.1. */
const hasWholeLoopback = await new Promise<boolean>((resolve) => {
  const server = createServer().once('error', () => resolve(false));
  server.listen(0, '127.0.0.2', () => server.close(() => resolve(true)));
});

/** Knows where node 1 is, and where all others were. */
function laggingDiscovery(book: AddressBook): PeerDiscovery {
  return {
    resolve: async (id) =>
      id === 1 ? { host: '127.0.0.1', port: book.get(1) ?? 0 } : { host: '127.0.0.2', port: formerPort },
    refresh: () => {},
    async *changes() {},
  };
}

/** Knows where node 1 is, and has cached that the others do not exist. */
function negativeCache(book: AddressBook): PeerDiscovery {
  const lagging = laggingDiscovery(book);
  return { ...lagging, resolve: async (id, wait) => (id === 1 ? lagging.resolve(id, wait) : undefined) };
}

function dialled(): Promise<unknown> {
  return once(former, 'connection');
}

describe.runIf(hasWholeLoopback)('a peer at another address (needs 127.0.0.2 to 127.0.0.4 on loopback)', () => {
  beforeAll(async () => {
    former = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.2');
    await once(former, 'listening');
    formerPort = (former.address() as { port: number }).port;
  });
  afterAll(() => void former.close());

  it.each(hosts)('reaches a peer that moved to %s', async (host) => {
    const book: AddressBook = new Map();
    const options = { discovery: laggingDiscovery(book), ...patient };
    await using a = await TestNode.start(1, book, options);
    const waits = dialled();
    a.transport.setPeers([2]);
    await waits;

    await using b = await TestNode.start(2, book, { ...options, host });
    b.transport.setPeers([1]);
    await linked(a, b);
    expect(a.unreachable).toEqual([]);
  });

  it('reaches a peer that moved at the address that a third node advertises', async () => {
    const book: AddressBook = new Map();
    const options = { discovery: laggingDiscovery(book), ...patient };
    await using a = await TestNode.start(1, book, options);
    await using b = await TestNode.start(2, book, { ...options, host: '127.0.0.3' });
    b.transport.setPeers([1]);
    await linked(b, a);

    await using c = await TestNode.start(3, book, { ...options, host: '127.0.0.4' });
    const waits = dialled();
    c.transport.setPeers([2]);
    await waits;
    c.transport.setPeers([1, 2]);
    await c.until(() => c.connected.some(({ id }) => id === 1));
    await linked(c, b);
    expect(c.unreachable).toEqual([]);
  });

  it('reaches a node that asked to join at its advertised address', async () => {
    const book: AddressBook = new Map();
    const options = { discovery: laggingDiscovery(book), ...patient };
    await using a = await TestNode.start(1, book, options);
    await using b = await TestNode.start(2, book, { ...options, host: '127.0.0.3' });
    a.joinAnswer = { type: 'joined', clusterId: 'c', generation: 1 };
    await b.transport.join(
      1,
      { clusterId: 'c', member: { id: 2, uuid: 'uuid-2' } },
      { signal: AbortSignal.timeout(5_000) },
    );
    await linked(a, b);
    expect(a.unreachable).toEqual([]);
  });

  it('reaches a peer that called Identify, and advertises its address to a third node, while DNS has no record of it', async () => {
    const book: AddressBook = new Map();
    const discovery = negativeCache(book);
    const wait = { signal: AbortSignal.timeout(20_000) };
    await using a = await TestNode.start(1, book, { discovery });
    await using b = await TestNode.start(2, book, { discovery, host: '127.0.0.3' });
    await using c = await TestNode.start(3, book, { discovery, host: '127.0.0.4' });
    await expect(a.transport.identify(2, wait)).rejects.toMatchObject({ code: 'RAFT_PEER_UNREACHABLE' });
    await b.transport.identify(1, wait);
    await c.transport.identify(1, wait);
    expect((await a.transport.identify(2, wait)).hello.id).toBe(2);
    expect((await c.transport.identify(2, wait)).hello.id).toBe(2);
  });

  it('keeps the working address of a peer when another process calls Identify with its id', async () => {
    const book: AddressBook = new Map();
    let known: readonly NodeAddress[] = [];
    await using a = await TestNode.start(1, book, { onAddresses: (addresses) => (known = addresses) });
    await using b = await TestNode.start(2, book, { host: '127.0.0.3' });
    b.transport.setPeers([1]);
    await linked(b, a);
    await using twin = await TestNode.start(2, new Map(book), { host: '127.0.0.4' });
    await twin.transport.identify(1, { signal: AbortSignal.timeout(20_000) });
    expect(known).toMatchObject([{ id: 2, host: '127.0.0.3' }]);
  });

  it('after its own restart, reaches a peer at the cached address', async () => {
    const book: AddressBook = new Map();
    const options = { discovery: laggingDiscovery(book), ...patient };
    let remembered: readonly NodeAddress[] = [];
    await using b = await TestNode.start(2, book, { ...options, host: '127.0.0.3' });
    {
      await using a = await TestNode.start(1, book, { ...options, onAddresses: (known) => (remembered = known) });
      b.transport.setPeers([1]);
      await linked(b, a);
    }
    await using a = await TestNode.start(1, book, { ...options, knownAddresses: remembered });
    a.transport.setPeers([2]);
    await linked(a, b);
    expect(a.unreachable).toEqual([]);
  });
});

it('never dials its own address, although that is cached for a peer', async () => {
  const book: AddressBook = new Map();
  const [port = 0] = await freePorts(1);
  await using b = await TestNode.start(2, book);
  await using a = await TestNode.start(1, book, { port, knownAddresses: [{ id: 2, host: '127.0.0.1', port }] });
  await linked(a, b);
  expect(a.problems).toEqual([]);
});

it.each([
  { what: 'an invalid port', odd: { port: -1 } },
  { what: 'an invalid node id', odd: { id: -1 } },
  { what: 'a host that fits no frame', odd: { host: 'x'.repeat(5_000_000) } },
])('connects although its cached addresses contain $what', async ({ odd }) => {
  const book: AddressBook = new Map();
  const knownAddresses = [{ id: 9, host: '127.0.0.9', port: 8080, ...odd }];
  await using a = await TestNode.start(1, book, { knownAddresses });
  await using b = await TestNode.start(2, book);
  a.transport.setPeers([b.id]);
  await expect.poll(() => a.connected).toMatchObject([{ id: b.id }]);
});
