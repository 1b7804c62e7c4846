/** Whether a server-side apply that succeeds may leave other content in a custom resource than the manifest asks for. Pure. */
import { kindOf } from '@k8sop/builders/kinds';
import { valueAt } from '../object/json-pointer.ts';
import { asJson, type JsonArray, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { hasKeys, patchEntry } from './field-set.ts';
import { holds, mergedContent, type Write } from './merged-content.ts';
import type { SeenObject } from './write-caches.ts';

type Value = JsonValue | undefined;

export function isCustom({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): boolean {
  return kindOf(apiVersion, kind) === undefined;
}

/**
 * Whether the apply could drop a list that it empties, keep a value that it replaces by `null`, or keep one that it omits while the entry
 * of a patch holds it.
 */
export function mayMiss(write: Write, { live, metadataOnly, isCovered }: SeenObject<KubeObject>): boolean {
  const isNew = live === undefined && isCovered;
  if (isNew || !isCustom(write.desired)) return false;
  const hasEntry = live !== undefined && patchEntry(live, write) !== undefined;
  const hasBlank = holds({ ...asJson(write.desired), metadata: undefined }, isBlank);
  if (!hasEntry && !hasBlank) return false;
  if (live === undefined || metadataOnly) return true;
  const { removed, clears } = mergedContent(write, live);
  return clears || removed.length > 0;
}

/** `null`, `{}` or `[]`. */
function isBlank(value: Value): boolean {
  return typeof value === 'object' && Object.keys(value ?? {}).length === 0;
}

/** Whether an empty map or list of the manifest is missing in `applied`. Server-side apply drops one that it has just emptied. */
export function hasLostContainer({ desired, subresource }: Write, applied: KubeObject): boolean {
  const names = Object.keys(desired).filter(
    (name) => name !== 'metadata' && (name === 'status') === (subresource === 'status'),
  );
  return isCustom(desired) && names.some((name) => isLost(asJson(desired)[name], asJson(applied)[name]));
}

function isLost(desired: Value, stored: Value): boolean {
  if (typeof desired !== 'object' || desired === null) return false;
  if (stored === undefined || stored === null) return true;
  if (!Array.isArray(stored))
    return Object.entries(desired).some(([name, part]) => isLost(part, valueAt(stored, [name])));
  // The items of other managers lie between ours.
  return Object.values(desired).some((item) => {
    const scalars = Object.fromEntries(Object.entries(item ?? {}).filter(([, part]) => typeof part !== 'object'));
    return (stored as JsonArray).some((one) => hasKeys(one, scalars) && isLost(item, one));
  });
}
