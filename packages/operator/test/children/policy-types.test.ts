/** A NetworkPolicy whose manifest leaves `policyTypes` to the API server. */
import { NetworkPolicy } from '@k8sop/builders';
import { customResource, Operator, Type } from '@k8sop/operator';
import type { OperatorTest } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const App = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'App',
  spec: Type.Object({ revision: Type.Integer() }),
});
const egress = [{ ports: [{ port: 53 }] }];

async function start(owned: boolean) {
  let outcome = '';
  let rules: object = {};
  const operator = Operator.for(App)
    .owns(NetworkPolicy)
    .reconcile(async (ctx) => {
      const manifest = NetworkPolicy.manifest('web', { spec: { podSelector: {}, ...rules } });
      outcome = await ctx.apply(manifest, owned ? {} : { owned }).then(() => 'applied', String);
    });
  const t = await testOperator(operator, { within: '30s' });
  let revision = 0;
  const reconcileWith = async (policy: object): Promise<string> => {
    outcome = '';
    rules = policy;
    await t.apply(App.manifest('shop', { spec: { revision: revision++ } }));
    await t.idle();
    return outcome;
  };
  return { t, reconcileWith };
}

const typesOf = async (t: OperatorTest) => (await t.get(NetworkPolicy, 'web'))?.spec?.policyTypes;

it.each([true, false])('enforces egress rules that a policy gains later, with owned: %s', async (owned) => {
  const started = await start(owned);
  await using t = started.t;
  const outcomes = [];
  for (const policy of [{}, { egress }, { egress }]) outcomes.push(await started.reconcileWith(policy));
  expect(outcomes).toEqual(['applied', 'applied', 'applied']);
  expect(await typesOf(t)).toEqual(['Ingress', 'Egress']);
  const patches = t.api.trace.requests({ verb: 'patch' }).filter(({ query }) => query.includes('k8sop-policy-types'));
  expect(patches).toHaveLength(1);
  expect(await started.reconcileWith({ egress: [] })).toBe('applied');
  expect(await typesOf(t)).toEqual(['Ingress', 'Egress']);
  expect(await started.reconcileWith({ policyTypes: ['Ingress'] })).toBe('applied');
  expect(await typesOf(t)).toEqual(['Ingress']);
});

it('rejects egress rules in each reconcile while someone else has set policyTypes without Egress', async () => {
  const started = await start(true);
  await using t = started.t;
  await started.reconcileWith({});
  await t.apply(NetworkPolicy.manifest('web', { spec: { podSelector: {}, policyTypes: ['Ingress'] } }));
  expect(await started.reconcileWith({ egress })).toMatch(/no effect.*has set spec.policyTypes/);
  expect(await started.reconcileWith({ egress })).toMatch(/no effect.*has set spec.policyTypes/);
  expect(await typesOf(t)).toEqual(['Ingress']);
  expect(await started.reconcileWith({ egress, policyTypes: ['Ingress', 'Egress'] })).toBe('applied');
  expect(await typesOf(t)).toEqual(['Ingress', 'Egress']);
});

it('keeps egress closed when the last egress rule is removed', async () => {
  const started = await start(true);
  await using t = started.t;
  expect(await started.reconcileWith({ egress })).toBe('applied');
  expect(await started.reconcileWith({})).toBe('applied');
  const spec = (await t.get(NetworkPolicy, 'web'))?.spec;
  expect([spec?.policyTypes, spec?.egress]).toEqual([['Ingress', 'Egress'], undefined]);
});
