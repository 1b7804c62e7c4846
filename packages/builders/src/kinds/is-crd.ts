/** Recognizes a CRD, in an object, a token or a reference. */
import type { CustomResourceDefinition } from '../crd/custom-resource-definition.ts';
import type { V1CustomResourceDefinition } from '../gen/apiextensions.k8s.io/v1.ts';

interface Typed {
  readonly apiVersion: string;
  readonly kind: string;
}

/** One object in two types: that of the builders, and the generated one. */
type Crd = CustomResourceDefinition & V1CustomResourceDefinition;

/** Whether the kind is CustomResourceDefinition, in the only version that Kubernetes serves. */
export function isCrd<T extends Typed>(typed: T): typed is T & Crd {
  return typed.kind === 'CustomResourceDefinition' && typed.apiVersion === 'apiextensions.k8s.io/v1';
}
