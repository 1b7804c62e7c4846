/**
 * Recognizes a builder by a method that only its class has. `instanceof` would miss a builder from another installed copy of this
 * package, and such a builder has no enumerable field, so it would pass for an empty record.
 */
export function hasMethod<T extends object>(value: unknown, name: keyof T): value is T {
  return typeof (value as T | null | undefined)?.[name] === 'function';
}
