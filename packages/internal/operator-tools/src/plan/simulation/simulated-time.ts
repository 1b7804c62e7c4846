/**
 * Moves simulated time to the horizon. Time stands still while the operator works, and jumps when it is idle: by a second after a
 * write, and twice as far each time that nothing was written. So a plan takes a few dozen steps, however many timers there are.
 */
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import type { ManualClock } from '@k8sop/runtime/internal/testing';
import type { ChangeLog } from '../observation/change-log.ts';
import type { ReconcileMonitor } from '../observation/reconcile-monitor.ts';

const shortestStepMs = 1_000;
const fewestSteps = 20;
/** A change reaches the operator through a socket and a cache, which takes a few turns of the event loop. */
const stepQuietLooks = 4;
const finalQuietLooks = 25;
/** A busy machine delays timers, so a handler only counts as hung if the event loop has also turned this often. */
const hungAfterLooks = 100;
/** After this many rounds of hung handlers, waiting for the remaining objects would take too long. */
const maxHangs = 3;

export interface SimulatedTimeOptions {
  readonly clock: ManualClock;
  readonly monitor: ReconcileMonitor;
  readonly changes: ChangeLog;
  readonly horizonMs: number;
  /** Real milliseconds without any progress after which the handlers in progress count as hung. */
  readonly hungAfterMs: number;
  /** More reconciles than this at one instant end the plan. */
  readonly maxReconciles: number;
  /** Called after each step. */
  readonly onStep: (elapsedMs: number) => Promise<void>;
  readonly signal: AbortSignal;
}

/** Returns why the plan had to end before the horizon, if it did. */
export async function runToHorizon(options: SimulatedTimeOptions): Promise<string | undefined> {
  const { clock, monitor, changes, horizonMs, hungAfterMs, maxReconciles, onStep, signal } = options;
  let hangs = 0;

  const untilIdle = async (quietLooks: number): Promise<string | undefined> => {
    const firstReconcile = monitor.total;
    let [activity, sinceMs, looks] = ['', 0, 0];
    while (looks < quietLooks || monitor.active > 0) {
      await delay(1, undefined, { signal });
      for (let turn = 0; turn < 3; turn++) await nextTurn();
      const now = `${monitor.total} ${monitor.active} ${monitor.webhookCalls} ${changes.commits}`;
      if (now === activity) looks++;
      else [activity, sinceMs, looks] = [now, performance.now(), 0];
      if (monitor.total - firstReconcile > maxReconciles) return 'reconciles kept starting without time passing';
      if (looks < hungAfterLooks || performance.now() - sinceMs < hungAfterMs) continue;
      monitor.abandonAll(`a reconcile did not return within ${hungAfterMs / 1000} s`);
      activity = '';
      if (++hangs === maxHangs) return 'too many reconciles did not return';
    }
    return undefined;
  };

  let [elapsedMs, stepMs, commits] = [0, shortestStepMs, -1];
  for (;;) {
    const problem = await untilIdle(elapsedMs === 0 || elapsedMs === horizonMs ? finalQuietLooks : stepQuietLooks);
    if (problem !== undefined || elapsedMs === horizonMs) return problem;
    const longestMs = Math.max(shortestStepMs, horizonMs / fewestSteps);
    stepMs = commits === changes.commits ? Math.min(2 * stepMs, longestMs) : shortestStepMs;
    commits = changes.commits;
    const nextMs = Math.min(horizonMs, elapsedMs + stepMs);
    monitor.timePassed();
    clock.advance(nextMs - elapsedMs);
    elapsedMs = nextMs;
    await onStep(elapsedMs);
  }
}

/** Lets simulated time follow real time until `work` settles. Starting and stopping wait on timers. */
export async function inRealTime<T>(clock: ManualClock, work: Promise<T>): Promise<T> {
  const ticking = setInterval(() => clock.advance(10), 10);
  try {
    return await work;
  } finally {
    clearInterval(ticking);
  }
}
