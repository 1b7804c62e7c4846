/** `pods/binding`: assigns a pod to a node, as a scheduler does. Nothing else sets `spec.nodeName` of a stored pod. */
import { timestamp } from '../../store/clock.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { type ReplyFormat, successReply } from '../reply/encode-reply.ts';
import { conflict, internalError, uidConflict, staleObject } from '../reply/status-error.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { existing } from '../resource/served-resource.ts';
import { admitSubresource } from './admit-subresource.ts';
import { decodeNamed, shapeObject } from '../write/decode-object.ts';
import { readWriteOptions } from '../write/write-options.ts';

/** @throws StatusError 400, 404, 409, and the 500 that a binding without target gets from Kubernetes. */
export function handleBinding(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { info, headers } = request;
  const name = info.name ?? '';
  const options = readWriteOptions('create', info.query, headers['user-agent']);
  const binding = admitSubresource(core, served, request, decodeNamed(request, 'Binding'), options);
  const metadata = objectAt(binding, 'metadata');
  const node = textAt(objectAt(binding, 'target'), 'name');
  if (node === '') throw internalError('target.name: Required value');
  const current = existing(served, info.namespace, name);
  const pod = current.object;
  checkPreconditions(served, pod, metadata);
  const reason = unbindableReason(pod);
  if (reason !== undefined) throw conflict({ group: '', plural: 'pods/binding' }, name, reason);
  const bound = bindPod(pod, node, objectAt(metadata, 'annotations'), timestamp(core.clock.nowMs()));
  if (!options.dryRun) served.collection.update(current, shapeObject(served, bound, undefined, options));
  return successReply(format);
}

function checkPreconditions(served: ServedResource, { metadata }: KubeObject, given: JsonObject): void {
  const [name, uid, revision] = [metadata.name ?? '', textAt(given, 'uid'), textAt(given, 'resourceVersion')];
  if (uid !== '' && uid !== metadata.uid) throw uidConflict(served.info, name, uid, metadata.uid);
  if (revision !== '' && revision !== metadata.resourceVersion) throw conflict(served.info, name, staleObject);
}

/** Why the pod can't be assigned now. */
function unbindableReason(pod: KubeObject): string | undefined {
  const { name = '', deletionTimestamp } = pod.metadata;
  const spec = objectAt(pod, 'spec');
  const node = textAt(spec, 'nodeName');
  if (deletionTimestamp !== undefined) return `pod ${name} is being deleted, cannot be assigned to a host`;
  if (node !== '') return `pod ${name} is already assigned to node ${JSON.stringify(node)}`;
  return objectsAt(spec, 'schedulingGates').length > 0 ? `pod ${name} has non-empty .spec.schedulingGates` : undefined;
}

/** The pod with its node, and the PodScheduled condition. */
export function bindPod(pod: KubeObject, nodeName: string, annotations: JsonObject, now: string): KubeObject {
  const status = objectAt(pod, 'status');
  const scheduled = { type: 'PodScheduled', status: 'True', lastProbeTime: null, lastTransitionTime: now };
  const others = objectsAt(status, 'conditions').filter(({ type }) => type !== scheduled.type);
  const all = { ...pod.metadata.annotations, ...(annotations as Record<string, string>) };
  return {
    ...pod,
    metadata: Object.keys(all).length === 0 ? pod.metadata : { ...pod.metadata, annotations: all },
    spec: { ...objectAt(pod, 'spec'), nodeName },
    status: { ...status, conditions: [...others, scheduled] },
  };
}
