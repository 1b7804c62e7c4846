/** `k8sop dev --once`: decides when the samples have settled. */
import { setTimeout as delay } from 'node:timers/promises';
import { CommandError } from '../command-error.ts';
import type { DevCluster } from './dev-cluster.ts';
import type { OperatorProcess } from './operator-process.ts';
import { readinessOf, titleOf } from './object-tree.ts';

/** A shorter limit counts from the first reconcile, so that a slow start does not use it up. */
const startLimitMs = 60_000;
const pollMs = 200;
const requestLimitMs = 10_000;

export interface Settling {
  readonly cluster: DevCluster;
  readonly operator: OperatorProcess;
  readonly probePort: number;
  readonly limitMs: number;
  /** Ends the wait early. */
  readonly signal: AbortSignal;
}

/** `idle`: the operator has started, and no object is of a kind that it reconciles. */
export type Settled = 'settled' | 'idle' | 'failed';

/**
 * The samples have settled when the queue is empty, the last reconcile of each object has returned, no custom resource reports that it
 * is not ready, and no reconcile has ended since the previous poll. The first failed reconcile ends the wait.
 * @throws Error that names the obstacle, after `limitMs`
 */
export async function untilSettled(settling: Settling): Promise<Settled> {
  const { operator, limitMs, signal } = settling;
  let endMs = performance.now() + Math.max(limitMs, startLimitMs);
  await Promise.race([operator.prepared, delay(endMs - performance.now(), undefined, { signal })]);
  let settledAtCount: number | undefined;
  for (;;) {
    const { count } = operator.log;
    const state = await observe(settling);
    if (count > 0) endMs = Math.min(endMs, performance.now() + limitMs);
    if (state === 'failed' || state === 'idle') return state;
    if (state === 'settled' && settledAtCount === operator.log.count) return state;
    settledAtCount = state === 'settled' ? count : undefined;
    if (state !== 'settled' && performance.now() > endMs) {
      throw new CommandError('DEV_FAILED', `the samples have not settled after ${limitMs / 1000} s: ${state.obstacle}`);
    }
    await delay(pollMs, undefined, { signal });
  }
}

async function observe({ cluster, operator, probePort }: Settling): Promise<Settled | { readonly obstacle: string }> {
  const get = (path: string): Promise<{ readonly ok: boolean; readonly text: string }> =>
    fetch(`http://127.0.0.1:${probePort}${path}`, { signal: AbortSignal.timeout(requestLimitMs) })
      .then(async (response) => ({ ok: response.ok, text: await response.text() }))
      .catch(() => ({ ok: false, text: '' }));
  const [readyz, metrics] = [await get('/readyz'), await get('/metrics')];
  const series = (name: string) => [...metrics.text.matchAll(new RegExp(`^${name}{(.*)} (\\S+)$`, 'gm'))];
  const sum = (name: string): number => series(name).reduce((all, [, , value]) => all + Number(value), 0);

  if (sum('controller_runtime_reconcile_errors_total') > 0) return 'failed';
  // This series appears when a controller starts its workers. A controller's name ends with that of its resource.
  const controllers = series('controller_runtime_active_workers').map(
    ([, labels]) => /controller="(.*?)"/.exec(`${labels}`)?.[1],
  );
  if (readyz.ok && metrics.ok && series('workqueue_depth').length === 0) return 'idle'; // webhooks alone
  if (!readyz.ok || controllers.length === 0) {
    return { obstacle: `the operator is not ready${readyz.text === '' ? '' : `\n${readyz.text.trim()}`}` };
  }
  const [loop] = operator.log.loops;
  if (loop !== undefined) return { obstacle: loop };
  if (sum('workqueue_depth') + sum('controller_runtime_active_workers') > 0)
    return { obstacle: 'the operator is still busy' };
  if (operator.log.count === 0) {
    const isExpected = cluster.appliedResources.some((resource) =>
      controllers.some((name) => `.${name}`.endsWith(`.${resource}`)),
    );
    return isExpected ? { obstacle: "no sample was reconciled; check the operator's namespaces and selector" } : 'idle';
  }
  const notReady = (await cluster.customResources()).flatMap((resource) => {
    const readiness = readinessOf(resource);
    return readiness?.isReady === false ? [`${titleOf(resource)} is not ready: ${readiness.reason}`] : [];
  });
  const [obstacle] = [...operator.log.unfinished, ...notReady];
  return obstacle === undefined ? 'settled' : { obstacle };
}
