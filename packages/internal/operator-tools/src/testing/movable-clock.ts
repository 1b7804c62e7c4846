/** The machine's clock, which a test can advance: timers that become due fire immediately. */
import { type Clock, type Timer } from '@k8sop/runtime';
import { systemClock } from '@k8sop/runtime/internal';

interface Pending {
  readonly dueMs: number;
  readonly callback: () => void;
  timer?: Timer;
}

export class MovableClock implements Clock {
  readonly #pending: Set<Pending> = new Set();
  readonly #base: Clock;
  #aheadMs = 0;

  constructor(base: Clock = systemClock) {
    this.#base = base;
  }

  wallMs(): number {
    return this.#base.wallMs() + this.#aheadMs;
  }

  nowMs(): number {
    return this.#base.nowMs() + this.#aheadMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const pending: Pending = { dueMs: this.nowMs() + Math.max(0, delayMs), callback };
    this.#pending.add(pending);
    this.#arm(pending);
    return {
      cancel: () => {
        pending.timer?.cancel();
        this.#pending.delete(pending);
      },
    };
  }

  advance(ms: number): void {
    this.#aheadMs += ms;
    for (const pending of [...this.#pending].sort((a, b) => a.dueMs - b.dueMs)) this.#arm(pending);
  }

  #arm(pending: Pending): void {
    pending.timer?.cancel();
    pending.timer = this.#base.setTimer(pending.dueMs - this.nowMs(), () => {
      this.#pending.delete(pending);
      pending.callback();
    });
  }
}
