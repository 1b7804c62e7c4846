/** POST on a collection. */
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { entryReply, type ReplyFormat } from '../reply/encode-reply.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { createObject } from './create-object.ts';
import { decodeObject } from './decode-object.ts';
import { contextOf } from './write-context.ts';
import { readWriteOptions } from './write-options.ts';

export function handleCreate(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { info, headers, body } = request;
  const options = readWriteOptions('create', info.query, headers['user-agent']);
  const object = decodeObject(served, body, headers['content-type'], options, request.warnings);
  const entry = createObject(core, served, info.namespace, object, contextOf(request, options));
  return entryReply(201, served, entry, format);
}
