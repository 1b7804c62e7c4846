/**
 * When a leader that gets no response from the API server should transfer leadership: it cannot work, and another voter can. Pure.
 *
 * It waits ten seconds after the last response, and twice as long after each transfer. Another voter must have reported that it reaches
 * the API server twice in a row: replicas notice the start and the end of an outage a few seconds apart.
 */
const firstWaitMs = 10_000;
const longestWaitMs = 300_000;

export class ApiSilence {
  #sinceMs: number;
  #waitMs = firstWaitMs;
  #couldOthersWork = false;

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  /** The API server has responded. */
  end(nowMs: number): void {
    this.#sinceMs = nowMs;
    this.#waitMs = firstWaitMs;
    this.#couldOthersWork = false;
  }

  /** Called after a request without a response. True: transfer now. */
  shouldTransfer(nowMs: number, { canOthersWork }: { readonly canOthersWork: boolean }): boolean {
    const isOnlyHere = canOthersWork && this.#couldOthersWork;
    this.#couldOthersWork = canOthersWork;
    if (!isOnlyHere || nowMs - this.#sinceMs < this.#waitMs) return false;
    this.#sinceMs = nowMs;
    this.#waitMs = Math.min(2 * this.#waitMs, longestWaitMs);
    return true;
  }
}
