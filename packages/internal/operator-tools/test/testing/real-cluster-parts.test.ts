/** What a test's cluster lacks unless the test asks for it. */
import { customResource } from '@k8sop/builders/crd';
import { ConfigMap, kindToken, Namespace, ServiceAccount } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator-core';
import { checkRecovery, checkSpecs } from '@k8sop/operator-tools/testing';
import type { AnyKind } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Tenant = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Tenant',
  scope: 'Cluster',
  spec: Type.Object({ plan: Type.String() }),
});
const blue = Tenant.manifest('blue', { spec: { plan: 'free' } });
const within = '20s';

describe('serviceAccounts', () => {
  const provisioner = Operator.for(Tenant)
    .reconcile(async (ctx) => {
      await ctx.apply(Namespace.manifest(ctx.name, {}));
      await ctx.apply(ConfigMap.manifest('plan', { metadata: { namespace: ctx.name }, data: ctx.resource.spec }));
    })
    .owns(Namespace, ConfigMap);

  it.for([
    [{ serviceAccounts: true }, ['default']],
    [{}, []],
  ] as const)('with %j, a new namespace has the accounts %j', async ([option, names]) => {
    await using t = await testOperator(provisioner, { within, ...option });
    await t.apply(blue);
    await t.until(ConfigMap, 'plan', undefined, { namespace: 'blue' });
    await t.idle();
    expect((await t.list(ServiceAccount, { namespace: 'blue' })).map(({ metadata }) => metadata.name)).toEqual(names);
  });

  it('causes no finding of the checks', { timeout: 120_000 }, async () => {
    const options = { within, serviceAccounts: true } as const;
    await checkRecovery(provisioner, async (t) => void (await t.apply(blue)), options);
    expect((await checkSpecs(provisioner, blue, options)).fieldsWithoutEffect).toEqual([]);
  });
});

it('names a kind whose CRD is missing, and the option definitions, in each call', async () => {
  const Monitor: AnyKind = kindToken('metrics.example.org/v1', 'Monitor', 'monitors', true);
  await using t = await testOperator(
    Operator.for(Tenant).reconcile(async () => {}),
    { within },
  );
  const calls = [
    () => t.until(Monitor, 'shop'),
    () => t.untilGone(Monitor, 'shop'),
    () => t.get(Monitor, 'shop'),
    () => t.list(Monitor),
    () => t.delete(Monitor, 'shop'),
    () => t.setStatus(Monitor, 'shop', {} as never),
  ];
  for (const call of calls) await expect(call()).rejects.toThrow(/CRD of Monitor .* `definitions`/);
});
