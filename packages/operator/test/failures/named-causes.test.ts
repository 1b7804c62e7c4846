/** Whatever waits or fails names its cause. */
import { ConfigMap, Container } from '@k8sop/builders';
import { Event } from '@k8sop/builders/kinds';
import { Condition, type HandlerContext, kindsIn } from '@k8sop/operator';
import { WebApp, webApps } from '@k8sop/operator-core/test-support';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

type Ctx = HandlerContext<typeof WebApp>;

const shop = WebApp.manifest('shop', { spec: { image: 'shop:1', replicas: 1 } });
const pending = Promise.resolve({}) as never;

it('records an event with the child, its finalizers and the way out while a deleted owner waits', async () => {
  const metadata = { name: 'held', namespace: 'other', finalizers: ['example.org/hold'] };
  const operator = webApps(async (ctx) => void (await ctx.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata })))
    .owns({ kind: ConfigMap, deletable: true })
    .withFinalizer();
  await using t = await testOperator(operator);
  await t.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
  await t.apply(shop);
  await t.until(ConfigMap, 'held', undefined, { namespace: 'other' });
  await t.delete(WebApp, 'shop');
  await t.advance('2m');
  await t.idle();
  const message = expect.stringMatching(/ConfigMap other\/held \(finalizers: example.org\/hold\).*remove those/);
  expect(await t.list(Event)).toMatchObject([
    { type: 'Normal', reason: 'WaitingForChildren', message },
    { type: 'Warning', reason: 'WaitingForChildren', message },
  ]);
});

it('names the API whose discovery has failed, and keeps the status code', async () => {
  const failure = Promise.withResolvers<unknown>();
  const bucket = { apiVersion: 'storage.example.org/v1', kind: 'Bucket' };
  const operator = webApps(async (ctx) => void (await (ctx as Ctx).kindOf(bucket).catch(failure.resolve)));
  await using t = await testOperator(operator.owns(kindsIn('storage.example.org')).adoptExisting(false));
  t.api.inject({ path: '/apis/storage.example.org/v1' }, { status: 403 });
  await t.apply(shop);
  expect(await failure.promise).toMatchObject({ code: 403, message: expect.stringContaining(bucket.apiVersion) });
});

it('reports "missing await" for a promise in place of an object', async () => {
  const calls: readonly ((ctx: Ctx) => unknown)[] = [
    () => Condition.readyAs(pending),
    () => Condition.ready(pending, 'Checked'),
    () => new Container('app', 'shop:1').env('TOKEN', pending),
    (ctx) => ctx.apply(pending),
    (ctx) => ctx.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: pending }),
    (ctx) => ctx.kindOf(pending),
    (ctx) => ctx.patch(pending, {} as never),
    (ctx) => ctx.patch(ctx.resource, pending),
    (ctx) => ctx.patch(ctx.resource, { metadata: { labels: pending } }),
    (ctx) => ctx.setStatus(pending),
    (ctx) => ctx.setStatus({ note: pending }),
    (ctx) => ctx.setCondition(pending),
  ];
  const outcomes = Promise.withResolvers<unknown>();
  const operator = webApps(async (ctx) =>
    outcomes.resolve(Promise.all(calls.map((call) => (async () => call(ctx as Ctx))().catch(String)))),
  );
  await using t = await testOperator(operator);
  await t.apply(shop);
  expect(await outcomes.promise).toEqual(calls.map(() => expect.stringContaining('is a promise; missing await')));
});
