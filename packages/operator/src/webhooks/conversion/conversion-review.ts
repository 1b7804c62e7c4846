/** Responds to a ConversionReview. */
import { RuntimeError } from '@k8sop/runtime';
import type { ReviewOutcomes } from '../review-outcomes.ts';
import { conversionPath } from '../webhook-paths.ts';
import { notJson, type Route } from '../webhook-route.ts';
import type { Converter, VersionedObject } from './converter.ts';
import { memberOf, parseJson } from './json-object.ts';

export function conversionRoute(converters: readonly Converter[], outcomes: ReviewOutcomes): Route {
  const convert = (objects: readonly VersionedObject[], apiVersion: string): object => {
    try {
      const convertedObjects = objects.map((object) =>
        converterOf(converters, object).convert({ ...object, metadata: { ...object.metadata } }, apiVersion),
      );
      outcomes.decided(conversionPath, 'allowed');
      return { result: { status: 'Success' }, convertedObjects };
    } catch (error) {
      return { result: { status: 'Failure', message: outcomes.failed(conversionPath, error) } };
    }
  };
  return (body) => {
    const review = parseJson(body);
    if (review === undefined) return notJson;
    const request = memberOf(review, 'request');
    const [uid, objects, desired] = ['uid', 'objects', 'desiredAPIVersion'].map((name) => memberOf(request, name));
    if (typeof uid !== 'string' || typeof desired !== 'string' || !Array.isArray(objects) || !objects.every(isObject)) {
      return { code: 400, body: 'expected a ConversionReview with request.uid, desiredAPIVersion and objects' };
    }
    const response = { uid, ...convert(objects, desired) };
    return {
      code: 200,
      body: JSON.stringify({ apiVersion: 'apiextensions.k8s.io/v1', kind: 'ConversionReview', response }),
    };
  };
}

/** An apply may prune even the metadata. */
function isObject(value: unknown): value is VersionedObject {
  return typeof memberOf(value, 'apiVersion') === 'string';
}

function converterOf(converters: readonly Converter[], { apiVersion, kind }: VersionedObject): Converter {
  const found = converters.find(
    ({ crd: { spec } }) => spec.names.kind === kind && apiVersion.startsWith(`${spec.group}/`),
  );
  if (found !== undefined) return found;
  throw new RuntimeError('CONVERSION_FAILED', `this release has no conversion for ${kind} of ${apiVersion}`);
}
