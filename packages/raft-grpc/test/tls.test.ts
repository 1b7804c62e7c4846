/** Peer authentication over real TLS: a certificate identifies a node, and certificates rotate under traffic. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import type { NodeId } from '@k8sop/raft-core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { TlsConfig, type TlsFiles } from '../src/tls-config.ts';
import { Authority, writeNode } from './certificates.ts';
import { holdTimers } from './held-timers.ts';
import { type AddressBook, linked, signal, TestNode } from './node.ts';

const directory = mkdtempSync(join(tmpdir(), 'k8sop-tls-'));
const peerName = (id: NodeId): string => `op-${id - 1}.op.prod.svc.cluster.local`;
let ours: Authority;
let theirs: Authority;

beforeAll(async () => {
  ours = await Authority.create('ours');
  theirs = await Authority.create('theirs');
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

let count = 0;
function filesFor(id: NodeId, change: Partial<Parameters<typeof writeNode>[1]> = {}): Promise<TlsFiles> {
  count += 1;
  return writeNode(join(directory, `node-${count}`), {
    signer: ours,
    trusts: [ours],
    dnsName: peerName(id),
    ...change,
  });
}

async function secured(id: NodeId, book: AddressBook, files: TlsFiles, reloadMs = 60_000): Promise<TestNode> {
  return await TestNode.start(id, book, { tls: TlsConfig.mtls(files, { reloadMs }), peerName });
}

describe('mutual TLS', () => {
  it('connects nodes whose certificates carry their stable names', async () => {
    const book: AddressBook = new Map();
    await using a = await secured(1, book, await filesFor(1));
    await using b = await secured(2, book, await filesFor(2));
    await linked(a, b);
    expect(b.connected[0]).toMatchObject({ id: 1 });
    expect(await a.transport.identify(2, { signal })).toMatchObject({ term: 3 });
  });

  it('keeps the connection of a peer, and closes one that sends no hello', async () => {
    const tenSecondsPass = holdTimers(10_000);
    const book: AddressBook = new Map();
    const files = await filesFor(1);
    await using a = await secured(1, book, files);
    await using b = await secured(2, book, await filesFor(2));
    await linked(a, b);
    const [cert, key, ca] = [files.certFile, files.keyFile, files.caFile].map((file) => readFileSync(file));
    const options = { cert, key, ca, servername: peerName(2), ALPNProtocols: ['h2'] };
    const silent = connect({ host: '127.0.0.1', port: book.get(2) as number, ...options });
    silent.resume();
    await once(silent, 'data'); // it was accepted
    tenSecondsPass();
    await once(silent, 'close');
    vi.restoreAllMocks();
    a.transport.send([{ type: 'goodbye', from: 1, to: 2, term: 1 }]);
    await b.until(() => b.received.length > 0);
    expect(b.unreachable).toEqual([]);
  });

  it('rejects a node that claims an id which its certificate does not name', async () => {
    const book: AddressBook = new Map();
    await using a = await secured(1, book, await filesFor(3)); // node 3's certificate
    await using b = await secured(2, book, await filesFor(2));
    a.transport.setPeers([2]);
    await b.until(() => b.problems.length > 0);
    expect(b.problems[0]).toContain('node 1 must present a certificate for op-0.op');
    expect(b.received).toEqual([]);
  });

  it('does not talk to a server of another name, so a stolen address is of no use', async () => {
    const book: AddressBook = new Map();
    await using a = await secured(1, book, await filesFor(1));
    await using b = await secured(2, book, await filesFor(3));
    a.transport.setPeers([2]);
    await a.until(() => a.problems.length > 0);
    expect(b.received).toEqual([]);
    expect(a.problems[0]).toBe(
      'node 2 presents a certificate for DNS:op-2.op.prod.svc.cluster.local: issue one for op-1.op.prod.svc.cluster.local',
    );
  });

  it('rejects certificates of another CA, on both sides', async () => {
    const book: AddressBook = new Map();
    await using a = await secured(1, book, await filesFor(1, { signer: theirs, trusts: [theirs] }));
    await using b = await secured(2, book, await filesFor(2));
    a.transport.setPeers([2]);
    b.transport.setPeers([1]);
    await Promise.all([a.until(() => a.problems.length > 0), b.until(() => b.problems.length > 0)]);
    expect([a.received, b.received]).toEqual([[], []]);
    expect(a.problems[0]).toMatch(/node 2 presents a certificate from an untrusted CA: add its CA/);
    expect(b.problems[0]).toMatch(/node 1 presents a certificate from an untrusted CA: add its CA/);
    await expect(a.transport.identify(2, { signal })).rejects.toMatchObject({ code: 'RAFT_PEER_UNTRUSTED' });
  });

  it('rejects a client of another CA and one without TLS, and reports their addresses', async () => {
    const book: AddressBook = new Map();
    await using a = await secured(1, book, await filesFor(1));
    const stranger = await filesFor(2, { signer: theirs, trusts: [ours] });
    await using b = await secured(2, book, stranger);
    b.transport.setPeers([1]);
    await a.until(() => a.problems.length > 0);
    expect(a.problems[0]).toMatch(/^the client at 127\.0\.0\.1 presents a certificate from an untrusted CA/);
    await using plain = await TestNode.start(3, book);
    plain.transport.setPeers([1]);
    await a.until(() => a.problems.length > 1);
    expect(a.problems[1]).toMatch(
      /^the client at 127\.0\.0\.1 uses plaintext and this node uses TLS: configure the same/,
    );
    expect([a.received, a.connected]).toEqual([[], []]);
  });

  it('rejects a certificate that expires while its node runs, and both sides report it', async () => {
    const book: AddressBook = new Map();
    const expired = await filesFor(1, { validForMs: -60_000 });
    const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() - 3_600_000); // it has an hour left
    await using a = await secured(1, book, expired, 20);
    clock.mockRestore();
    await using b = await secured(2, book, await filesFor(2));
    await a.until(() => a.problems.length > 0);
    expect(a.problems[0]).toMatch(/tls certFile \S+ expired on .*; renew it/);
    a.transport.setPeers([2]);
    await b.until(() => b.problems.length > 0);
    b.transport.setPeers([1]);
    await b.until(() => b.problems.length > 1);
    expect(b.problems).toEqual([
      'the client at 127.0.0.1 presents a certificate that has expired: renew it there',
      'node 1 presents a certificate that has expired: renew it there',
    ]);
    expect(b.received).toEqual([]);
  });

  it('reconnects to a peer that has not read the new CA yet', async () => {
    const book: AddressBook = new Map();
    const files = await filesFor(1);
    await using a = await secured(1, book, files, 20);
    await using b = await secured(2, book, await filesFor(2));
    await linked(a, b);
    const before = b.connected.length;
    await writeNode(join(files.certFile, '..'), { signer: theirs, trusts: [theirs], dnsName: peerName(1) });
    await b.until(() => b.connected.length > before);
    await linked(b, a);
    expect([...a.problems, ...b.problems]).toEqual([]);
  });

  it('rotates to a new certificate and a new CA while messages flow, without losing the peer', async () => {
    const book: AddressBook = new Map();
    const [filesA, filesB] = [await filesFor(1), await filesFor(2)];
    await using a = await secured(1, book, filesA, 20);
    await using b = await secured(2, book, filesB, 20);
    await linked(a, b);
    // as in a rotation: first all trust both, then all get a certificate of the new one
    for (const [id, files] of [
      [1, filesA],
      [2, filesB],
    ] as const) {
      await writeNode(join(files.certFile, '..'), { signer: theirs, trusts: [ours, theirs], dnsName: peerName(id) });
    }
    const before = b.connected.length;
    await b.until(() => b.connected.length > before); // the renewed connection sent its hello
    await linked(a, b);
    expect(a.unreachable).toEqual([]);
  });
});

describe('server-only TLS', () => {
  const oneSided = async (id: NodeId, book: AddressBook, files: TlsFiles): Promise<TestNode> =>
    await TestNode.start(id, book, { tls: TlsConfig.tls(files, { reloadMs: 60_000 }), peerName });

  it('connects nodes without requesting a client certificate', async () => {
    const book: AddressBook = new Map();
    await using a = await oneSided(1, book, await filesFor(3)); // its certificate names another node
    await using b = await oneSided(2, book, await filesFor(2));
    await linked(a, b);
    expect(b.connected[0]).toMatchObject({ id: 1 });
    expect(b.problems).toEqual([]);
  });

  it.each([
    { who: 'of another name', files: () => filesFor(3), says: 'node 2 presents a certificate for DNS:op-2.op' },
    {
      who: 'of another authority',
      files: () => filesFor(2, { signer: theirs }),
      says: 'node 2 presents a certificate from an untrusted CA',
    },
  ])('does not talk to a server $who', async ({ files, says }) => {
    const book: AddressBook = new Map();
    await using a = await oneSided(1, book, await filesFor(1));
    await using b = await oneSided(2, book, await files());
    a.transport.setPeers([2]);
    await a.until(() => a.problems.length > 0);
    expect(a.problems[0]).toContain(says);
    expect(b.received).toEqual([]);
  });

  it('rejects a plaintext client', async () => {
    const book: AddressBook = new Map();
    await using a = await oneSided(1, book, await filesFor(1));
    await using plain = await TestNode.start(3, book);
    plain.transport.setPeers([1]);
    await a.until(() => a.problems.length > 0);
    expect(a.problems[0]).toMatch(/uses plaintext and this node uses TLS: configure the same TLS mode on every node/);
    expect(a.connected).toEqual([]);
  });
});

describe('certificate files', () => {
  it.each([
    {
      why: 'missing',
      change: async (files: TlsFiles) => rmSync(files.keyFile),
      says: /keyFile .* cannot be read \(ENOENT\)/,
    },
    {
      why: 'garbage',
      change: async (files: TlsFiles) => writeFileSync(files.certFile, 'x'),
      says: /certFile .* holds no PEM certificate/,
    },
    {
      why: 'another key',
      change: async (files: TlsFiles) => {
        const other = await filesFor(2);
        writeFileSync(files.keyFile, readFileSync(other.keyFile));
      },
      says: /keyFile .* is not the private key/,
    },
  ])('that are $why are named, without their content', async ({ change, says }) => {
    const files = await filesFor(1);
    await change(files);
    await expect(secured(1, new Map(), files)).rejects.toThrow(says);
  });

  it('that are expired are named with their date', async () => {
    const files = await filesFor(1, { validForMs: -60_000 });
    await expect(secured(1, new Map(), files)).rejects.toThrow(/certFile .* expired on .*; renew it/);
  });

  it('that become invalid while in use are reported, and the last good ones stay', async () => {
    const book: AddressBook = new Map();
    const files = await filesFor(1);
    await using a = await secured(1, book, files, 20);
    writeFileSync(files.certFile, 'broken');
    await a.until(() => a.problems.length > 0);
    await using b = await secured(2, book, await filesFor(2));
    await linked(a, b);
    expect(a.problems[0]).toContain('holds no PEM certificate');
  });
});
