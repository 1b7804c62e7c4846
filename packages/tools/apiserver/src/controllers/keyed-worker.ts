/**
 * The work queue of in-process controllers. It runs their work after the commit that caused it, once per key and turn,
 * so controllers never write while another commit is being published. Each item is one atomic step; an item that waits
 * for a webhook blocks only its own key.
 */
import type { AtomicSteps } from '../rest/atomic-steps.ts';

const maxPerTurn = 1000;
const retryMs = 1000;

type Work = () => void;

export class KeyedWorker {
  readonly #steps: AtomicSteps;
  readonly #pending = new Map<string, Work>();
  /** Keys whose work waits for a webhook, with the work that was added for them since. */
  readonly #waiting = new Map<string, Work | undefined>();
  readonly #report: (error: unknown) => void;
  #scheduled: NodeJS.Immediate | undefined;
  #stopped = false;

  constructor(steps: AtomicSteps, report: (error: unknown) => void) {
    this.#steps = steps;
    this.#report = report;
  }

  add(key: string, work: Work): void {
    if (this.#stopped) return;
    if (this.#waiting.has(key)) {
      this.#waiting.set(key, work);
      return;
    }
    this.#pending.set(key, work);
    this.#scheduled ??= setImmediate(() => this.run());
  }

  /**
   * Runs the pending work, including the work that it adds, up to a bound per turn: controllers that keep waking each
   * other must not starve clients.
   */
  run(): void {
    if (this.#scheduled !== undefined) clearImmediate(this.#scheduled);
    this.#scheduled = undefined;
    let left = maxPerTurn;
    for (const [key, work] of this.#pending) {
      if (left-- === 0) {
        this.#scheduled = setImmediate(() => this.run());
        return;
      }
      this.#pending.delete(key);
      try {
        const done = this.#steps.run(work);
        if (done instanceof Promise) void this.#await(key, work, done);
      } catch (error) {
        this.#report(error);
      }
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#pending.clear();
    if (this.#scheduled !== undefined) clearImmediate(this.#scheduled);
  }

  /** Retries work that a webhook denied, because no event would wake the controller once the webhook allows it. */
  async #await(key: string, work: Work, done: Promise<void>): Promise<void> {
    this.#waiting.set(key, undefined);
    try {
      await done;
    } catch (error) {
      if (!this.#stopped) this.#report(error);
      this.#steps.clock.setTimer(() => this.add(key, work), retryMs);
    }
    const next = this.#waiting.get(key);
    this.#waiting.delete(key);
    if (next !== undefined) this.add(key, next);
  }
}
