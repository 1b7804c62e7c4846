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

type Row = [
  role: 'leader' | 'follower' | 'only voter' | 'learner',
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
    const ordinals = role === 'leader' || role === 'follower' ? [0, 1, 2] : [0, 1];
    await using group = await NodeGroup.open(1);
    await group.scale(ordinals.length);
    await Promise.all(ordinals.map((ordinal) => startPod(group, ordinal, storage === 'memory' ? storage : undefined)));
    const leader = await group.leader();
    const others = ordinals.filter((ordinal) => ordinal !== leader);
    await (ordinals.length === 3 ? group.membership(ordinals) : group.membership([leader], others));
    const [stopping, witness] =
      role === 'leader' || role === 'only voter' ? [leader, others[0]!] : [others[0]!, leader];

    await changes[statefulSet](group, stopping);
    await group.stop(stopping);

    const { cluster } = group.node(witness);
    const members = outcome === 'leaves' ? ordinals.filter((ordinal) => ordinal !== stopping) : ordinals;
    await expect.poll(() => cluster.members().map(({ ordinal }) => ordinal), { timeout: 5_000 }).toEqual(members);
    await group.scale(0); // so that the others stop without leaving
  });
});
