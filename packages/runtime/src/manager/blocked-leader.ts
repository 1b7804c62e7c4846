/**
 * A leader with a controller that cannot reconcile starts a leadership transfer: after a bad rollout, another replica may be able to.
 *
 * Replicas do not know each other's state. If all are blocked, leadership comes back, so each replica backs off between transfers.
 */
import { type Clock, sleep } from '../clock.ts';
import type { Controller } from '../controller/controller.ts';
import type { LeadershipGate } from '../leadership-gate.ts';
import type { Logger } from '../logger.ts';

export interface BlockedLeaderOptions {
  /** The controllers that need leadership. */
  readonly controllers: readonly (Pick<Controller, 'canReconcile'> & { readonly spec: { readonly name: string } })[];
  readonly gate: Pick<LeadershipGate, 'transferLeadership'>;
  /** Gives the reconciles of the other controllers time to finish. */
  readonly drain: () => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const checkIntervalMs = 1_000;
/** Enough for a first list, and for a restarting API server to stop responding with 403 and 404. */
const graceMs = 10_000;
const maxBackoffMs = 30_000;
/** Longer while some controllers work, because each transfer interrupts them. */
const maxBackoffWhileWorkingMs = 300_000;

/** Checks every second until the signal aborts. */
export async function transferWhileBlocked(options: BlockedLeaderOptions): Promise<void> {
  const { controllers, gate, drain, clock, logger, signal } = options;
  if (gate.transferLeadership === undefined) return;
  let backoffMs = graceMs;
  let dueMs = clock.nowMs() + backoffMs;
  while (!signal.aborted) {
    const blocked = controllers.filter(({ canReconcile }) => !canReconcile).map(({ spec }) => spec.name);
    if (blocked.length === 0) {
      backoffMs = graceMs;
      dueMs = clock.nowMs() + backoffMs;
    } else if (clock.nowMs() >= dueMs) {
      await drain();
      if (!signal.aborted && gate.transferLeadership()) {
        logger.warn('leadership transfer requested: controllers of this replica cannot reconcile', { blocked });
        const maxMs = blocked.length === controllers.length ? maxBackoffMs : maxBackoffWhileWorkingMs;
        backoffMs = Math.min(2 * backoffMs, maxMs);
        dueMs = clock.nowMs() + backoffMs;
      }
    }
    await sleep(clock, checkIntervalMs, { signal }).catch(() => {}); // aborted: the loop ends
  }
}
