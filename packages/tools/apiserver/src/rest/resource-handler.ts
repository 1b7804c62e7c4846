/** Requests on resources: finds the resource, checks the verb, and dispatches to the operation. */
import type { ApiCore } from './api-core.ts';
import { handleGet } from './read/get-handler.ts';
import { handleList } from './read/list-handler.ts';
import { handleWatch } from './read/watch-handler.ts';
import { type ApiReply, type ApiRequest, type BodyReply, pageNotFound } from './reply/api-reply.ts';
import type { ReplyFormat } from './reply/encode-reply.ts';
import { methodNotAllowed, StatusError, unknownResource } from './reply/status-error.ts';
import type { ServedResource } from './resource/served-resource.ts';
import { handleBinding } from './subresources/binding-handler.ts';
import { handleEviction } from './subresources/eviction-handler.ts';
import { handlePodConnection, podConnections } from './subresources/pod-connection.ts';
import { handleScale } from './subresources/scale-handler.ts';
import { handleToken } from './subresources/token-handler.ts';
import { handleCreate } from './write/create-handler.ts';
import { handleDelete, handleDeleteCollection } from './write/delete-handler.ts';
import { handlePatch } from './write/patch-handler.ts';
import { handleUpdate } from './write/update-handler.ts';

const objectVerbs: Readonly<Record<string, 'object' | 'collection'>> = {
  get: 'object',
  update: 'object',
  patch: 'object',
  delete: 'object',
  list: 'collection',
  create: 'collection',
  deletecollection: 'collection',
};

export function handleResource(core: ApiCore, incoming: ApiRequest, format: ReplyFormat): ApiReply {
  const { info } = incoming;
  const served = core.registry.find(info.group, info.version, info.resource);
  if (served === undefined) return unknownResourceReply(core, info.group);
  checkScope(served, incoming);
  const request = served.info.namespaced ? incoming : { ...incoming, info: { ...info, namespace: undefined } };
  if (info.subresource === undefined) checkVerb(served, request);
  if (served.deprecation !== undefined) request.warnings.push(served.deprecation);
  return info.subresource === undefined
    ? dispatch(core, served, request, format)
    : handleSubresource(core, served, request, format);
}

function unknownResourceReply(core: ApiCore, group: string): BodyReply {
  for (const served of core.registry.all()) {
    if (served.info.group === group && served.custom === undefined) throw unknownResource();
  }
  return pageNotFound();
}

/** Namespaced objects are addressed in a namespace, cluster-scoped ones outside of any. */
function checkScope(served: ServedResource, { info }: ApiRequest): void {
  const { namespaced } = served.info;
  if (!namespaced && info.namespace !== undefined && info.resource !== 'namespaces') throw unknownResource();
  if (namespaced && info.namespace === undefined && info.name !== undefined) throw unknownResource();
}

function checkVerb(served: ServedResource, { info }: ApiRequest): void {
  const { verbs } = served.info;
  if (!verbs.includes(info.verb)) throw methodNotAllowed();
  const place = info.name === undefined ? 'collection' : 'object';
  if (info.verb !== 'watch' && objectVerbs[info.verb] !== place) throw methodNotAllowed();
  if (
    served.info.namespaced &&
    info.namespace === undefined &&
    (info.verb === 'create' || info.verb === 'deletecollection')
  ) {
    throw methodNotAllowed();
  }
}

function dispatch(core: ApiCore, served: ServedResource, request: ApiRequest, format: ReplyFormat): ApiReply {
  switch (request.info.verb) {
    case 'get':
      return handleGet(core, served, request, format);
    case 'list':
      return handleList(core, served, request, format);
    case 'watch':
      return handleWatch(core, served, request, format);
    case 'create':
      return handleCreate(core, served, request, format);
    case 'update':
      return handleUpdate(core, served, request, format);
    case 'patch':
      return handlePatch(core, served, request, format);
    case 'delete':
      return handleDelete(core, served, request, format);
    case 'deletecollection':
      return handleDeleteCollection(core, served, request, format);
    default:
      throw methodNotAllowed();
  }
}

/** Subresources that read and write the object itself, each limited to some of its fields. */
const objectSubresources = new Set(['status', 'approval', 'finalize', 'ephemeralcontainers', 'resize']);

function handleSubresource(core: ApiCore, served: ServedResource, request: ApiRequest, format: ReplyFormat): ApiReply {
  const { subresource, verb } = request.info;
  const known = served.info.subresources.find(({ name }) => name === subresource);
  if (known === undefined) throw unknownResource();
  if (!known.verbs.includes(verb)) throw methodNotAllowed();
  if (subresource === 'scale') return handleScale(core, served, request, format);
  if (subresource === 'binding') return handleBinding(core, served, request, format);
  if (subresource === 'eviction') return handleEviction(core, served, request, format);
  if (subresource === 'token') return handleToken(core, served, request, format);
  if (podConnections.has(known.name)) return handlePodConnection(served, request);
  if (!objectSubresources.has(known.name)) {
    throw new StatusError(501, 'NotImplemented', `the subresource ${served.info.plural}/${subresource} is not served`);
  }
  if (verb === 'get') return handleGet(core, served, request, format);
  return verb === 'update' ? handleUpdate(core, served, request, format) : handlePatch(core, served, request, format);
}
