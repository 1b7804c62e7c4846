/**
 * Detects that etcd was restored from a backup. The API server accepts a watch from a resourceVersion that lies in its future, and
 * sends nothing. A consistent list never has a lower version than a watch has delivered before, so a list of one item is proof.
 *
 * Caveat: a restore goes unnoticed when etcd has passed the watch's version again before the check.
 */
import { type Clock, sleep } from '../clock.ts';
import type { Logger } from '../logger.ts';
import { isComparableVersion, isNewerVersion } from '../object/resource-version.ts';

/** The least time between two lists. */
const intervalMs = 2_000;
/** A starting API server rejects lists for a few seconds. */
const maxAttempts = 15;

export interface VersionCheckOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The version that the watch has reached; undefined while it is not watching. */
  readonly watched: () => string | undefined;
  /** The version of a consistent list. */
  readonly list: (signal: AbortSignal) => Promise<string>;
  readonly wentBack: (versions: { readonly watched: string; readonly current: string }) => void;
}

export class VersionCheck implements AsyncDisposable {
  readonly #options: VersionCheckOptions;
  readonly #stop = new AbortController();
  #attemptsLeft = 0;
  #running: Promise<void> | undefined;

  constructor(options: VersionCheckOptions) {
    this.#options = options;
  }

  /** Checks immediately, or within 2 s when the last check was recent. */
  request(): void {
    this.#attemptsLeft = maxAttempts;
    this.#running ??= this.#run().finally(() => (this.#running = undefined));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new Error('the watcher was stopped'));
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    while (this.#attemptsLeft > 0 && !signal.aborted) {
      const retries = this.#attemptsLeft - 1;
      this.#attemptsLeft = 0;
      await this.#check(signal).catch((error: unknown) => {
        this.#options.logger.debug('cannot compare resourceVersions', { err: error });
        this.#attemptsLeft = Math.max(this.#attemptsLeft, retries);
      });
      await sleep(this.#options.clock, intervalMs, { signal }).catch(() => {}); // aborted: the loop ends
    }
  }

  async #check(signal: AbortSignal): Promise<void> {
    const watched = this.#options.watched(); // before the list: later events may be newer than the list
    if (!isComparableVersion(watched)) return;
    const current = await this.#options.list(signal);
    // After a relist meanwhile, which another watch may have caused, the watch is no longer ahead.
    const isAhead = isNewerVersion(watched, current) && !isNewerVersion(watched, this.#options.watched());
    if (isAhead && isComparableVersion(current) && current !== '0') this.#options.wentBack({ watched, current });
  }
}
