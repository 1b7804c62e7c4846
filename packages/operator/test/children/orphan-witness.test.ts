/** Invariant `quiet-at-rest`, for the witness and the mark by which an owner's orphan deletion is recognized. */
import { ConfigMap, Namespace } from '@k8sop/builders';
import { kindsIn, Manager, Operator, Predicate } from '@k8sop/operator';
import type { OperatorTest } from '@k8sop/operator/testing';
import { expect, it, vi } from 'vitest';
import { testOperator } from '../test-operator.ts';
import { applyPages, type Ctx, Site, site, sites } from './child-fixtures.ts';

const inventory = 'children.k8sop.dev/sites.example.com';
const inventoryOf = async (t: OperatorTest): Promise<unknown> =>
  JSON.parse(String((await t.get(Site, 'shop'))?.metadata.annotations?.[inventory]));

it.each([
  ['by name', Operator.for(Site).owns({ kind: ConfigMap, deletable: true })],
  ['with kindsIn', Operator.for(Site).owns({ kind: kindsIn(''), deletable: true })],
])('a child that is declared %s becomes the witness, and stays it without a request', async (_, declared) => {
  const reconcile = vi.fn<typeof applyPages>(applyPages);
  const operator = declared.withFinalizer().reconcile(reconcile);
  await using t = await testOperator(operator);
  await t.apply(new Namespace('other'));
  await t.apply(site('other/far', 'near', 'next'));
  await t.idle();
  expect(await inventoryOf(t)).toMatchObject({ witness: { kind: 'ConfigMap', name: 'near' } });

  reconcile.mockImplementation(async () => {});
  t.api.trace.clear();
  await t.restart();
  await t.idle();
  const verbs = t.api.trace
    .requests({ user: 'operator' })
    .filter(({ resource }) => /^(sites|configmaps)/.test(String(resource)));
  expect(new Set(verbs.map(({ verb }) => verb))).toEqual(new Set(['list', 'watch']));
});

it('an owner whose managedFields a webhook strips is reconciled once for each change', async () => {
  const reconcile = vi.fn<typeof applyPages>(applyPages);
  const operator = sites(reconcile)
    .withFinalizer()
    .mutate(Site, { on: ['UPDATE'], failurePolicy: 'Fail' }, ({ object }) => {
      delete object.metadata.managedFields;
    });
  await using t = await testOperator(operator);
  await t.apply(new Namespace('other'));
  await t.apply(site('other/far', 'near'));
  await t.idle();
  reconcile.mockClear();
  await t.apply(site('other/far', 'near', 'next'));
  await t.idle();
  expect(reconcile).toHaveBeenCalledOnce();
  expect((await t.get(Site, 'shop'))?.metadata.managedFields).toBeUndefined();
  expect(await inventoryOf(t)).toMatchObject({ witness: { name: 'near' } });
});

it('a lost mark reconciles its owner once, but not in a controller whose .where() has always rejected it', async () => {
  const [marking, rejecting] = [vi.fn<typeof applyPages>(applyPages), vi.fn<typeof applyPages>()];
  const other = Operator.for(Site)
    .named('other')
    .where(new Predicate(() => false))
    .reconcile(rejecting);
  await using t = await testOperator(new Manager({ name: 'sites' }).add(sites(marking).withFinalizer()).add(other));
  await t.apply(new Namespace('other'));
  await t.apply(site('other/far'));
  await t.idle();
  const [{ client }] = marking.mock.lastCall as [Ctx];
  marking.mockClear();
  const reset = { metadata: { managedFields: [{}] } };
  await client.mergePatch(Site, { namespace: 'default', name: 'shop' }, reset, {
    signal: new AbortController().signal,
  });
  await t.idle();
  expect([marking.mock.calls.length, rejecting.mock.calls.length]).toEqual([1, 0]);
});
