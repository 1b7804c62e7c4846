/** Passes problems to `onProblem`, each at most once a minute. */
import { defaultNodeName, type NodeId } from '../../ids.ts';
import { OncePerMinute } from '../../once-per-minute.ts';
import type { ProblemKind, RaftDriverOptions } from '../driver-options.ts';

/** Strangers can make a transport report any number of different messages. Beyond this many in a minute, they are dropped. */
const maxRecent = 64;

export class ProblemReporter {
  readonly nodeName: (id: NodeId) => string;
  readonly #options: RaftDriverOptions;
  readonly #limiter: OncePerMinute;

  constructor(options: RaftDriverOptions) {
    this.#options = options;
    this.#limiter = new OncePerMinute(options.clock);
    this.nodeName = options.nodeName ?? defaultNodeName;
  }

  /** `subject` distinguishes the problems of one kind. */
  report(kind: ProblemKind, problem: string, subject: string | NodeId = ''): void {
    if (kind === 'transport' && this.#limiter.recentCount >= maxRecent) return;
    const { id, warn, onProblem } = this.#options;
    this.#limiter.run(`${kind} ${subject}`, () => {
      const message = `${this.nodeName(id)}: ${problem}`;
      if (onProblem === undefined) warn?.(message);
      else onProblem(message, kind);
    });
  }
}
