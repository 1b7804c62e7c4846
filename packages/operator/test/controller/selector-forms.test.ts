/** Each label selector is kubectl's string, or the object of `LabelSelector()`. */
import { ConfigMap, Namespace, Secret } from '@k8sop/builders';
import type { V1LabelSelector } from '@k8sop/builders/k8s/meta/v1';
import { customResource, type ListOptions, Operator, Type } from '@k8sop/operator';
import { partsOf } from '@k8sop/operator-core';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
const sites = () =>
  Operator.for(Site)
    .reconcile(async () => {})
    .withFinalizer();
type Selector = string | V1LabelSelector;

const text = 'app=web,tier in (a,b),zone';
const object: V1LabelSelector = {
  matchExpressions: [
    { key: 'zone', operator: 'Exists' },
    { key: 'tier', operator: 'In', values: ['b', 'a'] },
  ],
  matchLabels: { app: 'web' },
};
const admit = (): undefined => undefined;

describe.each(
  Object.entries({
    '.selector()': (labels: Selector) => sites().selector(labels),
    '.namespaceSelector()': (labels: Selector) => sites().namespaceSelector(labels),
    '.owns()': (labels: Selector) => sites().owns({ kind: Secret, labels }),
    '.watches(Secret)': (labels: Selector) => sites().watches(Secret, () => [], { labels }),
    '.caches(Secret)': (labels: Selector) => sites().caches(Secret, { labels }),
    '.adoptFrom()': (labels: Selector) => sites().adoptFrom({ selectors: [labels] }),
    '.validate(Secret)': (labels: Selector) => sites().validate(Secret, { on: ['CREATE'], labels }, admit),
    '.mutate(Secret)': (namespaceSelector: Selector) =>
      sites().mutate(Secret, { on: ['CREATE'], namespaceSelector, failurePolicy: 'Fail' }, admit),
  }),
)('%s', (call, declare) => {
  const specOf = (selector: Selector): string => JSON.stringify(partsOf(declare(selector)).controllers[0]?.spec);

  it('gives one controller and equal manifests for both forms', async () => {
    expect(specOf(object)).toContain(text);
    expect(specOf(object)).toBe(specOf(text));
    expect((await declare(object).manifests()).objects).toEqual((await declare(text).manifests()).objects);
  });

  it('keeps a string as it is written, as earlier releases have stored it', () => {
    expect(specOf('tier==b, app!=web')).toContain('tier==b, app!=web');
  });

  it('rejects a label that is undefined', () => {
    expect(() => declare({ matchLabels: { env: undefined as never } })).toThrow('the label env is undefined');
  });

  it('rejects labels without matchLabels', () => {
    const declaring = () => declare({ app: 'web' } as V1LabelSelector);
    expect(declaring).toThrow(`${call}: `);
    expect(declaring).toThrow('{"app":"web"} is invalid: it has no field "app"; put labels below matchLabels');
  });
});

it.each([
  ['.selector() got no selector', () => sites().selector({})],
  ['the selector is empty', () => sites().namespaceSelector({ matchLabels: {} })],
  ['.caches() got no value for labels', () => sites().caches(Secret, { labels: {} })],
  ['labels {} must be a selector', () => sites().validate(Secret, { on: ['CREATE'], labels: {} }, admit)],
])('rejects an empty object as it does an empty string: %s', async (message, declare) => {
  await expect(async () => declare().manifests()).rejects.toThrow(message);
});

it('marks the finalizer of an object with the string of its selector', async () => {
  await using t = await testOperator(sites().selector({ matchLabels: { tier: 'web', app: 'shop' } }));
  await t.apply(Site.manifest('a', { metadata: { labels: { tier: 'web', app: 'shop' } }, spec: {} }));
  const { metadata } = await t.until(Site, 'a', (site) => site.metadata.finalizers);
  expect(metadata.annotations).toMatchObject({ 'site.example.com/finalizer': 'app=shop,tier=web' });
});

it('selects the same objects in ctx.list with both forms of each option', async () => {
  const queries: ListOptions[] = [
    { labels: 'page=home', namespaceSelector: { matchLabels: { team: 'shop' } } },
    { labels: { matchLabels: { page: 'home' } }, namespaceSelector: 'team=shop', watch: true },
    { selector: 'page!=cart', labels: { matchExpressions: [{ key: 'page', operator: 'Exists' }] }, namespace: 'shop' },
    { namespaceSelector: 'team in shop' },
    { namespaceSelector: '' },
    { selector: '' },
  ];
  const found = Promise.withResolvers<unknown>();
  const operator = Operator.for(Site).reconcile(async (ctx) => {
    const keysOf = async (query: ListOptions) =>
      (await ctx.list(ConfigMap, query)).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`).join();
    found.resolve(await Promise.all(queries.map((query) => keysOf(query).catch(String))));
  });
  await using t = await testOperator(operator.uses(ConfigMap, ['list', 'watch']).uses(Namespace, ['list', 'watch']));
  await t.apply(new Namespace('shop').label('team', 'shop'));
  await t.apply(new ConfigMap('plain').namespace('shop'));
  for (const namespace of ['shop', 'default'])
    for (const page of ['home', 'cart']) await t.apply(new ConfigMap(page).namespace(namespace).label('page', page));
  await t.apply(Site.manifest('a', { spec: {} }));
  expect(await found.promise).toEqual([
    'shop/home',
    'shop/home',
    'shop/home',
    expect.stringContaining('"team in shop" is invalid'),
    expect.stringContaining('to select all, pass {}'),
    expect.stringContaining('to select all, pass {}'),
  ]);
});
