/** The clock interface: everything in this package that reads the time or waits uses it. */
export interface Clock {
  /** Milliseconds since the epoch. */
  nowMs(): number;
  /** Calls back once, after `ms`; never before the current task ends. */
  setTimer(callback: () => void, ms: number): Timer;
}

/** A timer that a `Clock` has started. */
export interface Timer {
  cancel(): void;
}

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  setTimer: (callback, ms) => {
    const handle = setTimeout(callback, ms);
    handle.unref();
    return { cancel: () => clearTimeout(handle) };
  },
};

let lastSecond = { second: Number.NaN, text: '' };

/**
 * Kubernetes' `metav1.Time`: RFC 3339 in UTC, whole seconds. The last result is cached, since most writes fall in the
 * same second.
 */
export function timestamp(nowMs: number): string {
  const second = Math.floor(nowMs / 1000);
  if (second !== lastSecond.second) lastSecond = { second, text: `${new Date(nowMs).toISOString().slice(0, 19)}Z` };
  return lastSecond.text;
}
