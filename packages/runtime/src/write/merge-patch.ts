/** JSON merge patches (RFC 7386): the fields that a patch writes, and whether it would change an object. Pure. */
import { sameJson } from '@k8sop/builders/syntax';
import type { JsonObject, JsonValue } from '../object/kube-object.ts';
import { isObject } from './desired-match.ts';

/** A value that a patch sets as a whole. `null` removes the field. */
export interface PatchedField {
  readonly path: readonly string[];
  readonly value: JsonValue;
}

export function patchedFields(patch: JsonObject): readonly PatchedField[] {
  return Object.entries(patch).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (!isObject(value)) return [{ path: [name], value }];
    return patchedFields(value).map((field) => ({ ...field, path: [name, ...field.path] }));
  });
}

export function valueAt(object: JsonValue | undefined, path: readonly string[]): JsonValue | undefined {
  return path.reduce(
    (value, name) => (isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined),
    object,
  );
}

/** Whether `patch` would leave `value` as it is. */
export function isPatched(value: JsonValue | undefined, patch: JsonValue | undefined): boolean {
  if (patch === undefined) return true;
  if (patch === null) return value === undefined;
  if (!isObject(patch)) return sameJson(value, patch);
  const isUnchanged = ([name, part]: [string, JsonValue | undefined]): boolean =>
    isPatched(valueAt(value, [name]), part);
  // A patch that only removes keys of an absent map is not worth the empty map that it would create.
  const onlyRemoves = value === undefined && patchedFields(patch).length > 0;
  return (isObject(value) || onlyRemoves) && Object.entries(patch).every(isUnchanged);
}
