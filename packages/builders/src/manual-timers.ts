/**
 * Timers in a time that moves only on request. The manual clocks of the runtime and of the embedded API server are made of them, and
 * this is the only package that both import.
 */

interface Pending {
  readonly dueMs: number;
  readonly callback: () => void;
}

/** Timers fire in the order of their due times, and those with equal due times in the order of their creation. */
export class ManualTimers {
  readonly #pending = new Set<Pending>();
  #elapsedMs = 0;

  /** Milliseconds since the start. */
  nowMs(): number {
    return this.#elapsedMs;
  }

  setTimer(delayMs: number, callback: () => void): { cancel(): void } {
    const entry: Pending = { dueMs: this.#elapsedMs + Math.max(0, delayMs), callback };
    this.#pending.add(entry);
    return { cancel: () => this.#pending.delete(entry) };
  }

  /** Timers that have neither run nor been cancelled. */
  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Milliseconds until the next timer; `undefined` when none waits. */
  get nextDelayMs(): number | undefined {
    const next = this.#next();
    return next === undefined ? undefined : next.dueMs - this.#elapsedMs;
  }

  /** Moves time on, and runs each timer that becomes due. A timer may start further timers. */
  advance(ms: number): void {
    const untilMs = this.#elapsedMs + ms;
    while (this.#fireNext(untilMs));
    this.#elapsedMs = untilMs;
  }

  /** Like `advance`, but lets promises settle before each timer and at the end. */
  async advanceAsync(ms: number): Promise<void> {
    const untilMs = this.#elapsedMs + ms;
    do await settle();
    while (this.#fireNext(untilMs));
    this.#elapsedMs = untilMs;
    await settle();
  }

  /** Returns whether a timer was due. */
  #fireNext(untilMs: number): boolean {
    const next = this.#next();
    if (next === undefined || next.dueMs > untilMs) return false;
    this.#pending.delete(next);
    this.#elapsedMs = Math.max(this.#elapsedMs, next.dueMs);
    next.callback();
    return true;
  }

  #next(): Pending | undefined {
    let first: Pending | undefined;
    for (const entry of this.#pending) if (first === undefined || entry.dueMs < first.dueMs) first = entry;
    return first;
  }
}

/** Resolves once all microtasks queued so far, and those they queue, have run. */
function settle(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
