/** A write that would change only the timestamps in managedFields is a no-op. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '../store/kube-object.ts';
import { decodeManagers, equalOwnership } from './managers.ts';
import { withManagedFields } from './track-update.ts';

/**
 * The stored object itself when `next`, defaulted and in canonical form, differs from it only in the timestamps of
 * managedFields; else `next`. An apply cannot detect this earlier: `cpu: 0.5` looks different from the stored `500m`.
 */
export function keepTimes(old: KubeObject, next: KubeObject): KubeObject {
  const before = decodeManagers(old.metadata.managedFields);
  const after = decodeManagers(next.metadata.managedFields);
  if (before === undefined || after === undefined || !equalOwnership(before, after)) {
    return next;
  }
  return sameJson(withManagedFields(old, undefined), withManagedFields(next, undefined)) ? old : next;
}
