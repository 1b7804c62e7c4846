/** Creates pods from the template of their controller, and computes template hashes. */
import type { V1Pod, V1PodTemplateSpec } from '@k8sop/builders/k8s/core/v1';
import type { V1ObjectMeta } from '@k8sop/builders/k8s/meta/v1';
import { ownerReference } from './owners.ts';

interface PodOwner {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: V1ObjectMeta;
}

/** A pod with a generated name. */
export function podFromTemplate(owner: PodOwner, template: V1PodTemplateSpec | undefined): V1Pod {
  const { labels, annotations, finalizers } = template?.metadata ?? {};
  const { name = '', namespace = '' } = owner.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      generateName: `${name}-`,
      namespace,
      ...(labels !== undefined && { labels }),
      ...(annotations !== undefined && { annotations }),
      ...(finalizers !== undefined && { finalizers }),
      ownerReferences: [ownerReference(owner)],
    },
    ...(template?.spec !== undefined && { spec: template.spec }),
  };
}

/** The alphabet in which Kubernetes encodes a hash, so that names don't form words. */
const digits = '456789bcdf';

/**
 * A short hash of a template, the same for equal ones.
 * @param collisions The `collisionCount`, which changes the hash after a name collision.
 */
export function templateHash(template: unknown, collisions = 0): string {
  let hash = 0x811c9dc5; // FNV-1a
  for (const byte of Buffer.from(`${canonical(template)}${collisions === 0 ? '' : collisions}`)) {
    hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  }
  return String(hash).replaceAll(/\d/g, (digit) => digits[Number(digit)] ?? '');
}

/** JSON with sorted fields. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, member: unknown) =>
    typeof member === 'object' && member !== null && !Array.isArray(member)
      ? Object.fromEntries(Object.entries(member).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : member,
  );
}
