/** The owner of a child, and whether it still exists: cases in which only the API server has the answer. */
import { ClusterRole, ConfigMap, Job } from '@k8sop/builders';
import { Action, type Context, customResource, type Handler, type KubeObject } from '@k8sop/operator';
import {
  CapturedLog,
  paths,
  RunningOperator,
  TestCluster,
  webApp,
  WebApp,
  webApps,
} from '@k8sop/operator-core/test-support';
import { Type } from 'typebox';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

type Ctx = Context<typeof WebApp>;

const roles = '/apis/rbac.authorization.k8s.io/v1/clusterroles';
const elsewhere = paths.webapps.replace('default', 'other');

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start();
});
beforeEach(async () => {
  await cluster.create(paths.crds, WebApp.crd().toJSON());
  await cluster.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
});
afterEach(() => cluster.api.reset());
afterAll(() => cluster[Symbol.asyncDispose]());

const applying =
  (child: (ctx: Ctx) => { toJSON(): object }): Handler<typeof WebApp> =>
  async (ctx) => {
    await ctx.apply(child(ctx) as ConfigMap);
    return Action.awaitChange();
  };
const failureOf = (running: RunningOperator, key: string): Promise<unknown> =>
  running.log.logged((line) => line.msg === 'reconcile failed' && line['key'] === key).then(({ err }) => err);

describe('a child whose owner was deleted without a watch event', () => {
  it.each([
    { watch: 'silent', fault: { delayMs: 60_000 } },
    { watch: 'refused', fault: { status: 403 } },
    { watch: 'of a version that is not served', fault: { status: 404 } },
  ])(
    'is not recreated while the watch of the owner is $watch',
    async ({ fault }) => {
      const operator = webApps(applying((ctx) => new ConfigMap(ctx.name))).owns(ConfigMap);
      await cluster.create(paths.webapps, webApp('a'));
      await using running = await RunningOperator.start(cluster, operator);
      await cluster.until(paths.configmaps, (all) => all.has('a'));
      const armed = cluster.api.inject({ verb: 'watch', resource: 'webapps.example.com' }, fault);
      cluster.api.closeWatches({ resource: 'webapps.example.com' });
      await expect.poll(() => armed.hits).toBeGreaterThan(0);
      await cluster.delete(`${paths.webapps}/a`);
      const { err } = await running.log.logged(({ msg }) => msg === 'reconcile interrupted');
      expect(err).toMatchObject({ code: 'OBJECT_DELETED' });
      const created = cluster.api.trace.requests({ verb: 'patch', resource: 'configmaps' });
      expect(created.map(({ code }) => code)).toEqual([201]);
    },
    30_000,
  );

  it('is not recreated while the owner cannot be read', async () => {
    const operator = webApps(applying((ctx) => new ConfigMap(ctx.name))).owns(ConfigMap);
    await cluster.create(paths.webapps, webApp('a'));
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.until(paths.configmaps, (all) => all.has('a'));
    cluster.api.inject({ method: 'GET', resource: 'webapps.example.com' }, { status: 403 });
    await cluster.delete(`${paths.configmaps}/a`);
    expect(await failureOf(running, 'default/a')).toMatchObject({ code: 403 });
    expect(await cluster.get(`${paths.configmaps}/a`)).toBeUndefined();
  });
});

describe('one child for two owners', () => {
  it('in different namespaces stays with the first, and is not deleted with the second', async () => {
    const operator = webApps(applying(() => new ClusterRole('reader')))
      .owns(ClusterRole)
      .withFinalizer();
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    const made = (await cluster.until(roles, (all) => all.has('reader'))).get('reader');
    await cluster.create(elsewhere, webApp('b'));
    const message = expect.stringContaining('ClusterRole reader belongs to WebApp default/a;');
    expect(await failureOf(running, 'other/b')).toMatchObject({ code: 'OWNER_TAKEN', message });
    await cluster.delete(`${elsewhere}/b`);
    await cluster.until(elsewhere, (all) => !all.has('b'));
    expect(await cluster.get(`${roles}/reader`)).toEqual(made);
  });

  it('is logged once, however often the second one retries', async () => {
    const operator = webApps(applying(() => new ConfigMap('shared'))).owns(ConfigMap);
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.until(paths.configmaps, (all) => all.has('shared'));
    await cluster.create(paths.webapps, webApp('b'));
    await running.log.logged(({ msg }) => msg === 'reconcile failed as before');
    expect(running.log.lines.filter(({ level }) => level === 'error')).toHaveLength(1);
  });

  it('of a kind that is not watched stays with the first, too', async () => {
    await using running = await RunningOperator.start(
      cluster,
      webApps(applying(() => new ConfigMap('shared'))).uses(ConfigMap, ['get', 'create', 'patch']),
    );
    await cluster.create(paths.webapps, webApp('a'));
    const made = (await cluster.until(paths.configmaps, (all) => all.has('shared'))).get('shared');
    await cluster.create(paths.webapps, webApp('b'));
    expect(await failureOf(running, 'default/b')).toMatchObject({ code: 'OWNER_TAKEN' });
    expect(await cluster.get(`${paths.configmaps}/shared`)).toEqual(made);
  });

  it('is written by only one of them, although both start concurrently', async () => {
    const operator = webApps(applying((ctx) => new ClusterRole('reader').label('by', ctx.name)))
      .owns(ClusterRole)
      .withFinalizer();
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.create(elsewhere, webApp('b'));
    await using running = await RunningOperator.start(cluster, operator);
    const { err } = await running.log.logged(({ msg }) => msg === 'reconcile failed');
    expect(err).toMatchObject({ code: 'OWNER_TAKEN' });
    expect(
      cluster.api.trace.requests({ verb: 'patch', resource: 'clusterroles.rbac.authorization.k8s.io' }),
    ).toHaveLength(1);
  });
});

describe('a deleted object with children outside its namespace', () => {
  const Kid = customResource({ group: 'kids.example.com', version: 'v1beta1', kind: 'Kid', spec: Type.Object({}) });
  const kids = '/apis/kids.example.com/v1/namespaces/other/kids';
  const definition = (served: { readonly v1beta1: boolean; readonly v1: boolean }): object => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = (['v1beta1', 'v1'] as const).map((name) => ({
      name,
      served: served[name],
      storage: name === 'v1',
      schema,
    }));
    const names = { plural: 'kids', singular: 'kid', kind: 'Kid', listKind: 'KidList' };
    const spec = { group: 'kids.example.com', scope: 'Namespaced', names, versions };
    const metadata = { name: 'kids.kids.example.com' };
    return { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata, spec };
  };
  const manifest = { apiVersion: 'kids.example.com/v1beta1', kind: 'Kid', metadata: { name: 'k', namespace: 'other' } };
  const operator = webApps(async (ctx) => {
    await ctx.apply(manifest);
    return Action.awaitChange();
  })
    .owns(Kid)
    .withFinalizer();
  const stopServing = async (running: RunningOperator, v1: boolean): Promise<void> => {
    await cluster.patch(`${paths.crds}/kids.kids.example.com`, definition({ v1beta1: false, v1 }));
    cluster.api.closeWatches({ resource: 'kids.kids.example.com' });
    await running.log.logged(({ msg }) => msg.startsWith('a kind cannot be watched'));
    await cluster.delete(`${paths.webapps}/a`);
  };

  beforeEach(async () => {
    await cluster.create(paths.crds, definition({ v1beta1: true, v1: true }));
    await cluster.create(paths.webapps, webApp('a'));
  });

  it('finds them at another version when theirs is not served any more', async () => {
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.until(kids, (all) => all.has('k'));
    await stopServing(running, true);
    await cluster.until(paths.webapps, (all) => !all.has('a'));
    expect(await cluster.get(`${kids}/k`)).toBeUndefined();
  });

  it('is kept while no version of their kind is served', async () => {
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.until(kids, (all) => all.has('k'));
    await stopServing(running, false);
    expect(await failureOf(running, 'default/a')).toMatchObject({ code: 'CHILDREN_UNREACHABLE' });
    expect((await cluster.get(`${paths.webapps}/a`))?.metadata.finalizers).toHaveLength(1);
  });

  it('is kept while they may not be listed', async () => {
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.until(kids, (all) => all.has('k'));
    cluster.api.inject({ method: 'GET', resource: 'kids.kids.example.com' }, { status: 403 });
    cluster.api.closeWatches({ resource: 'kids.kids.example.com' });
    await running.log.logged(({ msg }) => msg.startsWith('a kind cannot be watched'));
    await cluster.delete(`${paths.webapps}/a`);
    expect(await failureOf(running, 'default/a')).toMatchObject({ code: 'CHILDREN_UNREACHABLE' });
    expect((await cluster.get(`${paths.webapps}/a`))?.metadata.finalizers).toHaveLength(1);
  });

  it('is removed after them, and onDelete runs once', async () => {
    const cleaned: string[] = [];
    const cleaning = operator.onDelete(async ({ name }) => void cleaned.push(name));
    await using running = await RunningOperator.start(cluster, cleaning);
    await cluster.until(kids, (all) => all.has('k'));
    await cluster.patch(`${kids}/k`, { metadata: { finalizers: ['example.com/slow'] } });
    await cluster.delete(`${paths.webapps}/a`);
    await running.log.logged(({ msg }) => msg === 'deleted object waits for its children');
    expect((await cluster.get(`${paths.webapps}/a`))?.metadata.finalizers).toHaveLength(1);
    await cluster.patch(`${kids}/k`, { metadata: { finalizers: null } });
    await cluster.until(paths.webapps, (all) => !all.has('a'));
    expect(cleaned).toEqual(['a']);
  });
});

it('a child in another namespace needs the delete permission, and a missing one is logged immediately', async () => {
  const log = new CapturedLog();
  const operator = webApps(applying((ctx) => new ConfigMap(ctx.name).namespace('other')))
    .owns(ConfigMap)
    .withFinalizer()
    .logger(log.logger());
  const remedy = '.owns({ kind: ConfigMap, deletable: true })';
  const told: number[] = [];
  for (const author of [operator, operator.uses(ConfigMap, ['delete'])]) {
    await using t = await testOperator(author, { rights: 'manifests' });
    await t.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
    for (const name of ['a', 'b']) {
      await t.apply(webApp(name) as KubeObject);
      await t.until(ConfigMap, name, undefined, { namespace: 'other' });
    }
    await t.idle();
    expect(t.rbac().missing).toEqual([]);
    told.push(log.lines.filter(({ msg }) => msg.includes(remedy)).length);
  }
  expect(told).toEqual([1, 1]);
}, 60_000);

describe('a reconcile that writes', () => {
  it('its own object, or with { owned: false } the owner of that, does not become their owner', async () => {
    const parent = await cluster.create(paths.configmaps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'up' },
    });
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'up', uid: parent.metadata.uid }];
    await cluster.create(paths.webapps, { ...webApp('a'), metadata: { name: 'a', ownerReferences } });
    const annotations = { 'example.com/seen': 'yes' };
    const operator = webApps(async (ctx) => {
      const self = { apiVersion: 'example.com/v1', kind: 'WebApp', metadata: { name: ctx.name, annotations } };
      await ctx.apply(self);
      await ctx.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'up', annotations } }, { owned: false });
      return Action.awaitChange();
    }).uses(ConfigMap, ['get', 'create', 'patch']);
    await using _running = await RunningOperator.start(cluster, operator);
    const above = await cluster.until(paths.configmaps, (all) => all.get('up')?.metadata.annotations !== undefined);
    expect(above.get('up')?.metadata.ownerReferences).toBeUndefined();
    const self = await cluster.get(`${paths.webapps}/a`);
    expect(self?.metadata).toMatchObject({ annotations, ownerReferences });
  });
});

it('ctx.delete also deletes the dependents of the object', async () => {
  const jobs = '/apis/batch/v1/namespaces/default/jobs';
  const pods = '/api/v1/namespaces/default/pods';
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox' }] } };
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'once' }, spec: { template } };
  const { uid } = (await cluster.create(jobs, job)).metadata;
  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'once', uid }];
  await cluster.create(pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'of-once', ownerReferences },
    spec: template.spec,
  });
  const operator = webApps(async (ctx) => {
    await ctx.delete(Job, 'once', { owned: false });
    return Action.awaitChange();
  });
  await cluster.create(paths.webapps, webApp('a'));
  await using _running = await RunningOperator.start(cluster, operator);
  expect((await cluster.until(pods, (all) => !all.has('of-once'))).size).toBe(0);
  expect((await cluster.list(jobs)).length).toBe(0);
});
