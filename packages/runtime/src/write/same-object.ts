/**
 * Keeps a write from reaching a successor of the same name. The API server ignores the UID in a write to the status of a custom
 * resource, so every attempt has as its precondition a resourceVersion that was seen together with the right UID.
 */
import type { KubeClient } from '../client/kube-client.ts';
import { readListed } from '../client/live-list.ts';
import { isStatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import type { ObjectKey } from '../object/object-key.ts';
import type { ResourceKind } from '../object/resource-kind.ts';

/** Attempts to write an object that keeps changing. */
export const maxAttempts = 10;

interface ObjectAddress<T extends KubeObject> {
  readonly kind: ResourceKind<T>;
  readonly key: ObjectKey;
  readonly signal: AbortSignal;
  /** An operator that watches a kind has permission to `list` it, but perhaps not to `get` it. */
  readonly isWatched: boolean;
}

/** Reads an object from the API server, with whichever of `get` and `list` is permitted. */
export async function readCurrent<T extends KubeObject>(
  client: Pick<KubeClient, 'get' | 'listPage'>,
  { kind, key, signal, isWatched }: ObjectAddress<T>,
): Promise<T | undefined> {
  const read = (lists: boolean): Promise<T | undefined> =>
    lists ? readListed(client, kind, key, signal) : client.get(kind, key, { signal });
  try {
    return await read(isWatched);
  } catch (error) {
    if (!isStatusError(error, 403)) throw error;
    return read(!isWatched);
  }
}

/** Like `readCurrent`, but undefined also where RBAC forbids both verbs. */
export async function readIfPermitted<T extends KubeObject>(
  client: Pick<KubeClient, 'get' | 'listPage'>,
  address: ObjectAddress<T>,
): Promise<T | undefined> {
  try {
    return await readCurrent(client, address);
  } catch (error) {
    if (isStatusError(error, 403)) return undefined;
    throw error;
  }
}
