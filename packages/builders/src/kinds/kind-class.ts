/** The two questions that all packages ask about the kind of an object, a token or a reference. */
import type { CustomResourceDefinition } from '../crd/custom-resource-definition.ts';
import type { V1CustomResourceDefinition } from '../gen/apiextensions.k8s.io/v1.ts';
import { kindOf } from './kind-of.ts';

interface Typed {
  readonly apiVersion: string;
  readonly kind: string;
}

/** One object in two types: that of the builders, and the generated one. */
type Crd = CustomResourceDefinition & V1CustomResourceDefinition;

/** Whether Kubernetes does not define the kind. A Gateway is a custom resource, although its group ends in `k8s.io`. */
export function isCustom({ apiVersion, kind }: Typed): boolean {
  return kindOf(apiVersion, kind) === undefined;
}

/** Whether the kind is CustomResourceDefinition, in the only version that Kubernetes serves. */
export function isCrd<T extends Typed>(typed: T): typed is T & Crd {
  return typed.kind === 'CustomResourceDefinition' && typed.apiVersion === 'apiextensions.k8s.io/v1';
}
