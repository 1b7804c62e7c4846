/** What an election through a Lease adds to an operator's manifests: a second replica, and permissions for that one Lease. */
import { PolicyRule } from '@k8sop/builders';
import type { Contributor } from '@k8sop/runtime/internal';
import type { ElectionNeeds } from '../election.ts';

export function leaseContributor({ name, namespace }: Pick<ElectionNeeds, 'name' | 'namespace'>): Contributor {
  const leases = new PolicyRule().apiGroups(['coordination.k8s.io']).resources(['leases']);
  const rules = [leases.verbs(['create']), leases.resourceNames([name]).verbs(['get', 'watch', 'patch'])];
  return { defaults: { name, namespace, replicas: 2 }, contribute: () => ({ role: 'lease', rules }) };
}
