/** One operator from the creation of its object to the deletion, with children, a status and a finalizer. `npm test` runs this file. */
import { ConfigMap, Container, Deployment, Service } from '@k8sop/builders';
import { Action, type Context } from '@k8sop/operator';
import {
  paths,
  RunningOperator,
  startWithWebApps,
  Tally,
  type TestCluster,
  type Thing,
  webApp,
  type WebApp,
  webApps,
} from '@k8sop/operator-core/test-support';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startWithWebApps();
});
afterEach(() => cluster[Symbol.asyncDispose]());

async function applyBoth(ctx: Context<typeof WebApp>): Promise<void> {
  const { image, replicas } = ctx.resource.spec;
  await ctx.apply(new Deployment(ctx.name).replicas(replicas).container(new Container('app').image(image).port(80)));
  await ctx.apply(new Service(ctx.name).port(80, 80));
}

const finalizersOf = (object: Thing | undefined): readonly string[] => object?.metadata.finalizers ?? [];

const mutations = (): number =>
  cluster.api.trace
    .requests()
    .filter(({ method, userAgent }) => method !== 'GET' && userAgent?.includes('webapps') === true).length;

describe('a settled object', () => {
  it('costs nothing: 100 more reconciles send no write and trigger no reconcile', async () => {
    const runs = new Tally<string>();
    const operator = webApps(async (ctx) => {
      await applyBoth(ctx);
      await ctx.setStatus({ image: ctx.resource.spec.image });
      runs.add(ctx.triggers.map(({ reason }) => reason).join());
      return Action.requeue('5ms');
    })
      .owns(Deployment, Service)
      .withFinalizer();
    await cluster.create(paths.webapps, webApp('a'));
    await using _running = await RunningOperator.start(cluster, operator);
    await runs.atLeast(3);
    const before = mutations();
    const seen = await runs.atLeast(103);
    expect(mutations()).toBe(before);
    expect(new Set(seen.slice(3))).toEqual(new Set(['requeue']));
  }, 60_000);
});

describe('a controller with a finalizer', () => {
  it('removes it on deletion also when it watches other kinds', async () => {
    const operator = webApps(applyBoth)
      .owns(Deployment, Service)
      .watches(ConfigMap, () => [])
      .withFinalizer();
    await using _running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.until(paths.deployments, (all) => all.has('a'));
    await cluster.delete(`${paths.webapps}/a`);
    expect((await cluster.until(paths.webapps, (all) => !all.has('a'))).size).toBe(0);
  }, 60_000);

  it('removes it from an object that leaves the selector', async () => {
    const operator = webApps(applyBoth).selector('tier=web').withFinalizer();
    await using _running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, { ...webApp('a'), metadata: { name: 'a', labels: { tier: 'web' } } });
    await cluster.until(paths.webapps, (all) => finalizersOf(all.get('a')).length === 1);
    await cluster.patch(`${paths.webapps}/a`, { metadata: { labels: { tier: 'db' } } });
    const left = await cluster.until(paths.webapps, (all) => finalizersOf(all.get('a')).length === 0);
    expect(left.has('a')).toBe(true);
  }, 60_000);
});
