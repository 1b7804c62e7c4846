/** An apply removes only fields that its manager owns. To remove any other field, a repair first moves it into our `managedFields` entry. */
import { isDenied, isServerStatus } from '../../client/status-error.ts';
import type { KubeObject, ManagedFieldsEntry } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import {
  asRead,
  assertAttemptsLeft,
  attemptOn,
  entriesPatch,
  lockOn,
  optionsOf,
  type Repaired,
  type Tried,
} from '../attempt.ts';
import { maxAttempts, readIfPermitted } from '../same-object.ts';

/**
 * Reads the object with its complete `managedFields`, which the cache trims. Returns undefined if we may not read the object, if it was deleted
 * and created again, or if the apply has used all its attempts.
 */
export async function readRejected<T extends KubeObject>(
  { client, request, attempt }: Tried<T>,
  uses: number,
): Promise<T | undefined> {
  const { kind, desired, signal } = request;
  if (uses === maxAttempts) return undefined;
  const live = await readIfPermitted(client, { kind, key: keyOf(desired), signal, isWatched: false });
  return live?.metadata.uid === (attempt.live ?? live)?.metadata.uid ? live : undefined;
}

/**
 * Patches the `managedFields` of `live`, and returns the next attempt. If the patch succeeded, the returned attempt has `hasChanged`; if the
 * patch got a 409, the apply starts over. A transient error such as a 503 is rethrown, because otherwise the caller would see the apply's 422
 * and treat it as permanent.
 */
export async function takeFields<T extends KubeObject>(
  { client, request, attempt }: Tried<T>,
  live: T,
  managedFields: readonly ManagedFieldsEntry[],
  uses: number,
): Promise<Repaired<T> | undefined> {
  const operations = entriesPatch({ ...live.metadata, managedFields });
  let written: T;
  try {
    written = (await client.jsonPatch(request.kind, keyOf(live), operations, optionsOf(request))).object;
  } catch (error) {
    if (isDenied(error) || [400, 403, 404, 422].some((code) => isServerStatus(error, code))) return undefined;
    if (!isServerStatus(error, 409)) throw error;
    assertAttemptsLeft(request, uses);
    return { attempt: attemptOn(request, asRead(live), attempt.lock) };
  }
  // The last retry of `outdated-read.ts` has only the UID as its precondition. Keep it, because another 409 would not be retried.
  const isLastRetry = attempt.lock !== undefined && attempt.lock.resourceVersion === undefined;
  return {
    attempt: attemptOn(request, asRead(written), isLastRetry ? attempt.lock : lockOn(written)),
    hasChanged: true,
  };
}
