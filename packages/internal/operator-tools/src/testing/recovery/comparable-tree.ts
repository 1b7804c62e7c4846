/** Turns an object of the cluster, or the result of a scenario, into plain data that can be compared between runs. */
import { isUtf8 } from 'node:buffer';

export type Leaf = string | number | boolean | null;
export type Tree = Leaf | readonly Tree[] | { readonly [key: string]: Tree };

export interface TreeOptions {
  readonly isIgnored: (path: string) => boolean;
  readonly onLeaf?: (path: string, leaf: Leaf) => void;
  /** Whether `{}` differs from an absent field. It always does as the item of a list. @default never */
  readonly keepsEmpty?: (path: string) => boolean;
}

/** In place of an instance that shows no state, as with only `#private` fields. */
export const unreadable = '<unreadable>';

/** RFC 3339, the dates of HTTP, and digits like `20260101T120000`. */
const timestamp =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)?|\w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT|\b20\d\d[01]\d[0-3]\d[T-]?[0-2]\d[0-5]\d[0-5]\d(?!\w\w)/g;
const unixTime = /\b\d{10}(\d{3})?\b/g;
const dayMs = 86_400_000;

/** A copy of `value` with sorted keys, without ignored fields, empty maps and empty lists, and with one word for all timestamps. */
export function toTree(value: unknown, path: string, options: TreeOptions): Tree | undefined {
  if (value === undefined || typeof value === 'function' || options.isIgnored(path)) return undefined;
  if (value instanceof Uint8Array)
    return toTree(Buffer.from(value).toString(isUtf8(value) ? 'utf8' : 'hex'), path, options);
  if (typeof Object(value).toJSON === 'function') return toTree(Object(value).toJSON(), path, options);
  if (typeof value !== 'object' || value === null) {
    const leaf = toLeaf(value);
    options.onLeaf?.(path, leaf);
    return leaf;
  }
  if (Array.isArray(value) || value instanceof Set) {
    const items = [...value]
      .map((item) => (isEmptyObject(item) ? {} : toTree(item, path, options)))
      .filter((item) => item !== undefined);
    return items.length === 0 ? undefined : items;
  }
  if (isEmptyObject(value)) return options.keepsEmpty?.(path) === true ? {} : undefined;
  if (!(value instanceof Map) && Object.keys(value).length === 0) return unreadable;
  const entries = (value instanceof Map ? [...value] : Object.entries(value))
    .map(([key, part]) => [String(key), toTree(part, path === '' ? String(key) : `${path}.${key}`, options)] as const)
    .filter((entry): entry is readonly [string, Tree] => entry[1] !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function isEmptyObject(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (value.constructor?.name ?? 'Object') === 'Object' && Object.keys(value).length === 0;
}

function toLeaf(value: unknown): Leaf {
  if (value === null || typeof value === 'boolean') return value;
  const text = String(value as string);
  if (isTime(text)) return '<time>';
  if (Number.isFinite(value)) return Number(value);
  return text.replaceAll(timestamp, '<time>').replaceAll(unixTime, (digits) => (isTime(digits) ? '<time>' : digits));
}

/** Whether `digits` are the seconds or milliseconds of a Unix time near the virtual time of a run. */
function isTime(digits: string): boolean {
  return [1, 1_000].some(
    (unit) => Number(digits) * unit > Date.now() - dayMs && Number(digits) * unit < Date.now() + 400 * dayMs,
  );
}
