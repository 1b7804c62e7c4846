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
  #resumed: Promise<void> | undefined;

  /** `limitMs`: the milliseconds of one turn that its callers may use together. */
  constructor(clock: Clock, limitMs: number) {
    this.#clock = clock;
    this.#limitMs = limitMs;
  }

  /** Whether `limitMs` have passed since the first check or resumption in this turn. */
  get spent(): boolean {
    const nowMs = this.#clock.nowMs();
    this.#start(nowMs);
    return nowMs - (this.#startedMs ?? nowMs) >= this.#limitMs;
  }

  /**
   * Resolves in the next turn, after sockets and timers had theirs. All callers resume together, and advance in step from one `await` to
   * the next. Each piece of code then runs many times in a row, which needs less CPU time.
   */
  giveWay(): Promise<void> {
    this.#resumed ??= nextTurn().then(() => this.#resume());
    return this.#resumed;
  }

  #resume(): void {
    this.#resumed = undefined;
    // The first check comes after a round of all callers. A budget that started there would allow each a second round.
    this.#start(this.#clock.nowMs());
  }

  /** Starts the budget of this turn, unless it has started. */
  #start(nowMs: number): void {
    if (this.#startedMs !== undefined) return;
    this.#startedMs = nowMs;
    setImmediate(() => {
      this.#startedMs = undefined;
    });
  }
}
