/** Leadership for code other than reconcilers: check it, wait for it, and run work that is aborted when it is lost. */
import { type Leadership, type LeadershipGate, RuntimeError } from '@k8sop/runtime';
import { untilAborted, unlessAborted } from '@k8sop/runtime/internal';

/** Leadership for programs other than operators: check it, wait for it, and guard work with it. */
export class LeaderElection implements AsyncDisposable {
  readonly #gate: LeadershipGate;
  readonly #stop = new AbortController();
  readonly #working = new Set<Promise<unknown>>();
  readonly #running: Promise<void>;
  /** Whether the gate has admitted work. During `.takeoverGrace()` it only holds the lease. */
  #mayWork = false;
  #won = Promise.withResolvers<Leadership>();

  /** Becomes the gate's only user. */
  constructor(gate: LeadershipGate) {
    this.#gate = gate;
    this.#running = gate.run((leadership) => this.#lead(leadership), this.#stop);
    this.#running.catch((error: unknown) => this.#stop.abort(error)); // this process will never lead
  }

  /** Whether this process is the leader right now, read from the lease itself. */
  get isLeader(): boolean {
    return this.#current !== undefined;
  }

  get #current(): Leadership | undefined {
    return this.#mayWork ? this.#gate.current : undefined;
  }

  /** Resolves once this process leads. @throws the signal's reason; `SHUTTING_DOWN` after it was disposed; the error of a failed node. */
  async waitForLeadership({ signal }: { readonly signal: AbortSignal }): Promise<Leadership> {
    const ended = AbortSignal.any([signal, this.#stop.signal]);
    for (;;) {
      ended.throwIfAborted();
      const current = this.#current;
      if (current !== undefined) return current;
      await unlessAborted(this.#won.promise, ended);
    }
  }

  /**
   * Runs work that only a leader may do. Its signal aborts when the leadership ends; a successor waits until it has settled, or
   * until the lease expires. @throws `LEADERSHIP_LOST` on a standby, and if the leadership ended before the work did.
   */
  async guard<T>(work: (leadership: Leadership) => Promise<T>): Promise<T> {
    const leadership = this.#current;
    if (leadership === undefined) throw new RuntimeError('LEADERSHIP_LOST', 'this process is not the leader');
    const running = work(leadership);
    const settled = running.then(
      () => {},
      () => {},
    );
    this.#working.add(settled);
    void settled.then(() => this.#working.delete(settled));
    const result = await running;
    leadership.assertHeld();
    return result;
  }

  /** Ends the leadership and waits for guarded work. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new RuntimeError('SHUTTING_DOWN', 'the election was stopped'));
    await this.#running;
  }

  async #lead(leadership: Leadership): Promise<void> {
    this.#mayWork = true;
    this.#won.resolve(leadership);
    this.#won = Promise.withResolvers();
    await untilAborted(leadership.signal);
    this.#mayWork = false;
    await Promise.all(this.#working);
  }
}
