/** The annotations that conversions manage. They are stored in clusters, and any client can write them: never trust their content. */
import { isDnsLabel } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '@k8sop/runtime';
import { memberOf, parseJson } from './json-object.ts';

/** JSON: for each other version, the remainder of the spec that this version cannot express. */
export const remainderAnnotation = 'k8sop.dev/conversion';
/** Set on a stand-in for an object whose conversion threw. JSON with `version`, `error` and the original `spec`. */
export const failedAnnotation = 'k8sop.dev/conversion-failed';
/** Set on an object that lacks data, because the data does not fit into annotations. Holds the version that has all of it. */
export const incompleteAnnotation = 'k8sop.dev/conversion-incomplete';

/** Why `object` is a stand-in; undefined for a real object. */
export function conversionFailureOf(object: KubeObject): string | undefined {
  const annotation = object.metadata.annotations?.[failedAnnotation];
  if (annotation === undefined || memberOf(object, 'spec') !== undefined) return undefined;
  const failure = parseJson(annotation);
  const [version, error] = ['version', 'error'].map((name) => {
    const text = memberOf(failure, name);
    return typeof text === 'string' ? text : 'unknown';
  });
  return `cannot convert ${object.kind} from ${version} to ${object.apiVersion}: ${error}`;
}

/** The version from which the conversion of a stand-in failed; undefined unless the annotation holds a valid name. */
export function originalVersionOf(standIn: KubeObject): string | undefined {
  const version = memberOf(parseJson(standIn.metadata.annotations?.[failedAnnotation]), 'version');
  return typeof version === 'string' && isDnsLabel(version) ? version : undefined;
}

/** The API server limits all keys and values of an object's annotations to 256 KiB. */
export function fitsAnnotations(annotations: Readonly<Record<string, string>>): boolean {
  return (
    Object.entries(annotations).reduce((sum, [key, value]) => sum + key.length + Buffer.byteLength(value), 0) <=
    256 * 1024
  );
}
