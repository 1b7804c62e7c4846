/** kube-apiserver accepts 10,000 levels of nesting, which is more than Node's stack holds. The embedded server stops at 1,000. */
import { customResource, Operator, Type } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const identity = { group: 'deep-object.example.com', version: 'v1' } as const;
const Release = customResource({ ...identity, kind: 'Release', spec: Type.Object({}) });
const Tuning = customResource({
  ...identity,
  kind: 'Tuning',
  spec: Type.Object({ values: Type.Optional(Type.Unknown()) }),
});
const patience = { timeout: 60_000 };

it('reconciles the other objects while one child has 6,000 levels, also after a restart', {
  timeout: 180_000,
}, async () => {
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  const collection = (plural: string): string => `/apis/${identity.group}/v1/namespaces/default/${plural}`;
  const create = (name: string) => api.create(collection('releases'), Release.manifest(name, { spec: {} }));
  for (const kind of [Release, Tuning]) {
    await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', kind.crd().toJSON());
    await expect.poll(() => api.send('GET', collection(kind.plural)), patience).toMatchObject({ status: 200 });
  }
  const reconciled = new Set<string>();
  const operator = Operator.for(Release)
    .owns(Tuning)
    .probes(false)
    .reconcile(async (ctx) => {
      await ctx.apply(Tuning.manifest(ctx.name, { spec: {} }));
      reconciled.add(ctx.name);
    });
  {
    await using _first = new RunningOperator(operator, plane.kubeconfig);
    await create('deep');
    await expect.poll(() => reconciled, patience).toContain('deep');
    // `JSON.stringify` cannot write this value itself.
    const body = `{"spec":{"values":${'{"a":'.repeat(6000)}1${'}'.repeat(6000)}}}`;
    await api.patch(`${collection('tunings')}/deep`, Buffer.from(body));
    await create('later');
    await expect.poll(() => reconciled, patience).toContain('later');
  }
  reconciled.clear();
  await using _second = new RunningOperator(operator, plane.kubeconfig);
  await expect.poll(() => reconciled, patience).toContain('later');
});
