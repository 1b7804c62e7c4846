/**
 * What earlier deletions found. Until a cache shows a missing object again, deleting it sends no request: many reconciles delete what
 * their object does not need, such as the Ingress of an internal service. And an object that a reconcile has to delete again is
 * part of a fight.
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
  /** By writer and name. */
  readonly #deleted = new BoundedMap<{ readonly uid: string; isReapplied: boolean }>(maxNames);

  isAbsent(kind: Kind, key: ObjectKey): boolean {
    return this.#absent.get(nameOf(kind, key)) === true;
  }

  noteAbsent(kind: Kind, key: ObjectKey): void {
    this.#absent.set(nameOf(kind, key), true);
  }

  /** If the same writer has deleted a predecessor, returns who has recreated the object. */
  noteDeleted(kind: Kind, key: ObjectKey, uid: string, by: WriteOptions): 'self' | 'other' | undefined {
    const name = nameOf(kind, key, by);
    const before = this.#deleted.get(name);
    this.#deleted.set(name, { uid, isReapplied: false });
    if (before === undefined || before.uid === uid) return undefined;
    return before.isReapplied ? 'self' : 'other';
  }

  noteApplied(kind: Kind, key: ObjectKey, by: WriteOptions): void {
    const deleted = this.#deleted.get(nameOf(kind, key, by));
    if (deleted !== undefined) deleted.isReapplied = true;
  }
}

function nameOf(kind: Kind, key: ObjectKey, by?: WriteOptions): string {
  return [kindId(kind), formatKey(key), by?.controller, by?.runOf].join('|');
}
