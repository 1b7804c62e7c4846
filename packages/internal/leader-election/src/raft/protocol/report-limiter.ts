/** Keeps a loop that retries from reporting a passing state, and from repeating a report. */
import { OncePerMinute } from '@k8sop/raft-core/internal';
import type { Clock } from '@k8sop/runtime';

/** A start, a scale-up and an election pass within this time. */
const lastingMs = 10_000;

export class ReportLimiter {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #sinceMs = new Map<string, number>();
  readonly #repeats: OncePerMinute;

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
    this.#repeats = new OncePerMinute(clock);
  }

  /** Calls `report`, unless it was called for this key within the last minute. */
  oncePerMinute(key: string, report: () => void): void {
    this.#repeats.run(key, report);
  }

  /** Calls `report` if the first call for this state was at least 10 s ago. */
  ifLasting(state: string, report: () => void): void {
    const nowMs = this.#clock.nowMs();
    const sinceMs = this.#sinceMs.get(state) ?? nowMs;
    this.#sinceMs.set(state, sinceMs);
    if (nowMs - sinceMs >= lastingMs) report();
  }

  /** Every state that `ifLasting` has seen is over. */
  endStates(): void {
    this.#sinceMs.clear();
  }
}
