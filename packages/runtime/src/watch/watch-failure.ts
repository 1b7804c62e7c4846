/** Maps the errors of list and watch requests to the failures that the state machine distinguishes. */
import { isRuntimeError } from '../errors.ts';
import { isStatusError } from '../client/status-error.ts';
import type { WatchFailure } from './watch-state.ts';

export function classifyWatchError(error: unknown): WatchFailure {
  if (isStatusError(error)) {
    return classifyStatus(error.code, { message: error.message, waitMs: error.retryAfterMs });
  }
  if (isRuntimeError(error, 'STREAM_CORRUPT')) {
    return { type: 'other', reason: 'stream-corrupt' };
  }
  if (isRuntimeError(error, 'API_UNREACHABLE')) {
    return { type: 'other', reason: 'unreachable' };
  }
  return { type: 'other', reason: 'connection-lost' };
}

/** Whether the server is available, though it may reject this request. */
export function isServed(failure: WatchFailure): boolean {
  return failure.type !== 'other' || (failure.reason.startsWith('http-') && !isUnserved(failure));
}

/**
 * Whether the server, or a gateway before it, responded that it is unavailable or overloaded, or rejected the
 * credentials.
 */
export function isUnserved(failure: WatchFailure): boolean {
  return failure.type === 'other' && /^http-(5|401|429)/.test(failure.reason);
}

/** Whether to retry soon: the server sent no Retry-After, and did not reject the credentials. */
export function isBroken(failure: WatchFailure): boolean {
  return failure.type === 'other' && failure.reason.startsWith('http-5') && failure.waitMs === undefined;
}

/**
 * Whether no connection could be opened, which concerns every watch. An open one that breaks concerns only its own:
 * proxies close them, and one of several API servers may restart.
 */
export function isUnreachable(failure: WatchFailure): boolean {
  return failure.type === 'other' && failure.reason === 'unreachable';
}

/** A rejected request, or the status inside an `ERROR` event. */
export function classifyStatus(
  code: number,
  details: { readonly message: string; readonly waitMs?: number | undefined },
): WatchFailure {
  switch (code) {
    case 410:
      return { type: 'expired' };
    case 403:
      return { type: 'denied', message: details.message };
    case 404:
      return { type: 'absent', message: details.message };
    default:
      return {
        type: 'other',
        reason: `http-${code}`,
        ...(details.waitMs === undefined ? {} : { waitMs: details.waitMs }),
      };
  }
}
