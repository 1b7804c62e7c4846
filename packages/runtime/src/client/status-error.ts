/** `StatusError`: an error response of the API server, with the server's message. */

import { markErrorClass } from '../error-mark.ts';
import * as serverTexts from './server-texts.ts';

/** One reason of an error response, such as an invalid field. */
export interface StatusCause {
  readonly reason?: string;
  readonly message?: string;
  readonly field?: string;
}

/** The `details` of an error response: its object, and its causes. */
export interface StatusDetails {
  readonly name?: string;
  readonly group?: string;
  readonly kind?: string;
  readonly uid?: string;
  readonly causes?: readonly StatusCause[];
  readonly retryAfterSeconds?: number;
}

/** `metav1.Status`, the body of a failed request. */
export interface StatusBody {
  readonly kind?: string;
  readonly message?: string;
  readonly reason?: string;
  readonly code?: number;
  readonly details?: StatusDetails;
}

export interface StatusErrorOptions {
  /** HTTP status code. */
  readonly code: number;
  /** `NotFound`, `Conflict`, `Forbidden`, …; empty when the response was not a Status. */
  readonly reason: string;
  readonly details?: StatusDetails;
  /** Milliseconds the server asked to wait. */
  readonly retryAfterMs?: number;
}

/** An error response of the API server. `code` is the HTTP status; test it with `isStatusError(error, 404)`. */
export class StatusError extends Error {
  static {
    markErrorClass(this, 'StatusError');
  }

  override readonly name = 'StatusError';
  readonly code: number;
  readonly reason: string;
  readonly details: StatusDetails;
  readonly retryAfterMs: number | undefined;

  constructor(message: string, options: StatusErrorOptions) {
    super(message);
    this.code = options.code;
    this.reason = options.reason;
    this.details = options.details ?? {};
    this.retryAfterMs = options.retryAfterMs;
  }
}

/** Whether `error` is an error response of the API server, optionally with this HTTP status code. */
export function isStatusError(error: unknown, code?: number): error is StatusError {
  return error instanceof StatusError && (code === undefined || error.code === code);
}

/** Whether an admission policy or webhook has denied the request, with whichever code its author chose. */
export function isDenied(error: unknown): error is StatusError {
  return isStatusError(error) && serverTexts.denied.test(error.message);
}

/**
 * Whether the API server itself responded with `code`, so that the code has its usual meaning. An admission webhook can deny a request
 * with any code: its 409 is not a conflict, and its 404 is not a missing object.
 */
export function isServerStatus(error: unknown, code: number): error is StatusError {
  return isStatusError(error, code) && !isDenied(error);
}

/** Whether a precondition of a write failed: 409, or 422 for a failed `test` of a JSON patch. */
export function isOvertaken(error: unknown): error is StatusError {
  return isServerStatus(error, 409) || isServerStatus(error, 422);
}

/** Whether a 404 means that the *object* is missing; a 404 for an unknown kind or path carries no object name. */
export function isObjectMissing(error: unknown): error is StatusError {
  return isServerStatus(error, 404) && error.reason === 'NotFound' && (error.details.name ?? '') !== '';
}
