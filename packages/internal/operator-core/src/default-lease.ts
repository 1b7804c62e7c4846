/** The Lease that `K8SOP_LEASE` names. The manifests grant it to the pod as a whole, and in the pod's own cluster. */
import { type ClusterAuth, openClusterAuth, RuntimeError } from '@k8sop/runtime';
import type { OperatorEnvironment } from './env.ts';

let isReserved = false;

/** @throws RuntimeError `OPTION_INVALID` while another run of this process has reserved it: that run's standby would never reconcile. */
export function reserveDefaultLease(name: string): Disposable {
  if (isReserved) {
    throw new RuntimeError(
      'OPTION_INVALID',
      `two run() calls of this process would compete for the Lease ${name} of K8SOP_LEASE, and only one would reconcile; add both operators to one Manager, and run that`,
    );
  }
  isReserved = true;
  return { [Symbol.dispose]: () => void (isReserved = false) };
}

/** In a pod, its service account, because a kubeconfig may name another cluster. Elsewhere, `reconciled`. */
export async function defaultLeaseAuth(
  { cluster, isOutsidePod }: OperatorEnvironment,
  reconciled: ClusterAuth,
): Promise<ClusterAuth> {
  return isOutsidePod ? reconciled : await openClusterAuth({ ...cluster, kubeconfig: undefined });
}
