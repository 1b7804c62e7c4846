/** The version from which the conversion of a stand-in failed. */
import type { KubeObject } from '@k8sop/runtime';
import { isDnsLabel } from '@k8sop/builders/syntax';
import { failedAnnotation } from '../conversion-annotations.ts';
import { memberOf, parseJson } from '../json-object.ts';

/** Undefined unless the annotation, which any client can write, holds a valid name. */
export function originalVersionOf(standIn: KubeObject): string | undefined {
  const version = memberOf(parseJson(standIn.metadata.annotations?.[failedAnnotation]), 'version');
  return typeof version === 'string' && isDnsLabel(version) ? version : undefined;
}
