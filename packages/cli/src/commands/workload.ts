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

/**
 * Replaces the pods when something changes that they read only at their start. A cloud's webhook reads the annotations of the service
 * account. Variables from Secrets and ConfigMaps must not be hashed, but the other manifests show what the module makes of them.
 */
export function withChecksum(bundle: Manifests): Manifests {
  const objects = structuredClone(bundle.objects);
  const workload = objects.find(isWorkload);
  if (workload === undefined) return bundle;
  const { metadata, spec } = workload.spec.template;
  const inputs = /"(envFrom|secretKeyRef|configMapKeyRef)"/.test(JSON.stringify(spec))
    ? objects.map((object) => (object === workload ? object.metadata.annotations : object))
    : Object.entries(objects.find(({ kind }) => kind === 'ServiceAccount')?.metadata.annotations ?? {})
        .map(String)
        .sort();
  if (inputs.length === 0) return bundle;
  const checksum = createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 16);
  metadata.annotations = { ...metadata.annotations, 'k8sop.dev/checksum': checksum };
  return manifests(objects);
}
