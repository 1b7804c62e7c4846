/** The callback of `.edit()` can put its caller's objects into the draft, so a step that writes in place needs a copy. */
import { hasMethod } from '../has-method.ts';
import { setField } from '../own-field.ts';

/** A deep copy of `value`. An object that occurs twice stays one object. A builder or a date is not copied. */
export function detached<T>(value: T, copies: Map<object, object> = new Map()): T {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value) as T;
  const fields = Object.entries(value);
  if (fields.length === 0 && hasMethod<{ toJSON(): unknown }>(value, 'toJSON')) return value;
  const copy = Array.isArray(value) ? [] : { __proto__: Object.getPrototypeOf(value) as unknown, ...value };
  copies.set(value, copy);
  for (const [key, field] of fields) setField(copy, key, detached(field, copies));
  return copy as T;
}
