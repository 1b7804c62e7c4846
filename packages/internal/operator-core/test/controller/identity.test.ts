/** Several controllers of one kind, and successive versions of one operator: each handles only what it has marked. */
import { ConfigMap } from '@k8sop/builders';
import { Manager, type Operator } from '@k8sop/operator-core';
import { Action } from '@k8sop/runtime';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { webApp, WebApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { paths, TestCluster, type Thing } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { managedWebApps, webApps } from '../web-apps.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start();
});
beforeEach(async () => {
  await cluster.create(paths.crds, WebApp.crd().toJSON());
});
afterEach(() => cluster.api.reset());
afterAll(() => cluster[Symbol.asyncDispose]());

const plain = webApps(async () => Action.awaitChange());
const finalizersOf = (thing: Thing | undefined): readonly string[] => thing?.metadata.finalizers ?? [];
const labelled = (name: string, labels: Record<string, string>, finalizers: readonly string[] = []): object => ({
  ...webApp(name),
  metadata: { name, labels, finalizers },
});
const untilFinalizerCount = (count: number): Promise<ReadonlyMap<string, Thing>> =>
  cluster.until(paths.webapps, (all) => finalizersOf(all.get('a')).length === count);

const statusOf = (thing: Thing | undefined): object => (thing?.['status'] ?? {}) as object;

/** Keeps deleted objects until `isClean` is set. */
class Cleaning {
  isClean: boolean;
  constructor(isClean: boolean) {
    this.isClean = isClean;
  }
  async finalize(): Promise<Action | undefined> {
    return this.isClean ? undefined : Action.requeue('10ms');
  }
}

/** Manages `field` of the status. */
const part = (name: string, field: 'image' | 'note', cleaning: Cleaning): Operator<typeof WebApp, never> =>
  managedWebApps(async (ctx) => {
    await ctx.setStatus({ [field]: name });
    return Action.awaitChange();
  })
    .named(name)
    .onDelete(() => cleaning.finalize());

/** One process for each manager. */
function launch(...managers: readonly Manager[]): AsyncDisposable {
  const running = managers.map((manager) => new RunningOperator(manager, cluster.kubeconfig));
  const stop = async (): Promise<void> => void (await Promise.all(running.map((one) => one.stop())));
  return { [Symbol.asyncDispose]: stop };
}

describe('two controllers of one kind', () => {
  const cleaning = new Cleaning(false);
  const dns = part('dns', 'image', new Cleaning(true));
  const bucket = part('bucket', 'note', cleaning);
  const manager = new Manager({ name: 'parts' }).probes({ port: 0, host: '127.0.0.1' });

  it.each([
    { where: 'in one process', managers: [manager.add(dns).add(bucket)] },
    { where: 'in two', managers: [manager.add(dns), manager.add(bucket)] },
  ])(
    '$where keep their own status fields and finalizers',
    async ({ managers }) => {
      cleaning.isClean = false;
      await using _running = launch(...managers);
      await cluster.create(paths.webapps, webApp('a'));
      const both = await cluster.until(paths.webapps, (all) => Object.keys(statusOf(all.get('a'))).length === 2);
      expect(both.get('a')).toMatchObject({ status: { image: 'dns', note: 'bucket' } });
      expect([...finalizersOf(both.get('a'))].sort()).toEqual(['webapp.example.com/bucket', 'webapp.example.com/dns']);
      await cluster.delete(`${paths.webapps}/a`);
      expect(finalizersOf((await untilFinalizerCount(1)).get('a'))).toEqual(['webapp.example.com/bucket']);
      cleaning.isClean = true;
      expect((await cluster.until(paths.webapps, (all) => !all.has('a'))).size).toBe(0);
    },
    30_000,
  );

  it('with the same name are rejected by a manager, with a hint to name them', () => {
    const unnamed = managedWebApps(async () => {});
    expect(() => new Manager({ name: 'both' }).add(unnamed).add(unnamed)).toThrow('.named()');
  });

  it('without names in two processes back off, and the log suggests naming them', async () => {
    const statusWriter = (field: 'image' | 'note'): Operator<typeof WebApp, never> =>
      webApps(async (ctx) => {
        await ctx.setStatus({ [field]: 'here' });
        return Action.requeue('50ms');
      });
    await cluster.create(paths.webapps, webApp('a'));
    await using one = await RunningOperator.start(cluster, statusWriter('image'));
    await using _other = await RunningOperator.start(cluster, statusWriter('note'));
    const line = await one.log.logged(({ msg }) => msg.startsWith('another client undoes'));
    expect(line).toMatchObject({
      kind: 'WebApp',
      manager: 'webapps.example.com',
      remedy: expect.stringContaining('.named()'),
    });
  });

  it('with a selector each ignore the objects of the other', async () => {
    const cleanUp = new Cleaning(false);
    const cleaned: string[] = [];
    const shard = (name: string): Operator<typeof WebApp, never> =>
      plain.selector(`shard=${name}`).onDelete(async () => {
        cleaned.push(name);
        return cleanUp.finalize();
      });
    await cluster.create(paths.webapps, labelled('a', { shard: 'b' }));
    await using _b = await RunningOperator.start(cluster, shard('b'));
    const held = (await untilFinalizerCount(1)).get('a');
    expect(held?.metadata.annotations).toEqual({ 'webapp.example.com/finalizer': 'shard=b' });
    await cluster.delete(`${paths.webapps}/a`);
    await using a = await RunningOperator.start(cluster, shard('a'));
    await a.log.logged(({ msg }) => msg === 'deleted object outside the selector is blocked by our finalizer');
    await cluster.patch(`${paths.webapps}/a`, { metadata: { labels: { shard: 'a' } } });
    await cluster.create(paths.webapps, labelled('later', { shard: 'a' }));
    await cluster.until(paths.webapps, (all) => finalizersOf(all.get('later')).length === 1);
    cleanUp.isClean = true;
    await cluster.until(paths.webapps, (all) => !all.has('a'));
    expect(new Set(cleaned)).toEqual(new Set(['b']));
  });
});

describe('what an earlier version left', () => {
  const old = ['webapp.example.com/finalizer'];

  it.each([
    { now: 'without a finalizer', operator: plain },
    { now: 'with another one', operator: plain.withFinalizer('example.com/new') },
  ])(
    'blocks a deleted object $now: the log and an event report it',
    async ({ operator }) => {
      await cluster.create(paths.webapps, labelled('a', {}, old));
      await using running = await RunningOperator.start(cluster, operator);
      await cluster.delete(`${paths.webapps}/a`);
      const line = await running.log.logged(({ msg }) => msg === 'deleted object is blocked by finalizers');
      expect(line).toMatchObject({ level: 'warn', key: 'default/a', remedy: expect.stringContaining('.adoptFrom(') });
      await cluster.until(paths.events, (all) => [...all.values()].some(({ reason }) => reason === 'DeletionHeldBack'));
    },
    30_000,
  );

  it('is finalized like our own finalizer, and replaced on objects that are not being deleted', async () => {
    const cleaned: string[] = [];
    const operator = plain
      .named('site')
      .onDelete(async ({ name }) => void cleaned.push(name))
      .adoptFrom({ finalizers: old });
    await cluster.create(paths.webapps, labelled('a', {}, old));
    await cluster.create(paths.webapps, labelled('deleted', {}, old));
    await cluster.delete(`${paths.webapps}/deleted`);
    await using _running = await RunningOperator.start(cluster, operator);
    await cluster.until(paths.webapps, (all) => !all.has('deleted'));
    await cluster.until(paths.webapps, (all) => finalizersOf(all.get('a')).join() === 'webapp.example.com/site');
    expect(cleaned).toEqual(['deleted']);
  });

  it('outside of selector and namespaces is released with .adoptFrom()', async () => {
    const elsewhere = paths.webapps.replace('default', 'other');
    await cluster.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
    await cluster.create(paths.webapps, labelled('a', { tier: 'db' }, old));
    await cluster.create(elsewhere, labelled('b', { tier: 'web' }, old));
    const operator = plain.selector('tier=web').namespaces('default').withFinalizer();
    const earlier = { selectors: ['tier=db'], namespaces: ['other'] };
    await using _running = await RunningOperator.start(cluster, operator.adoptFrom(earlier));
    await untilFinalizerCount(0);
    expect((await cluster.until(elsewhere, (all) => finalizersOf(all.get('b')).length === 0)).has('b')).toBe(true);
  });

  it('in children of a version with another name: the log explains how to remove it', async () => {
    const owner = await cluster.create(paths.webapps, webApp('a'));
    const ofOldVersion = {
      apiVersion: 'example.com/v0',
      kind: 'WebApp',
      name: 'a',
      uid: owner.metadata.uid,
      controller: true,
    };
    const metadata = { name: 'a', ownerReferences: [ofOldVersion] };
    await cluster.create(`${paths.configmaps}?fieldManager=old-operator`, { metadata });
    const operator = webApps(async (ctx) => void (await ctx.apply(new ConfigMap('a')))).owns(ConfigMap);
    await using running = await RunningOperator.start(cluster, operator);
    const { remedy } = await running.log.logged(({ msg }) => msg === 'apply conflicts with other field managers');
    expect(remedy).toContain(".adoptFrom({ fieldManagers: ['old-operator'] })");
  });

  it('is removed from children and status if this version no longer sets it', async () => {
    const data = { kept: 'old', dropped: 'old' };
    const child = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data };
    await cluster.create(`${paths.configmaps}?fieldManager=old-operator`, child);
    await cluster.create(paths.webapps, webApp('a'));
    const status = { image: 'old', note: 'old' };
    await cluster.patch(`${paths.webapps}/a/status?fieldManager=old-operator`, { status });
    await cluster.patch(`${paths.webapps}/a/status?fieldManager=old-operator/apply`, { status: { note: 'patched' } });
    const operator = webApps(async (ctx) => {
      await ctx.apply(new ConfigMap('a').data('kept', 'new'));
      await ctx.setStatus({ image: 'new' });
      return Action.awaitChange();
    })
      .owns(ConfigMap)
      .adoptFrom({ fieldManagers: ['old-operator'] });
    await using _running = await RunningOperator.start(cluster, operator);
    const after = await cluster.until(paths.webapps, (all) => JSON.stringify(statusOf(all.get('a'))).includes('new'));
    expect(after.get('a')?.['status']).toEqual({ image: 'new' });
    const adopted = await cluster.get(`${paths.configmaps}/a`);
    expect(adopted).toMatchObject({ data: { kept: 'new' } });
    expect(adopted?.['data']).not.toHaveProperty('dropped');
    expect(adopted?.metadata.managedFields).toMatchObject([{ manager: 'webapps.example.com', operation: 'Apply' }]);
  });
});
