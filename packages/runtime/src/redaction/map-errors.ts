/** Finds the errors in plain data. Pure. */
import { types } from 'node:util';

/** Reaches the errors in `{ results }` of `Promise.allSettled`. */
const maxDepth = 3;

/** Also true for an error of another realm, and for one that only inherits from `Error`. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value);
}

/** `value` with each error replaced. Copies only the arrays and plain objects in which something changes. */
export function mapErrors(value: unknown, replace: (error: Error) => unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  if (!isPlain) return isError(value) ? replace(value) : value;
  if (depth === maxDepth) return value;
  let copy: object | undefined;
  for (const name of Object.keys(value)) {
    const before: unknown = Reflect.get(value, name);
    const after = mapErrors(before, replace, depth + 1);
    if (Object.is(after, before)) continue;
    copy ??= Array.isArray(value) ? [...value] : { ...value };
    Reflect.set(copy, name, after);
  }
  return copy ?? value;
}
