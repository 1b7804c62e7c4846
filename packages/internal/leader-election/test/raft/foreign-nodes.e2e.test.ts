/**
 * Nodes that must not join: those of another cluster, and those with an ordinal that is in use. The reported problem
 * names the fix.
 */
import { readdir } from 'node:fs/promises';
import { RaftNodeManager } from '@k8sop/leader-election';
import { describe, expect, it } from 'vitest';
import { NodeGroup } from './node-group.ts';

async function groupOfThree(): Promise<NodeGroup> {
  const group = await NodeGroup.open(4);
  await group.scale(3);
  await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal)));
  await group.membership([0, 1, 2]);
  return group;
}

describe('two clusters behind one Service', () => {
  it('a node with the data directory of another cluster does not join, keeps its data, and reports the fix', async () => {
    await using otherGroup = await NodeGroup.open(1, 'elsewhere');
    await otherGroup.start(0);
    await otherGroup.leader();
    await otherGroup.stop(0);
    await using group = await groupOfThree();
    await using node = RaftNodeManager.withLevel(group.config(3), otherGroup.dataDir(0), {
      onProblem: (problem) => void group.problems.push(problem),
    });
    await node.start();
    await node.bootstrapOrJoin({ client: group.client });
    const message = await group.problem('the storage belongs to another cluster');
    expect(message).toContain('give this node an empty data directory');
    expect(group.node(await group.leader()).cluster.members()).toHaveLength(3);
    expect(await readdir(otherGroup.dataDir(0))).toContain('log');
  }, 120_000);
});

describe('two clusters whose addresses are mixed up', () => {
  it('a member that reaches the other cluster reports the fix, and does not affect that cluster', async () => {
    await using group = await groupOfThree();
    await using otherGroup = await NodeGroup.open(3, 'elsewhere');
    await Promise.all([0, 1, 2].map((ordinal) => otherGroup.start(ordinal)));
    await otherGroup.membership([0, 1, 2]);
    await Promise.all([0, 1, 2].map((ordinal) => otherGroup.stop(ordinal)));
    const leader = await group.leader();
    const { term, configuration } = group.node(leader).status();
    const own = otherGroup.config(0).settings();
    const mixed = { ...group.config(0).settings().peers, 0: `127.0.0.1:${own.port}` };
    const misdirected = otherGroup.make(0, 'level', otherGroup.config(0, mixed));
    await misdirected.start();
    await misdirected.bootstrapOrJoin({ client: otherGroup.client });
    const message = await otherGroup.problem('belongs to cluster');
    expect(message).toMatch(
      /\S+-[012] belongs to cluster \S+, not \S+: .* compare their data .* give each a Service and a name of its own/,
    );
    await group.problem('belongs to cluster'); // both clusters report it
    expect(misdirected.status()).toMatchObject({ leader: null, leaseUntilMs: 0 });
    expect(misdirected.status().configuration.voters).toHaveLength(3);
    expect(group.node(leader).status()).toMatchObject({ role: 'leader', term, configuration });
    await misdirected.shutdown();
  }, 120_000);
});

describe('duplicate ids', () => {
  it('a second process with the ordinal of a live member is rejected, and replaces no member', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    const taken = (leader + 1) % 3;
    const before = group.node(leader).cluster.members();
    const duplicate = group.make(taken, 'memory', group.config(taken).port(0));
    await duplicate.start();
    const stop = new AbortController();
    const joining = duplicate.bootstrapOrJoin({ client: group.client, signal: stop.signal });
    const message = await group.problem(`asks to join as group-${taken}, but a running member has that id`);
    expect(message).toContain('Stop the process that is not admitted');
    stop.abort(new Error('seen enough'));
    await expect(joining).rejects.toThrow('seen enough');
    expect(group.node(leader).cluster.members()).toEqual(before);
    await duplicate.shutdown();
  }, 120_000);

  it('a second process with the ordinal of the leader does not join either', async () => {
    await using group = await groupOfThree();
    const leader = await group.leader();
    const duplicate = group.make(leader, 'memory', group.config(leader).port(0));
    await duplicate.start();
    const joining = duplicate.bootstrapOrJoin({ client: group.client, signal: AbortSignal.timeout(4_000) });
    await expect(joining).rejects.toThrow('timeout');
    expect(await group.leader()).toBe(leader);
    expect((await group.record()).voters).toHaveLength(3);
    await duplicate.shutdown();
  }, 120_000);
});
