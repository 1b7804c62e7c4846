/** The option `as` of `t.apply` and `t.delete`. */
import { ConfigMap } from '@k8sop/builders';
import { Operator } from '@k8sop/operator-core';
import { checkRecovery } from '@k8sop/operator-tools/testing';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

/** An operator that denies the requests of guests, and the users that it has seen. */
function guarded() {
  const seen: string[] = [];
  const operator = Operator.for(ConfigMap)
    .reconcile(async () => {})
    .validate(ConfigMap, { on: ['CREATE', 'DELETE'] }, ({ operation, user }) => {
      seen.push(`${operation} ${user.username} ${user.groups.join()}`);
      return user.groups.includes('guests') ? { message: 'guests only read' } : undefined;
    });
  return { operator, seen };
}

it('shows the user to admission, who needs no role, and keeps the request out of those of the operator', async () => {
  const { operator, seen } = guarded();
  await using t = await testOperator(operator, { rights: 'manifests' });
  await t.apply(new ConfigMap('a'), { as: { username: 'zoë', groups: ['owners', 'staff'] } });
  const guest = { username: 'bob', groups: ['guests'] };
  await expect(t.delete(ConfigMap, 'a', { as: guest })).rejects.toThrow('guests only read');
  await t.delete(ConfigMap, 'a', { namespace: 'default', as: { username: 'operator' } });
  await t.apply(new ConfigMap('b'));
  expect(seen).toEqual([
    'CREATE zoë owners,staff,system:authenticated',
    'DELETE bob guests,system:authenticated',
    'DELETE operator system:authenticated',
    'CREATE tester system:masters,system:authenticated',
  ]);
  expect(t.writes()).toEqual([]);
});

it.each(['ann', { name: 'ann' }, { username: 'ann', groups: 'staff' }])('rejects %j', async (user) => {
  await using t = await testOperator(guarded().operator);
  await expect(t.apply(new ConfigMap('a'), { as: user as never })).rejects.toThrow(
    `the option as is ${JSON.stringify(user)}; write it as in`,
  );
});

it('holds in a scenario of checkRecovery', async () => {
  const { operator, seen } = guarded();
  const options = { only: 'down', within: '40s' } as const;
  await checkRecovery(
    operator,
    async (t) => void (await t.apply(new ConfigMap('a'), { as: { username: 'ann' } })),
    options,
  );
  expect(new Set(seen)).toEqual(new Set(['CREATE ann system:authenticated']));
});
