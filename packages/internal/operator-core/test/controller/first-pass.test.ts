import { expect, it } from 'vitest';
import { webApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { paths } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { startWithWebApps, webApps } from '../web-apps.ts';

it('reconciles the most recently changed objects first after a start', async () => {
  await using cluster = await startWithWebApps();
  for (const name of ['a', 'b', 'c']) await cluster.create(paths.webapps, webApp(name));
  await cluster.patch(`${paths.webapps}/b`, { spec: { image: 'edited' } });
  const order: string[] = [];
  const operator = webApps(async (ctx) => void order.push(ctx.name)).queue({ concurrency: 1 });
  await using _running = await RunningOperator.start(cluster, operator);
  await expect.poll(() => order, { timeout: 30_000 }).toEqual(['b', 'c', 'a']);
});
