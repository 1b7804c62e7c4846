/** Reconciles that keep triggering themselves through a child, and patterns that only look like that. */
import { ConfigMap, Container, Deployment } from '@k8sop/builders';
import { Event } from '@k8sop/builders/kinds';
import type { HandlerContext } from '@k8sop/operator';
import { CapturedLog, WebApp, webApps } from '@k8sop/operator-core/test-support';
import { type OperatorTest, planUpdate } from '@k8sop/operator/testing';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

type Ctx = HandlerContext<typeof WebApp>;

const shop = WebApp.manifest('shop', { spec: { image: 'shop:1', replicas: 1 } });
const stamped = (name: string, stamp: string | undefined) =>
  new Deployment(name).container(new Container('app', 'shop:1').env('DEPLOYED_AT', stamp));
const operatorOf = (reconcile: (ctx: Ctx) => Promise<unknown>) =>
  webApps(async (ctx) => void (await reconcile(ctx as Ctx)))
    .owns(Deployment)
    .owns(ConfigMap);
const progress = (name: string) => (t: OperatorTest, step: number) => t.setStatus(Deployment, name, { replicas: step });
const edited = WebApp.manifest('shop', { spec: { image: 'shop:2', replicas: 1 } });
const progressWithEdit = (t: OperatorTest, step: number) => (step === 6 ? t.apply(edited) : progress('web')(t, step));
const stamps = (ctx: Ctx, count: number) => ctx.apply(stamped('web', `${count}`));

/** An operator that starts `count` rollouts, one after the other, and then creates a ConfigMap. */
function inSteps(count: number) {
  let step = 0;
  return operatorOf((ctx) =>
    step < count ? ctx.apply(stamped('web', `${step++}`)) : ctx.apply(new ConfigMap('done')),
  );
}

/** Calls `cause` for each of `steps` reconciles after the first. Returns the warnings and their events. */
async function warningsOf(
  reconcile: (ctx: Ctx, count: number) => Promise<unknown>,
  cause: (t: OperatorTest, step: number) => Promise<unknown>,
  steps = 12,
): Promise<readonly unknown[]> {
  const log = new CapturedLog();
  let count = 0;
  await using t = await testOperator(operatorOf((ctx) => reconcile(ctx, count++)).logger(log.logger()));
  const reconciles = () => log.lines.filter((line) => 'triggers' in line);
  await t.apply(shop);
  for (let step = 1; step <= steps; step++) {
    await log.logged(() => reconciles().length >= step);
    await cause(t, step);
  }
  await log.logged(() => reconciles().length > steps);
  await t.idle();
  return [...log.lines.filter(({ level }) => level === 'warn'), ...(await t.list(Event))];
}

describe('a loop', { timeout: 60_000 }, () => {
  const named = [
    { msg: expect.stringContaining('in a loop'), child: 'Deployment web', field: 'env DEPLOYED_AT' },
    { type: 'Warning', reason: 'ReconcileLoop', message: expect.stringContaining('env DEPLOYED_AT of Deployment web') },
  ];

  it('is named in one warning and one event, however long it lasts', async () => {
    expect(await warningsOf(stamps, progress('web'), 22)).toMatchObject(named);
  });

  it('takes ten reconciles', async () => {
    expect(await warningsOf(stamps, progress('web'), 9)).toEqual([]);
    expect(await warningsOf(stamps, progress('web'), 10)).toMatchObject(named);
  });

  it('is named when two children take turns', async () => {
    const both = async (ctx: Ctx, count: number) => [
      await stamps(ctx, count),
      await ctx.apply(stamped('api', `${count}`)),
    ];
    const inTurns = (t: OperatorTest, step: number) => progress(`${['api', 'web'][step % 2]}`)(t, step);
    expect(await warningsOf(both, inTurns, 20)).toMatchObject(named);
  });

  it('is named when a patch changes the field', async () => {
    const patches = async (ctx: Ctx, count: number) =>
      ctx.patch(await ctx.apply(stamped('web', undefined)), { metadata: { labels: { run: `${count}` } } });
    expect(await warningsOf(patches, progress('web'))).toMatchObject([{ field: 'label run' }, {}]);
  });

  it('is named for a time that stays the same in some reconciles', async () => {
    const inSeconds = (ctx: Ctx, count: number) => ctx.apply(stamped('web', `2030-01-01T10:00:${10 + (count >> 1)}Z`));
    expect(await warningsOf(inSeconds, progress('web'), 20)).toMatchObject(named);
  });

  it('is a finding of the plan, and a single restart is not', async () => {
    const release = (stamp: (ctx: Ctx) => string | undefined) =>
      operatorOf((ctx) => ctx.apply(stamped('web', stamp(ctx))));
    await using t = await testOperator(
      release(() => undefined),
      { within: '30s' },
    );
    await t.apply(shop);
    await t.until(Deployment, 'web');
    const loopsOf = async (stamp: (ctx: Ctx) => string) =>
      (await planUpdate(release(stamp), { from: t, for: '2m' })).findings.filter(({ action }) => action === 'loops');
    expect(await loopsOf(() => 'fixed')).toEqual([]);
    expect(await loopsOf((ctx) => ctx.now().toISOString())).toMatchObject([
      { subject: { name: 'shop' }, summary: expect.stringContaining('env DEPLOYED_AT of Deployment web') },
    ]);
  });

  it('does not hide from the plan what the handler does after it', async () => {
    await using t = await testOperator(
      operatorOf((ctx) => ctx.apply(stamped('web', undefined))),
      { within: '30s' },
    );
    await t.apply(shop);
    await t.until(Deployment, 'web');
    const { findings } = await planUpdate(inSteps(14), { from: t });
    expect(findings.map(({ action }) => action)).toEqual(expect.arrayContaining(['loops', 'creates']));
  });
});

describe('no loop is reported for', { timeout: 60_000 }, () => {
  it('a number that counts down', async () => {
    const countsDown = (ctx: Ctx, count: number) => ctx.apply(stamped('web', undefined).replicas(150 - count));
    expect(await warningsOf(countsDown, progress('web'))).toEqual([]);
  });

  it("a child's status that is mirrored into another child", async () => {
    const mirrors = async (ctx: Ctx) => {
      const { status } = await ctx.apply(stamped('web', undefined));
      await ctx.apply(stamped('mirror', `${status?.replicas}`));
    };
    expect(await warningsOf(mirrors, progress('web'))).toEqual([]);
  });

  it('a value that changes once per requeue', async () => {
    expect(await warningsOf(stamps, (t) => t.advance('6m'))).toEqual([]);
  });

  it('a heartbeat of the child every half hour', async () => {
    const log = new CapturedLog();
    let count = 0;
    const operator = operatorOf((ctx) => stamps(ctx, count++)).requeueAfter('10h');
    await using t = await testOperator(operator.logger(log.logger()));
    await t.apply(shop);
    await t.until(Deployment, 'web');
    for (let beat = 1; beat <= 11; beat++) {
      await t.advance('30m');
      await progress('web')(t, beat);
      await log.logged(() => count > beat);
    }
    await t.idle();
    expect(log.lines.filter(({ level }) => level === 'warn')).toEqual([]);
  });

  it('reconciles between which the spec changes', async () => {
    expect(await warningsOf(stamps, progressWithEdit)).toEqual([]);
  });
});
