/** What one call waits for: each new reason goes to its `onWaiting`. Without that hook, a long wait is a problem. */
import type { WatchParts } from './watch-parts.ts';

interface Wait {
  readonly call: string;
  /** The whole wait is a problem after this long. */
  readonly limitMs: number;
  readonly onWaiting: ((reason: string) => void) | undefined;
}

export class WaitReport {
  readonly #parts: WatchParts;
  readonly #wait: Wait;
  readonly #startedMs: number;
  #last = { reason: '', sinceMs: 0 };

  constructor(parts: WatchParts, wait: Wait) {
    this.#parts = parts;
    this.#wait = wait;
    this.#startedMs = parts.silence.runMs;
  }

  /** `reasonLimitMs`: this reason is a problem earlier, once it has lasted that long. */
  note(reason: string, reasonLimitMs: number = Number.POSITIVE_INFINITY): void {
    const { call, limitMs, onWaiting } = this.#wait;
    const { runMs } = this.#parts.silence;
    if (reason !== this.#last.reason) {
      this.#last = { reason, sinceMs: runMs };
      onWaiting?.(reason);
    }
    const isLong = runMs - this.#startedMs > limitMs || runMs - this.#last.sinceMs > reasonLimitMs;
    if (isLong && onWaiting === undefined) this.#parts.problems.report('waiting', `${call} waits: ${reason}`, call);
  }
}
