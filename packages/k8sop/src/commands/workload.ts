/** Finds the operator's workload, and the Role of its leader election, among its manifests. */
import { createHash } from 'node:crypto';
import { type KubeObject, type Manifests, manifests } from '@k8sop/builders';
import type { V1Container, V1PodSpec } from '@k8sop/builders/k8s/core/v1';
import { electionRoles } from '@k8sop/operator/plan';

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

/** Admission webhooks need `matchConditions`, and managed certificates a ValidatingAdmissionPolicy. */
export function oldestKubernetes(objects: readonly KubeObject[]): string {
  if (objects.some(({ kind }) => kind === 'ValidatingAdmissionPolicy')) return '1.30';
  return objects.some(({ kind }) => kind.endsWith('WebhookConfiguration')) ? '1.28' : '1.26';
}

/** A cloud's webhook reads the annotations of the service account when it admits a pod, so a change of them must replace the pods. */
export function withAccountChecksum(bundle: Manifests): Manifests {
  const entries = Object.entries(
    bundle.objects.find(({ kind }) => kind === 'ServiceAccount')?.metadata.annotations ?? {},
  );
  if (entries.length === 0) return bundle;
  const checksum = createHash('sha256').update(entries.map(String).sort().join('\n')).digest('hex').slice(0, 16);
  const objects = structuredClone(bundle.objects);
  for (const { metadata } of objects.filter(isWorkload).map(({ spec }) => spec.template))
    metadata.annotations = { ...metadata.annotations, 'k8sop.dev/service-account': checksum };
  return manifests(objects);
}
