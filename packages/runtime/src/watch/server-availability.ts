/**
 * Whether the API server can be reached, as known to all watches of a process. After an outage the first response to any watch wakes all
 * others, however long their backoff has become. During the outage one watch at a time tries to connect. A server that responds with errors
 * while no watch is open is unavailable, too.
 *
 * Others that wait for the server, such as failed reconciles, can listen for its return. When one watch finds that etcd was restored
 * from a backup, all of them relist.
 */
import type { Clock, Timer } from '../clock.ts';
import type { LogFields, Logger } from '../logger.ts';
import { OutageLog } from './outage-log.ts';

/** How often a connection is attempted during an outage. A refused connection is cheap. */
const probeIntervalMs = 500;

/** A restarting server responds before it serves everything: some kinds get 503 or 429 for a few seconds more. */
const startingMs = 10_000;

/** A watch that waits before its next attempt. */
export interface WaitingWatch {
  /** Retries now, although the server may still be unreachable. */
  retry(): void;
  /** The server is back. */
  wake(): void;
}

export class ServerAvailability {
  readonly outage: OutageLog;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #relists = new Set<() => void>();
  /** Least recently attempted first. */
  readonly #waiting = new Set<WaitingWatch>();
  readonly #listeners = new Set<() => void>();
  #openCount = 0;
  #isUnreachable = false;
  /** Whether a watch has got a server error since the last successful response. */
  #hasFailed = false;
  /** When the last outage ended. */
  #backMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
    this.outage = new OutageLog(clock, logger);
  }

  get hasOpenWatch(): boolean {
    return this.#openCount > 0;
  }

  /** Calls `relist` after each restore of etcd. Returns the unsubscribe function. */
  onRestored(relist: () => void): () => void {
    this.#relists.add(relist);
    return () => this.#relists.delete(relist);
  }

  /**
   * A watch is ahead of the API server. Watches that were further behind cannot detect it, but may have missed changes,
   * too.
   */
  restored(evidence: LogFields): void {
    this.#logger.warn('resourceVersion went backwards, as after an etcd restore; relisting all kinds', evidence);
    for (const relist of this.#relists) relist();
  }

  wait(watch: WaitingWatch): void {
    this.#waiting.add(watch);
    this.#arm();
  }

  leave(watch: WaitingWatch): void {
    this.#waiting.delete(watch);
    if (this.#waiting.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** A connection could not be opened. */
  lost(): void {
    this.#isUnreachable = true;
    this.#arm();
  }

  /** A watch got a server error. While the server serves others, that is not an outage. */
  failed({ broken }: { readonly broken: boolean }): void {
    this.#hasFailed = true;
    if (broken && this.#openCount === 0) this.lost();
  }

  /** A watch is open. Returns what to call when it ends. */
  opened(): () => void {
    this.#openCount += 1;
    this.responded();
    return () => (this.#openCount -= 1);
  }

  /**
   * The server has responded. A kind that fails while the server is available keeps its own backoff, except for one
   * immediate retry.
   */
  responded(): void {
    this.outage.responded();
    const hadFailed = this.#hasFailed;
    this.#hasFailed = false;
    if (!this.#isUnreachable) {
      if (hadFailed) for (const watch of this.#waiting) watch.retry();
      return;
    }
    this.#isUnreachable = false;
    this.#backMs = this.#clock.nowMs();
    for (const watch of this.#waiting) watch.wake();
    for (const listener of this.#listeners) listener();
  }

  /** Whether an outage has just ended. */
  get isStarting(): boolean {
    return this.#clock.nowMs() - this.#backMs < startingMs;
  }

  /** Calls `listener` each time the server responds again after an outage. Returns the unsubscribe function. */
  onBack(listener: () => void): () => void {
    const entry = (): void => listener();
    this.#listeners.add(entry);
    return () => this.#listeners.delete(entry);
  }

  #arm(): void {
    if (!this.#isUnreachable || this.#waiting.size === 0 || this.#timer !== undefined) return;
    this.#timer = this.#clock.setTimer(probeIntervalMs, () => {
      this.#timer = undefined;
      const [next] = this.#waiting;
      if (this.#isUnreachable) next?.retry();
      this.#arm();
    });
  }
}
