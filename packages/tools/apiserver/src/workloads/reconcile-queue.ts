/**
 * Runs the workload controllers: one object at a time, requeued whenever a related object changes.
 *
 * Guarantees: work on one key never overlaps. Work that only writes to this server is finished, with all that follows
 * from it, in the turn of the event loop after the change; work that has to wait, such as for a webhook, blocks no
 * other key. Failures are retried with exponential backoff.
 */
import type { Clock, Timer } from '../store/clock.ts';

/** Does the work and returns the milliseconds after which to requeue it, if any. */
export type Work = () => Promise<number | undefined>;

/** Controllers that keep triggering each other must not starve clients. */
const maxPerTurn = 5000;
const longestTurnMs = 20;
const firstRetryMs = 5;
const longestRetryMs = 300_000;

export class ReconcileQueue {
  readonly #clock: Clock;
  readonly #report: (error: unknown) => void;
  readonly #pending = new Map<string, Work>();
  readonly #running = new Set<string>();
  readonly #later = new Map<string, { readonly dueMs: number; readonly timer: Timer }>();
  readonly #failures = new Map<string, number>();
  #isScheduled = false;
  #isStopped = false;

  /** @param report Is called with the error of failed work. */
  constructor(clock: Clock, report: (error: unknown) => void) {
    this.#clock = clock;
    this.#report = report;
  }

  add(key: string, work: Work): void {
    if (this.#isStopped) return;
    this.#pending.set(key, work);
    this.#schedule();
  }

  /** The earliest of several times wins. */
  addAfter(key: string, work: Work, ms: number): void {
    const dueMs = this.#clock.nowMs() + ms;
    const known = this.#later.get(key);
    if (this.#isStopped || (known !== undefined && known.dueMs <= dueMs)) return;
    known?.timer.cancel();
    const timer = this.#clock.setTimer(() => {
      this.#later.delete(key);
      this.add(key, work);
    }, ms);
    this.#later.set(key, { dueMs, timer });
  }

  /** Drops all pending and delayed work, as the state that it was queued for is gone. */
  clear(): void {
    this.#pending.clear();
    for (const { timer } of this.#later.values()) timer.cancel();
    this.#later.clear();
    this.#failures.clear();
  }

  stop(): void {
    this.#isStopped = true;
    this.clear();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => void this.#drain());
  }

  async #drain(): Promise<void> {
    const startMs = this.#clock.nowMs();
    let left = maxPerTurn;
    for (const [key, work] of this.#pending) {
      if (this.#running.has(key)) continue; // it is rescheduled when the running work finishes
      if (left-- === 0 || this.#clock.nowMs() - startMs > longestTurnMs) break;
      this.#pending.delete(key);
      await settledOrNextTurn(this.#run(key, work));
    }
    this.#isScheduled = false;
    if (this.#hasWork()) this.#schedule();
  }

  #hasWork(): boolean {
    for (const key of this.#pending.keys()) if (!this.#running.has(key)) return true;
    return false;
  }

  async #run(key: string, work: Work): Promise<void> {
    this.#running.add(key);
    try {
      const againMs = await work();
      this.#failures.delete(key);
      if (againMs !== undefined) this.addAfter(key, work, againMs);
    } catch (error) {
      const failures = this.#failures.get(key) ?? 0;
      this.#failures.set(key, failures + 1);
      this.addAfter(key, work, Math.min(firstRetryMs * 2 ** failures, longestRetryMs));
      this.#report(error);
    } finally {
      this.#running.delete(key);
      if (this.#pending.has(key)) this.#schedule();
    }
  }
}

/** Work that waits for nothing outside this process is done before the event loop turns. */
async function settledOrNextTurn(work: Promise<void>): Promise<void> {
  let turn: NodeJS.Immediate | undefined;
  const next = new Promise<void>((done) => {
    turn = setImmediate(done);
  });
  await Promise.race([work, next]);
  clearImmediate(turn);
}
