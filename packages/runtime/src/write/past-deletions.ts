/**
 * What earlier deletions found. Until a cache shows a missing object again, deleting it sends no request: many reconciles delete what
 * their object does not need, such as the Ingress of an internal service. And an object that a reconcile has to delete again was
 * recreated by another writer.
 */
import { BoundedMap } from '../bounded-map.ts';
import { formatKey, type ObjectKey } from '../object/object-key.ts';
import { kindId, type ResourceKind } from '../object/resource-kind.ts';
import type { WriteOptions } from './object-writer.ts';

/** The maximum number of names, some 100 bytes each. An evicted one costs a request. */
const maxNames = 10_000;

type Kind = Pick<ResourceKind, 'apiVersion' | 'kind'>;

export class PastDeletions {
  readonly #absent = new BoundedMap<true>(maxNames);
  /** The UID, by writer and name. */
  readonly #deleted = new BoundedMap<string>(maxNames);

  isAbsent(kind: Kind, key: ObjectKey): boolean {
    return this.#absent.get(nameOf(kind, key)) === true;
  }

  noteAbsent(kind: Kind, key: ObjectKey): void {
    this.#absent.set(nameOf(kind, key), true);
  }

  /** Returns whether the same writer has deleted a predecessor, and has not applied the object since. */
  noteDeleted(kind: Kind, key: ObjectKey, uid: string, by: WriteOptions): boolean {
    const name = nameOf(kind, key, by);
    const before = this.#deleted.get(name) ?? uid;
    this.#deleted.set(name, uid);
    return before !== uid;
  }

  noteApplied(kind: Kind, key: ObjectKey, by: WriteOptions): void {
    this.#deleted.delete(nameOf(kind, key, by));
  }
}

function nameOf(kind: Kind, key: ObjectKey, by?: WriteOptions): string {
  return [kindId(kind), formatKey(key), by?.controller, by?.runOf].join('|');
}
