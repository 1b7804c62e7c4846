import { WebApp, webApps } from '@k8sop/operator-core/test-support';
import { planUpdate } from '@k8sop/operator-tools/testing';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const complete = webApps(async () => {});
const skipping = webApps(async (ctx) => {
  if (ctx.name === 'local' || ctx.planning) return;
  ctx.log.info('calls another system');
});

it('counts the objects whose handler reads ctx.planning, also with a baseline, and has no finding for them', async () => {
  await using t = await testOperator(skipping);
  for (const name of ['a', 'b', 'local'])
    await t.apply(WebApp.manifest(name, { spec: { image: 'shop:1', replicas: 1 } }));
  await t.idle();
  const expected = { partlySimulated: 2, findings: [], unknown: false, disruptive: false };
  expect(await planUpdate(skipping, { from: t })).toMatchObject(expected);
  expect(await planUpdate(skipping, { from: t, baseline: skipping })).toMatchObject(expected);
  expect(await planUpdate(complete, { from: t, baseline: skipping })).not.toHaveProperty('partlySimulated');
});
