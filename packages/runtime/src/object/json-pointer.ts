import type { JsonObject, JsonValue } from './kube-object.ts';

/** The JSON pointer (RFC 6901) of a path, as in `/metadata/labels/example.com~1tier`. */
export function pointerTo(path: readonly string[]): string {
  return path.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}

/** The value at a path of field names and list indexes; undefined if there is none. */
export function valueAt(value: JsonValue | undefined, path: readonly string[]): JsonValue | undefined {
  return path.reduce<JsonValue | undefined>(
    (held, name) =>
      typeof held === 'object' && held !== null && Object.hasOwn(held, name) ? (held as JsonObject)[name] : undefined,
    value,
  );
}
