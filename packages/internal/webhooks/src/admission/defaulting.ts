/** Calls the functions of `.defaults()`, and sets the values that an object lacks. */
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { KubeObject, ResourceKind } from '@k8sop/runtime';
import type { AdmissionRequest, Defaulter } from './admission-handlers.ts';
import { copyOf, memberOf, objectFrom } from '../json-object.ts';
import { contains } from './json-patch.ts';

/** `request.object` with the defaults. Each function sees the defaults of those before it. */
export async function withDefaulters(
  request: AdmissionRequest<ResourceKind>,
  defaulters: readonly Defaulter<ResourceKind>[],
): Promise<KubeObject> {
  let { object } = request;
  for (const defaulter of defaulters) {
    const defaults = await defaulter(object === request.object ? request : { ...request, object });
    if (!defaults) continue;
    const { spec, metadata: { labels, annotations } = {} } = defaults;
    object = filled(object, copyOf({ spec, metadata: { labels, annotations } })) as KubeObject;
  }
  return object;
}

/** The functions may throw on an object of an older schema, which must stay correctable. */
export const defaultedStored: typeof withDefaulters = (request, defaulters) =>
  withDefaulters(request, defaulters).catch(() => request.object);

/**
 * The request with the defaults in `previous`, too. A stored object may be older than a default, and a check for immutable fields would
 * then deny each update of it.
 */
export async function withDefaultedPrevious(
  request: AdmissionRequest<ResourceKind>,
  defaulters: readonly Defaulter<ResourceKind>[],
): Promise<AdmissionRequest<ResourceKind>> {
  const { previous: stored } = request;
  if (stored === undefined || defaulters.length === 0) return request;
  const changed = (fields: object): AdmissionRequest<ResourceKind> =>
    // Copying the descriptors leaves the signal unmade.
    Object.assign(Object.defineProperties({}, Object.getOwnPropertyDescriptors(request)), fields) as typeof request;
  const defaulted = () => defaultedStored(changed({ object: stored, previous: undefined }), defaulters);
  const first = await defaulted();
  return sameJson(first, stored) ? request : changed({ previous: agreed(first, await defaulted(), request.object) });
}

/** A value that differs between two calls is generated, such as a random id. It is replaced by the value that the request sets, if any. */
function agreed(first: unknown, second: unknown, next: unknown): unknown {
  if (sameJson(first, second)) return first;
  if (Array.isArray(first) && Array.isArray(second) && first.length === second.length) {
    return first.map((item, index) => agreed(item, second[index], Array.isArray(next) ? next[index] : undefined));
  }
  if (!isObject(first) || !isObject(second)) return next;
  return objectFrom(Object.keys(first), (name) => agreed(first[name], memberOf(second, name), memberOf(next, name)));
}

/** A list keeps its items. An item gets the fields of the default at its index, if that default repeats the item. */
export function filled(value: unknown, defaults: unknown): unknown {
  if (Array.isArray(value) && Array.isArray(defaults)) {
    return value.map((item, index) => (contains(defaults[index], item) ? filled(item, defaults[index]) : item));
  }
  if (!isObject(value) || !isObject(defaults)) return value === undefined ? defaults : value;
  return objectFrom([...Object.keys(value), ...Object.keys(defaults)], (name) =>
    filled(memberOf(value, name), memberOf(defaults, name)),
  );
}
