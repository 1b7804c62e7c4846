/** The event loop lag: the delay of a timer that should fire every 500 ms. */

import type { Clock, Timer } from '../clock.ts';

const intervalMs = 500;

/** Measures until disposed. `onLag` receives every measurement in milliseconds. */
export class EventLoopLag implements Disposable {
  readonly #clock: Clock;
  readonly #onLag: (lagMs: number) => void;
  #timer: Timer | undefined;
  #expectedMs = 0;
  #lastMs = 0;

  constructor(options: { readonly clock: Clock; readonly onLag: (lagMs: number) => void }) {
    this.#clock = options.clock;
    this.#onLag = options.onLag;
  }

  /** The latest measurement, or how late the pending one is, whichever is larger. */
  get lagMs(): number {
    const pendingMs = this.#timer === undefined ? 0 : this.#clock.nowMs() - this.#expectedMs;
    return Math.max(this.#lastMs, pendingMs, 0);
  }

  start(): void {
    if (this.#timer === undefined) this.#arm();
  }

  [Symbol.dispose](): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #arm(): void {
    this.#expectedMs = this.#clock.nowMs() + intervalMs;
    this.#timer = this.#clock.setTimer(intervalMs, () => {
      this.#lastMs = Math.max(0, this.#clock.nowMs() - this.#expectedMs);
      this.#onLag(this.#lastMs);
      this.#arm();
    });
  }
}
