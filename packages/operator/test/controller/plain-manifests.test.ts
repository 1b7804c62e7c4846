/** Invariant `no-silent-all`, for the writes that no builder has checked. */
import { Role, Secret } from '@k8sop/builders';
import { customResource, type HandlerContext, Operator, Type } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
const rulesFor = (...resourceNames: string[]) => [
  { apiGroups: [''], resources: ['secrets'], verbs: ['get'], resourceNames },
];

/** Runs `write` in a reconcile, and keeps its result or its error as a string. */
async function afterWrite(write: (ctx: HandlerContext<typeof Site>) => Promise<unknown>) {
  const { promise, resolve } = Promise.withResolvers<string>();
  const operator = Operator.for(Site)
    .owns(Role, Secret)
    .reconcile(async (ctx) => resolve(await write(ctx).then(String, String)));
  const t = await testOperator(operator, { rights: 'all' });
  await t.apply(Site.manifest('a', { spec: {} }));
  return Object.assign(t, { outcome: await promise });
}

it('rejects a patch with an empty resourceNames, and leaves the Role as it is', async () => {
  await using t = await afterWrite(async (ctx) => {
    const role = await ctx.apply(Role.manifest('a', { rules: rulesFor('db') }));
    await ctx.patch(role, { rules: rulesFor() });
  });
  expect(t.outcome).toMatch(/rules\[0\]\.resourceNames .*reads that as "all"/);
  expect((await t.get(Role, 'a'))?.rules).toEqual(rulesFor('db'));
});

it('stores no Secret whose stringData is a string', async () => {
  await using t = await afterWrite(async (ctx) => ctx.apply(Secret.manifest('a', { stringData: 'hunter2' as never })));
  expect(t.outcome).toContain('stringData');
  expect(await t.get(Secret, 'a')).toBeUndefined();
});
