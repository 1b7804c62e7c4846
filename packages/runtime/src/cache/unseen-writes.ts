/** The kinds with a recent write that has failed and may still be stored. Only the watch can show it, and nobody knows when. */
import type { Clock } from '../clock.ts';
import { isDenied, isStatusError } from '../client/status-error.ts';
import { kindId, type ResourceKind } from '../object/resource-kind.ts';

/** The API server may still store a write 34 s after it was sent. The rest is for a watch that lags. */
const unseenForMs = 300_000;

export class UnseenWrites {
  readonly #clock: Clock;
  /** By kind. */
  readonly #lastMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Only a denial or a response below 500 proves that nothing was stored. */
  noteFailure(kind: ResourceKind, error: unknown): void {
    const isRejected = isDenied(error) || (isStatusError(error) && error.code < 500);
    if (!isRejected) this.#lastMs.set(kindId(kind), this.#clock.nowMs());
  }

  has(kind: ResourceKind): boolean {
    return this.#clock.nowMs() - (this.#lastMs.get(kindId(kind)) ?? Number.NEGATIVE_INFINITY) < unseenForMs;
  }
}
