/** Recognises the leader election of a release or an installation by its Role, which names the Lease or the membership ConfigMap. */
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import type { V1Role } from '@k8sop/builders/k8s/rbac.authorization.k8s.io/v1';
import type { KubeObject } from '@k8sop/runtime';

/** A workload, and the Role that the election of the next release has. */
interface Elected {
  readonly workload: KubeObject | undefined;
  readonly role: KubeObject | undefined;
}

/** The names that the Role of a workload's leader election can have. */
export function electionRoles(workload: string): readonly string[] {
  return [`${workload}-lease`, `${workload}-raft`];
}

/** The name of the Lease or the membership ConfigMap. */
export function lockOf(role: KubeObject | undefined): string | undefined {
  return (role as V1Role | undefined)?.rules?.find(
    ({ resources = [], resourceNames }) => resourceNames && /leases|configmaps/.test(resources.join()),
  )?.resourceNames?.[0];
}

/** Whether an update in place keeps one writer. The strategy `Recreate` stops the old pods first, so it needs no common election. */
export function keepsElection(installed: Elected, next: Elected): boolean {
  const isRecreated = (next.workload as V1Deployment | undefined)?.spec?.strategy?.type === 'Recreate';
  const keepsLock = next.role === undefined || isRecreated || lockOf(next.role) === lockOf(installed.role);
  return keepsLock && installed.workload?.kind === next.workload?.kind;
}
