/**
 * Makes an explicit `null` in a custom resource take effect. Server-side apply merges `null` into a map or a keyed list like an empty
 * value: a schema default stays, because no manager owns it, and the fields of other managers stay without a conflict. So a JSON patch
 * follows the apply, and fields of other managers count as conflicts.
 */
import { kindOf } from '@k8sop/builders/kinds';
import type { JsonPatchOperation, KubeClient } from '../client/kube-client.ts';
import { isServerStatus } from '../client/status-error.ts';
import { pointerTo, valueAt } from '../object/json-pointer.ts';
import { asJson, type KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import type { ResourceKind } from '../object/resource-kind.ts';
import type { FieldSet } from './field-set.ts';
import type { ApplyRequest, FieldConflict } from './object-writer.ts';
import { ownedContainers, type Place } from './owned-containers.ts';
import { decideConflicts } from './send-apply.ts';

/** Only custom resources store a `null`. `text`: the manifest as JSON. */
export function maySetNull({ apiVersion, kind }: Pick<ResourceKind, 'apiVersion' | 'kind'>, text: string): boolean {
  return text.includes(':null') && kindOf(apiVersion, kind) === undefined;
}

/**
 * `applied` is the response to the apply. Returns that very object if no patch is needed.
 * @throws RuntimeError `APPLY_CONFLICT`; the rest of the manifest has been applied by then.
 */
export async function setExplicitNulls<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  applied: T,
): Promise<T> {
  const { kind, fieldManager, subresource, signal, fence } = request;
  const clear = async (places: readonly Place[], dryRun: boolean): Promise<T> => {
    const operations = places.flatMap(({ path, tests, live }): JsonPatchOperation[] => [
      ...tests,
      { op: 'test', path: pointerTo(path), value: live },
      { op: 'replace', path: pointerTo(path), value: null },
    ]);
    const isSame = { op: 'test', path: '/metadata/uid', value: applied.metadata.uid } as const;
    const options = { fieldManager, signal, dryRun, ...(subresource && { subresource }), ...(fence && { fence }) };
    return (await client.jsonPatch(kind, keyOf(applied), [isSame, ...operations], options)).object;
  };
  const lost = ownedContainers(applied, request, (place) => place.desired === null);
  if (lost.length === 0) return applied;
  // In a field that is not nullable, the patch would remove the value instead. A dry run distinguishes the two.
  const tried = await clear(lost, true).catch((error: unknown) => {
    const isRequired = isServerStatus(error, 422) && error.details.causes?.some(isMissingField) === true;
    if (isRequired) return applied;
    throw error;
  });
  const nullable = lost.filter(({ path }) => valueAt(asJson(tried), path) === null);
  const conflictsAt = (place: Place): readonly FieldConflict[] => conflictsOf(place, applied, fieldManager);
  const conflicts = nullable.flatMap(conflictsAt);
  const yields =
    conflicts.length > 0 && (await decideConflicts(client, request, { live: applied, conflicts })) === 'yielded';
  const cleared = yields ? nullable.filter((place) => conflictsAt(place).length === 0) : nullable;
  return cleared.length === 0 ? applied : clear(cleared, false);
}

function isMissingField({ reason }: { readonly reason?: string }): boolean {
  return reason === 'FieldValueRequired';
}

/** One conflict for each other manager that owns something inside the value. */
function conflictsOf({ field, nodes }: Place, { metadata }: KubeObject, own: string): readonly FieldConflict[] {
  return (metadata.managedFields ?? []).flatMap(({ manager = '', fieldsV1 }) => {
    const inside = Object.keys(valueAt(fieldsV1 as FieldSet, nodes) ?? {});
    return manager !== own && inside.length > 0 ? [{ field, manager }] : [];
  });
}
