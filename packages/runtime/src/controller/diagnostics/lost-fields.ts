/** Finds the fields that a handler has meant to store, and loses. Pure. */
import { sameJson } from '@k8sop/builders/syntax';
import type { ConditionInput } from '../../object/conditions.ts';
import { valueAt } from '../../object/json-pointer.ts';
import { asJson, type JsonObject, type KubeObject } from '../../object/kube-object.ts';
import { patchedFields } from '../../write/merge-patch.ts';

/** What a handler has passed to `ctx.setStatus`. */
export interface GivenStatus {
  readonly conditions?: readonly ConditionInput[];
  readonly [field: string]: unknown;
}

/** These fields never hold an id. */
const bookkeeping = new Set(['status.conditions', 'status.observedGeneration', 'metadata.finalizers']);

/**
 * The fields of `first` that `second` omits. None if `second` changes another of its fields or conditions, such as a phase: it then
 * replaces `first` on purpose.
 */
export function droppedFields(first: GivenStatus, second: GivenStatus): readonly string[] {
  const names = Object.keys(first).filter((name) => name !== 'conditions' && first[name] !== undefined);
  const changesField = names.some((name) => name in second && !sameJson(first[name], second[name]));
  const changesCondition = second.conditions?.some(({ type, status, reason, message }) => {
    const earlier = first.conditions?.findLast((condition) => condition.type === type);
    return (
      earlier !== undefined && !sameJson([earlier.status, earlier.reason, earlier.message], [status, reason, message])
    );
  });
  return changesField || changesCondition ? [] : names.filter((name) => !(name in second));
}

/** The paths at which `patch` has a value, or more items of a list, that `stored` lacks. */
export function unstoredFields(patch: object, stored: KubeObject): readonly string[] {
  return patchedFields(patch as JsonObject)
    .filter(({ path, value }) => countOf(value) > countOf(valueAt(asJson(stored), path)))
    .map(({ path }) => path.join('.'))
    .filter((name) => !bookkeeping.has(name));
}

function countOf(value: unknown): number {
  if (value === undefined || value === null || value === '') return 0;
  return typeof value === 'object' ? Object.keys(value).length : 1;
}
