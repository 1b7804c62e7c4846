/** A finalizer on the first Job holds the moment in which the real garbage collector has not removed it yet. */
import { randomUUID } from 'node:crypto';
import { ConfigMap, Container, Job, Secret } from '@k8sop/builders';
import { Condition, customResource, Operator, Type } from '@k8sop/operator';
import { expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const namespace = 'earlier-run';
const core = `/api/v1/namespaces/${namespace}`;
const jobs = `/apis/batch/v1/namespaces/${namespace}/jobs`;
const patience = { timeout: 50_000 };

const jobByOwner = new Map<string, string>();
const operator = Operator.for(ConfigMap)
  .reconcile(async (ctx) => {
    // Without completions, a Job needs no kubelet to finish.
    const job = await ctx.apply(new Job(ctx.name).container(new Container('a', 'a:1')).set('spec.completions', 0));
    if (Condition.readyAs(job).status === 'True') jobByOwner.set(ctx.resource.metadata.uid, job.metadata.uid);
  })
  .namespaces(namespace)
  .selector('backup')
  .owns(Job)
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

it('a restored owner reclaims the children after a restored Job that has finished', async () => {
  const restored = 'restored-run';
  const children = [`/apis/batch/v1/namespaces/${restored}/jobs`, `/api/v1/namespaces/${restored}/secrets`] as const;
  const job = new Job('shop').container(new Container('a', 'a:1')).set('spec.completions', 0);
  const Shop = customResource({ group: 'restored.example.com', version: 'v1', kind: 'Shop', spec: Type.Object({}) });
  // The garbage collector never finds this version, so it does not race with the operator.
  const ownerReferences = [
    { apiVersion: 'restored.example.com/v0', kind: 'Shop', name: 'shop', uid: randomUUID(), controller: true },
  ];
  const metadata = { name: 'shop', ownerReferences };
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  await api.create('/api/v1/namespaces', { metadata: { name: restored } });
  const shops = Operator.for(Shop)
    .reconcile(async (ctx) => {
      await ctx.apply(job);
      await ctx.apply(new Secret('shop'));
    })
    .namespaces(restored)
    .owns(Job, Secret)
    .probes(false);
  await api.create(children[0], { ...job.toJSON(), metadata });
  const secret = await api.create(children[1], { metadata });
  await expect.poll(() => api.get(`${children[0]}/shop`), patience).toHaveProperty('status.completionTime');
  await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Shop.crd().toJSON());
  const createOwner = () =>
    api.create(`/apis/${Shop.apiVersion}/namespaces/${restored}/shops`, Shop.manifest('shop', { spec: {} }));
  const owner = await vi.waitFor(createOwner, patience);
  await using _running = RunningOperator.launch(plane.kubeconfig, shops);
  await expect
    .poll(async () => (await api.get(`${children[1]}/shop`))?.metadata, patience)
    .toMatchObject({ uid: secret.metadata.uid, ownerReferences: [{ uid: owner.metadata.uid }] });
}, 240_000);
