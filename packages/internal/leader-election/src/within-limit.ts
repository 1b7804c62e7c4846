/** A timeout for requests to the API server that must not block what comes after them. */
import { type Clock, isRuntimeError, isStatusError, RuntimeError, type Timer } from '@k8sop/runtime';

/**
 * A blocked event loop reads no response. So this last part of the limit has a timer of its own, which begins only after a block has ended.
 * With more timers than two, each short block would lengthen the limit.
 */
const lastShare = 0.1;

/** @param work should end when its signal aborts, which it does after the limit. @throws RuntimeError `API_UNREACHABLE` then. */
export async function withinLimit<T>(
  { clock, limitMs }: { readonly clock: Clock; readonly limitMs: number },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limit = new AbortController();
  const abort = (): void =>
    limit.abort(new RuntimeError('API_UNREACHABLE', `the API server did not respond within ${limitMs} ms`));
  const lastMs = Math.ceil(limitMs * lastShare);
  let timer: Timer = clock.setTimer(limitMs - lastMs, () => {
    timer = clock.setTimer(lastMs, abort);
  });
  try {
    return await work(limit.signal);
  } finally {
    timer.cancel();
  }
}

/** Whether the API server is unreachable or overloaded. Unlike a rejected request, that is temporary. */
export function isServerUnavailable(error: unknown): boolean {
  return (
    isRuntimeError(error, 'API_UNREACHABLE') || (isStatusError(error) && (error.code === 429 || error.code >= 500))
  );
}
