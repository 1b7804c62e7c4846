/**
 * When a failed request is retried. A pure table; `request-sender.ts` classifies failures and waits.
 *
 * | Failure                          | read or idempotent write      | other write                    |
 * |----------------------------------|-------------------------------|--------------------------------|
 * | 429, or 503 with Retry-After     | Retry-After, ≤ 30 s           | same                           |
 * | nothing was sent                 | 100 ms × 2ⁿ                   | same                           |
 * | reset, timeout, 502, 504         | 100 ms × 2ⁿ                   | `WRITE_OUTCOME_UNKNOWN`        |
 * | 503 without Retry-After          | 100 ms × 2ⁿ                   | `StatusError`                  |
 * | any other status, or a denial    | `StatusError`                 | `StatusError`                  |
 *
 * A write that exhausts its attempts fails with `WRITE_OUTCOME_UNKNOWN` if any of them may have been executed.
 */

/** Attempts of one call, the first included. */
export const maxAttempts = 5;
const baseDelayMs = 100;
const maxWaitMs = 30_000;
/** 429 without Retry-After. */
const defaultWaitMs = 1_000;

/**
 * `read` and `repeatable` (apply, guarded patches and deletes) are idempotent; `once`
 * (create, unguarded patches and deletes) is not.
 */
export type Repeatability = 'read' | 'repeatable' | 'once';

export type RequestFailure =
  | { readonly type: 'status'; readonly code: number; readonly retryAfterMs: number | undefined }
  /** An admission webhook or policy denied it, with whichever status code. */
  | { readonly type: 'denied' }
  /** Failed before a byte of the request left: connection refused, TLS handshake failed, name not found. */
  | { readonly type: 'not-sent' }
  /** Sent, but no complete response came back. */
  | { readonly type: 'lost' };

export type RetryDecision =
  | { readonly type: 'retry'; readonly delayMs: number }
  | { readonly type: 'throw'; readonly as: 'status' | 'unreachable' | 'outcome-unknown' };

/**
 * Whether the API server may have executed the request, or still may. A gateway's 502 or 504 is no better than no
 * response.
 */
export function isOutcomeUnknown(failure: RequestFailure): boolean {
  return failure.type === 'lost' || (failure.type === 'status' && (failure.code === 502 || failure.code === 504));
}

/** `attempt` counts from 1. `wasUnknown`: the outcome of an earlier attempt is unknown. */
export function decideRetry(
  failure: RequestFailure,
  attempt: number,
  repeatability: Repeatability,
  wasUnknown = false,
): RetryDecision {
  const isUnknown = repeatability !== 'read' && (wasUnknown || isOutcomeUnknown(failure));
  if (isUnknown && repeatability === 'once') return { type: 'throw', as: 'outcome-unknown' };
  const delayMs = retryDelayMs(failure, attempt, repeatability);
  if (delayMs === undefined) return { type: 'throw', as: 'status' };
  if (attempt < maxAttempts) return { type: 'retry', delayMs };
  if (isUnknown) return { type: 'throw', as: 'outcome-unknown' };
  return { type: 'throw', as: failure.type === 'status' ? 'status' : 'unreachable' };
}

/** Undefined for a response that is final. */
function retryDelayMs(failure: RequestFailure, attempt: number, repeatability: Repeatability): number | undefined {
  const backoffMs = baseDelayMs * 2 ** (attempt - 1);
  if (failure.type === 'denied') return undefined;
  if (failure.type !== 'status' || isOutcomeUnknown(failure)) return backoffMs;
  const { code, retryAfterMs } = failure;
  if (code === 429 || (code === 503 && retryAfterMs !== undefined)) {
    return Math.min(retryAfterMs ?? defaultWaitMs, maxWaitMs);
  }
  return code === 503 && repeatability !== 'once' ? backoffMs : undefined;
}

/** `Retry-After` in seconds or as an HTTP date; `undefined` when absent or unreadable. */
export function parseRetryAfter(headers: string | string[] | undefined, wallMs: number): number | undefined {
  const header = Array.isArray(headers) ? headers[0] : headers;
  if (header === undefined) {
    return undefined;
  }
  if (/^\d+$/.test(header)) {
    return Number(header) * 1_000;
  }
  const at = Date.parse(header);
  return Number.isNaN(at) ? undefined : Math.max(0, at - wallMs);
}
