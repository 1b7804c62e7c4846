/** Names of kinds and objects that are the same in every API version. */
import { groupOf } from '@k8sop/builders/internal';
import type { KubeObject } from '@k8sop/runtime';

export { resourceName } from '@k8sop/builders/internal';

interface Typed {
  readonly apiVersion: string;
  readonly kind: string;
}

/** `Deployment.apps`, `Service`. */
export function groupKind(typed: Typed): string {
  const group = groupOf(typed.apiVersion);
  return group === '' ? typed.kind : `${typed.kind}.${group}`;
}

export function objectId(object: KubeObject): string {
  return `${groupKind(object)} ${object.metadata.namespace ?? ''}/${object.metadata.name}`;
}
