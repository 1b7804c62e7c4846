/**
 * `pods/log`, `/exec`, `/attach` and `/portforward` as far as no kubelet is needed: the errors of kube-apiserver for
 * unscheduled pods and for containers that don't exist.
 */
import { containersOf } from '../../schema/builtin/pod/pod-facts.ts';
import type { KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { badRequest, StatusError } from '../reply/status-error.ts';
import { existing, type ServedResource } from '../resource/served-resource.ts';

export const podConnections: ReadonlySet<string> = new Set(['log', 'exec', 'attach', 'portforward']);

/** @throws StatusError 404, 400, or 501 where a kubelet would respond. */
export function handlePodConnection(served: ServedResource, { info }: ApiRequest): BodyReply {
  const { namespace, name = '', subresource = '' } = info;
  const pod = existing(served, namespace, name).object;
  if (subresource !== 'portforward') checkContainer(pod, info.query.get('container') ?? '');
  if (textAt(objectAt(pod, 'spec'), 'nodeName') !== '') {
    throw new StatusError(501, 'NotImplemented', `the subresource pods/${subresource} is not served`);
  }
  if (subresource !== 'log') throw badRequest(`pod ${name} does not have a host assigned`);
  return { type: 'body', status: 204, contentType: undefined, body: '', isQueued: false };
}

function checkContainer({ metadata, ...pod }: KubeObject, asked: string): void {
  const spec = objectAt(pod, 'spec');
  if (asked !== '') {
    const isKnown = containersOf(spec).some(({ container }) => container['name'] === asked);
    if (!isKnown) throw badRequest(`container ${asked} is not valid for pod ${metadata.name}`);
    return;
  }
  const names = (list: string): string =>
    objectsAt(spec, list)
      .map((container) => textAt(container, 'name'))
      .join(' ');
  if (objectsAt(spec, 'containers').length === 1) return;
  const others = names('initContainers');
  const more = others === '' ? '' : ` or one of the init containers: [${others}]`;
  const choice = `choose one of: [${names('containers')}]${more}`;
  throw badRequest(`a container name must be specified for pod ${metadata.name}, ${choice}`);
}
