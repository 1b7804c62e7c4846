/** Orphan deletions while the operator is down. The mark in `managedFields` rests on behaviour that Kubernetes does not specify. */
import { ConfigMap } from '@k8sop/builders';
import { type Context, customResource, Operator, Type } from '@k8sop/operator';
import { expect, it, vi } from 'vitest';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const spec = Type.Object({ size: Type.Integer() });
const Copy = customResource({ group: 'orphan-mark.example.com', version: 'v1', kind: 'Copy', spec });
const [home, far] = ['orphan-mark', 'orphan-mark-far'];
const copies = `/apis/${Copy.apiVersion}/namespaces/${home}/copies`;
const policies = ['Orphan', 'Background', 'Foreground'];

async function reconcile(ctx: Context<typeof Copy>): Promise<void> {
  await ctx.apply(new ConfigMap(ctx.name).namespace(far));
}

const operator = Operator.for(Copy)
  .reconcile(reconcile)
  .withFinalizer()
  .owns({ kind: ConfigMap, deletable: true })
  .probes(false);

it('keeps a child in another namespace only after an orphan deletion', { timeout: 240_000 }, async () => {
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  for (const name of [home, far])
    await api.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Copy.crd().toJSON());
  const apply = (name: string, size: number) =>
    api.patch(
      `${copies}/${name.toLowerCase()}?fieldManager=user`,
      Copy.manifest(name.toLowerCase(), { spec: { size } }),
      'apply',
    );
  for (const policy of policies) await vi.waitFor(() => apply(policy, 1), { timeout: 60_000 });

  {
    await using _running = RunningOperator.launch(plane.kubeconfig, operator);
    const isMarked = (owner: object): boolean => JSON.stringify(owner).includes('k8sop.dev/orphan-deletion');
    await api.until(copies, (all) => [...all.values()].every(isMarked));
  }
  for (const policy of policies) {
    // `kubectl diff` shows the result of such an apply, without `managedFields`.
    const { metadata } = await apply(policy, 2);
    expect(metadata.finalizers).toHaveLength(1);
    await api.delete(`${copies}/${metadata.name}?propagationPolicy=${policy}`);
  }
  // The garbage collector discovers a new kind within 30 s.
  await expect
    .poll(async () => (await api.list(copies)).flatMap(({ metadata }) => metadata.finalizers), { timeout: 120_000 })
    .toHaveLength(policies.length);

  await using _running = RunningOperator.launch(plane.kubeconfig, operator);
  await api.until(copies, (all) => all.size === 0);
  const left = (await api.list(`/api/v1/namespaces/${far}/configmaps`)).map(({ metadata }) => metadata.name);
  expect(left.filter((name) => name !== 'kube-root-ca.crt')).toEqual(['orphan']);
});
