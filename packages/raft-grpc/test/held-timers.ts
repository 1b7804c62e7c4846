/** Long timers that a test fires on demand. */
import { vi } from 'vitest';

/**
 * Records each timer of this length, until `vi.restoreAllMocks`.
 * @returns a function that fires the timers that were not cleared
 */
export function holdTimers(delayMs: number): () => void {
  const { setTimeout, clearTimeout } = globalThis;
  const waiting = new Map<unknown, () => void>();
  const set = (call: () => void, ms?: number): NodeJS.Timeout => {
    const timer = setTimeout(call, ms);
    if (ms === delayMs) waiting.set(timer, call);
    return timer;
  };
  vi.spyOn(globalThis, 'setTimeout').mockImplementation(set as typeof setTimeout);
  vi.spyOn(globalThis, 'clearTimeout').mockImplementation((timer) => {
    waiting.delete(timer);
    clearTimeout(timer);
  });
  return () => {
    const due = [...waiting.values()]; // they may set others
    for (const call of due) call();
  };
}
