/**
 * Keeps a write from reaching a successor of the same name. The API server ignores the UID in a write to the status of a custom
 * resource, so every attempt has as its precondition a resourceVersion that was seen together with the right UID.
 */
import type { KubeClient } from '../client/kube-client.ts';
import { readListed } from '../client/live-list.ts';
import { isServerStatus, isStatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import type { ObjectKey } from '../object/object-key.ts';
import type { ResourceKind } from '../object/resource-kind.ts';

/** Attempts to write an object that keeps changing. */
const maxAttempts = 10;

export interface ObjectAddress<T extends KubeObject> {
  readonly kind: ResourceKind<T>;
  readonly key: ObjectKey;
  readonly signal: AbortSignal;
  /** An operator that watches a kind has permission to `list` it, but perhaps not to `get` it. */
  readonly isWatched: boolean;
}

export interface SameObjectWrite<T extends KubeObject, R> extends ObjectAddress<T> {
  readonly uid: string | undefined;
  /** The last known state, if any. */
  readonly seen: T | undefined;
  /** The caller has chosen the resourceVersion, so a conflict is final. */
  readonly isPinned: boolean;
  /** Sends the write with the resourceVersion of `live` as its precondition. */
  send(live: T): Promise<R>;
  /** The error for an object that is gone or was recreated. */
  gone(): Error;
}

/** Retries after a conflict, with the current state. @throws the last conflict. */
export async function writeToSameObject<T extends KubeObject, R>(
  client: KubeClient,
  write: SameObjectWrite<T, R>,
): Promise<R> {
  const { uid, seen, isPinned } = write;
  let live = seen?.metadata.uid === uid ? seen : await readCurrent(client, write);
  for (let attempt = 1; ; attempt++) {
    if (live === undefined || live.metadata.uid !== uid) throw write.gone();
    try {
      return await write.send(live);
    } catch (conflict) {
      if (!isServerStatus(conflict, 409) || isPinned || attempt === maxAttempts) throw conflict;
      live = await readCurrent(client, write).catch((error: unknown) => {
        throw isStatusError(error, 403) ? conflict : error;
      });
    }
  }
}

/** Reads an object from the API server, with whichever of `get` and `list` is permitted. */
export async function readCurrent<T extends KubeObject>(
  client: KubeClient,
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
