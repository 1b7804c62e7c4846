/** `.caches()`: a watch without a map function. */
import { Secret } from '@k8sop/builders';
import { customResource, Operator, Type } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const shape = { group: 'example.com', version: 'v1', spec: Type.Object({}) } as const;
const Router = customResource({ ...shape, kind: 'Router' });
const Route = customResource({ ...shape, kind: 'Route' });
const routers = Operator.for(Router).reconcile(async () => {});

it('gives the manifests of a watch that maps to nothing', async () => {
  const options = { namespaces: ['shared'], labels: 'app=web' };
  const cached = await routers.caches(Route).caches(Secret, options).manifests();
  const watched = await routers
    .watches(Route, () => [])
    .watches(Secret, () => [], options)
    .manifests();
  expect(cached.objects).toEqual(watched.objects);
});

it('serves reads from the cache, and triggers no reconcile', async () => {
  const counts: number[] = [];
  const operator = Operator.for(Router).reconcile(async (ctx) => {
    counts.push((await ctx.list(Route, { from: 'cache' })).length);
  });
  await using t = await testOperator(operator.caches(Route), { rights: 'manifests' });
  await t.apply(Router.manifest('edge', { spec: {} }));
  await t.idle();
  await t.apply(Route.manifest('shop', { spec: {} }));
  await t.idle();
  expect(counts).toEqual([0]);
  await t.advance('6m');
  await t.idle();
  expect(counts).toEqual([0, 1]);
});

it.each([
  ['.caches() has no option where', () => routers.caches(Secret, { where: true } as never)],
  ['.caches(Secret): namespaces is []', () => routers.caches(Secret, { namespaces: [] })],
  [
    'map is undefined; pass a function that returns the objects to reconcile, or use .caches(Secret)',
    () => routers.watches(Secret, undefined as never),
  ],
])('throws: %s', (message, declare) => {
  expect(declare).toThrow(message);
});
