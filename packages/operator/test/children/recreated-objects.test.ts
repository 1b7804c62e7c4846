/** Objects that are recreated under the same name: writes for the first must not reach the second. */
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { ConfigMap } from '@k8sop/builders';
import { Action, LeaseElection, type Context, type Operator, Predicate } from '@k8sop/operator';
import {
  paths,
  RunningOperator,
  startWithWebApps,
  Tally,
  type TestCluster,
  type Thing,
  webApp,
  WebApp,
  webApps,
} from '@k8sop/operator-core/test-support';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freezeWatch } from './child-fixtures.ts';

type Ctx = Context<typeof WebApp>;

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startWithWebApps();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const finalizer = 'webapp.example.com/finalizer';
const uidOf = (ctx: Ctx): string => ctx.resource.metadata.uid ?? '';
const noteOf = (thing: Thing | undefined): unknown => (thing?.['status'] as { note?: string } | undefined)?.note;

describe('an object that is deleted and recreated during its reconcile', () => {
  it.each([
    { how: 'without election', elected: webApps },
    { how: 'under an election', elected: (handler) => webApps(handler).withLeaderElection(new LeaseElection('a')) },
  ] satisfies { how: string; elected: typeof webApps }[])(
    'does not receive the status of the old one, $how',
    async ({ elected }) => {
      const entered = new Tally<Ctx>();
      const statusErrors = new Tally<unknown>();
      const replaced = Promise.withResolvers<string>();
      const operator = elected(async (ctx) => {
        entered.add(ctx);
        const uid = await replaced.promise;
        while ((await ctx.get(WebApp, 'a', { from: 'cache' }))?.metadata.uid !== uid) await delay(5);
        await ctx.setStatus({ note: `of ${ctx.resource.metadata.uid}` }).catch((error: unknown) => {
          statusErrors.add(error);
          throw error;
        });
        return Action.awaitChange();
      });
      await using _running = await RunningOperator.start(cluster, operator);
      await cluster.create(paths.webapps, webApp('a'));
      await entered.atLeast(1);
      await cluster.delete(`${paths.webapps}/a`);
      const second = await cluster.create(paths.webapps, webApp('a', 'nginx:2'));
      replaced.resolve(second.metadata.uid);
      const [refusal] = await statusErrors.atLeast(1);
      expect(refusal).toMatchObject({ code: 'OBJECT_DELETED' });
      const after = await cluster.until(paths.webapps, (all) => noteOf(all.get('a')) !== undefined);
      expect(noteOf(after.get('a'))).toBe(`of ${second.metadata.uid}`);
    },
    30_000,
  );

  it.each([
    { what: 'status', write: (ctx: Ctx) => ctx.setStatus({ note: 'of the old one' }) },
    {
      what: 'labels',
      write: (ctx: Ctx) =>
        ctx.apply({
          ...WebApp.manifest('a', { spec: ctx.resource.spec }),
          metadata: { name: 'a', labels: { of: 'old' } },
        }),
    },
    { what: 'deletion', write: (ctx: Ctx) => ctx.delete(WebApp, 'a') },
  ])(
    'does not receive the $what of the old one while the watch lags',
    async ({ write }) => {
      const steps = new Tally<string>();
      const replaced = Promise.withResolvers<void>();
      const { uid } = (await cluster.create(paths.webapps, webApp('a'))).metadata;
      const ofOld = async (ctx: Ctx): Promise<void> => {
        steps.add('began');
        await replaced.promise;
        await Promise.allSettled([write(ctx)]);
        steps.add('wrote');
      };
      await using _running = await RunningOperator.start(
        cluster,
        webApps(async (ctx) => ({ [uid]: ofOld })[uidOf(ctx)]?.(ctx)),
      );
      await steps.atLeast(1);
      await freezeWatch(cluster, 'webapps.example.com');
      await cluster.delete(`${paths.webapps}/a`);
      const second = await cluster.create(paths.webapps, webApp('a'));
      replaced.resolve();
      await steps.atLeast(2);
      expect(await cluster.get(`${paths.webapps}/a`)).toEqual(second);
    },
    60_000,
  );

  it('keeps its finalizer when that of the old one is removed', async () => {
    const entered = new Tally<string>();
    const replaced = Promise.withResolvers<void>();
    const runs = new Tally<string>();
    const operator = webApps(async (ctx) => {
      runs.add(uidOf(ctx));
      return Action.awaitChange();
    }).onDelete(async (ctx) => {
      entered.add(ctx.name);
      await replaced.promise;
    });
    await using _running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.until(paths.webapps, (all) => all.get('a')?.metadata.finalizers !== undefined);
    await cluster.delete(`${paths.webapps}/a`);
    await entered.atLeast(1);
    await cluster.patch(`${paths.webapps}/a`, { metadata: { finalizers: null } }); // another client forces it
    const held = { ...webApp('a'), metadata: { name: 'a', finalizers: [finalizer] } };
    const second = await cluster.create(paths.webapps, held);
    replaced.resolve();
    expect((await runs.atLeast(2)).at(-1)).toBe(second.metadata.uid);
    expect(await cluster.get(`${paths.webapps}/a`)).toEqual(second);
  });
});

describe('an object that is deleted while its handler runs', () => {
  it('aborts the signal, and onDelete follows when the handler has returned', async () => {
    const steps = new Tally<string>();
    const operator = webApps(async (ctx) => {
      steps.add('began');
      await once(ctx.signal, 'abort');
      steps.add(`ended: ${ctx.signal.reason.code}`);
    }).onDelete(async () => steps.add('onDelete'));
    await using _running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    await steps.atLeast(1);
    await cluster.delete(`${paths.webapps}/a`);
    expect(await steps.atLeast(3)).toEqual(['began', 'ended: OBJECT_DELETED', 'onDelete']);
  });

  it('continues if the handler itself deletes it', async () => {
    const deletions = new Tally<string>();
    const operator = webApps(async (ctx) => {
      await ctx.delete(WebApp, ctx.name);
      await deletions.atLeast(1);
      await ctx.apply(new ConfigMap('last-words').data('aborted', String(ctx.signal.aborted)), { owned: false });
    })
      .uses(ConfigMap, ['get', 'create', 'patch'])
      .where(
        new Predicate(({ type, object }) => {
          for (const deleted of [type].filter((one) => one === 'deleted')) deletions.add(`${deleted} ${object.kind}`);
          return true;
        }),
      );
    await using _running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    const written = await cluster.until(paths.configmaps, (all) => all.has('last-words'));
    expect(written.get('last-words')).toMatchObject({ data: { aborted: 'false' } });
  });
});

describe('a child whose owner had the same name', () => {
  it('triggers no reconcile, and the new owner reclaims it', async () => {
    const runs = new Tally<string>();
    const owner = { apiVersion: 'example.com/v1', kind: 'WebApp', name: 'a', uid: 'long-gone', controller: true };
    const stale = { name: 'a', ownerReferences: [owner] };
    const operator = webApps(async (ctx) => {
      runs.add(uidOf(ctx));
      await ctx.apply(new ConfigMap(ctx.name).data('owner', uidOf(ctx)));
      return Action.awaitChange();
    }).owns(ConfigMap);
    await cluster.create(paths.configmaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: stale });
    await using _running = await RunningOperator.start(cluster, operator);
    const { metadata } = await cluster.create(paths.webapps, webApp('a'));
    await cluster.until(
      paths.configmaps,
      (all) => all.get('a')?.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) === true,
    );
    expect(new Set(runs.seen)).toEqual(new Set([metadata.uid]));
  });
});

describe('an object held by another finalizer', () => {
  it('loses our finalizer once, and is not reconciled again while it waits for the other', async () => {
    const deletions = new Tally<string>();
    const runs = new Tally<string>();
    const operator = webApps(async (ctx) => {
      runs.add(ctx.name);
      return Action.awaitChange();
    }).onDelete(async (ctx) => deletions.add(ctx.name));
    await using _running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, { ...webApp('a'), metadata: { name: 'a', finalizers: ['other.io/x'] } });
    await runs.atLeast(1);
    await cluster.delete(`${paths.webapps}/a`);
    await cluster.until(paths.webapps, (all) => all.get('a')?.metadata.finalizers?.length === 1);
    await cluster.patch(`${paths.webapps}/a`, { metadata: { labels: { still: 'here' } } });
    await cluster.create(paths.webapps, webApp('b'));
    await runs.atLeast(2);
    expect([runs.seen, deletions.seen]).toEqual([['a', 'b'], ['a']]);
    expect((await cluster.get(`${paths.webapps}/a`))?.metadata.finalizers).toEqual(['other.io/x']);
  });
});

describe('the CRD or namespace of an object', () => {
  const finalizing = (deletions: Tally<string>): Operator<typeof WebApp, never> =>
    webApps(async (ctx) => {
      await ctx.apply(new ConfigMap(ctx.name).data('owner', uidOf(ctx)));
      return Action.awaitChange();
    })
      .owns(ConfigMap)
      .onDelete(async (ctx) => deletions.add(ctx.name));

  it('a deleted CRD deletes its objects, and the kind is watched again once it is reinstalled', async () => {
    const deletions = new Tally<string>();
    await using running = await RunningOperator.start(cluster, finalizing(deletions));
    const crd = `${paths.crds}/webapps.example.com`;
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.until(paths.configmaps, (all) => all.has('a'));
    await cluster.delete(crd);
    await cluster.until(paths.crds, (all) => !all.has('webapps.example.com'));
    expect(deletions.seen).toEqual(['a']);
    cluster.api.closeWatches();
    const readiness = async (): Promise<string> => (await running.probe('/readyz')).text;
    await expect.poll(readiness, { timeout: 40_000 }).toMatch(/cannot list .* check that the CRD .* Established/);
    expect(running.log.lines.filter(({ msg }) => msg.startsWith('controller waits'))).toHaveLength(1);
    await cluster.create(paths.crds, WebApp.crd().toJSON());
    await cluster.create(paths.webapps, webApp('b'));
    await cluster.until(paths.configmaps, (all) => all.has('b'));
    expect((await running.probe('/readyz')).status).toBe(200);
  }, 60_000);

  it('a terminating namespace lets its objects be finalized, and affects no other', async () => {
    const deletions = new Tally<string>();
    await using _running = await RunningOperator.start(cluster, finalizing(deletions));
    const doomed = '/api/v1/namespaces/doomed';
    await cluster.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'doomed' } });
    await cluster.create('/apis/example.com/v1/namespaces/doomed/webapps', webApp('a'));
    await cluster.until(`${doomed}/configmaps`, (all) => all.has('a'));
    await cluster.delete(doomed);
    await cluster.until('/api/v1/namespaces', (all) => !all.has('doomed'));
    expect(deletions.seen).toEqual(['a']);
    await cluster.create(paths.webapps, webApp('b'));
    await cluster.until(paths.configmaps, (all) => all.has('b'));
  }, 60_000);
});
