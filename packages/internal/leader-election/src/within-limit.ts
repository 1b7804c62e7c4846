/** A timeout for requests to the API server that must not block what comes after them. */
import { type Clock, isRuntimeError, isStatusError, RuntimeError, type Timer } from '@k8sop/runtime';

/** A blocked event loop reads no response. So the limit passes in steps, and a block of any length uses up only one. */
const steps = 10;

/** @param work should end when its signal aborts, which it does after the limit. @throws RuntimeError `API_UNREACHABLE` then. */
export async function withinLimit<T>(
  { clock, limitMs }: { readonly clock: Clock; readonly limitMs: number },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limit = new AbortController();
  const wait = (remainingMs: number): Timer => {
    const stepMs = Math.min(remainingMs, Math.ceil(limitMs / steps));
    return clock.setTimer(stepMs, () => {
      if (remainingMs > stepMs) timer = wait(remainingMs - stepMs);
      else limit.abort(new RuntimeError('API_UNREACHABLE', `the API server did not respond within ${limitMs} ms`));
    });
  };
  let timer = wait(limitMs);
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
