/** Names of kinds and objects that are the same in every API version. */
import { groupOf } from '@k8sop/builders/internal';
import type { KubeObject } from '@k8sop/runtime';

interface Typed {
  readonly apiVersion: string;
  readonly kind: string;
}

/** `Deployment.apps`, `Service`. */
export function groupKind(typed: Typed): string {
  const group = groupOf(typed.apiVersion);
  return group === '' ? typed.kind : `${typed.kind}.${group}`;
}

/** `deployments.apps`, `services`. For a custom resource, this is also the name of its CRD. */
export function resourceName(kind: { readonly apiVersion: string; readonly plural: string }): string {
  const group = groupOf(kind.apiVersion);
  return group === '' ? kind.plural : `${kind.plural}.${group}`;
}

export function objectId(object: KubeObject): string {
  return `${groupKind(object)} ${object.metadata.namespace ?? ''}/${object.metadata.name}`;
}
