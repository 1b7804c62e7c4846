/** Passes problems to `onProblem`, each at most once a minute. */
import type { NodeId } from '../../ids.ts';
import type { ProblemKind, RaftDriverOptions } from '../driver-options.ts';

const repeatMs = 60_000;
/** Strangers can make a transport report any number of different messages. Beyond this many in a minute, they are dropped. */
const maxRecent = 64;

export class ProblemReporter {
  readonly nodeName: (id: NodeId) => string;
  readonly #options: RaftDriverOptions;
  /** The problems of the last minute, oldest first. */
  readonly #reportedAtMs = new Map<string, number>();

  constructor(options: RaftDriverOptions) {
    this.#options = options;
    this.nodeName = options.nodeName ?? ((id) => `node ${id}`);
  }

  /** `subject` distinguishes the problems of one kind. */
  report(kind: ProblemKind, problem: string, subject: string | NodeId = ''): void {
    const { id, clock, warn, onProblem } = this.#options;
    const nowMs = clock.nowMs();
    this.#forgetUpTo(nowMs - repeatMs);
    const key = `${kind} ${subject}`;
    if (this.#reportedAtMs.has(key) || (kind === 'transport' && this.#reportedAtMs.size >= maxRecent)) return;
    this.#reportedAtMs.set(key, nowMs);
    const message = `${this.nodeName(id)}: ${problem}`;
    if (onProblem === undefined) warn?.(message);
    else onProblem(message, kind);
  }

  #forgetUpTo(limitMs: number): void {
    for (const [key, atMs] of this.#reportedAtMs) {
      if (atMs > limitMs) return;
      this.#reportedAtMs.delete(key);
    }
  }
}
