/**
 * Applies two manifests in turn and restarts the operator, and checks that the child depends only on the second manifest.
 *
 *     npm run lab -- sim history [--runs 3000] [--seed 1] [--real] [--previous CHECKOUT]
 *
 * `--real` uses a real control plane, and compares the embedded API server with it. With `--previous`, the release in that checkout
 * applies both manifests, and this one starts on its objects.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ApiClient } from '../../../packages/tools/apiserver/test/harness/api-client.ts';
import { ControlPlane } from '../../harness/control-plane.ts';
import { runSeeds } from '../run-seeds.ts';
import type { Release } from './cohort.ts';
import { openHistoryModel } from './history-model.ts';

await runSeeds('history', { real: false, previous: '', runs: 3000 }, async ({ real, previous }, signal) => {
  await using resources = new AsyncDisposableStack();
  const entry = pathToFileURL(resolve(previous, 'packages/operator/src/index.ts')).href;
  const release = previous === '' ? undefined : ((await import(entry)) as Release);
  const plane = real ? resources.use(await ControlPlane.start(signal, { controllers: false })) : undefined;
  const server = plane && { api: resources.use(new ApiClient(plane.access)), kubeconfig: plane.kubeconfig };
  const model = resources.use(await openHistoryModel({ real: server, previous: release }));
  const kept = resources.move();
  return { ...model, [Symbol.asyncDispose]: () => kept.disposeAsync() };
});
