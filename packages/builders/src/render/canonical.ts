/**
 * Canonical form of plain JSON: a fresh copy in one fixed key order, so that equal content gives equal bytes.
 *
 * Order: apiVersion, kind, metadata, name, then alphabetical by code unit; lists keep theirs. `undefined` is dropped,
 * null and empty values stay: whether they mean something is the caller's business.
 */
import { hasMethod } from '../has-method.ts';
import { assertNotSpread } from '../limits/spread-builder.ts';
import { setField } from '../own-field.ts';

const maxInsertionSort = 16;

/** A fresh copy of `value` in canonical order. A date becomes its ISO string, and a builder its output. */
export function canonical<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return canonicalItems(value) as T;
  const keys = Object.keys(value);
  // A builder has no enumerable field. As `{}`, a selector would match everything.
  if (keys.length === 0 && hasMethod<{ toJSON(): T }>(value, 'toJSON')) return canonical(value.toJSON());
  assertNotSpread(value);
  const source = value as Record<string, unknown>;
  const copy: Record<string, unknown> = {};
  for (const key of sorted(keys)) {
    const field = source[key];
    if (field !== undefined) setField(copy, key, canonical(field));
  }
  return copy as T;
}

function canonicalItems(list: readonly unknown[]): unknown[] {
  const items = list.includes(undefined) ? list.filter((item) => item !== undefined) : list;
  return items.map(canonical);
}

/** Most objects have a few keys, nearly in order. An insertion sort needs no memory for them, while `sort` allocates 1 kB. */
function sorted(keys: string[]): string[] {
  if (keys.length > maxInsertionSort) return keys.sort(byRank);
  for (let next = 1; next < keys.length; next++) {
    const key = keys[next] as string;
    let at = next;
    for (; at > 0 && byRank(keys[at - 1] as string, key) > 0; at--) keys[at] = keys[at - 1] as string;
    keys[at] = key;
  }
  return keys;
}

function byRank(a: string, b: string): number {
  const order = rank(a) - rank(b);
  if (order !== 0) return order;
  return a < b ? -1 : 1;
}

function rank(key: string): number {
  switch (key) {
    case 'apiVersion':
      return 0;
    case 'kind':
      return 1;
    case 'metadata':
      return 2;
    case 'name':
      return 3;
    default:
      return 4;
  }
}
