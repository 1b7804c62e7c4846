/** Reads members of JSON objects of unknown shape. A member that is absent or of another type is treated as empty. */
import type { JsonValue } from '../schema/schema-node.ts';
import { isJsonObject, type JsonObject } from './kube-object.ts';

/** The value at a path; `undefined` if the path doesn't exist. */
export function valueAt(object: JsonObject, path: readonly string[]): JsonValue | undefined {
  let value: JsonValue | undefined = object;
  for (const step of path) value = isJsonObject(value) ? value[step] : undefined;
  return value;
}

export function objectAt(object: JsonObject, ...path: readonly string[]): JsonObject {
  const value = valueAt(object, path);
  return isJsonObject(value) ? value : {};
}

/** The objects of a list. */
export function objectsAt(object: JsonObject, name: string): JsonObject[] {
  const list = object[name];
  return Array.isArray(list) ? list.filter((item) => isJsonObject(item)) : [];
}

export function textAt(object: JsonObject, name: string): string {
  const value = object[name];
  return typeof value === 'string' ? value : '';
}

/** The strings of a list. */
export function textsAt(object: JsonObject, name: string): string[] {
  const list = object[name];
  return Array.isArray(list) ? list.filter((item) => typeof item === 'string') : [];
}

/** A string or number as a string. */
export function textOf(value: JsonValue | undefined): string {
  return typeof value === 'string' || typeof value === 'number' ? `${value}` : '';
}
