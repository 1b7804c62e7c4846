/** Whether a manager that stops stays a member, over real sockets. `e2e/models/raft/departure.test.ts` has the cases that take long. */
import { beforeEach, describe, expect, it } from 'vitest';
import { NodeGroup } from './node-group.ts';
import { resolvePodNames, startPod } from './pods.ts';

beforeEach(resolvePodNames);

const changes = {
  'is unchanged': async () => {},
  'is scaled to zero': (group) => group.scale(0),
  'no longer has its ordinal': (group, ordinal) => group.scale(1, ordinal === 0 ? 1 : 0),
  'is deleted': (group) => group.kube.delete('/apis/apps/v1/namespaces/default/statefulsets/group'),
} satisfies Record<string, (group: NodeGroup, ordinal: number) => Promise<unknown>>;

const roles = {
  leader: { size: 3, leads: true },
  follower: { size: 3, leads: false },
  'only voter': { size: 2, leads: true },
  learner: { size: 2, leads: false },
};

/** Forms a cluster, and picks the node that has the role, and another one. */
async function form(
  group: NodeGroup,
  { size, leads }: (typeof roles)['leader'],
  storage: Row[1],
): Promise<{ ordinals: number[]; stopping: number; witness: number }> {
  const ordinals = [...Array(size).keys()];
  await group.scale(size);
  await Promise.all(ordinals.map((ordinal) => startPod(group, ordinal, storage === 'memory' ? storage : undefined)));
  const leader = await group.leader();
  const other = (leader + 1) % size;
  await (size === 3 ? group.membership(ordinals) : group.membership([leader], [other]));
  return leads ? { ordinals, stopping: leader, witness: other } : { ordinals, stopping: other, witness: leader };
}

type Row = [
  role: keyof typeof roles,
  storage: 'disk' | 'memory',
  statefulSet: keyof typeof changes,
  outcome: 'stays a member' | 'leaves',
];

describe('a manager that stops', { timeout: 120_000 }, () => {
  it.for<Row>([
    ['leader', 'disk', 'is unchanged', 'stays a member'],
    ['leader', 'disk', 'is scaled to zero', 'stays a member'],
    ['leader', 'disk', 'no longer has its ordinal', 'leaves'],
    ['leader', 'memory', 'is unchanged', 'leaves'],
    ['follower', 'disk', 'is deleted', 'stays a member'],
    ['follower', 'disk', 'no longer has its ordinal', 'leaves'],
    ['follower', 'memory', 'is scaled to zero', 'leaves'],
    ['only voter', 'disk', 'is unchanged', 'stays a member'],
    ['only voter', 'disk', 'no longer has its ordinal', 'leaves'],
    ['only voter', 'memory', 'is unchanged', 'leaves'],
    ['learner', 'disk', 'no longer has its ordinal', 'leaves'],
  ])('as the %s on %s, whose StatefulSet %s, %s', async ([role, storage, statefulSet, outcome]) => {
    await using group = await NodeGroup.open(1);
    const { ordinals, stopping, witness } = await form(group, roles[role], storage);

    await changes[statefulSet](group, stopping);
    await group.stop(stopping);

    const { cluster } = group.node(witness);
    const members = { 'stays a member': ordinals, leaves: ordinals.filter((ordinal) => ordinal !== stopping) }[outcome];
    await expect.poll(() => cluster.members().map(({ ordinal }) => ordinal), { timeout: 5_000 }).toEqual(members);
    await group.scale(0); // so that the others stop without leaving
  });
});
