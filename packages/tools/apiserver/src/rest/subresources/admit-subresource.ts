/** Admission of the body of a subresource with its own kind, such as a Binding. */
import { admitObject } from '../../admission/admit-object.ts';
import { mutateObject } from '../../admission/mutate-object.ts';
import { objectAt } from '../../store/read-member.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest } from '../reply/api-reply.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { inRequestNamespace } from '../write/object-metadata.ts';
import { admissionOf, contextOf } from '../write/write-context.ts';
import type { WriteOptions } from '../write/write-options.ts';

/**
 * Returns the body of a POST after mutating and validating admission.
 * @throws StatusError when a webhook or policy denies it.
 */
export function admitSubresource(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  body: JsonObject,
  options: Pick<WriteOptions, 'dryRun' | 'given'>,
): JsonObject {
  const { name = '', namespace = '', subresource } = request.info;
  const part = served.info.subresources.find((one) => one.name === subresource);
  const apiVersion = [part?.group, part?.version ?? served.info.version].filter(Boolean).join('/');
  const whole = { kind: part?.kind ?? '', apiVersion, ...body, metadata: objectAt(body, 'metadata') } as KubeObject;
  const inPlace = inRequestNamespace(whole, namespace);
  const admission = admissionOf(served, inPlace, undefined, contextOf(request, options));
  const placed = { ...admission, name, namespace };
  const object = mutateObject(core, placed, request.warnings);
  admitObject(core, { ...placed, object }, request.warnings);
  return object;
}
