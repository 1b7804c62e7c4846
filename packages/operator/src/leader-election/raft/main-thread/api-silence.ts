/**
 * When a leader that gets no answer from the API server should offer its place: it can do no work, and another replica may still
 * reach the server. Pure.
 *
 * Ten seconds after the last answer, and after each offer twice as long as before: when no replica is answered, leadership does not go
 * round in circles.
 */
const firstPatienceMs = 10_000;
const longestPatienceMs = 300_000;

export class ApiSilence {
  #sinceMs: number;
  #patienceMs = firstPatienceMs;

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  /** The API server has answered. */
  end(nowMs: number): void {
    this.#sinceMs = nowMs;
    this.#patienceMs = firstPatienceMs;
  }

  /** Asked after a request without an answer. True: offer it now. */
  isTooLong(nowMs: number): boolean {
    if (nowMs - this.#sinceMs < this.#patienceMs) return false;
    this.#sinceMs = nowMs;
    this.#patienceMs = Math.min(2 * this.#patienceMs, longestPatienceMs);
    return true;
  }
}
