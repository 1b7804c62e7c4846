/** `Ready` does not claim a generation whose reconcile has not confirmed it. */
import { ConfigMap, Container, Job, PersistentVolumeClaim } from '@k8sop/builders';
import { Condition, Conditions, customResource, type HandlerContext, Operator, Type } from '@k8sop/operator';
import type { OperatorTest } from '@k8sop/operator/testing';
import { describe, expect, it, vi } from 'vitest';
import { testOperator } from '../test-operator.ts';

const App = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'App',
  spec: Type.Object({ size: Type.Integer() }),
  status: Type.Object({ url: Type.Optional(Type.String()), conditions: Type.Optional(Conditions()) }),
});
type Ctx = HandlerContext<typeof App>;

/** The `Ready` condition after a change of the spec, and two retries. */
async function readyAfter(t: OperatorTest, size: number) {
  await t.apply(App.manifest('shop', { spec: { size } }));
  await t.idle();
  for (const _ of [1, 2]) await t.advance('10s');
  await t.idle();
  return (await t.get(App, 'shop'))?.status?.conditions?.find(({ type }) => type === 'Ready');
}

describe('while reconciles fail', () => {
  const ofChildren = async (ctx: Ctx) => Condition.readyAs(await ctx.apply(new ConfigMap(ctx.name)));
  const failingIf = (fails: (ctx: Ctx) => boolean, ready: (ctx: Ctx) => Promise<Condition>) =>
    Operator.for(App)
      .owns(ConfigMap)
      .reconcile(async (ctx) => {
        if (fails(ctx)) throw new Error('the size is not available');
        await ctx.setCondition(await ready(ctx));
      });
  const isTooLarge = (ctx: Ctx) => ctx.resource.spec.size > 1;

  it('the verdict of readyAs on an earlier generation is withdrawn, until the spec is corrected', async () => {
    await using t = await testOperator(failingIf(isTooLarge, ofChildren));
    await readyAfter(t, 1);
    const withdrawn = await readyAfter(t, 2);
    expect(withdrawn).toMatchObject({ status: 'Unknown', reason: 'ReconcileFailed' });
    expect(withdrawn).not.toHaveProperty('observedGeneration');
    expect(await readyAfter(t, 0)).toMatchObject({ status: 'True', observedGeneration: 3 });
  });

  it('the verdict on a single child with a reason of its own is withdrawn', async () => {
    const ofClaim = async (ctx: Ctx) => Condition.readyAs(await ctx.apply(new PersistentVolumeClaim(ctx.name, '1Gi')));
    await using t = await testOperator(failingIf(isTooLarge, ofClaim).owns(PersistentVolumeClaim), { workloads: true });
    await readyAfter(t, 1);
    await t.until(App, 'shop', ({ status }) => status?.conditions?.[0]?.status === 'True');
    expect(await readyAfter(t, 2)).toMatchObject({ status: 'Unknown', reason: 'ReconcileFailed' });
  });

  it('a Ready that the handler has worded stays', async () => {
    await using t = await testOperator(failingIf(isTooLarge, async () => Condition.ready(true, 'Restored')));
    await readyAfter(t, 1);
    expect(await readyAfter(t, 2)).toMatchObject({ status: 'True', observedGeneration: 1 });
  });

  it("a Ready of the handler's with a reserved reason is withdrawn", async () => {
    await using t = await testOperator(failingIf(isTooLarge, async () => Condition.ready(true, 'Exists')));
    await readyAfter(t, 1);
    expect(await readyAfter(t, 2)).toMatchObject({ status: 'Unknown', reason: 'ReconcileFailed' });
  });

  it('the verdict on the same generation stays', async () => {
    let runs = 0;
    await using t = await testOperator(failingIf(() => ++runs > 1, ofChildren).requeueAfter('1s'));
    await readyAfter(t, 1);
    expect(await readyAfter(t, 1)).toMatchObject({ status: 'True' });
    expect(runs).toBeGreaterThan(2);
  });

  const deleteChild = (t: OperatorTest) => t.delete(ConfigMap, 'shop');
  const editChild = (t: OperatorTest) => t.apply(new ConfigMap('shop').label('backup', 'daily'));

  it.each([
    ['is withdrawn after a child was deleted', deleteChild, 'Unknown'],
    ['stays after a child was changed', editChild, 'True'],
  ])('the verdict %s, and is True after the next success', async (_, change, status) => {
    let isDown = false;
    await using t = await testOperator(failingIf(() => isDown, ofChildren));
    await readyAfter(t, 1);
    isDown = true;
    await change(t);
    expect(await readyAfter(t, 1)).toMatchObject({ status });
    isDown = false;
    expect(await readyAfter(t, 1)).toMatchObject({ status: 'True' });
  });

  const job = new Job('migrate').container(new Container('app', 'shop:1'));
  const besideOther = (ctx: Ctx) => ctx.apply(new ConfigMap('other')).then(() => ofChildren(ctx));
  const withJob = async (ctx: Ctx) => Condition.readyAs(await ctx.apply(new ConfigMap(ctx.name)), await ctx.apply(job));

  it.each([
    ['a child that it has not judged', besideOther, (t: OperatorTest) => t.delete(ConfigMap, 'other')],
    ['a finished Job', withJob, (t: OperatorTest) => t.delete(Job, 'migrate')],
  ])('the verdict stays after %s was deleted', async (_, ready, remove) => {
    let isDown = false;
    await using t = await testOperator(failingIf(() => isDown, ready).owns(Job), { workloads: true });
    await readyAfter(t, 1);
    await t.until(App, 'shop', ({ status }) => status?.conditions?.[0]?.status === 'True');
    isDown = true;
    await remove(t);
    expect(await readyAfter(t, 1)).toMatchObject({ status: 'True' });
  });

  it('the verdict stays if a reconcile has restored the deleted child before the failures', async () => {
    let isDown = false;
    await using t = await testOperator(failingIf(() => isDown, ofChildren).requeueAfter('1s'));
    await readyAfter(t, 1);
    await deleteChild(t);
    await t.until(ConfigMap, 'shop');
    await t.idle();
    isDown = true;
    expect(await readyAfter(t, 1)).toMatchObject({ status: 'True' });
  });

  it('a verdict that the failing reconcile has confirmed stays after a child was deleted', async () => {
    const operator = Operator.for(App)
      .owns(ConfigMap)
      .reconcile(async (ctx) => {
        await ctx.setCondition(await ofChildren(ctx));
        throw new Error('the last step fails');
      });
    await using t = await testOperator(operator);
    await readyAfter(t, 1);
    await deleteChild(t);
    expect(await readyAfter(t, 1)).toMatchObject({ status: 'True' });
  });
});

it.each([
  ['a spread status confirms no condition', (ctx: Ctx) => ({ ...ctx.resource.status, url: 'b' }), 1],
  ['an equal condition is confirmed', () => ({ conditions: [Condition.ready(true, 'Deployed')] }), 2],
])('%s for a new generation', async (_, statusOf, observedGeneration) => {
  const deploy = (ctx: Ctx) => ctx.setCondition(Condition.ready(true, 'Deployed'));
  const reconcile = vi.fn<typeof deploy>((ctx) => ctx.setStatus(statusOf(ctx))).mockImplementationOnce(deploy);
  const operator = Operator.for(App).reconcile(reconcile);
  await using t = await testOperator(operator);
  await readyAfter(t, 1);
  expect(await readyAfter(t, 2)).toMatchObject({ status: 'True', observedGeneration });
});
