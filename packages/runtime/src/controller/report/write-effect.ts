/**
 * The effect of one request, from its response and the states of the object that were known before. A new resourceVersion alone may be the
 * work of another writer. So an update is known to have changed its object only by the proofs of `own-change.ts`, or if a field that a
 * patch names has changed.
 */
import type { DeleteResult } from '../../client/kube-client.ts';
import { delaysDeletion } from '../../object/delays-deletion.ts';
import type { FieldChange } from '../../object/field-changes.ts';
import { valueAt } from '../../object/json-pointer.ts';
import { asJson, type JsonValue, type KubeObject } from '../../object/kube-object.ts';
import { contentChanges, rollsPods, statusChanges } from '../../object/object-changes.ts';
import { isNewerVersion } from '../../object/resource-version.ts';
import type { EarlierState, Update } from '../../write/write-record.ts';
import { withFieldsOf } from './with-fields-of.ts';
import type { WriteEffect } from '../reconcile-state/write-log.ts';

export const unknownEffect: WriteEffect = { action: 'unknown', fields: [] };
const deletion: WriteEffect = { action: 'deletes', fields: [] };

/** Caches drop this annotation, so a response would seem to add it. */
const lastApplied = 'metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"]';

/** The effect of an apply or a patch; undefined if it changed nothing. */
export function effectOfUpdate(
  update: Update,
  subresource: string | undefined,
  earlier: readonly EarlierState[],
): WriteEffect | undefined {
  const { result, lock, explains } = update;
  const { object: after, created } = result;
  if (created) return { action: 'creates', fields: [] };
  const { uid, resourceVersion, deletionTimestamp } = after.metadata;
  const states = earlier.filter(({ object }) => object.metadata.uid === uid);
  // The write that removes the last finalizer stores no new version.
  if (deletionTimestamp !== undefined && !delaysDeletion(after)) return deletion;
  if (lock === undefined ? hasVersion(states, resourceVersion) : lock === resourceVersion) return undefined;
  const comparable = comparableStates(states);
  const bases = comparable.filter(({ object }) =>
    lock === undefined ? explains(object) : object.metadata.resourceVersion === lock,
  );
  if (lock === undefined && bases.length === 0) return effectOnPatchedFields(update, subresource, comparable);
  const before = bases.find(({ metadataOnly }) => !metadataOnly)?.object;
  if (subresource === 'status') return { action: 'status', fields: before ? statusFields(before, after) : [] };
  return before === undefined ? { action: 'changes', fields: [] } : effectOnContent(before, after);
}

/** Something else has changed the object too, so only the fields of the request are compared. */
function effectOnPatchedFields(
  { result: { object: after }, paths }: Update,
  subresource: string | undefined,
  states: readonly EarlierState[],
): WriteEffect {
  const byAge = newestFirst(states);
  const state = byAge.find(({ metadataOnly }) => !metadataOnly) ?? byAge[0];
  if (paths === undefined || state === undefined) return unknownEffect;
  const before = state.object;
  const patched = withFieldsOf(
    before,
    after,
    paths().filter(([name]) => !state.metadataOnly || name === 'metadata'),
  );
  const effect: WriteEffect =
    subresource === 'status'
      ? { action: 'status', fields: statusFields(before, patched) }
      : effectOnContent(before, patched);
  // The patch may still have undone a change that was made after the read.
  return effect.fields.length === 0 ? unknownEffect : effect;
}

/** The status of a condition comes before its reason and its message. */
function statusFields(before: KubeObject, after: KubeObject): readonly FieldChange[] {
  const isOfCondition = ({ path }: FieldChange): number => Number(path.endsWith('].status'));
  return statusChanges(before, after).toSorted((a, b) => isOfCondition(b) - isOfCondition(a));
}

function effectOnContent(before: KubeObject, after: KubeObject): WriteEffect {
  const fields = [...contentChanges(before, after), ...statusChanges(before, after)].filter(
    ({ path }) => path !== lastApplied,
  );
  const inTemplate = ({ path }: FieldChange): number => Number(path.startsWith('spec.template.'));
  if (!fields.some(inTemplate) || !rollsPods(before, after)) return { action: 'changes', fields };
  return { action: 'restarts', fields: fields.toSorted((a, b) => inTemplate(b) - inTemplate(a)) };
}

/** The effect of a write to the subresource `scale`, whose response has the resourceVersion of the scaled object. */
export function effectOfScale(earlier: readonly EarlierState[], scale: KubeObject): WriteEffect | undefined {
  const { uid, resourceVersion } = scale.metadata;
  const states = newestFirst(earlier.filter(({ object }) => object.metadata.uid === uid));
  if (hasVersion(states, resourceVersion)) return undefined;
  const before = comparableStates(states)
    .map(({ object }) => replicasOf(object))
    .find((replicas) => replicas !== undefined);
  const field = { path: 'spec.replicas', after: replicasOf(scale) };
  if (before === undefined || before === field.after) return { action: 'unknown', fields: [field] };
  return { action: 'changes', fields: [{ ...field, before }] };
}

/** A Scale omits 0. */
function replicasOf(object: KubeObject): JsonValue | undefined {
  return valueAt(asJson(object), ['spec', 'replicas']) ?? (object.kind === 'Scale' ? 0 : undefined);
}

/** The effect of a delete; undefined if the object was absent, or was seen terminating. */
export function effectOfDelete(
  earlier: readonly EarlierState[],
  { outcome, object: after }: DeleteResult<KubeObject>,
): WriteEffect | undefined {
  if (outcome === 'absent') return undefined;
  return outcome === 'terminating' && wasTerminating(earlier, after) ? undefined : deletion;
}

/** The effect of an accepted eviction. Its response does not identify the pod, so the newest known state does. */
export function effectOfEviction(earlier: readonly EarlierState[]): WriteEffect | undefined {
  return wasTerminating(earlier, newestFirst(earlier)[0]?.object) ? undefined : deletion;
}

function wasTerminating(earlier: readonly EarlierState[], object: KubeObject | undefined): boolean {
  return earlier.some(
    ({ object: { metadata } }) => metadata.uid === object?.metadata.uid && metadata.deletionTimestamp !== undefined,
  );
}

function hasVersion(states: readonly EarlierState[], resourceVersion: string | undefined): boolean {
  return states.some(({ object }) => object.metadata.resourceVersion === resourceVersion);
}

/** A state that has only its version has no fields to compare, and proves that older states are outdated. */
function comparableStates(states: readonly EarlierState[]): readonly EarlierState[] {
  const dropped = states.filter(({ versionOnly }) => versionOnly === true);
  if (dropped.length === 0) return states;
  const isOutdated = ({ metadata }: KubeObject): boolean =>
    dropped.some(({ object }) => isNewerVersion(object.metadata.resourceVersion, metadata.resourceVersion));
  return states.filter(({ object, versionOnly }) => versionOnly !== true && !isOutdated(object));
}

function newestFirst(states: readonly EarlierState[]): readonly EarlierState[] {
  const isNewer = (a: EarlierState, b: EarlierState): number =>
    Number(isNewerVersion(a.object.metadata.resourceVersion, b.object.metadata.resourceVersion));
  return states.toSorted((a, b) => isNewer(b, a) - isNewer(a, b));
}
