/** JSON objects whose keys come from users: a key such as `__proto__` or `constructor` is data like any other. */

export type JsonObject = Readonly<Record<string, unknown>>;

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The own member `name`; undefined if `value` is no object or lacks it. */
export function memberOf(value: unknown, name: string): unknown {
  return isJsonObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** An object with `value(name)` for each name. Undefined values are left out. */
export function objectFrom(names: Iterable<string>, value: (name: string) => unknown): JsonObject {
  const object: Record<string, unknown> = {};
  for (const name of new Set(names)) {
    const member = value(name);
    if (member === undefined) continue;
    if (name !== '__proto__') object[name] = member;
    else Object.defineProperty(object, name, { value: member, enumerable: true, writable: true, configurable: true });
  }
  return object;
}

/** Undefined for a missing string and for one that is not JSON. */
export function parseJson(text: unknown): unknown {
  try {
    return typeof text === 'string' ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
