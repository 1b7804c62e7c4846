/** PUT on an object, its status or its finalizers. For some kinds it creates a missing object. */
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { entryReply, type ReplyFormat } from '../reply/encode-reply.ts';
import { badRequest, differentName, notFound, uidConflict } from '../reply/status-error.ts';
import { type ServedResource, storeKey } from '../resource/served-resource.ts';
import { createObject } from './create-object.ts';
import { decodeObject } from './decode-object.ts';
import { createsOnUpdate } from './kind-rules.ts';
import { replaceObject } from './update-object.ts';
import { contextOf } from './write-context.ts';
import { readWriteOptions } from './write-options.ts';

export function handleUpdate(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { info, headers, body } = request;
  const name = info.name ?? '';
  const options = readWriteOptions('update', info.query, headers['user-agent']);
  const object = decodeObject(served, body, headers['content-type'], options, request.warnings);
  const given = object.metadata.name ?? '';
  if (given === '' && served.custom === undefined) {
    throw badRequest('the name of the object (based on URL) was undeterminable: name must be provided');
  }
  if (given !== '' && given !== name) throw differentName(given, name);
  const context = contextOf(request, options);
  const current = served.collection.get(storeKey(info.namespace, name));
  if (current === undefined) {
    if (!createsOnUpdate(served)) throw notFound(served.info, name);
    const { uid = '', resourceVersion: _, ...metadata } = object.metadata;
    if (uid !== '') throw uidConflict(served.info, name, uid, undefined);
    const created = createObject(core, served, info.namespace, { ...object, metadata }, { ...context, creates: true });
    return entryReply(201, served, created, format);
  }
  const entry = replaceObject(core, served, current, object, context, 'precondition');
  return entryReply(200, served, entry, format);
}
