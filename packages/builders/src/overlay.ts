/** Overlays fields on an object. An undefined value leaves the field unchanged. */
import { setField } from './own-field.ts';

/** Any of the fields of `T`, each of which may be undefined. */
export type Optional<T> = { readonly [K in keyof T]?: T[K] | undefined };

/** `base` with the fields of `change` that are defined. */
export function overlay<T extends object>(base: T, change: Optional<T>): T {
  const copy = { ...base };
  for (const name of Object.keys(change)) {
    const value = change[name as keyof T];
    if (value !== undefined) setField(copy, name, value);
  }
  return copy;
}

/** `list` with `item` at its end, if there is one. */
export function appended<I>(list: readonly I[] | undefined, item: I | undefined): I[] {
  return item === undefined ? [...(list ?? [])] : [...(list ?? []), item];
}
