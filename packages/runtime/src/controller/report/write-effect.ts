/**
 * The effect of one request, from its response and the states of the object that were known before. A request is known to have changed
 * its object only by the proofs of `own-change.ts`: a new resourceVersion alone may be the work of another writer.
 */
import type { DeleteResult, WriteResult } from '../../client/kube-client.ts';
import { delaysDeletion } from '../../object/delays-deletion.ts';
import type { FieldChange } from '../../object/field-changes.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { contentChanges, rollsPods, statusChanges } from '../../object/object-changes.ts';
import type { WriteEffect } from './write-log.ts';

/** A state of an object before a request. */
export interface EarlierState {
  readonly object: KubeObject;
  /** Whether `object` lacks all but its metadata. */
  readonly metadataOnly: boolean;
}

export interface Update {
  readonly subresource: string | undefined;
  /** The resourceVersion that the request has as its precondition. */
  readonly lock: string | undefined;
  /** Whether the request alone leads from `before` to `after`. */
  readonly explains: (before: KubeObject, after: KubeObject) => boolean;
}

export const unknownEffect: WriteEffect = { action: 'unknown', fields: [] };

/** Caches drop this annotation, so a response would seem to add it. */
const lastApplied = 'metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"]';

/** The effect of an apply or a patch; undefined if it changed nothing. */
export function effectOfUpdate(
  { subresource, lock, explains }: Update,
  earlier: readonly EarlierState[],
  { object: after, created }: WriteResult<KubeObject>,
): WriteEffect | undefined {
  if (created) return { action: 'creates', fields: [] };
  const { uid, resourceVersion, deletionTimestamp } = after.metadata;
  const states = earlier.filter(({ object }) => object.metadata.uid === uid);
  const stateAt = (version: string | undefined): readonly EarlierState[] =>
    states.filter(({ object }) => object.metadata.resourceVersion === version);
  // The write that removes the last finalizer stores no new version.
  if (deletionTimestamp !== undefined && !delaysDeletion(after)) return { action: 'deletes', fields: [] };
  if (lock === undefined ? stateAt(resourceVersion).length > 0 : lock === resourceVersion) return undefined;
  const bases = lock === undefined ? states.filter(({ object }) => explains(object, after)) : stateAt(lock);
  if (lock === undefined && bases.length === 0) return unknownEffect;
  const before = bases.find(({ metadataOnly }) => !metadataOnly)?.object;
  if (subresource === 'status') return { action: 'status', fields: before ? statusFields(before, after) : [] };
  return before === undefined ? { action: 'changes', fields: [] } : effectOnContent(before, after);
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

/** The effect of a delete; undefined if the object was absent or terminating already. */
export function effectOfDelete(
  earlier: readonly EarlierState[],
  { outcome, object: after }: DeleteResult<KubeObject>,
): WriteEffect | undefined {
  if (outcome === 'absent') return undefined;
  if (outcome === 'gone') return { action: 'deletes', fields: [] };
  const states = earlier.filter(({ object }) => object.metadata.uid === after?.metadata.uid);
  if (states.length === 0) return unknownEffect;
  const wasTerminating = states.some(({ object }) => object.metadata.deletionTimestamp !== undefined);
  return wasTerminating ? undefined : { action: 'deletes', fields: [] };
}
