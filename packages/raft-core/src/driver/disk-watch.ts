/** Whether a node's disk is busy, full or slow. */

/** A write is slow after one second. One is reported per minute at most. */
const slowWrites = { afterMs: 1_000, everyMs: 60_000 } as const;

export class DiskWatch {
  /** The current write waits for space. */
  isFull = false;
  /** Since when the current storage part counts as pending; undefined without one. */
  #sinceMs: number | undefined;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  get isWriting(): boolean {
    return this.#sinceMs !== undefined;
  }

  partBegan(nowMs: number): void {
    this.#sinceMs = nowMs;
  }

  partStored(): void {
    this.#sinceMs = undefined;
  }

  /**
   * Returns the duration of a slow write that is due for a report. The lateness of ticks is left out, so a pause of the whole
   * process is not blamed on the disk. A full disk has reports of its own.
   */
  tick({ nowMs, lateMs }: { readonly nowMs: number; readonly lateMs: number }): number | undefined {
    if (this.#sinceMs === undefined || this.isFull) return undefined;
    this.#sinceMs += lateMs;
    const pendingMs = nowMs - this.#sinceMs;
    if (pendingMs <= slowWrites.afterMs || nowMs - this.#reportedAtMs < slowWrites.everyMs) return undefined;
    this.#reportedAtMs = nowMs;
    return pendingMs;
  }
}
