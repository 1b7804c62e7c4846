/** Errors that authors throw to control requeueing. Any other error is retried with backoff. */

import type { GoDuration } from '@k8sop/builders/internal/syntax';
import { markErrorClass } from '../../error-mark.ts';
import { type Duration, parseDelay } from './duration.ts';

/** Requeues the object after a delay of the author's choice; the failure count stays as it is. */
export class RequeueError<D extends string = never> extends Error {
  static {
    markErrorClass(this, 'RequeueError');
  }

  override readonly name = 'RequeueError';
  readonly afterMs: number;

  constructor(message: string, options: { readonly after: Duration | GoDuration<D>; readonly cause?: unknown }) {
    super(message, { cause: options.cause });
    this.afterMs = parseDelay(options.after, 'RequeueError');
  }
}

/** An error that a retry cannot fix: the object is not reconciled again until it, a child or a watched object changes. */
export class TerminalError extends Error {
  static {
    markErrorClass(this, 'TerminalError');
  }

  override readonly name = 'TerminalError';
}
