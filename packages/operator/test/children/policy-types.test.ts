/** A NetworkPolicy whose manifest leaves `policyTypes` to the API server. */
import { NetworkPolicy } from '@k8sop/builders';
import { customResource, Operator, Type } from '@k8sop/operator';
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

it.each([true, false])('rejects egress rules without effect in each reconcile, with owned: %s', async (owned) => {
  const started = await start(owned);
  await using t = started.t;
  expect(await started.reconcileWith({})).toBe('applied');
  expect(await started.reconcileWith({ egress })).toMatch(/no effect.*policyTypes/);
  expect(await started.reconcileWith({ egress })).toMatch(/no effect.*policyTypes/);
  expect(await started.reconcileWith({ egress, policyTypes: ['Ingress', 'Egress'] })).toBe('applied');
  expect((await t.get(NetworkPolicy, 'web'))?.spec?.policyTypes).toEqual(['Ingress', 'Egress']);
});

it('keeps egress closed when the last egress rule is removed', async () => {
  const started = await start(true);
  await using t = started.t;
  expect(await started.reconcileWith({ egress })).toBe('applied');
  expect(await started.reconcileWith({})).toBe('applied');
  const spec = (await t.get(NetworkPolicy, 'web'))?.spec;
  expect([spec?.policyTypes, spec?.egress]).toEqual([['Ingress', 'Egress'], undefined]);
});
