/**
 * An API server outage in the log: one warning with the cause once it has lasted 10 s, and one line when it is over, however many
 * watches and objects wait. A process that has never had a response warns immediately, because its address or CA is probably wrong.
 */
import type { Clock } from '../clock.ts';
import type { Logger } from '../logger.ts';

const warnAfterMs = 10_000;

export class OutageLog {
  readonly #clock: Clock;
  readonly #logger: Logger;
  #sinceMs: number | undefined;
  #hasResponded = false;
  #hasWarned = false;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  get isOngoing(): boolean {
    return this.#sinceMs !== undefined;
  }

  /** A request failed, and nothing shows that the API server serves others. */
  failed(error: unknown): void {
    const nowMs = this.#clock.nowMs();
    this.#sinceMs ??= nowMs;
    const durationMs = Math.round(nowMs - this.#sinceMs);
    if (this.#hasWarned || (this.#hasResponded && durationMs < warnAfterMs)) return;
    this.#hasWarned = true;
    this.#logger.warn('the API server is unavailable; retrying', { durationMs, err: error });
  }

  responded(): void {
    if (this.#hasWarned) {
      const durationMs = Math.round(this.#clock.nowMs() - (this.#sinceMs ?? 0));
      this.#logger.info('the API server is available again', { durationMs });
    }
    this.#sinceMs = undefined;
    this.#hasResponded = true;
    this.#hasWarned = false;
  }
}
