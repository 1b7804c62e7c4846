/** JSON objects whose keys come from users: a key such as `__proto__` or `constructor` is data like any other. */
import { isObject } from '@k8sop/builders/internal';
import { attempt } from './attempt.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

/** The own member `name`; undefined if `value` is not an object or lacks it. */
export function memberOf(value: unknown, name: string): unknown {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** An object with `value(name)` for each name. Undefined values are left out. */
export function objectFrom(names: Iterable<string>, value: (name: string) => unknown): JsonObject {
  const object: Record<string, unknown> = {};
  for (const name of names) if (!Object.hasOwn(object, name)) setMember(object, name, value(name));
  return object;
}

/** What `JSON.parse(JSON.stringify(value))` returns, several times faster, and with sorted keys as the API server sends them. */
export function copyOf(value: unknown): unknown {
  if (
    typeof value === 'string' ||
    typeof value === 'boolean' ||
    value === undefined ||
    value === null ||
    Number.isFinite(value)
  )
    return value;
  if (Array.isArray(value)) return Array.from(value, (item) => copyOf(item) ?? null);
  if (!isObject(value) || Object.getPrototypeOf(value) !== Object.prototype || 'toJSON' in value) {
    return parseJson(JSON.stringify(value));
  }
  const copy: Record<string, unknown> = {};
  const names = Object.keys(value);
  for (let at = 1; at < names.length; at += 1) if ((names[at] as string) < (names[at - 1] as string)) names.sort();
  for (const name of names) setMember(copy, name, copyOf(value[name]));
  return copy;
}

function setMember(object: Record<string, unknown>, name: string, value: unknown): void {
  if (value === undefined) return;
  if (name !== '__proto__') object[name] = value;
  else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
}

/** Undefined for a missing string and for one that is not JSON. */
export function parseJson(text: unknown): unknown {
  return typeof text === 'string' ? attempt((): unknown => JSON.parse(text)) : undefined;
}
