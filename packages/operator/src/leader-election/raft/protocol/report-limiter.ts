/** Keeps a loop that retries from reporting a passing state, and from repeating a report. */
import type { Clock } from '@k8sop/runtime';

/** A start, a scale-up and an election pass within this time. */
const lastingMs = 10_000;
const repeatMs = 60_000;

export class ReportLimiter {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #sinceMs = new Map<string, number>();
  readonly #reportedAtMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** Calls `report`, unless it was called for this key within the last minute. */
  oncePerMinute(key: string, report: () => void): void {
    const nowMs = this.#clock.nowMs();
    for (const [reported, atMs] of this.#reportedAtMs) {
      if (nowMs - atMs >= repeatMs) this.#reportedAtMs.delete(reported);
    }
    if (this.#reportedAtMs.has(key)) return;
    this.#reportedAtMs.set(key, nowMs);
    report();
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
