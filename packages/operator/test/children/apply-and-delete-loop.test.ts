/** The deletion of a child triggers a reconcile, so a handler that also applies that child would never rest. */
import { ConfigMap, ServiceAccount } from '@k8sop/builders';
import { CapturedLog, type Line } from '@k8sop/operator-core/test-support';
import { expect, it } from 'vitest';
import { after, applyPages, type Ctx, map, options, Site, site, sites } from './child-fixtures.ts';
import { testOperator } from '../test-operator.ts';

const isBackoff = ({ msg }: Line): boolean => msg.endsWith('the next reconcile waits');
const prune = (ctx: Ctx) => ctx.prune(ConfigMap);
const deleteFirst = (ctx: Ctx) => ctx.delete(ConfigMap, 'p0');
const deleteAny = (ctx: Ctx) => ctx.delete(ConfigMap, 'p0', { owned: false });

async function deleteAll(ctx: Ctx): Promise<void> {
  for (const page of ctx.resource.spec.pages) await ctx.delete(ConfigMap, page);
}

async function followSwitch(ctx: Ctx): Promise<void> {
  const isOn = (await ctx.get(ServiceAccount, 'switch'))?.metadata.labels?.['on'] === 'yes';
  await (isOn ? applyPages(ctx) : prune(ctx));
}

it.for([
  { mistake: 'deletes before it applies', calls: [deleteFirst, applyPages], pages: 1 },
  { mistake: 'deletes more children than a reconcile has triggers', calls: [deleteAll, applyPages], pages: 18 },
  { mistake: 'deletes what it has applied', calls: [applyPages, deleteFirst], pages: 1 },
])('backs off and warns when a handler $mistake', async ({ calls, pages }) => {
  const log = new CapturedLog();
  const operator = sites(async (ctx) => {
    for (const call of calls) await call(ctx);
  });
  await using t = await testOperator(operator.logger(log.logger()), options);
  await after(t, site('p0', 'old'));
  await t.apply(site(...Array.from({ length: pages }, (_, index) => `p${index}`)));
  expect(await log.logged(({ delayMs }) => delayMs === 800)).toMatchObject({
    msg: expect.stringContaining('deleted a child and applied it again'),
    kind: 'ConfigMap',
  });
});

it('waits at most 2 s, however often the handler replaces a child that has failed', async () => {
  const log = new CapturedLog();
  const operator = sites(async (ctx) => {
    for (const _ of await ctx.list(ConfigMap, { labels: 'failed' })) await deleteFirst(ctx);
    await applyPages(ctx);
  });
  await using t = await testOperator(operator.logger(log.logger()), options);
  await after(t, site('p0'));
  for (let failure = 0; failure < 8; failure++) {
    await t.advance('3s');
    await t.idle();
    await after(t, map('p0', { labels: { failed: 'yes' } }));
  }
  expect(log.lines.filter(isBackoff).map(({ delayMs }) => delayMs)).toEqual([
    400, 800, 1_600, 2_000, 2_000, 2_000, 2_000,
  ]);
});

it('follows a spec that keeps switching a child on and off without a delay', async () => {
  const log = new CapturedLog();
  await using t = await testOperator(
    sites((ctx) => applyPages(ctx).then(() => prune(ctx))).logger(log.logger()),
    options,
  );
  for (const pages of [['a'], [], ['a'], [], ['a'], [], ['a']]) expect(await after(t, site(...pages))).toEqual(pages);
  expect(log.lines.filter(isBackoff)).toEqual([]);
});

it('follows a watched object that keeps switching a child on and off without a delay', async () => {
  const log = new CapturedLog();
  const operator = sites(followSwitch).watches(ServiceAccount, (_, cache) => cache.list(Site));
  await using t = await testOperator(operator.logger(log.logger()), options);
  await after(t, site('a'));
  for (const _ of [1, 2, 3, 4]) {
    expect(await after(t, new ServiceAccount('switch').label('on', 'yes').toJSON())).toEqual(['a']);
    expect(await after(t, new ServiceAccount('switch').label('on', 'no').toJSON())).toEqual([]);
  }
  expect(log.lines.filter(isBackoff)).toEqual([]);
});

it('deletes what another client keeps creating without a delay', async () => {
  const log = new CapturedLog();
  const operator = sites(deleteAny).watches(ConfigMap, (_, cache) => cache.list(Site));
  await using t = await testOperator(operator.logger(log.logger()), options);
  await after(t, site());
  for (const _ of [1, 2, 3, 4]) expect(await after(t, map('p0'))).toEqual([]);
  expect(log.lines.filter(isBackoff)).toEqual([]);
});

it('runs different tasks in turn under one name without a delay', async () => {
  const log = new CapturedLog();
  let task = 0;
  const operator = sites(async (ctx) => {
    for (const _ of await ctx.list(ConfigMap, { labels: 'done' })) await deleteFirst(ctx).then(() => task++);
    await ctx.apply(new ConfigMap('p0').data('task', String(task)));
  });
  await using t = await testOperator(operator.logger(log.logger()), options);
  await after(t, site());
  for (const _ of [1, 2, 3, 4]) await after(t, map('p0', { labels: { done: 'yes' } }));
  expect(task).toBe(4);
  expect(log.lines.filter(isBackoff)).toEqual([]);
});
