/** A leadership transfer over real sockets: what holds when it has completed. */
import { configurationOf } from '@k8sop/raft-core';
import { RaftConfig } from '@k8sop/operator';
import { describe, expect, it, vi } from 'vitest';
import { KvStateMachine } from '../../src/leader-election/raft/raft-thread/kv-state-machine.ts';
import { RaftNode } from '../../src/leader-election/raft/raft-thread/raft-node.ts';
import { freePorts } from '../../../raft-grpc/test/free-ports.ts';

const bounds = { timeout: 20_000, interval: 5 };

/** Three voters, and the terms whose leadership was revoked. */
class Nodes implements AsyncDisposable {
  readonly nodes: readonly RaftNode[];
  readonly revoked: readonly number[];

  private constructor(nodes: readonly RaftNode[], revoked: readonly number[]) {
    this.nodes = nodes;
    this.revoked = revoked;
  }

  static async start(): Promise<Nodes> {
    const peers = Object.fromEntries((await freePorts(3)).map((port, ordinal) => [ordinal, `127.0.0.1:${port}`]));
    const revoked: number[] = [];
    const nodes = await Promise.all([0, 1, 2].map((ordinal) => openNode(ordinal, peers, (term) => revoked.push(term))));
    const members = nodes.map(({ storage: { id, identity } }) => ({ id, uuid: identity.uuid }));
    const bootstrap = { clusterId: 'group', generation: 1, configuration: configurationOf(members) };
    await Promise.all(nodes.map((node) => node.start(bootstrap)));
    return new Nodes(nodes, revoked);
  }

  /** The node that holds a lease. */
  async leader(): Promise<RaftNode> {
    return await vi.waitUntil(() => this.nodes.find((node) => node.driver.status().leaseUntilMs > 0), bounds);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node[Symbol.asyncDispose]()));
  }
}

async function openNode(
  ordinal: number,
  peers: Readonly<Record<number, string>>,
  revoke: (term: number) => void,
): Promise<RaftNode> {
  const settings = new RaftConfig('group')
    .nodeId(ordinal)
    .peers(peers)
    .host('127.0.0.1')
    .namespace('default')
    .settings();
  return await RaftNode.open(settings, {
    stateMachine: new KvStateMachine(),
    leadership: { lease: () => {}, revoke },
    problem: () => {},
    failed: () => {},
    record: async () => undefined,
  });
}

describe('a leadership transfer', () => {
  it("completes only when the new leader has committed an entry, for which it needs the old leader's responses", async () => {
    await using group = await Nodes.start();
    const leader = await group.leader();
    const before = leader.driver.status();

    expect(await leader.transferLeadership({ work: 'over' })).toBe(true);

    const { role, term, lastTerm, lastIndex, commit } = leader.driver.status();
    expect({ role, lastTerm, commit }).toEqual({ role: 'follower', lastTerm: term, commit: lastIndex });
    expect(term).toBeGreaterThan(before.term);
  }, 60_000);
});
