/** `ctx.delete` with `{ owned: true }` and `ctx.prune` delete children and nothing else. */
import { ConfigMap, Service } from '@k8sop/builders';
import { type KubeObject, Manager } from '@k8sop/operator';
import { CapturedLog } from '@k8sop/operator-core/test-support';
import { describe, expect, it } from 'vitest';
import { after, applyPages, type Ctx, freezeWatch, map, options, site, sites } from './child-fixtures.ts';
import { testOperator } from '../test-operator.ts';

const pruning = sites(async (ctx) => {
  await applyPages(ctx);
  await ctx.prune(ConfigMap);
});
/** Applies the pages of a Site, and calls `whenEmpty` for a Site without pages. */
const emptying = (whenEmpty: (ctx: Ctx) => Promise<void>) =>
  sites((ctx) => (ctx.resource.spec.pages.length > 0 ? applyPages(ctx) : whenEmpty(ctx)));

describe('ctx.delete', { timeout: 60_000 }, () => {
  it('with owned: true deletes a child, and leaves objects of users and of other owners alone', async () => {
    const operator = emptying(async (ctx) => {
      for (const name of ['child', 'by-hand', 'of-another', 'absent'])
        await ctx.delete(ConfigMap, name, { owned: true });
    });
    await using t = await testOperator(operator, options);
    const { uid } = (await t.apply(map('by-hand'))).metadata;
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'by-hand', uid, controller: true }];
    await t.apply(map('of-another', { ownerReferences }));
    expect(await after(t, site('child'))).toEqual(['by-hand', 'child', 'of-another']);
    expect(await after(t, site())).toEqual(['by-hand', 'of-another']);
    expect(t.api.trace.requests({ verb: 'delete', user: 'operator' })).toHaveLength(1);
  });

  it('with owned: true keeps an object that replaced the child while the cache was stale', async () => {
    const operator = emptying((ctx) => ctx.delete(ConfigMap, 'a', { owned: true }));
    await using t = await testOperator(operator, options);
    await after(t, site('a'));
    await freezeWatch(t, 'configmaps');
    await t.delete(ConfigMap, 'a');
    await t.apply(map('a'));
    expect(await after(t, site())).toEqual(['a']);
  });

  it('with owned: false deletes objects that are not children', async () => {
    const operator = sites(async (ctx) => {
      for (const page of ctx.resource.spec.pages) await ctx.delete(ConfigMap, page, { owned: false });
    });
    await using t = await testOperator(operator, options);
    await t.apply(map('a'));
    await after(t, map('b'));
    expect(await after(t, site('a', 'b'))).toEqual([]);
  });
});

describe('ctx.prune', { timeout: 60_000 }, () => {
  it('deletes the children that the reconcile did not apply, and then sends no requests', async () => {
    await using t = await testOperator(pruning, options);
    await after(t, site('a', 'b', 'c'));
    expect(await after(t, site('b'))).toEqual(['b']);
    // Advancing the clock makes the watch reconnect, which it checks with a list of one object.
    const sent = () =>
      t.api.trace
        .requests({ user: 'operator', resource: 'configmaps' })
        .filter(({ verb }) => verb !== 'watch')
        .filter(({ query }) => query !== '?limit=1');
    const before = sent();
    await t.advance('6m');
    await t.idle();
    expect(sent()).toEqual(before);
    expect(t.rbac()).toEqual({ missing: [], unused: [] });
  });

  it('keeps a copy of a child, and the children of another controller of the same owner', async () => {
    const other = sites(async (ctx) => void (await ctx.apply(new ConfigMap('dns')))).named('dns');
    await using t = await testOperator(new Manager({ name: 'sites' }).add(pruning).add(other), options);
    await t.apply(site('a'));
    const { labels, ownerReferences } = (await t.until(ConfigMap, 'a')).metadata;
    await after(t, map('copy', { labels, ownerReferences }));
    expect(await after(t, site())).toEqual(['copy', 'dns']);
  });

  it('deletes a child in another namespace, but not its copy', async () => {
    await using t = await testOperator(pruning.withFinalizer(), options);
    await t.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
    await t.apply(site('other/a'));
    const { labels, annotations } = (await t.until(ConfigMap, 'a', undefined, { namespace: 'other' })).metadata;
    await after(t, map('copy', { namespace: 'other', labels, annotations }));
    expect(await after(t, site(), 'other')).toEqual(['copy']);
  });

  it('deletes nothing for a stale spec', async () => {
    const log = new CapturedLog();
    const resumed = Promise.withResolvers<void>();
    const operator = emptying(async (ctx) => {
      ctx.log.info('paused');
      await resumed.promise;
      await ctx.prune(ConfigMap);
    }).logger(log.logger());
    await using t = await testOperator(operator, options);
    await after(t, site('a'));
    await t.apply(site());
    await log.logged(({ msg }) => msg === 'paused');
    await t.apply(site('a'));
    resumed.resolve();
    await t.idle();
    expect(t.writes()).not.toContain('delete configmaps default/a');
  });

  it.each([
    { what: 'the server rejects', broken: { ...map('a'), data: { 'not a key': '' } } },
    { what: 'cannot be read', broken: { toJSON: () => JSON.parse('{') as KubeObject } as unknown as KubeObject },
  ])('keeps a child whose manifest $what, although the handler caught the error', async ({ broken }) => {
    const operator = emptying(async (ctx) => {
      await Promise.allSettled([ctx.apply(broken)]);
      await ctx.prune(ConfigMap).catch(() => undefined);
    });
    await using t = await testOperator(operator, options);
    await after(t, site('a'));
    expect(await after(t, site())).toEqual(['a']);
  });

  it('reports the declaration that a kind lacks', async () => {
    const log = new CapturedLog();
    await using t = await testOperator(sites((ctx) => ctx.prune(Service)).logger(log.logger()), options);
    await t.apply(site());
    const message = expect.stringContaining('.owns({ kind: Service, deletable: true })');
    expect((await log.logged(({ level }) => level === 'error'))['err']).toMatchObject({
      code: 'CACHE_NOT_DECLARED',
      message,
    });
  });
});
