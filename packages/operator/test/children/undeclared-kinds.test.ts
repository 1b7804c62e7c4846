/** A controller that declares no writes may apply children of built-in kinds. Each other controller is limited to its declarations. */
import { ConfigMap, Secret } from '@k8sop/builders';
import { customResource, type HandlerContext, kindsIn, Manager, Operator, Type } from '@k8sop/operator';
import { Event } from '@k8sop/builders/kinds';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const shape = { group: 'example.com', version: 'v1', spec: Type.Object({}) } as const;
const App = customResource({ ...shape, kind: 'App' });
const Key = customResource({ ...shape, kind: 'Key' });
type Ctx = HandlerContext<typeof App>;

const shop = App.manifest('shop', { spec: {} });
const secret = new Secret('shop').data('password', 'ours');
const applying = Operator.for(App).reconcile(async (ctx) => void (await ctx.apply(secret)));

describe('a child of an undeclared kind', () => {
  it('is created, and restored after an edit or a deletion', async () => {
    await using t = await testOperator(applying);
    await t.apply(shop);
    const { metadata, data } = await t.until(Secret, 'shop');
    expect(metadata.ownerReferences).toMatchObject([{ kind: 'App', name: 'shop' }]);
    await t.idle();
    await t.apply(secret.data('password', 'edited'));
    await t.until(Secret, 'shop', (now) => now.data?.['password'] === data?.['password']);
    await t.idle();
    await t.delete(Secret, 'shop');
    await t.until(Secret, 'shop', (now) => now.metadata.uid !== metadata.uid);
  });

  it('triggers a reconcile as an owned object, and its own writes trigger none', async () => {
    const triggers: Ctx['triggers'][] = [];
    const operator = Operator.for(App).reconcile(async (ctx) => {
      triggers.push(ctx.triggers);
      await ctx.apply(secret.data('count', String(triggers.length)));
    });
    await using t = await testOperator(operator);
    await t.apply(shop);
    await t.until(Secret, 'shop');
    await t.idle();
    const before = triggers.length;
    await t.delete(Secret, 'shop');
    await t.until(Secret, 'shop');
    await t.idle();
    expect(triggers.slice(before)).toMatchObject([[{ reason: 'owned', kind: 'Secret', removal: 'deleted' }]]);
  });

  it('is in no cache that could return its data', async () => {
    const reads: unknown[] = [];
    const operator = Operator.for(App).reconcile(async (ctx) => {
      await ctx.apply(secret);
      reads.push(await ctx.get(Secret, 'shop', { from: 'cache' }).catch((error: unknown) => error));
    });
    await using t = await testOperator(operator);
    await t.apply(shop);
    // The second reconcile follows the first list of the watch.
    await expect.poll(() => reads[1], { timeout: 30_000 }).toMatchObject({ code: 'CACHE_NOT_DECLARED' });
  });

  it('is repaired by the periodic reconcile if RBAC denies its watch', async () => {
    const granting = Operator.for(Key)
      .uses(Secret, ['get', 'create', 'patch'])
      .reconcile(async () => {});
    const manager = new Manager({ name: 'shop' }).add(applying.requeueAfter('1m')).add(granting);
    await using t = await testOperator(manager, { rights: 'manifests' });
    await t.apply(shop);
    await t.until(Secret, 'shop');
    await expect.poll(async () => (await t.list(Event)).map(({ reason }) => reason)).toContain('WatchFailed');
    await t.delete(Secret, 'shop');
    await t.idle();
    expect(await t.get(Secret, 'shop')).toBeUndefined();
    await t.advance('2m');
    await t.until(Secret, 'shop');
  });

  it("does not replace someone else's object", async () => {
    await using t = await testOperator(applying);
    await t.apply(secret.data('password', 'theirs'));
    await t.apply(shop);
    await t.idle();
    expect((await t.get(Secret, 'shop'))?.data).toEqual({ password: btoa('theirs') });
  });

  it('gets no RBAC permission, so a test reports the missing ones', async () => {
    await using t = await testOperator(applying);
    await t.apply(shop);
    await t.until(Secret, 'shop');
    expect(t.rbac().missing).toEqual([expect.stringMatching(/^\.uses\(Secret, .*'patch'/)]);
  });
});

describe('an apply of an undeclared kind', () => {
  type Declare = (operator: typeof applying) => typeof applying;
  const nothing: Declare = (operator) => operator;
  const child = (ctx: Ctx) => ctx.apply(secret);
  const undeclared = expect.stringContaining('has not declared the kind');

  it.each<[string, Declare, (ctx: Ctx) => Promise<unknown>, unknown]>([
    ['passes beside reads', (one) => one.uses(Secret, ['get']).watches(ConfigMap, () => []), child, 'passed'],
    ['throws beside .owns()', (one) => one.owns(ConfigMap), child, undeclared],
    ['throws beside a declared write', (one) => one.uses(ConfigMap, ['patch']), child, undeclared],
    ['throws beside kindsIn', (one) => one.uses(kindsIn(''), ['get']), child, undeclared],
    ['throws for an object that is not a child', nothing, (ctx) => ctx.apply(secret, { owned: false }), undeclared],
    ['throws for a custom resource', nothing, (ctx) => ctx.apply(Key.manifest('a', { spec: {} })), undeclared],
  ])('%s', async (_, declare, apply, expected) => {
    const outcome = Promise.withResolvers<string>();
    const operator = Operator.for(App).reconcile(async (ctx) => {
      outcome.resolve(await apply(ctx).then(() => 'passed', String));
    });
    const keys = Operator.for(Key).reconcile(async () => {});
    await using t = await testOperator(new Manager({ name: 'shop' }).add(declare(operator)).add(keys));
    await t.apply(shop);
    expect(await outcome.promise).toEqual(expected);
  });
});
