/** The annotation that replaces the operator's pods when something changes that they read only at their start. */
import { createHash } from 'node:crypto';
import { type Manifests, manifests } from '@k8sop/builders';
import { isWorkload } from './workload.ts';

/**
 * The checksum covers the annotations of the service account, which a cloud's webhook reads when it admits a pod.
 *
 * Variables from Secrets and ConfigMaps must not be hashed. The operator's module may derive its namespaces or its RBAC rules from them, so
 * with such variables, the checksum covers all other manifests and the workload's annotations instead.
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
