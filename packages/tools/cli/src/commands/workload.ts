/** Finds the operator's workload, and the Role of its leader election, among its manifests. */
import type { KubeObject } from '@k8sop/builders';
import type { V1Container, V1PodSpec } from '@k8sop/builders/k8s/core/v1';
import { electionRoles } from '@k8sop/operator/internal/plan';

/** The operator's Deployment or StatefulSet. */
export interface Workload extends KubeObject {
  readonly spec: {
    readonly replicas: number;
    readonly template: KubeObject & { readonly spec: V1PodSpec & { readonly containers: readonly [V1Container] } };
  };
}

export function isWorkload(object: KubeObject): object is Workload {
  return object.kind === 'Deployment' || object.kind === 'StatefulSet';
}

export interface Role extends KubeObject {
  readonly rules: readonly { readonly resourceNames?: readonly string[] }[];
}

export function isElectionRole(object: KubeObject, { metadata: { name } }: KubeObject): object is Role {
  return object.kind === 'Role' && electionRoles(name ?? '').includes(object.metadata.name ?? '');
}
