import { Secret } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Manager, Operator } from '@k8sop/operator-core';
import { checkRecovery, checkSpecs, type OperatorTest } from '@k8sop/operator-tools/testing';
import { TerminalError } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it, vi } from 'vitest';

const spec = Type.Object({ isActive: Type.Boolean() });
const Account = customResource({ group: 'example.com', version: 'v1', kind: 'Account', spec });
const account = (name: string) => Account.manifest(name, { spec: { isActive: true } });
const accounts = () => Operator.for(Account);
const works = async (): Promise<void> => {};
const fails = (): Promise<void> => Promise.reject(new Error('db://app:hunter2@db is down'));
const failsForAnn = ({ name }: { readonly name: string }) => (name === 'ann' ? fails() : works());

async function create(t: OperatorTest): Promise<void> {
  for (const name of ['ann', 'bob']) await t.apply(account(name));
}

async function createAndDelete(t: OperatorTest): Promise<void> {
  await create(t);
  await t.delete(Account, 'bob');
}

describe('checkRecovery', () => {
  const writesFirst = accounts()
    .owns(Secret)
    .reconcile((ctx) => ctx.apply(new Secret(ctx.name)).then(fails));
  const manager = new Manager({ name: 'both' })
    .add(accounts().named('a').reconcile(works))
    .add(accounts().named('b').reconcile(fails));

  it.each([
    ['after a write', writesFirst, create],
    ['and onDelete succeeds', accounts().reconcile(fails).onDelete(works), createAndDelete],
    ['beside a healthy controller', manager, create],
  ])('warns if every reconcile fails %s', async (_, operator, scenario) => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    await checkRecovery(operator, scenario, { only: 'down' });
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('db://app:***@db is down'), {
      code: 'K8SOP_ALL_RECONCILES_FAIL',
    });
  });

  it.each([
    ['one object succeeds', failsForAnn, create],
    ['a deleted object has succeeded', failsForAnn, createAndDelete],
    ['the errors are terminal', () => Promise.reject(new TerminalError('reserved')), create],
  ])('does not warn if %s', async (_, reconcile, scenario) => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    await checkRecovery(accounts().reconcile(reconcile).onDelete(works), scenario, { only: 'down' });
    expect(warn).not.toHaveBeenCalled();
  });
});

it.each([
  ['shard=a', [[expect.stringContaining('reconciled no object'), { code: 'K8SOP_NOTHING_RECONCILED' }]]],
  ['!shard', []],
])('checkSpecs warns only if the selector excludes the example: %s', async (selector, warnings) => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  await checkSpecs(accounts().selector(selector).reconcile(works), account('ann'));
  expect(warn.mock.calls).toEqual(warnings);
});
