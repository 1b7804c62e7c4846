/** The embedded API server's `Clock` for tests. */
import { ManualTimers } from '@k8sop/builders/internal';
import type { Clock } from './clock.ts';
import { parseDuration } from './duration.ts';

/** A clock that stands still until a test advances it. */
export interface ManualClock extends Clock {
  /**
   * Moves time forward by milliseconds or a string such as `30s`, `5m`, `1h`, `250ms`; timers due on the way fire in
   * order, each followed by a turn of the event loop.
   */
  advance(by: number | string): Promise<void>;
}

/** Starts at the given time. @default 2024-01-01T00:00:00Z */
export function manualClock(startMs: number = Date.UTC(2024, 0, 1)): ManualClock {
  const timers = new ManualTimers();
  return {
    nowMs: () => startMs + timers.nowMs(),
    setTimer: (callback, ms) => timers.setTimer(ms, callback),
    advance: async (by) => timers.advanceAsync(parseDuration(by)),
  };
}
