/** Warnings that name the real cause, and spare a correct handler. */
import { ConfigMap } from '@k8sop/builders';
import { customResource, Operator, Type } from '@k8sop/operator';
import { CapturedLog, captureWarnings } from '@k8sop/operator-core/test-support';
import { expect, it } from 'vitest';
import { freezeWatch } from '../children/child-fixtures.ts';
import { testOperator } from '../test-operator.ts';

const spec = Type.Object({ target: Type.String() });
const Sync = customResource({ group: 'example.com', version: 'v1', kind: 'Sync', spec, status: spec });
const syncTo = (target: string) => Sync.manifest('main', { spec: { target } });

it.each([
  [{}, [{ msg: expect.stringMatching(/only objects with certain labels.*from: 'live'/) }]],
  [{ from: 'live' } as const, []],
])('K8SOP_LIVE_READ names the labels of a declared kind, and a way out that works: %j', async (options, lines) => {
  const log = new CapturedLog();
  const operator = Operator.for(Sync)
    .owns({ kind: ConfigMap, labels: 'team=a', metadataOnly: false })
    .reconcile(async (ctx) => void (await ctx.list(ConfigMap, options)));
  await using t = await testOperator(operator.logger(log.logger()));
  await t.apply(syncTo('first'));
  await t.idle();
  expect(log.lines.filter(({ code }) => code === 'K8SOP_LIVE_READ')).toMatchObject(lines);
});

it('K8SOP_PRUNED_CHILD spares a child that a new spec brings back before the watch has shown that spec', async () => {
  const warnings = captureWarnings();
  const afterPrune = new Map<string, () => Promise<unknown>>();
  const operator = Operator.for(Sync)
    .owns({ kind: ConfigMap, deletable: true })
    .watches(ConfigMap, (_, cache) => cache.list(Sync))
    .reconcile(async (ctx) => {
      const { target } = ctx.resource.spec;
      await ctx.apply(new ConfigMap(target));
      await ctx.prune(ConfigMap);
      await afterPrune.get(target)?.();
      await ctx.setStatus({ target }); // its response has the new spec
    });
  await using t = await testOperator(operator);
  await t.apply(syncTo('first'));
  await t.idle();
  const reverted = Promise.withResolvers<void>();
  afterPrune.set('second', async () => {
    await freezeWatch(t, 'syncs.example.com');
    await t.apply(syncTo('first'));
    afterPrune.set('first', async () => reverted.resolve());
  });
  await t.apply(syncTo('second'));
  await reverted.promise;
  expect(warnings).toEqual([]);
});
