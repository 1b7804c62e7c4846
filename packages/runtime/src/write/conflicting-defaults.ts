/**
 * Server-side defaults that conflict with a later apply. The server sets them next to applied fields (`rollingUpdate`
 * in the strategy of a Deployment), and rejects them together with what a later apply sets (`Recreate`). They stay,
 * because an apply removes only fields that its manager owns, and nobody owns a default. So they become ours first, and
 * the next apply, which omits them, removes them.
 */
import type { KubeClient } from '../client/kube-client.ts';
import { isServerStatus, isStatusError } from '../client/status-error.ts';
import { valueAt } from '../object/json-pointer.ts';
import { asJson, type JsonValue, type KubeObject, type ManagedFieldsEntry } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { applyEntry, type FieldSet, unionOf } from './field-set.ts';
import type { ApplyRequest } from './object-writer.ts';

/** A field outside of lists, as the causes of a 422 name it. */
const plainPath = /^\w+(\.\w+)+$/;

/**
 * The object once the defaults that `rejection` reports are ours; undefined where there are none. `uid`: that of the
 * object which the rejected apply was for, if it is known.
 */
export async function claimConflictingDefaults<T extends KubeObject>(
  client: KubeClient,
  { kind, desired, fieldManager, subresource, dryRun, signal, fence }: ApplyRequest<T>,
  { rejection, uid }: { readonly rejection: unknown; readonly uid: string | undefined },
): Promise<T | undefined> {
  if (!isServerStatus(rejection, 422) || subresource !== undefined || dryRun === true) return undefined;
  const { causes = [] } = rejection.details;
  const rejected = causes.flatMap(({ field = '' }) => (plainPath.test(field) ? [field.split('.')] : []));
  if (rejected.every((path) => valueAt(asJson(desired), path) !== undefined)) return undefined;
  try {
    const live = await client.get(kind, keyOf(desired), { signal });
    if (live === undefined || (uid !== undefined && live.metadata.uid !== uid)) return undefined;
    const managedFields = withLeftDefaults(live, { desired, rejected, own: applyEntry(live, { fieldManager }) });
    if (managedFields === undefined) return undefined;
    const operations = [
      { op: 'test', path: '/metadata/resourceVersion', value: live.metadata.resourceVersion },
      { op: 'replace', path: '/metadata/managedFields', value: managedFields },
    ] as const;
    const options = { fieldManager, signal, ...(fence === undefined ? {} : { fence }) };
    return (await client.jsonPatch(kind, keyOf(live), operations, options)).object;
  } catch (error) {
    if (isStatusError(error)) return undefined; // the rejection stands; the next reconcile retries
    throw error;
  }
}

/** The entries of `live`, with what nobody owns and `desired` omits among the `rejected` fields in `own`; undefined without such fields. */
function withLeftDefaults(
  live: KubeObject,
  {
    desired,
    rejected,
    own,
  }: {
    readonly desired: KubeObject;
    readonly rejected: readonly (readonly string[])[];
    readonly own: ManagedFieldsEntry | undefined;
  },
): readonly ManagedFieldsEntry[] | undefined {
  const { managedFields = [] } = live.metadata;
  const left = rejected.filter(
    (path) =>
      valueAt(asJson(desired), path) === undefined &&
      valueAt(asJson(live), path) !== undefined &&
      !managedFields.some(({ fieldsV1 }) => isOwned(fieldsV1 as FieldSet, path)),
  );
  if (own === undefined || left.length === 0) return undefined;
  const claimed = left.map((path) => fieldsAt(path, valueAt(asJson(live), path)));
  const fieldsV1 = [own.fieldsV1 as FieldSet, ...claimed].reduce((all, more) => unionOf(all, more));
  return managedFields.map((entry) => (entry === own ? { ...own, fieldsV1 } : entry));
}

function isOwned(fields: FieldSet | undefined, path: readonly string[]): boolean {
  return path.reduce<FieldSet | undefined>((node, name) => node?.[`f:${name}`], fields) !== undefined;
}

/** The field set of a value at `path`. */
function fieldsAt([name, ...rest]: readonly string[], value: JsonValue | undefined): FieldSet {
  if (name !== undefined) return { [`f:${name}`]: fieldsAt(rest, value) };
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return {};
  return Object.fromEntries(Object.entries(value).map(([key, held]) => [`f:${key}`, fieldsAt([], held)]));
}
