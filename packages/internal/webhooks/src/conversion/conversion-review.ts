/** Responds to a ConversionReview. */
import { isObject } from '@k8sop/builders/internal';
import { RuntimeError } from '@k8sop/runtime';
import type { ReviewOutcomes } from '../review-outcomes.ts';
import { conversionPath } from '../webhook-paths.ts';
import { notJson, type Route } from '../webhook-route.ts';
import { isForFieldManager } from './apply-call.ts';
import { convertForFieldManager } from './apply-conversion.ts';
import { withoutApplyMarks } from './apply-marks.ts';
import type { Converter, VersionedObject } from './converter.ts';
import { type ExactJson, hasLargeIntegers, parseExact } from '../exact-json.ts';
import { memberOf } from '../json-object.ts';

export function conversionRoute(converters: readonly Converter[], outcomes: ReviewOutcomes): Route {
  const convert = (given: VersionedObject, apiVersion: string): VersionedObject => {
    const object = withoutNullMetadata(given);
    const converter = converterOf(converters, object);
    if (isForFieldManager(object)) return convertForFieldManager(converter, object, apiVersion);
    return converter.convert(withoutApplyMarks(object), apiVersion, { keepsUnknownFields: true });
  };
  const respond = (objects: readonly ExactJson[], apiVersion: string): string => {
    try {
      const converted = objects.map(({ value, withDigits }) =>
        withDigits(JSON.stringify(convert(value as VersionedObject, apiVersion))),
      );
      outcomes.decided(conversionPath, 'allowed');
      return `"result":{"status":"Success"},"convertedObjects":[${converted.join()}]`;
    } catch (error) {
      return `"result":${JSON.stringify({ status: 'Failure', message: outcomes.failed(conversionPath, error) })}`;
    }
  };
  return (body) => {
    const review = parseExact(body);
    if (review === undefined) return notJson;
    const request = memberOf(review.value, 'request');
    const [uid, objects, desired] = ['uid', 'objects', 'desiredAPIVersion'].map((name) => memberOf(request, name));
    if (
      typeof uid !== 'string' ||
      typeof desired !== 'string' ||
      !Array.isArray(objects) ||
      !objects.every(hasApiVersion)
    ) {
      return { code: 400, body: 'expected a ConversionReview with request.uid, desiredAPIVersion and objects' };
    }
    // Each object is parsed on its own, so that its result does not depend on the large integers of the others.
    const exact = hasLargeIntegers(body)
      ? objects.map((object) => parseExact(review.withDigits(JSON.stringify(object))) as ExactJson)
      : objects.map((value) => ({ value, withDigits: String }));
    const response = `{"uid":${JSON.stringify(uid)},${respond(exact, desired)}}`;
    return {
      code: 200,
      body: `{"apiVersion":"apiextensions.k8s.io/v1","kind":"ConversionReview","response":${response}}`,
    };
  };
}

/** An apply may prune the metadata or the annotations to null. */
function withoutNullMetadata(object: VersionedObject): VersionedObject {
  if (isObject(object.metadata) && memberOf(object.metadata, 'annotations') !== null) return object;
  const { annotations: _null, ...metadata } = { ...(object.metadata as VersionedObject['metadata']) };
  return { ...object, metadata };
}

/** An apply may prune even the metadata. */
function hasApiVersion(value: unknown): value is VersionedObject {
  return typeof memberOf(value, 'apiVersion') === 'string';
}

function converterOf(converters: readonly Converter[], { apiVersion, kind }: VersionedObject): Converter {
  const found = converters.find(
    ({ crd: { spec } }) => spec.names.kind === kind && apiVersion.startsWith(`${spec.group}/`),
  );
  if (found !== undefined) return found;
  throw new RuntimeError('CONVERSION_FAILED', `this release has no conversion for ${kind} of ${apiVersion}`);
}
