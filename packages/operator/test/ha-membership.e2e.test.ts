/** Who belongs to a cluster, and how that changes: joining, leaving, scaling; never by silence. */
import type { RaftConfig } from '@k8sop/operator';
import { describe, expect, it, vi } from 'vitest';
import type { MembershipRecord } from '../src/leader-election/raft/bootstrap/membership-config-map.ts';
import { HaCluster } from './ha-cluster.ts';
import { NodeGroup } from './node-group.ts';
import type { LogLine } from './operator-process.ts';

async function groupOfThree(): Promise<NodeGroup> {
  const group = await NodeGroup.open(3);
  await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal)));
  await group.membership([0, 1, 2]);
  return group;
}

const ids = (members: readonly { readonly id: number }[]): number[] => members.map(({ id }) => id - 1);
const other = (leader: number): number => (leader + 1) % 3;
const settledBelow =
  (count: number) =>
  ({ voters, pendingVoters }: MembershipRecord): boolean =>
    voters.length < count && pendingVoters === null;
const resumes = ({ msg, begins }: LogLine): boolean => msg === 'raft: node runs' && begins === 'resume';

describe('leaving a cluster', () => {
  it('a follower leaves for good: it is removed, recorded, and does not come back by itself', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    const gone = other(leader);
    await group.node(gone).cluster.leave();
    const rest = [0, 1, 2].filter((ordinal) => ordinal !== gone);
    const members = group.node(leader).cluster.members();
    expect(members.map(({ ordinal }) => ordinal)).toEqual(rest);
    await group.membership(
      [leader],
      rest.filter((ordinal) => ordinal !== leader),
    ); // two members: one votes
    expect(ids((await group.record()).voters)).toEqual([leader]);
    await group.stop(gone);
    const warning = /^2 members \(.*\): an even number .*; set spec\.replicas to 3, or use LeaseElection/m;
    expect(group.problems.join('\n')).not.toMatch(warning); // nor was one given when the three founded the cluster
    await vi.waitFor(() => expect(group.problems.join('\n')).toMatch(warning), 20_000);
  }, 120_000);

  it('a leader gives its leadership away first', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    await group.node(leader).cluster.leave();
    await group.stop(leader);
    const next = await group.leader();
    expect(next).not.toBe(leader);
    const members = group.node(next).cluster.members();
    expect(members.map(({ ordinal }) => ordinal)).not.toContain(leader);
  }, 120_000);

  it('a node that was removed already is told so by the present leader', async () => {
    await using group = await NodeGroup.open(5);
    await Promise.all([0, 1, 2, 3, 4].map((ordinal) => group.start(ordinal)));
    await group.membership([0, 1, 2, 3, 4]);
    for (const node of group.nodes.values()) node.cluster.followReplicas(4);
    await vi.waitFor(() => expect(group.node(0).cluster.members()).toHaveLength(4), 40_000);
    await group.stop(await group.leader());
    await expect(group.node(4).cluster.leave()).resolves.toBeUndefined();
  }, 120_000);

  it('is refused when the others would have no live majority', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    await group.stop(other(leader)); // storage on disk: it stays a member
    const last = other(other(leader));
    await vi.waitFor(() => {
      const peer = group
        .node(leader)
        .status()
        .peers.find(({ id }) => id === other(leader) + 1);
      expect(peer?.seenMsAgo).toBeGreaterThan(1_000);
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
      message: expect.stringContaining('call leave() first'),
    });
  }, 120_000);

  it('with memory storage a plain stop is a leave, and the next start a new member', async () => {
    await using cluster = await HaCluster.start({ storage: 'memory' });
    cluster.run(0, 1, 2);
    const before = await cluster.voters(3);
    const leader = await cluster.leader();
    const stopped = cluster.replica(leader);
    expect((await stopped.stop()).code).toBe(0);
    expect(stopped.lines.find(({ msg }) => msg === 'raft: node stops')).toMatchObject({
      transferred: true,
      left: true,
    });
    const rest = await cluster.record(settledBelow(3));
    expect(ids(rest.voters)).not.toContain(leader);
    cluster.run(leader);
    const after = await cluster.voters(3);
    expect(after.generation).toBe(1);
    expect(after.voters[leader]?.uuid).not.toBe(before.voters[leader]?.uuid);
    expect(cluster.overlaps).toEqual([]);
  }, 120_000);

  it('with storage on disk a restart changes no member', async () => {
    await using cluster = await HaCluster.start({ storage: 'level' });
    cluster.run(0, 1, 2);
    const before = await cluster.voters(3);
    const leader = await cluster.leader();
    expect((await cluster.replica(leader).stop()).code).toBe(0);
    cluster.run(leader);
    await cluster.replica(leader).logged(resumes);
    expect(await cluster.voters(3)).toEqual(before);
  }, 120_000);
});

describe('a founder that stops while it makes voters of the others', () => {
  it('completes the change first, so that they can elect without it', async () => {
    await using group = await NodeGroup.open(3);
    const patient = (ordinal: number): RaftConfig => group.config(ordinal).electionTimeout('1s'); // a stop takes four of them at most
    await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal, 'level', patient(ordinal))));
    const founder = await group.leader();
    const votersOf = (): number => group.node(founder).status().configuration.voters.length;
    await vi.waitFor(() => expect(votersOf()).toBe(3), { timeout: 40_000, interval: 1 }); // in its joint phase, mostly
    await group.stop(founder);
    const next = await group.leader();
    expect(next).not.toBe(founder);
    expect(group.node(next).status().configuration.outgoing).toEqual([]);
  }, 120_000);
});

describe('a removed node that still runs', () => {
  it('asks to be let in again, as a learner too, which names its last leader for ever', async () => {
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

describe('a record that the API server refuses to change', () => {
  it('is told, because no node becomes a voter without it', async () => {
    await using cluster = await HaCluster.start({ storage: 'memory' });
    cluster.kube.api.inject({ resource: 'configmaps', verb: 'patch', name: 'raft-ha' }, { status: 403 });
    cluster.run(0, 1, 2);
    const told = [0, 1, 2].map((ordinal) =>
      cluster.replica(ordinal).logged(({ problem }) => String(problem).startsWith('membership: ')),
    );
    expect((await Promise.any(told))['problem']).toMatch(/forbidden/i);
    for (const other of told) other.catch(() => {});
  }, 120_000);
});

describe('scaling down as a StatefulSet does it: surplus pods end at once', () => {
  it.each(['level', 'memory'] as const)(
    'from three to one: those that stop leave first (%s)',
    async (storage) => {
      await using cluster = await HaCluster.start({ storage });
      await cluster.scale(3);
      cluster.run(0, 1, 2);
      await cluster.voters(3);
      await cluster.scale(1);
      await Promise.all([1, 2].map((ordinal) => cluster.replica(ordinal).stop()));
      expect(ids((await cluster.voters(1)).voters)).toEqual([0]);
      await cluster.replica(0).logged(({ msg }) => msg === 'controller leads');
      expect(cluster.overlaps).toEqual([]);
    },
    120_000,
  );

  it.each(['level', 'memory'] as const)(
    'the only voter first makes one of who stays (%s)',
    async (storage) => {
      await using cluster = await HaCluster.start({ storage });
      await cluster.scale(1, { from: 1 }); // so that it founds the cluster
      cluster.run(1);
      await cluster.voters(1);
      await cluster.scale(2);
      cluster.run(0);
      await cluster.replica(0).logged(({ leader }) => leader === 1); // it has not caught up yet
      await cluster.scale(1);
      await cluster.replica(1).stop();
      expect(ids((await cluster.record(({ voters }) => ids(voters).join() === '0')).voters)).toEqual([0]);
      await cluster.replica(0).logged(({ msg }) => msg === 'controller leads');
      expect(cluster.overlaps).toEqual([]);
    },
    120_000,
  );

  it('to none, with memory storage: the first to come founds the next generation', async () => {
    await using cluster = await HaCluster.start({ storage: 'memory' });
    await cluster.scale(1, { from: 2 });
    cluster.run(2);
    await cluster.voters(1);
    await cluster.replica(2).stop();
    await cluster.scale(1);
    cluster.run(0);
    await cluster.replica(0).logged(({ msg }) => msg === 'raft: node runs');
    await cluster.podsExist();
    expect(ids((await cluster.voters(1, 2)).voters)).toEqual([0]);
  }, 120_000);
});

describe('the wanted replicas', () => {
  it('lowered below the leader: it hands over first, and the others remove it', async () => {
    await using group = await groupOfThree();
    const [first, leader] = [0, await group.leader()];
    await group.node(leader).cluster.leave(); // so that another one than the founder leads
    await group.stop(leader);
    await group.start(leader);
    await group.membership([0, 1, 2]);
    for (const node of group.nodes.values()) node.cluster.followReplicas(1);
    await group.membership([first]);
    expect(await group.leader()).toBe(first);
    expect(ids((await group.record()).voters)).toEqual([first]);
  }, 120_000);

  it('lowered: members beyond leave after a second reading, and are not let in again', async () => {
    await using cluster = await HaCluster.start({ storage: 'level' });
    await cluster.scale(3);
    cluster.run(0, 1, 2);
    await cluster.voters(3);
    const loweredAtMs = performance.now();
    await cluster.scale(1);
    const { voters } = await cluster.voters(1, 1, 40_000);
    expect(performance.now() - loweredAtMs).toBeGreaterThan(10_000);
    expect(ids(voters)).toEqual([0]);
    const refused = 'ordinal 1 is not wanted: the StatefulSet has ordinals.start 0 and replicas 1';
    await cluster.replica(1).logged(({ reason }) => String(reason).includes(refused), 40_000);
    await cluster.scale(3);
    expect(ids((await cluster.voters(3, 1, 40_000)).voters)).toEqual([0, 1, 2]);
    expect(cluster.overlaps).toEqual([]);
  }, 120_000);
});
