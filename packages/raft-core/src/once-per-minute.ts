/** Limits repeated reports: a request that fails ten times a second must not fill the log. */
import type { Clock } from './ports/clock.ts';

const repeatMs = 60_000;
/** Beyond this many keys, the oldest is evicted, and may then be reported sooner. */
const maxKeys = 256;

export class OncePerMinute {
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** Oldest first. */
  readonly #reportedAtMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** The number of keys that were reported within the last minute. */
  get recentCount(): number {
    return [...this.#reportedAtMs.keys()].filter((key) => this.#isRecent(key)).length;
  }

  /** Calls `report`, unless it was called for this key within the last minute. */
  run(key: string, report: () => void): void {
    if (this.#isRecent(key)) return;
    this.#reportedAtMs.delete(key); // so that it becomes the newest
    this.#reportedAtMs.set(key, this.#clock.nowMs());
    const [oldest = key] = this.#reportedAtMs.keys();
    if (this.#reportedAtMs.size > maxKeys) this.#reportedAtMs.delete(oldest);
    report();
  }

  #isRecent(key: string): boolean {
    const atMs = this.#reportedAtMs.get(key);
    return atMs !== undefined && this.#clock.nowMs() - atMs < repeatMs;
  }
}
