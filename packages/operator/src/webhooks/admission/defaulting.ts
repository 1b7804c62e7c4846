/** Calls the functions of `.defaults()`, and sets the values that an object lacks. */
import type { KubeObject, ResourceKind } from '@k8sop/runtime';
import type { AdmissionRequest, Defaulter } from './admission-handlers.ts';
import { copyOf, isJsonObject, memberOf, objectFrom } from '../json-object.ts';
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

/** A list keeps its items. An item gets the fields of the default at its index, if that default repeats the item. */
export function filled(value: unknown, defaults: unknown): unknown {
  if (Array.isArray(value) && Array.isArray(defaults)) {
    return value.map((item, index) => (contains(defaults[index], item) ? filled(item, defaults[index]) : item));
  }
  if (!isJsonObject(value) || !isJsonObject(defaults)) return value === undefined ? defaults : value;
  return objectFrom([...Object.keys(value), ...Object.keys(defaults)], (name) =>
    filled(memberOf(value, name), memberOf(defaults, name)),
  );
}
