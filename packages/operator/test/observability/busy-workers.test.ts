/** The warning about objects that wait while every worker is busy. */
import { CapturedLog, WebApp, webApps } from '@k8sop/operator-core/test-support';
import { runOperator, startTestCluster } from '@k8sop/operator-tools/test-support';
import { Registry } from '@prometheus-io/client';
import { expect, it } from 'vitest';

it('names the oldest reconciles and the number of waiting objects', async () => {
  const log = new CapturedLog();
  const registry = new Registry();
  const release = Promise.withResolvers<void>();
  const operator = webApps(async (ctx) => {
    ctx.log.info(`${ctx.name} polls`);
    await release.promise;
  })
    .queue({ concurrency: 2 })
    .metrics(registry)
    .logger(log.logger());
  const cluster = await startTestCluster(operator, { within: '30s' });
  await using t = runOperator(cluster, operator, operator).t;
  for (const name of ['a', 'b']) {
    await t.apply(WebApp.manifest(name, { spec: { image: 'shop:1', replicas: 1 } }));
    await log.logged((line) => line.msg === `${name} polls`);
  }
  await t.apply(WebApp.manifest('c', { spec: { image: 'shop:1', replicas: 1 } }));
  await expect.poll(() => registry.metrics(), { timeout: 30_000 }).toMatch(/^workqueue_adds_total.* 3$/m);
  cluster.clock.advance(60_000);
  expect(await log.logged((line) => 'waiting' in line)).toMatchObject({
    msg: expect.stringContaining('every worker is busy'),
    waiting: 1,
    oldest: [{ key: 'default/a' }, { key: 'default/b' }],
  });
  release.resolve();
}, 60_000);
