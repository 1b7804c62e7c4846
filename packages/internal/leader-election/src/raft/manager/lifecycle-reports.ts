/** Turns what an operator logs, or shows in `/readyz`, into the problems of a manager, which has neither a log nor probes. */
import type { Clock } from '@k8sop/runtime';

/** Longer than a bootstrap waits for silent replicas. */
const joinLimitMs = 60_000;

export class LifecycleReports {
  readonly #clock: Clock;
  readonly #problem: (message: string) => void;
  /** When a wait that no warning has explained becomes a problem. */
  #dueAtMs: number;

  constructor(clock: Clock, problem: (message: string) => void) {
    this.#clock = clock;
    this.#problem = problem;
    this.#dueAtMs = clock.nowMs() + joinLimitMs;
  }

  log(level: 'info' | 'warn' | 'error', message: string, fields: object): void {
    if (level === 'info') return;
    this.#report(`${message} ${JSON.stringify(fields)}`);
  }

  doing(text: string): void {
    if (this.#clock.nowMs() >= this.#dueAtMs) this.#report(`raft: bootstrapOrJoin waits: ${text}`);
  }

  joined(): void {
    this.#dueAtMs = Number.POSITIVE_INFINITY;
  }

  #report(problem: string): void {
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    this.#problem(problem);
  }
}
