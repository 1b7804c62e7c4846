/** A colleague edits a child between the rejection of an apply and the deletion that `onImmutable` would send. */
import { manualClock } from '@k8sop/apiserver';
import { Container, Deployment, type KubeObject } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Action, type Handler } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { webApp, WebApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { paths, TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { webApps } from '../web-apps.ts';

const Route = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Route',
  spec: Type.Object({ headers: Type.Record(Type.String(), Type.String()) }),
});
const pods = new Deployment('child').container(new Container('app', 'app:1'));

it.for([
  {
    from: pods.toJSON(),
    to: pods.strategy('Recreate').toJSON(),
    path: `${paths.deployments}/child`,
    read: { verb: 'get', resource: 'deployments.apps' },
    edit: { strategy: { rollingUpdate: { maxSurge: 2 } } },
  },
  {
    from: Route.manifest('child', { spec: { headers: { a: '1' } } }),
    to: Route.manifest('child', { spec: { headers: {} } }),
    path: '/apis/example.com/v1/namespaces/default/routes/child',
    read: { verb: 'list', resource: 'routes.example.com' },
    edit: { headers: { a: '2' } },
  },
])('a $from.kind is not replaced if its spec has changed since the rejection', async (one) => {
  const clock = manualClock();
  await using cluster = await TestCluster.start({ clock, controllers: 'none' });
  for (const kind of [WebApp, Route]) await cluster.create(paths.crds, kind.crd().toJSON());
  const held = Promise.withResolvers<{ readonly hits: number }>();
  const failure = Promise.withResolvers<unknown>();
  const create: Handler<typeof WebApp> = async (ctx) => {
    await ctx.apply<KubeObject>(one.from);
    return Action.requeue('1ms');
  };
  const change: Handler<typeof WebApp> = async (ctx) => {
    held.resolve(cluster.api.inject(one.read, { delayMs: 1_000, times: 1 }));
    await ctx.apply<KubeObject>(one.to, { onImmutable: 'replace' }).catch(failure.resolve);
  };
  const reconciles = [create, change];
  const operator = webApps(async (ctx) => reconciles.shift()?.(ctx)).owns(Deployment, Route);
  await using _running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));

  const read = await held.promise;
  await expect.poll(() => read.hits, { timeout: 30_000 }).toBe(1);
  const edited = await cluster.patch(`${one.path}?fieldManager=colleague`, { spec: one.edit });
  await clock.advance(1_000);

  expect(await failure.promise).toMatchObject({ message: expect.stringContaining('since its update was rejected') });
  const { metadata } = { ...(await cluster.get(one.path)) };
  expect([metadata?.uid, metadata?.deletionTimestamp]).toEqual([edited.metadata.uid, undefined]);
});
