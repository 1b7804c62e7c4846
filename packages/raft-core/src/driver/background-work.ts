/**
 * Work that runs concurrently with the effects loop. Writes to the store are serialised (O8); other work starts
 * immediately.
 */

export interface BackgroundOptions {
  readonly isStopped: () => boolean;
  /** Called after each write, before the next one begins. */
  readonly onWritten: () => void;
  /** Receives the error of any work that fails. */
  readonly onFailure: (error: unknown) => void;
}

export class BackgroundWork {
  readonly #options: BackgroundOptions;
  readonly #running = new Set<Promise<void>>();
  #writes: Promise<void> = Promise.resolve();

  constructor(options: BackgroundOptions) {
    this.#options = options;
  }

  /** Begins after all writes before it, unless the node has stopped by then. */
  write(work: () => Promise<void>): void {
    const next = this.#writes.then(() => (this.#options.isStopped() ? undefined : work()));
    this.#writes = next.then(this.#options.onWritten, this.#options.onWritten);
    this.track(next);
  }

  /** Resolves when the writes so far have finished, failed or not. */
  get written(): Promise<void> {
    return this.#writes;
  }

  /** Begins immediately. */
  run(work: () => Promise<void>): void {
    this.track(work());
  }

  /** Tracks a promise until it settles. */
  track(work: Promise<void>): void {
    const tracked = work.catch(this.#options.onFailure).finally(() => {
      this.#running.delete(tracked);
    });
    this.#running.add(tracked);
  }

  async settled(): Promise<void> {
    await Promise.allSettled(this.#running);
  }
}
