/** What admission needs to know about conversions: which writes would lose data, and how handlers see an object. */
import { defaultValue } from '@k8sop/builders/crd';
import type { KubeObject } from '@k8sop/runtime';
import { denied, type ReviewRequest, type Verdict } from '../admission-review.ts';
import {
  conversionFailureOf,
  failedAnnotation,
  incompleteAnnotation,
  remainderAnnotation,
} from './conversion-marks.ts';
import type { Converter, VersionedObject } from './converter.ts';

const annotation = (object: string, key: string): string =>
  `(has(${object}.metadata.annotations) && '${key}' in ${object}.metadata.annotations ? ${object}.metadata.annotations['${key}'] : '')`;
const changed = (key: string): string => `${annotation('object', key)} != ${annotation('oldObject', key)}`;
const has = (key: string): string => `has(object.metadata.annotations) && '${key}' in object.metadata.annotations`;

/** CEL. The annotations hold the part of the spec that the written version cannot express. */
export const specChanged: string = [
  'oldObject == null',
  'has(object.spec) != has(oldObject.spec)',
  'has(object.spec) && object.spec != oldObject.spec',
  changed(remainderAnnotation),
  changed(failedAnnotation),
].join(' || ');

/** CEL. A stand-in that stays the same passes, so that its finalizers can be removed. */
export const losesData: string = `${has(incompleteAnnotation)} || ${has(failedAnnotation)} && (oldObject == null || ${changed(failedAnnotation)})`;

/** Denies a write that would store an object without all of its data. The API server sends only objects that match `losesData`. */
export function guardConversion({ object }: ReviewRequest): Verdict {
  const complete = object.metadata.annotations?.[incompleteAnnotation];
  if (complete !== undefined) {
    const problem = `this write would lose fields that only ${complete} has, because they exceed the 256 KiB of annotations`;
    return denied(
      422,
      `${problem}; write the object in ${complete} without ${incompleteAnnotation}, or make it smaller`,
    );
  }
  const failure = conversionFailureOf(object);
  return denied(422, failure ?? `the annotation ${failedAnnotation} is managed by k8sop; remove it`);
}

/** `object` in the operator's version, with the defaults of that version's schema. */
export function inOwnVersion(object: VersionedObject, converter: Converter): KubeObject {
  const { own } = converter;
  const converted = converter.convert(object, own.apiVersion);
  const isAsSent = converted === object || conversionFailureOf(converted) !== undefined;
  return isAsSent ? converted : (defaultValue(converted, own.schema) as KubeObject);
}
