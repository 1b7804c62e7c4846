/** Admission of what is sent to a subresource with a kind of its own, such as a Binding. */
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
 * The body of a POST as webhooks and policies leave it.
 * @throws StatusError when one of them refuses it.
 */
export function admitPart(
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
  const asked = admissionOf(served, inPlace, undefined, contextOf(request, options));
  const placed = { ...asked, name, namespace };
  const object = mutateObject(core, placed, request.warnings);
  admitObject(core, { ...placed, object }, request.warnings);
  return object;
}
