/** Which open connections a rotation of the CA closes, among three nodes over real TLS. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodeId } from '@k8sop/raft-core';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TlsConfig } from '../src/tls-config.ts';
import { Authority, writeNode } from './certificates.ts';
import { type AddressBook, TestNode } from './node.ts';

const ids = [1, 2, 3];
const peerName = (id: NodeId): string => `op-${id - 1}.op.prod.svc.cluster.local`;
let old: Authority;
let next: Authority;

beforeAll(async () => {
  old = await Authority.create('old');
  next = await Authority.create('next');
});

interface Mesh {
  readonly node: (id: NodeId) => TestNode;
  /** Takes these nodes through the three steps to the next CA. Those in `serverOnly` get a certificate that cannot open a connection. */
  readonly rotate: (rotating: readonly NodeId[], serverOnly?: readonly NodeId[]) => Promise<void>;
  /** Resolves once a message has arrived over the connection that is open. */
  readonly delivers: (from: NodeId, to: NodeId) => Promise<void>;
}

/** Three nodes of the old CA, each connected to the others. */
async function openMesh(): Promise<Mesh> {
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-dropped-ca-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const write = (id: NodeId, signer: Authority, trusts: readonly Authority[], isServerOnly = false) =>
    writeNode(join(directory, `${id}`), { signer, trusts, dnsName: peerName(id), isServerOnly });
  const book: AddressBook = new Map();
  const nodes: TestNode[] = [];
  const loads: NodeId[] = [];
  for (const id of ids) {
    const tls = TlsConfig.mtls(await write(id, old, [old]), { reloadMs: 20 });
    const options = { tls, peerName, connectTimeoutMs: 30_000, onCertificates: () => void loads.push(id) };
    const started = await TestNode.start(id, book, options);
    nodes.push(started);
    onTestFinished(() => started[Symbol.asyncDispose]());
  }
  const node = (id: NodeId): TestNode => nodes[id - 1] as TestNode;
  let term = 0;
  const delivers = async (from: NodeId, to: NodeId): Promise<void> => {
    const own = ++term;
    const sendAndLook = (): boolean => {
      node(from).transport.send([{ type: 'goodbye', from, to, term: own }]);
      return node(to).received.some(({ message }) => message.term === own);
    };
    await expect.poll(sendAndLook, { interval: 10 }).toBe(true);
  };
  const othersOf = (id: NodeId): NodeId[] => ids.filter((other) => other !== id);
  for (const id of ids) node(id).transport.setPeers(othersOf(id));
  for (const id of ids) for (const other of othersOf(id)) await delivers(id, other);

  const rotate = async (rotating: readonly NodeId[], serverOnly: readonly NodeId[] = []): Promise<void> => {
    for (const [signer, ...trusts] of [
      [old, old, next],
      [next, old, next],
      [next, next],
    ] as const) {
      loads.length = 0;
      for (const id of rotating) await write(id, signer, trusts, signer === next && serverOnly.includes(id));
      await expect.poll(() => loads.toSorted((a, b) => a - b)).toEqual(rotating);
    }
  };
  return { node, rotate, delivers };
}

const lostBy = ({ unreachable }: TestNode): NodeId[] =>
  [...new Set(unreachable.map(({ id }) => id))].toSorted((a, b) => a - b);

describe('a CA that is dropped', () => {
  it('by most nodes loses its connections in both directions, and the others stay connected', async () => {
    const { node, rotate, delivers } = await openMesh();
    await rotate([1, 2]);
    await expect.poll(() => ids.map((id) => lostBy(node(id)))).toEqual([[3], [3], [1, 2]]);
    await delivers(1, 2);
    await delivers(2, 1);
  });

  it('by one node keeps its connections, because the new certificates may be faulty', async () => {
    const { node, rotate, delivers } = await openMesh();
    await rotate([1]);
    await node(1).until(() => node(1).problems.some((problem) => problem.includes('new certificates do not work')));
    for (const other of [2, 3]) await Promise.all([delivers(1, other), delivers(other, 1)]);
    expect(ids.map((id) => lostBy(node(id)))).toEqual([[], [], []]);
  });

  it('keeps the connections of a majority that cannot open new ones', async () => {
    const { node, rotate, delivers } = await openMesh();
    await rotate(ids, [2, 3]);
    await node(2).until(() => node(2).problems.some((problem) => problem.includes('new certificates do not work')));
    expect(ids.map((id) => lostBy(node(id)))).toEqual([[], [], []]);
    for (const other of [2, 3]) await delivers(other, 1);
  });

  it('by all nodes disconnects none of them', async () => {
    const { node, rotate, delivers } = await openMesh();
    await rotate(ids);
    for (const other of [2, 3]) await Promise.all([delivers(1, other), delivers(other, 1)]);
    expect(ids.map((id) => lostBy(node(id)))).toEqual([[], [], []]);
  });
});
