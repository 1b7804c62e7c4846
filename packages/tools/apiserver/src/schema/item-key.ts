/** The identity of the items of sets and associative lists, by `x-kubernetes-list-type` and `-list-map-keys`. */
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import type { JsonValue } from './schema-node.ts';

/** The key fields that an item has; `undefined` when it has none. */
export function keyFields(item: JsonValue, keys: readonly string[]): JsonObject | undefined {
  if (!isJsonObject(item)) return undefined;
  const present = keys.filter((key) => Object.hasOwn(item, key));
  return present.length === 0 ? undefined : Object.fromEntries(present.map((key) => [key, item[key] ?? null]));
}

/** JSON that is the same for equal values, whatever the order of their members. */
export function canonicalJson(value: JsonValue): string {
  if (Array.isArray(value)) return `[${value.map((item) => canonicalJson(item)).join()}]`;
  if (!isJsonObject(value)) return JSON.stringify(value);
  const names = Object.keys(value).toSorted();
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonicalJson(value[name] ?? null)}`).join()}}`;
}
