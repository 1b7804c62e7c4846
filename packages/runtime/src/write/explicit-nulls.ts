/**
 * Makes an explicit `null` in a custom resource take effect. Server-side apply merges `null` into a map or a keyed list like an empty
 * value, so a schema default stays: no manager owns it, and so no apply removes it. Values that another manager owns stay on purpose.
 */
import { kindOf } from '@k8sop/builders/kinds';
import type { KubeClient } from '../client/kube-client.ts';
import { pointerTo } from '../object/json-pointer.ts';
import { asJson, type JsonArray, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { isObject } from './desired-match.ts';
import { applyEntry, type FieldSet, itemsNamed, keyedItems, nodesAt, rivalFields } from './field-set.ts';
import type { ApplyRequest } from './object-writer.ts';

/** One place in the manifest, in the stored object and in `managedFields`. */
interface Place {
  readonly path: readonly string[];
  readonly desired: JsonValue | undefined;
  readonly live: JsonValue | undefined;
  readonly owned: FieldSet | undefined;
  readonly rivals: readonly FieldSet[];
}

/** `applied` is the response to the apply. Returns the patched object, or undefined if every `null` already took effect. */
export async function setExplicitNulls<T extends KubeObject>(
  client: Pick<KubeClient, 'jsonPatch'>,
  request: ApplyRequest<T>,
  applied: T,
): Promise<T | undefined> {
  const { kind, desired, fieldManager, subresource, dryRun, signal, fence } = request;
  if (subresource !== undefined || dryRun === true || kindOf(kind.apiVersion, kind.kind) !== undefined)
    return undefined;
  const owned = applyEntry(applied, request)?.fieldsV1 as FieldSet | undefined;
  const body = { ...asJson(desired), metadata: undefined };
  const pointers = lostNulls({
    path: [],
    desired: body,
    live: asJson(applied),
    owned,
    rivals: rivalFields(applied, request),
  });
  if (pointers.length === 0) return undefined;
  const replace = async ({ metadata }: T, paths: readonly string[], value: unknown): Promise<T> => {
    const operations = [
      { op: 'test', path: '/metadata/resourceVersion', value: metadata.resourceVersion } as const,
      ...paths.map((path) => ({ op: 'replace', path, value }) as const),
    ];
    const options = { fieldManager, signal, ...(fence === undefined ? {} : { fence }) };
    return (await client.jsonPatch(kind, keyOf(applied), operations, options)).object;
  };
  const cleared = await replace(applied, pointers, null);
  if (cleared.metadata.resourceVersion === applied.metadata.resourceVersion) return undefined; // the field is not nullable
  // The patch moved the fields to an Update entry, with which our next apply would conflict.
  return replace(cleared, ['/metadata/managedFields'], applied.metadata.managedFields);
}

function lostNulls({ path, desired, live, owned, rivals }: Place): readonly string[] {
  if (owned === undefined || typeof live !== 'object' || live === null) return [];
  if (desired === null) return rivals.length === 0 ? [pointerTo(path)] : [];
  const below = (step: string, node: string, values: Pick<Place, 'desired' | 'live'>): readonly string[] =>
    lostNulls({ ...values, path: [...path, step], owned: owned[node], rivals: nodesAt(rivals, node) });
  if (isObject(desired) && isObject(live)) {
    return Object.keys(desired).flatMap((name) =>
      below(name, `f:${name}`, { desired: desired[name], live: live[name] }),
    );
  }
  if (!Array.isArray(desired) || !Array.isArray(live)) return [];
  return keyedItems(owned).flatMap(({ name, keys }) => {
    const [stored] = itemsNamed(live as JsonArray, keys);
    return below(String(live.indexOf(stored)), name, {
      desired: itemsNamed(desired as JsonArray, keys)[0],
      live: stored,
    });
  });
}
