/**
 * How the server stores values that it replaces as a whole: with defaults inside (`protocol: TCP` in the rules of a
 * NetworkPolicy), or in canonical form. That is deterministic, so one no-op apply shows how to compare all objects that
 * apply the same value.
 */
import type { JsonValue } from '../object/kube-object.ts';

/** Beyond this size the cache is cleared, which costs a no-op request. */
const maxEntries = 1_000;

export class StoredForms {
  /** By field and applied value. */
  readonly #stored: Map<string, string> = new Map();

  /** `field` names a kind and a path in it. */
  learn(field: string, applied: JsonValue, stored: JsonValue | undefined): void {
    if (this.#stored.size >= maxEntries) this.#stored.clear();
    this.#stored.set(keyOf(field, applied), textOf(stored));
  }

  isForm(field: string, applied: JsonValue, stored: JsonValue | undefined): boolean {
    return this.#stored.size > 0 && this.#stored.get(keyOf(field, applied)) === textOf(stored);
  }
}

function keyOf(field: string, applied: JsonValue): string {
  return `${field} ${JSON.stringify(applied)}`;
}

function textOf(value: JsonValue | undefined): string {
  return JSON.stringify(value) ?? '';
}
