/**
 * How long code has occupied the current turn of the event loop, so that long work can yield and short work need not.
 *
 * Time spent waiting for I/O does not count: awaiting a socket yields anyway.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from './clock.ts';

export class TurnBudget {
  readonly #clock: Clock;
  readonly #limitMs: number;
  #startedMs: number | undefined;

  /** `limitMs`: the milliseconds of one turn that its callers may use together. */
  constructor(clock: Clock, limitMs: number) {
    this.#clock = clock;
    this.#limitMs = limitMs;
  }

  /** Whether `limitMs` have passed since the first check in this turn. */
  get spent(): boolean {
    const nowMs = this.#clock.nowMs();
    if (this.#startedMs === undefined) {
      this.#startedMs = nowMs;
      setImmediate(() => {
        this.#startedMs = undefined;
      });
    }
    return nowMs - this.#startedMs >= this.#limitMs;
  }

  /** Resolves in the next turn, after sockets and timers had theirs. */
  giveWay(): Promise<void> {
    return nextTurn();
  }
}
