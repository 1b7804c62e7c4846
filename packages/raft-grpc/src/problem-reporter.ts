/** Rate-limits each distinct message: a link that fails ten times a second must not fill the log. */

/** How long a repeated message is suppressed, in ms. */
const suppressMs = 60_000;
/** Maximum number of cached messages. The oldest is evicted first, and may then be reported sooner. */
const maxMessages = 64;

export class ProblemReporter {
  readonly #onProblem: (message: string) => void;
  readonly #nowMs: () => number;
  readonly #reportedAtMs = new Map<string, number>();

  constructor(onProblem: (message: string) => void, nowMs: () => number = () => performance.now()) {
    this.#onProblem = onProblem;
    this.#nowMs = nowMs;
  }

  report(message: string): void {
    const nowMs = this.#nowMs();
    const reportedAtMs = this.#reportedAtMs.get(message);
    if (reportedAtMs !== undefined && nowMs - reportedAtMs < suppressMs) return;
    this.#reportedAtMs.delete(message); // so that it is the newest
    this.#reportedAtMs.set(message, nowMs);
    for (const oldest of this.#reportedAtMs.keys()) {
      if (this.#reportedAtMs.size <= maxMessages) break;
      this.#reportedAtMs.delete(oldest);
    }
    this.#onProblem(message);
  }
}
