/**
 * The `holderIdentity` of a candidate: `POD_LOCK_UUID`, or `POD_UUID` without the pod's lock. `k8sop deploy` and the Helm chart read the
 * pod's name up to the first underscore.
 */
import { randomUUID } from 'node:crypto';
import { lockInPod } from './pod-lock.ts';

export interface HolderIdentity {
  /** Unique to this process: after a restart it is another candidate. */
  readonly identity: string;
  /** Each other holder whose identity begins like this is dead. Absent: this process cannot prove the death of any holder. */
  readonly predecessorPrefix?: string;
}

/** @param lease as `namespace/name`. */
export async function newHolderIdentity(pod: string, lease: string): Promise<HolderIdentity> {
  const lock = await lockInPod(pod, lease);
  if (lock === undefined) return { identity: `${pod}_${randomUUID()}` };
  const predecessorPrefix = `${pod}_${lock}_`;
  return { identity: predecessorPrefix + randomUUID(), predecessorPrefix };
}
