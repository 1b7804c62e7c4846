/** The Deployment controller answers each new generation with a write of its own, and an annotation raises a Deployment's generation. */
import { Container, Deployment } from '@k8sop/builders';
import { Operator } from '@k8sop/operator';
import { expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const namespace = 'follow-up';
const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;

let stamps = 0;
const operator = Operator.for(Deployment).reconcile(async (ctx) => {
  if (ctx.labels['seen'] === undefined) await ctx.patch(ctx.resource, { metadata: { labels: { seen: 'yes' } } });
  else await ctx.patch(ctx.resource, { metadata: { annotations: { stamp: String(++stamps) } } });
});

it('reconciles again after a handler has labelled its Deployment, and not after it has annotated it', async () => {
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
  const path = `${deployments}/web`;
  const observed = (generation: number): Promise<void> =>
    vi.waitFor(async () => expect(await api.get(path)).toMatchObject({ status: { observedGeneration: generation } }), {
      timeout: 60_000,
    });
  await api.create(deployments, new Deployment('web').replicas(0).container(new Container('app', 'app:1')).toJSON());
  await vi.waitFor(async () => expect((await api.get(path))?.metadata.annotations).toBeDefined(), { timeout: 60_000 });
  await observed(1);

  await using _running = RunningOperator.launch(plane.kubeconfig, operator.namespaces(namespace).probes(false));

  await observed(2);
  // A second Deployment passes through the same queue, so a loop of the first would show by the time it is done.
  await api.create(deployments, new Deployment('later').replicas(0).container(new Container('app', 'app:1')).toJSON());
  await vi.waitFor(
    async () => expect((await api.get(`${deployments}/later`))?.metadata.annotations).toHaveProperty('stamp'),
    {
      timeout: 60_000,
    },
  );
  expect((await api.get(path))?.metadata).toMatchObject({ generation: 2, annotations: { stamp: '1' } });
}, 240_000);
