/** Membership changes by joining, leaving and scaling. A member is never removed for being unreachable. */
import type { RaftConfig } from '@k8sop/leader-election';
import { describe, expect, it, vi } from 'vitest';
import { NodeGroup } from './node-group.ts';

async function groupOfThree(): Promise<NodeGroup> {
  const group = await NodeGroup.open(3);
  await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal)));
  await group.membership([0, 1, 2]);
  return group;
}

const ids = (members: readonly { readonly id: number }[]): number[] => members.map(({ id }) => id - 1);
const other = (leader: number): number => (leader + 1) % 3;

describe('leaving a cluster', () => {
  it('a follower leaves permanently: it is removed, also from the membership ConfigMap, and does not rejoin', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    const leaving = other(leader);
    await group.node(leaving).cluster.leave();
    const rest = [0, 1, 2].filter((ordinal) => ordinal !== leaving);
    const members = group.node(leader).cluster.members();
    expect(members.map(({ ordinal }) => ordinal)).toEqual(rest);
    await group.membership(
      [leader],
      rest.filter((ordinal) => ordinal !== leader),
    ); // of two members, only one is a voter
    expect(ids((await group.record()).voters)).toEqual([leader]);
    await group.stop(leaving);
    const warning = /^2 members \(.*\): an even number .*; run 3 replicas, or in an operator use LeaseElection/m;
    expect(group.problems.join('\n')).not.toMatch(warning); // the bootstrap did not cause the warning either
    await vi.waitFor(() => expect(group.problems.join('\n')).toMatch(warning), 20_000);
  }, 120_000);

  it('a leader transfers leadership first', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    await group.node(leader).cluster.leave();
    await group.stop(leader);
    const next = await group.leader();
    expect(next).not.toBe(leader);
    const members = group.node(next).cluster.members();
    expect(members.map(({ ordinal }) => ordinal)).not.toContain(leader);
  }, 120_000);

  it('leave() succeeds under a new leader for a node that is already removed', async () => {
    await using group = await NodeGroup.open(5);
    await Promise.all([0, 1, 2, 3, 4].map((ordinal) => group.start(ordinal)));
    await group.membership([0, 1, 2, 3, 4]);
    for (const node of group.nodes.values()) node.cluster.followReplicas(4);
    await vi.waitFor(() => expect(group.node(0).cluster.members()).toHaveLength(4), 40_000);
    await group.stop(await group.leader());
    await expect(group.node(4).cluster.leave()).resolves.toBeUndefined();
  }, 120_000);

  it('is rejected if the remaining voters would have no live majority', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    await group.stop(other(leader)); // with storage on disk, it stays a member
    const last = other(other(leader));
    await vi.waitFor(() => {
      const peer = group
        .node(leader)
        .status()
        .peers.find(({ id }) => id === other(leader) + 1);
      // A peer counts as live for two election timeouts, which a busy machine raises up to 1 s.
      expect(peer?.seenMsAgo).toBeGreaterThan(2_000);
    }, 40_000);
    await expect(group.node(last).cluster.leave()).rejects.toMatchObject({
      code: 'RAFT_CHANGE_REFUSED',
      message: expect.stringContaining('voters would be live'),
    });
    expect(group.node(leader).cluster.members()).toHaveLength(3);
  }, 120_000);

  it('a leader does not remove itself', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    await expect(group.node(leader).cluster.remove(leader)).rejects.toMatchObject({
      code: 'RAFT_CHANGE_REFUSED',
      message: expect.stringContaining('call leave() instead'),
    });
  }, 120_000);
});

describe('an initial member that stops while it promotes the others', () => {
  it('completes the membership change first, so that they can elect a leader without it', async () => {
    await using group = await NodeGroup.open(3);
    const withLongTimeout = (ordinal: number): RaftConfig => group.config(ordinal).electionTimeout('1s'); // a shutdown takes at most four election timeouts
    await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal, 'level', withLongTimeout(ordinal))));
    const initialMember = await group.leader();
    const votersOf = (): number => group.node(initialMember).status().configuration.voters.length;
    await vi.waitFor(() => expect(votersOf()).toBe(3), { timeout: 40_000, interval: 1 }); // usually during joint consensus
    await group.stop(initialMember);
    const next = await group.leader();
    expect(next).not.toBe(initialMember);
    expect(group.node(next).status().configuration.outgoing).toEqual([]);
  }, 120_000);
});

describe('a removed node that still runs', () => {
  it('rejoins, even as a learner, which never forgets its last leader', async () => {
    await using group = await NodeGroup.open(4);
    await Promise.all([0, 1, 2, 3].map((ordinal) => group.start(ordinal)));
    const leader = group.node(await group.leader());
    const roles = (): string[] => leader.cluster.members().map(({ role }) => role);
    await vi.waitFor(() => expect(roles().sort()).toEqual(['learner', 'voter', 'voter', 'voter']), 40_000);
    const [{ ordinal: learner } = { ordinal: -1 }] = leader.cluster.members().filter(({ role }) => role === 'learner');
    await leader.cluster.remove(learner);
    expect(leader.cluster.members()).toHaveLength(3);
    await vi.waitFor(() => expect(leader.cluster.members()).toHaveLength(4), 40_000);
    expect(leader.cluster.members()[learner]).toMatchObject({ ordinal: learner, role: 'learner' });
  }, 120_000);
});

describe('the desired number of replicas', () => {
  it("lowered below the leader's ordinal: the leader transfers leadership, and is then removed", async () => {
    await using group = await groupOfThree();
    const [first, leader] = [0, await group.leader()];
    await group.node(leader).cluster.leave(); // so that the initial member is no longer the leader
    await group.stop(leader);
    await group.start(leader);
    await group.membership([0, 1, 2]);
    for (const node of group.nodes.values()) node.cluster.followReplicas(1);
    await group.membership([first]);
    expect(await group.leader()).toBe(first);
    expect(ids((await group.record()).voters)).toEqual([first]);
  }, 120_000);
});
