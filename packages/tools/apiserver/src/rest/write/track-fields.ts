/** Updates `metadata.managedFields` on every write that isn't an apply. */
import type { ViewOfVersion } from '../../ssa/compare.ts';
import { trackUpdate, withManagedFields } from '../../ssa/track-update.ts';
import { describeTypeErrors } from '../../ssa/validate-applied.ts';
import { timestamp } from '../../store/clock.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt } from '../../store/read-member.ts';
import type { ApiCore } from '../api-core.ts';
import { StatusError } from '../reply/status-error.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { statusWriterMetadata } from './object-metadata.ts';
import type { WriteContext } from './write-context.ts';

/** `next` with managedFields updated for its difference to `old`. */
export function trackFields(
  core: ApiCore,
  served: ServedResource,
  old: KubeObject | undefined,
  next: KubeObject,
  context: WriteContext,
): KubeObject {
  if (context.fieldsTracked === true) return next;
  const writable =
    context.subresource === 'status' && old !== undefined
      ? { ...next, metadata: statusWriterMetadata(served, next.metadata, old.metadata) }
      : next;
  const options = {
    old,
    new: writable,
    manager: context.manager,
    apiVersion: served.groupVersion,
    subresource: context.subresource ?? '',
    schema: served.schema,
    now: timestamp(core.clock.nowMs()),
    hasStatus: served.info.hasStatus,
    inVersion: versionViews(served),
    versions: served.custom?.siblings,
  };
  try {
    return trackUpdate(options).object;
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    return withManagedFields(writable, undefined); // a conversion failed: Kubernetes stores the update, and wipes all managers
  }
}

/**
 * How managers of each version, served or not, see an object; `undefined` where all versions have one shape. In an apply, the webhook
 * sees the `managedFields` of `live`, unless they were pruned together with the `uid`. Each conversion goes through the request's version.
 */
export function versionViews(
  { custom, conversion, groupVersion }: ServedResource,
  live?: KubeObject,
): ViewOfVersion | undefined {
  if (conversion === undefined) return undefined;
  const step = (object: KubeObject, apiVersion: string): KubeObject =>
    object.apiVersion === apiVersion ? object : conversion.convert(object, apiVersion, 'field manager');
  return (apiVersion) => {
    const schema = custom?.schemas.get(apiVersion);
    if (schema === undefined) return undefined;
    const convert = (object: JsonObject): JsonObject => {
      if (object['apiVersion'] === apiVersion) return object;
      const hasEntries = live !== undefined && objectAt(object, 'metadata')['uid'] !== undefined;
      const sent = hasEntries ? withManagedFields(object, live.metadata.managedFields) : object;
      const converted = withManagedFields([groupVersion, apiVersion].reduce(step, sent as KubeObject), undefined);
      const problem = describeTypeErrors(converted, schema.node); // nothing prunes the result here
      if (problem !== undefined) throw new StatusError(500, undefined, problem);
      return converted;
    };
    return { schema: schema.node, convert };
  };
}
