/** A finalizer on the first Job holds the moment in which the real garbage collector has not removed it yet. */
import { ConfigMap, Container, Job } from '@k8sop/builders';
import { Condition, Operator } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { ApiClient } from '../../packages/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/operator-core/test/running-operator.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const namespace = 'earlier-run';
const core = `/api/v1/namespaces/${namespace}`;
const jobs = `/apis/batch/v1/namespaces/${namespace}/jobs`;
const patience = { timeout: 50_000 };

const jobByOwner = new Map<string, string>();
const operator = new Operator(ConfigMap)
  .reconcile(async (ctx) => {
    // Without completions, a Job needs no kubelet to finish.
    const job = await ctx.apply(new Job(ctx.name).container(new Container('a', 'a:1')).set('spec.completions', 0));
    if (Condition.readyAs(job).status === 'True') jobByOwner.set(ctx.resource.metadata.uid, job.metadata.uid);
  })
  .namespaces(namespace)
  .selector('backup')
  .owns(Job)
  .adoptExisting(false)
  .probes(false);

it("a recreated owner gets a new Job after the garbage collector has removed its predecessor's", async () => {
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
  await using running = RunningOperator.launch(plane.kubeconfig, operator);
  const owner = { metadata: { name: 'nightly', labels: { backup: 'true' } } };
  const first = await api.create(`${core}/configmaps`, owner);
  await expect.poll(() => jobByOwner.size, patience).toBe(1);

  await api.patch(`${jobs}/nightly`, { metadata: { finalizers: ['example.com/hold'] } });
  await api.delete(`${core}/configmaps/nightly`);
  await api.create(`${core}/configmaps`, owner);
  await running.log.logged(({ err }) => /finished for a deleted ConfigMap/.test(Object(err).message));
  const held = await api.patch(`${jobs}/nightly`, { metadata: { finalizers: null } });
  expect(held.metadata.ownerReferences).toMatchObject([{ uid: first.metadata.uid }]);
  await expect.poll(() => new Set(jobByOwner.values()).size, patience).toBe(2);
}, 240_000);
