/**
 * A negative cache: objects that the API server has reported as not found. Until a cache shows one again, deleting it
 * sends no request: many reconciles delete what their object does not need, such as the Ingress of an internal service.
 */
import { formatKey, type ObjectKey } from '../object/object-key.ts';
import { kindId, type ResourceKind } from '../object/resource-kind.ts';

/** The maximum number of names, some 100 bytes each. An evicted one costs a request. */
const maxNames = 10_000;

export class KnownAbsences {
  /** Oldest first. */
  readonly #names = new Set<string>();

  has(kind: ResourceKind<never> | ResourceKind, key: ObjectKey): boolean {
    return this.#names.has(nameOf(kind, key));
  }

  note(kind: ResourceKind<never> | ResourceKind, key: ObjectKey): void {
    const name = nameOf(kind, key);
    this.#names.delete(name);
    this.#names.add(name);
    if (this.#names.size > maxNames) this.#names.delete(this.#names.values().next().value as string);
  }
}

function nameOf(kind: ResourceKind<never> | ResourceKind, key: ObjectKey): string {
  return `${kindId(kind as ResourceKind)}|${formatKey(key)}`;
}
