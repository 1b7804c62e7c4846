/** Exactly one cluster writes after a second bootstrap, a restore from backup, or the loss of the only voter. */
import { expect, it, vi } from 'vitest';
import { MembershipConfigMap } from '../../src/raft/bootstrap/membership-config-map.ts';
import { NodeGroup } from './node-group.ts';
import { paths } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const path = `${paths.configmaps}/raft-group`;

/** Node 0 is the stopped sole voter of the first cluster. Nodes 1 and 2 run the second. */
async function bootstrapTwice(group: NodeGroup) {
  await group.scale(1);
  await group.start(0);
  const first = await group.record();
  await group.stop(0);
  await group.kube.delete(path);
  await group.scale(3);
  await new MembershipConfigMap(group.client, { namespace: 'default', clusterName: 'group' }).vacate(
    AbortSignal.timeout(40_000),
  ); // an administrator allows a new bootstrap by mistake
  await group.start(1);
  await group.start(2);
  return { first, second: await group.record() };
}

it('a sole voter that restarts beside a second cluster does not lead until that cluster is gone', async () => {
  await using group = await NodeGroup.open(3);
  const { first, second } = await bootstrapTwice(group);

  const { election } = await group.start(0);
  let led = false;
  const leading = election.waitForLeadership({ signal: AbortSignal.timeout(100_000) }).then(() => (led = true));
  expect(await group.problem('has stopped writing')).toContain(`names cluster ${second.clusterId}, generation 1`);
  expect({ led, role: group.node(0).status().role }).toEqual({ led: false, role: 'leader' });
  expect(await group.record()).toEqual(second);

  await Promise.all([group.stop(1), group.stop(2)]);
  await Promise.all([group.start(1, 'memory'), group.start(2, 'memory')]);
  await leading;
  expect(await group.record()).toMatchObject({ clusterId: first.clusterId });
}, 120_000);

it('the leader of an earlier cluster joins the cluster in the ConfigMap once its storage is replaced', async () => {
  await using group = await NodeGroup.open(3);
  const { second } = await bootstrapTwice(group);
  await group.start(0);
  await group.problem('has stopped writing');
  await group.stop(0);
  await group.start(0, 'memory');
  await group.membership([0, 1, 2]);
  expect(await group.record()).toMatchObject({ clusterId: second.clusterId });
}, 120_000);

it('a leader overwrites a ConfigMap of an earlier install that was restored from a backup, and keeps leading', async () => {
  await using group = await NodeGroup.open(3);
  await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal)));
  await group.membership([0, 1, 2]);
  const { clusterId } = await group.record();
  const voters = [1, 2, 3].map((id) => ({ id, uuid: `earlier-${id}` }));
  const stale = { clusterId: 'earlier', generation: 4, founder: voters[0], voters, pendingVoters: null };
  await group.kube.patch(path, { data: { 'record.json': JSON.stringify(stale) } });
  await group.stop(await group.leader()); // the next leader reads the ConfigMap immediately
  await group.problem('was stale and has been overwritten');
  await group.leader();
  expect(await group.record()).toMatchObject({ clusterId, generation: 1 });
  expect(group.problems.join('\n')).not.toContain('stopped writing');
}, 120_000);

it('the next generation is bootstrapped when the only voter is lost after it has recorded two more as pending', async () => {
  await using group = await NodeGroup.open(3);
  await group.scale(1);
  const first = await group.start(0, 'level', group.config(0).maxVoters(1)); // it promotes no learner
  await group.scale(3);
  await Promise.all([1, 2].map((ordinal) => group.start(ordinal, 'memory')));
  await vi.waitFor(() => {
    for (const ordinal of [1, 2]) expect(group.node(ordinal).cluster.members()).toHaveLength(3);
  }, 40_000);
  const pendingVoters = first.cluster.members().map(({ ordinal, uuid }) => ({ id: ordinal + 1, uuid }));
  const record = await group.record();
  await group.stop(0);
  await group.kube.patch(path, { data: { 'record.json': JSON.stringify({ ...record, pendingVoters }) } });
  await group.start(0, 'memory');
  await group.membership([0, 1, 2]);
  expect(await group.record()).toMatchObject({ clusterId: record.clusterId, generation: 2 });
}, 120_000);
