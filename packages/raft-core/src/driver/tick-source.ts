/**
 * Ticks from a clock. After a stall, timers fire before input that already arrived is read; so a tick later than one
 * heartbeat is deferred behind that input and counts once. Missed ticks are never replayed.
 */
import type { Clock } from '../ports/clock.ts';

export interface TickSourceOptions {
  readonly clock: Clock;
  readonly tickMs: number;
  /** Lateness from which a tick is deferred; read each time because timing may change. */
  readonly lateAfterMs: () => number;
  readonly onTick: (lateMs: number) => void;
}

/** Running ticks. */
export interface Ticks {
  /**
   * Restarts the interval now, so that a timeout of whole ticks that starts now expires just before a tick, not just
   * after one. The next tick is delayed by less than one interval, and only once.
   */
  readonly align: () => void;
  readonly stop: () => void;
}

/** Margin for a timeout that expires at almost the same time on another node. */
const alignMarginMs = 1;

/** Starts ticking. */
export function startTicks({ clock, tickMs, lateAfterMs, onTick }: TickSourceOptions): Ticks {
  let dueMs = clock.nowMs() + tickMs;
  let aligned = false;
  let stopped = false;
  let cancel = clock.setTimer(tickMs, fire);
  return {
    align() {
      const nowMs = clock.nowMs();
      if (aligned || stopped || nowMs >= dueMs) return; // a late tick must still report its lateness
      aligned = true;
      cancel();
      const delayMs = tickMs + alignMarginMs;
      dueMs = nowMs + delayMs;
      cancel = clock.setTimer(delayMs, fire);
    },
    stop() {
      stopped = true;
      cancel();
    },
  };

  function fire(): void {
    const lateMs = Math.max(0, clock.nowMs() - dueMs);
    if (lateMs > lateAfterMs()) cancel = clock.defer(() => tick(lateMs));
    else tick(lateMs);
  }

  function tick(lateMs: number): void {
    aligned = false;
    const nowMs = clock.nowMs();
    dueMs = Math.max(dueMs + tickMs, nowMs + tickMs / 2);
    cancel = clock.setTimer(dueMs - nowMs, fire);
    onTick(lateMs);
    if (stopped) cancel();
  }
}
