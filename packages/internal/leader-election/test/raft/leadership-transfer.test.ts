/** A leadership transfer over real sockets: what holds when it has completed. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { RaftConfig } from '@k8sop/leader-election';
import { configurationOf } from '@k8sop/raft-core';
import { describe, expect, it, vi } from 'vitest';
import { KvStateMachine } from '../../src/raft/node/kv-state-machine.ts';
import { RaftNode, type RaftNodePorts } from '../../src/raft/node/raft-node.ts';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';

const bounds = { timeout: 20_000, interval: 5 };

type Ports = Partial<RaftNodePorts>;

/** Three voters. */
class Nodes implements AsyncDisposable {
  readonly nodes: readonly RaftNode[];

  private constructor(nodes: readonly RaftNode[]) {
    this.nodes = nodes;
  }

  static async start(portsOf: (id: number) => Ports = () => ({})): Promise<Nodes> {
    const peers = Object.fromEntries((await freePorts(3)).map((port, ordinal) => [ordinal, `127.0.0.1:${port}`]));
    const nodes = await Promise.all([0, 1, 2].map((ordinal) => openNode(ordinal, peers, portsOf(ordinal + 1))));
    const members = nodes.map(({ storage: { id, identity } }) => ({ id, uuid: identity.uuid }));
    const bootstrap = { clusterId: 'group', generation: 1, configuration: configurationOf(members) };
    await Promise.all(nodes.map((node) => node.start(bootstrap)));
    return new Nodes(nodes);
  }

  /** The node that holds a lease. */
  async leader(): Promise<RaftNode> {
    return await vi.waitUntil(() => this.nodes.find((node) => node.driver.status().leaseUntilMs > 0), bounds);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node[Symbol.asyncDispose]()));
  }
}

async function openNode(ordinal: number, peers: Readonly<Record<number, string>>, ports: Ports): Promise<RaftNode> {
  const settings = new RaftConfig('group')
    .nodeId(ordinal)
    .peers(peers)
    .host('127.0.0.1')
    .electionTimeout('1s') // a transfer gives up after four of these, and the nodes share one event loop
    .namespace('default')
    .settings();
  return await RaftNode.open(settings, {
    stateMachine: new KvStateMachine(),
    leadership: { lease: () => {}, revoke: () => {} },
    problem: () => {},
    failed: () => {},
    record: async () => undefined,
    ...ports,
  });
}

describe('a leadership transfer', () => {
  it("completes only when the new leader has committed an entry, for which it needs the old leader's responses", async () => {
    await using group = await Nodes.start();
    const leader = await group.leader();
    const before = leader.driver.status();

    expect(await leader.transferLeadership({ work: 'over' })).toBe(true);

    const { role, term, lastTerm, commit } = leader.driver.status();
    expect({ role, lastTerm }).toEqual({ role: 'follower', lastTerm: term });
    expect(commit).toBeGreaterThan(before.lastIndex);
    expect(term).toBeGreaterThan(before.term);
  }, 60_000);
});

/**
 * Scales three voters down to one. Of two voters, the leader demotes the other; it is told to stop `turns` turns of the event loop
 * after it has recorded that plan, or before that if `turns` is negative.
 */
async function scaleDownDuringDemotion(turns: number): Promise<{ voters: number[]; survivor: number }> {
  const planned = Promise.withResolvers<number>();
  await using group = await Nodes.start((id) => ({
    record: async ({ pendingVoters }) => {
      if (pendingVoters?.length !== 1) return undefined;
      planned.resolve(id);
      for (let turn = turns; turn < 0; turn++) await nextTurn();
      return undefined;
    },
  }));
  const { signal } = new AbortController();
  const first = await group.leader();
  const third = group.nodes.find((node) => node !== first)!;
  const left = third.leave(signal); // not awaited yet: the demotion may be over before this node learns that it has left
  const id = await planned.promise;
  const leader = group.nodes[id - 1]!;
  const survivor = group.nodes.find((node) => node !== leader && node !== third)!;
  for (let turn = 0; turn < turns; turn++) await nextTurn();

  const departure = leader.depart({ storage: 'memory', work: 'over', signal });
  expect(await departure.finish()).toEqual({ transferred: true, left: true });
  await left;
  await leader[Symbol.asyncDispose]();

  await vi.waitUntil(() => survivor.driver.status().leaseUntilMs > 0, bounds);
  const status = survivor.driver.status();
  return { voters: status.configuration.voters.map((voter) => voter.id), survivor: status.id };
}

describe('a leader that stops permanently while it demotes the only other voter', { timeout: 60_000 }, () => {
  it.each([-8, -1, 0, 1, 2, 4, 8, 16])('leaves that member as the voter: %i turns later', async (turns) => {
    const { voters, survivor } = await scaleDownDuringDemotion(turns);
    expect(voters).toEqual([survivor]);
  });
});
