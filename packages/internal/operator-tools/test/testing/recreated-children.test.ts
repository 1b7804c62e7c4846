import { ConfigMap, Pod } from '@k8sop/builders/kinds';
import { customResource } from '@k8sop/builders/crd';
import { Operator } from '@k8sop/operator-core';
import { checkRecovery, type OperatorTest } from '@k8sop/operator-tools/testing';
import { Type } from 'typebox';
import { expect, it } from 'vitest';

const Task = customResource({ group: 'example.com', version: 'v1', kind: 'Task', spec: Type.Object({}) });
const spec = { restartPolicy: 'Never' as const, containers: [{ name: 'work', image: 'work:1' }] };

/** Replaces a failed pod under the same name. */
const retrying = Operator.for(Task)
  .owns({ kind: Pod, deletable: true }, ConfigMap)
  .reconcile(async (ctx) => {
    const { metadata, status } = await ctx.apply(Pod.manifest('work', { spec }));
    if (status?.phase === 'Failed') await ctx.delete(Pod, 'work', { owned: true, uid: metadata.uid });
    if (status?.phase === 'Succeeded') await ctx.apply(ConfigMap.manifest('result', {}));
  });

async function failThenSucceed(t: OperatorTest): Promise<void> {
  await t.apply(Task.manifest('a', { spec: {} }));
  const failed = await t.until(Pod, 'work');
  await t.setStatus(Pod, 'work', { phase: 'Failed' });
  await t.until(Pod, 'work', ({ metadata }) => metadata.uid !== failed.metadata.uid);
  await t.setStatus(Pod, 'work', { phase: 'Succeeded' });
}

it('lists a race as inconclusive if its setStatus reaches the predecessor of a pod', { timeout: 120_000 }, async () => {
  const { inconclusive } = await checkRecovery(retrying, failThenSucceed, { only: 'race', within: '60s' });
  expect(inconclusive).toContainEqual(expect.stringContaining('race'));
});
