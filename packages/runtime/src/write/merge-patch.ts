/** JSON merge patches (RFC 7386): the fields that a patch writes, and whether an object has their values. Pure. */
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { valueAt } from '../object/json-pointer.ts';
import { asJson, type JsonObject, type JsonValue, type KubeObject } from '../object/kube-object.ts';

/** A value that a patch sets as a whole. `null` removes the field, and `{}` creates an absent map. */
export interface PatchedField {
  readonly path: readonly string[];
  readonly value: JsonValue;
}

const preconditions: ReadonlySet<string> = new Set(['metadata.uid', 'metadata.resourceVersion']);

/** Without the preconditions. */
export function patchedFields(patch: JsonObject): readonly PatchedField[] {
  return fieldsOf(patch).filter(({ path }) => !preconditions.has(path.join('.')));
}

/** Whether `object` has the UID and the resourceVersion that `patch` demands, if any. */
export function meetsPreconditions({ metadata }: KubeObject, patch: Partial<KubeObject>): boolean {
  const { uid = metadata.uid, resourceVersion = metadata.resourceVersion } = patch.metadata ?? {};
  return uid === metadata.uid && resourceVersion === metadata.resourceVersion;
}

function fieldsOf(patch: JsonObject): readonly PatchedField[] {
  return Object.entries(patch).flatMap(([name, value]) => {
    if (value === undefined) return [];
    const below = isObject(value) ? fieldsOf(value) : [];
    return below.length === 0
      ? [{ path: [name], value }]
      : below.map((field) => ({ ...field, path: [name, ...field.path] }));
  });
}

/** The fields that a write of `patch` has not stored in `after`. A field that only repeats its value in `read` asks for no change. */
export function ignoredFields(patch: JsonObject, read: KubeObject, after: KubeObject): readonly PatchedField[] {
  return patchedFields(patch).filter(
    (field) => !sameJson(field.value, {}) && !isPatched(asJson(after), field) && !isPatched(asJson(read), field),
  );
}

/** Whether patching the field would leave `object` as it is. */
export function isPatched(object: JsonObject, { path, value }: PatchedField): boolean {
  const stored = valueAt(object, path);
  if (value === null) return stored === undefined;
  return isObject(value) ? isObject(stored) : sameJson(stored, value);
}
