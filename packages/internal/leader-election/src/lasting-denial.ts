/** A restarting API server responds with 403 until it has loaded the RBAC roles. Only a denial that lasts needs a person. */
import { type Clock, isStatusError, sleep } from '@k8sop/runtime';

export const denialGraceMs = 10_000;
const retryMs = 1_000;

/** Retries `request` while it is forbidden, for 10 s. @throws its last error, or the signal's reason. */
export async function retryWhileForbidden<T>(
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
  request: () => Promise<T>,
): Promise<T> {
  for (let waitedMs = 0; ; waitedMs += retryMs) {
    try {
      return await request();
    } catch (error) {
      if (!isStatusError(error, 403) || waitedMs >= denialGraceMs) throw error;
    }
    await sleep(clock, retryMs, { signal });
  }
}
