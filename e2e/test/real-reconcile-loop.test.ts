/** What the reconcile loop assumes of a real API server. */
import { Container, Deployment } from '@k8sop/builders';
import { Conditions, customResource, Operator } from '@k8sop/operator';
import { Type } from 'typebox';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { ControlPlane } from '../harness/control-plane.ts';

const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const sites = '/apis/example.com/v1/namespaces/default/sites';
const identity = { group: 'example.com', version: 'v1', kind: 'Site' } as const;
const status = Type.Object({ seen: Type.Optional(Type.String()), conditions: Type.Optional(Conditions()) });
const Site = customResource({ ...identity, spec: Type.Object({ text: Type.String() }), status });
const Sized = customResource({ ...identity, spec: Type.Object({ text: Type.Integer() }), status });
const operator = Operator.for(Site)
  .reconcile(async (ctx) => {
    if (ctx.resource.spec.text === 'fail') throw new Error('fetch failed', { cause: new Error('HTTP 500') });
    await ctx.setStatus({ seen: ctx.resource.spec.text });
  })
  .degradedCondition()
  .probes(false);
const patience = { timeout: 60_000, interval: 100 };

describe('on a real control plane', { timeout: 180_000 }, () => {
  let plane: ControlPlane;
  let api: ApiClient;
  const statusOf = async (): Promise<unknown> => (await api.get(`${sites}/a`))?.['status'];
  const change = async (text: string, expected: object): Promise<void> => {
    await api.patch(`${sites}/a`, { spec: { text } });
    await expect.poll(statusOf, patience).toMatchObject(expected);
  };

  beforeAll(async () => {
    plane = await ControlPlane.start(AbortSignal.timeout(170_000));
    api = new ApiClient(plane.access);
    await api.create(crds, Site.crd().toJSON());
    await vi.waitFor(() => api.create(sites, Site.manifest('a', { spec: { text: 'first' } })), patience);
  }, 180_000);

  afterAll(async () => {
    await api[Symbol.asyncDispose]();
    await plane[Symbol.asyncDispose]();
  });

  it('Degraded carries the cause, keeps the rest of the status, and is cleared by a success', async () => {
    await using _running = RunningOperator.launch(plane.kubeconfig, operator);
    await change('good', { seen: 'good' });
    await change('fail', { seen: 'good', conditions: [{ status: 'True', message: 'fetch failed: HTTP 500' }] });
    await change('better', { seen: 'better', conditions: [{ status: 'False' }] });
    expect(await statusOf()).toMatchObject({ conditions: [{ type: 'Degraded', reason: 'ReconcileSucceeded' }] });
  });

  it('the reports list a creation, a changed field and a deletion, and no default of the server', async () => {
    const deploying = Operator.for(Site)
      .reconcile(async (ctx) => {
        const app = new Container('app', 'site:1').env('TEXT', ctx.resource.spec.text);
        await ctx.apply(new Deployment(ctx.name).container(app));
      })
      .owns(Deployment)
      .selector('reported')
      .withFinalizer()
      .probes(false);
    await using running = RunningOperator.launch(plane.kubeconfig, deploying);
    const changes = () => running.log.lines.filter(({ msg, level }) => `${level} ${msg}` === 'info reconciled');
    const reported = (count: number) => expect.poll(changes, patience).toHaveLength(count);
    const site = Site.manifest('b', { spec: { text: 'first' } });
    await api.create(sites, { ...site, metadata: { name: 'b', labels: { reported: 'yes' } } });
    await reported(1);
    await api.patch(`${sites}/b`, { spec: { text: 'second' } });
    await reported(2);
    await api.delete(`${sites}/b`);
    await reported(3);
    expect(changes().map((line) => line['changes'])).toEqual([
      [expect.stringMatching(/^Site b: .*finalizer site.example.com\/finalizer added/), 'Deployment b: created'],
      ['Deployment b: env TEXT changed (restarts pods)'],
      ['Site b: deleted'],
    ]);
  });

  it('a restore of etcd is logged once, and later changes are reconciled', async () => {
    await using running = RunningOperator.launch(plane.kubeconfig, operator);
    await change('backed up', { seen: 'backed up' });
    await plane.backUp();
    for (let i = 0; i < 300; i++)
      await api.patch('/api/v1/namespaces/default', { metadata: { labels: { i: `${i}` } } });
    await change('lost', { seen: 'lost' });
    await plane.restore(AbortSignal.timeout(120_000));
    await api.disconnect();
    await change('restored', { seen: 'restored' });
    expect(running.log.lines.filter(({ msg }) => msg.startsWith('resourceVersion went backwards'))).toHaveLength(1);
  });

  it('an object that was stored under an older schema is reported', async () => {
    await api.patch(`${crds}/sites.example.com`, { spec: Sized.crd().toJSON().spec });
    const newer = Operator.for(Sized)
      .reconcile(async () => {})
      .probes(false);
    await using running = RunningOperator.launch(plane.kubeconfig, newer);
    expect(await running.log.logged(({ msg }) => msg === 'stored objects do not match the schema')).toMatchObject({
      examples: ['Site default/a: spec.text: expected integer, found string'],
    });
  });
});
