/** A failed reconcile is reported in an event on its object. */
import { ConfigMap, Secret } from '@k8sop/builders';
import { RequeueError, StatusError } from '@k8sop/runtime';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { webApp, WebApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { Tally } from '../tally.ts';
import { paths, TestCluster, type Thing } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { webApps } from '../web-apps.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start();
});
beforeEach(async () => {
  await cluster.create(paths.crds, WebApp.crd().toJSON());
});
afterEach(() => cluster.api.reset());
afterAll(() => cluster[Symbol.asyncDispose]());

const failures = (events: readonly Thing[]): readonly Thing[] =>
  events.filter(({ reason }) => reason === 'ReconcileFailed');

it('a rejected child causes one Warning event on its owner, and one log line, however often the reconcile fails', async () => {
  const attempts = new Tally<number>();
  const operator = webApps(async (ctx) => {
    attempts.add(ctx.attempt);
    await ctx.apply(new ConfigMap(ctx.name));
  }).owns(ConfigMap);
  cluster.api.inject({ verb: 'patch', resource: 'configmaps' }, { status: 403 });
  const running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  await attempts.atLeast(5);
  await running.stop(); // writes the count
  const events = failures(await cluster.list(paths.events));
  expect(events).toHaveLength(1);
  expect(events[0]).toMatchObject({ type: 'Warning', regarding: { kind: 'WebApp', name: 'a' } });
  expect(events[0]?.['series']).toMatchObject({ count: expect.any(Number) });
  expect(running.log.lines.filter(({ level }) => level === 'error')).toHaveLength(1);
});

it('a missing RBAC permission is reported with its remedy, in the event and in the log', async () => {
  cluster.api.deny('admin', [{ verbs: ['get'], resources: ['secrets'] }]);
  const operator = webApps(async (ctx) => void (await ctx.get(Secret, 'key')));
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  const remedy = 'to let the operator get secrets, declare it with .owns() or .uses() and apply its manifests again';
  await running.log.logged((line) => line['remedy'] === remedy);
  const events = await cluster.until(paths.events, (events) => failures([...events.values()]).length > 0);
  expect([...events.values()]).toMatchObject([
    { note: expect.stringMatching(/cannot get resource "secrets".*; to let the/) },
  ]);
});

it('credentials that the server no longer accepts are reported as such', async () => {
  const operator = webApps(async (ctx) => void (await ctx.apply(new ConfigMap(ctx.name)))).owns(ConfigMap);
  await using running = await RunningOperator.start(cluster, operator);
  cluster.api.inject({ verb: 'patch', resource: 'configmaps' }, { status: 401 });
  await cluster.create(paths.webapps, webApp('a'));
  const { remedy } = await running.log.logged(({ msg }) => msg === 'reconcile failed');
  expect(remedy).toContain('restart the pod');
});

it('the permission to delete children must be declared with deletable: true, because a plain .owns() does not grant it', async () => {
  cluster.api.deny('admin', [{ verbs: ['delete'], resources: ['configmaps'] }]);
  const operator = webApps(async (ctx) => {
    await ctx.apply(new ConfigMap('old'));
    await ctx.delete(ConfigMap, 'old');
  }).owns(ConfigMap);
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  const { remedy } = await running.log.logged(({ msg }) => msg === 'reconcile failed');
  expect(remedy).toBe(
    'to let the operator delete configmaps, declare .owns({ kind: ConfigMap, deletable: true }) and apply its manifests again',
  );
});

it('the event of a rejected role keeps the first missing permissions and the remedy, however many the server lists', async () => {
  const missing = '{APIGroups:[""], Resources:["pods"], Verbs:["get"]}\n'.repeat(50);
  const operator = webApps(async () => {
    const message = `user "operator" is attempting to grant RBAC permissions not currently held:\n${missing}`;
    throw new StatusError(message, { code: 403, reason: 'Forbidden' });
  });
  await using _running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  const events = await cluster.until(paths.events, (events) => failures([...events.values()]).length > 0);
  expect([...events.values()]).toMatchObject([
    {
      note: expect.stringMatching(/not currently held: .*"pods".*; declare these permissions .*'escalate' .* writes$/),
    },
  ]);
});

it('a RequeueError is logged once, however often it is thrown', async () => {
  const attempts = new Tally<number>();
  const operator = webApps(async (ctx) => {
    attempts.add(ctx.attempt);
    throw new RequeueError('no address yet', { after: '10ms' });
  });
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  await attempts.atLeast(5);
  const waits = running.log.lines.filter(({ msg }) => msg === 'reconcile asked for a requeue');
  expect(waits).toHaveLength(1);
  expect(waits[0]).toHaveProperty('err', { type: 'RequeueError', message: expect.any(String) }); // no stack trace
});

it('a kind that the server does not serve is reported as such, not as a bare 404', async () => {
  const Widget = { apiVersion: 'example.com/v1', kind: 'Widget', plural: 'widgets', namespaced: true };
  const operator = webApps(async (ctx) => void (await ctx.get(Widget, 'one')));
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  const failed = await running.log.logged(({ msg }) => msg === 'reconcile failed');
  expect(failed).toMatchObject({ remedy: expect.stringContaining('does not serve this kind') as string });
});

it('the event has the whole message in one line, since kubectl prints only one', async () => {
  const operator = webApps(async () => {
    throw new Error('2 problems\n  spec.a  is missing\n  spec.b  is wrong');
  });
  await using _running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  const events = await cluster.until(paths.events, (events) => failures([...events.values()]).length > 0);
  expect([...events.values()]).toMatchObject([{ note: '2 problems spec.a  is missing spec.b  is wrong' }]);
});

it('a reconcile that succeeds on its first retry records no event', async () => {
  const done = new Tally<string>();
  const operator = webApps(async (ctx) => {
    await ctx.apply(new ConfigMap(ctx.name));
    done.add(ctx.name);
  }).owns(ConfigMap);
  cluster.api.inject({ verb: 'patch', resource: 'configmaps' }, { status: 403, times: 1 });
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  await done.atLeast(1);
  await running.stop();
  expect(failures(await cluster.list(paths.events))).toEqual([]);
});

it('an invalid manifest is retried after 5 minutes, and the log has that delay', async () => {
  const operator = webApps(async (ctx) => void (await ctx.apply(new ConfigMap('Not A Name')))).owns(ConfigMap);
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.create(paths.webapps, webApp('a'));
  expect(await running.log.logged(({ msg }) => msg === 'reconcile failed')).toMatchObject({ retryInMs: 300_000 });
});

it('an event that the API server fails to store is not attributed to RBAC', async () => {
  cluster.api.inject({ verb: 'create', resource: 'events.events.k8s.io' }, { status: 500 });
  await using running = await RunningOperator.start(
    cluster,
    webApps((ctx) => ctx.event('Seen', 'seen')),
  );
  await cluster.create(paths.webapps, webApp('a'));
  expect(await running.log.logged(({ level }) => level === 'warn')).toEqual(
    expect.not.objectContaining({ remedy: expect.anything() }),
  );
});
