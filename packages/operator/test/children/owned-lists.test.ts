/** `ctx.list` with `owned: true` for a kind of which only the metadata is cached. */
import { ConfigMap } from '@k8sop/builders';
import { Operator } from '@k8sop/operator';
import type { OperatorTest } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';
import { type Ctx, freezeWatch, map, options, Site, site } from './child-fixtures.ts';

const resource = 'configmaps';
const pageOf = (name: string) => new ConfigMap(name).label('page', name).data('page', name);

/** Runs `steps` as the first reconcile, beside a ConfigMap of someone else. */
async function inReconcile(steps: (ctx: Ctx, t: OperatorTest) => Promise<void>, labels?: string): Promise<void> {
  const ended = Promise.withResolvers<void>();
  let first: Promise<void> | undefined;
  const operator = Operator.for(Site)
    .owns({ kind: ConfigMap, ...(labels !== undefined && { labels }) })
    .reconcile((ctx) => (first ??= steps(ctx, t).then(ended.resolve, ended.reject)));
  await using t: OperatorTest = await testOperator(operator, options);
  await t.apply(map('foreign'));
  await t.apply(site());
  await ended.promise;
}

/** The content of the children, and whether the objects of all owners were downloaded. */
async function listed(ctx: Ctx, { api }: OperatorTest, more: { from?: 'live'; labels?: string } = {}) {
  api.trace.clear();
  const pages = (await ctx.list(ConfigMap, { owned: true, ...more })).map(({ data }) => data?.['page']);
  const lists = api.trace.requests({ user: 'operator', verb: 'list', resource });
  return { pages, listsAll: lists.some(({ query }) => !query.includes('metadata.name')) };
}

it('reads only the children, with their content and in order', () =>
  inReconcile(async (ctx, t) => {
    expect(await listed(ctx, t)).toEqual({ pages: [], listsAll: false });
    for (const name of ['b', 'a']) await ctx.apply(pageOf(name));
    expect(await listed(ctx, t)).toEqual({ pages: ['a', 'b'], listsAll: false });
    expect(await listed(ctx, t, { labels: 'page=b' })).toEqual({ pages: ['b'], listsAll: false });
    expect(await listed(ctx, t, { from: 'live' })).toEqual({ pages: ['a', 'b'], listsAll: true });
  }));

it('omits a child whose deletion the cache has not seen', () =>
  inReconcile(async (ctx, t) => {
    await ctx.apply(pageOf('a'));
    await freezeWatch(t, resource);
    await t.delete(ConfigMap, 'a');
    expect((await listed(ctx, t)).pages).toEqual([]);
  }));

it('sends one list for many children', () =>
  inReconcile(async (ctx, t) => {
    const pages = Array.from({ length: 21 }, (_, at) => `page-${at + 10}`);
    await Promise.all(pages.map((name) => ctx.apply(pageOf(name))));
    expect(await listed(ctx, t)).toEqual({ pages, listsAll: true });
  }));

it('finds a child outside the labels of the cache', () =>
  inReconcile(async (ctx, t) => {
    await ctx.apply(pageOf('b'));
    expect(await listed(ctx, t)).toEqual({ pages: ['b'], listsAll: true });
  }, 'page=a'));

function childOf(ctx: Ctx) {
  const { metadata, ...content } = pageOf('a').namespace('default').toJSON();
  return { ...content, metadata: { ...metadata, ownerReferences: [ctx.ownerReference()] } };
}

it('finds a child whose creation has lost its response, before the watch shows it', () =>
  inReconcile(async (ctx, t) => {
    await freezeWatch(t, resource);
    t.api.inject({ verb: 'create', resource }, { drop: 'after', times: 1 });
    await expect(ctx.client.create(ConfigMap, childOf(ctx), ctx)).rejects.toMatchObject({
      code: 'WRITE_OUTCOME_UNKNOWN',
    });
    expect(await listed(ctx, t)).toEqual({ pages: ['a'], listsAll: true });
  }));

it('finds a child of ctx.client.apply before the watch shows it', () =>
  inReconcile(async (ctx, t) => {
    await freezeWatch(t, resource);
    await ctx.client.apply(ConfigMap, childOf(ctx), { fieldManager: 'own', signal: ctx.signal });
    expect(await listed(ctx, t)).toEqual({ pages: ['a'], listsAll: false });
  }));
