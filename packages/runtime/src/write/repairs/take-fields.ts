/** An apply removes only fields that its manager owns. So a repair first moves a field into our entry of `managedFields`. */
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

/** The rejected object with all its entries, which a cache lacks. Undefined if it cannot be repaired. */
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
 * Writes `managedFields` into `live`, and proposes the next attempt. That has `hasChanged` if the entries were written, and starts over
 * otherwise. Throws an error that may not recur, such as a 503, because the 422 of the apply would count as permanent.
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
  // The last retry after an outdated read has only the UID as its precondition, and no further retry would follow.
  const isLastRetry = attempt.lock !== undefined && attempt.lock.resourceVersion === undefined;
  return {
    attempt: attemptOn(request, asRead(written), isLastRetry ? attempt.lock : lockOn(written)),
    hasChanged: true,
  };
}
