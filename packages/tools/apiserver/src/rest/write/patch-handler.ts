/** PATCH: JSON patch, merge patch, strategic merge patch and apply, each ending in the same update. */
import { mediaType } from '../../codec/decode-body.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { entryReply, type ReplyFormat } from '../reply/encode-reply.ts';
import { differentName } from '../reply/status-error.ts';
import { inServedVersion, type ServedResource } from '../resource/served-resource.ts';
import { existing } from '../resource/served-resource.ts';
import { applyMedia, handleApply } from './apply-handler.ts';
import { shapeObject } from './decode-object.ts';
import { checkPatchMedia, readPatch } from './read-patch.ts';
import { replaceObject } from './update-object.ts';
import { contextOf } from './write-context.ts';
import { invalidOptions, readWriteOptions } from './write-options.ts';

export function handlePatch(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { info, headers, body } = request;
  const media = mediaType(headers['content-type']);
  if (media === applyMedia) return handleApply(core, served, request, format);
  checkPatchMedia(media, served.custom !== undefined);
  if (info.query.has('force')) throw forceWithoutApply();
  const options = readWriteOptions('patch', info.query, headers['user-agent']);
  const current = existing(served, info.namespace, info.name ?? '');
  const old = inServedVersion(served, current.object);
  const patched = readPatch(media, body, served.schema)(old);
  const object = shapeObject(served, patched, undefined, options, request.warnings);
  const name = object.metadata.name ?? '';
  if (name !== info.name) throw differentName(name, info.name ?? '');
  const context = contextOf(request, options);
  const entry = replaceObject(core, served, current, object, context, 'immutable');
  return entryReply(200, served, entry, format);
}

function forceWithoutApply(): Error {
  const detail = 'may not be specified for non-apply patch';
  return invalidOptions('PatchOptions', [{ path: 'force', type: 'FieldValueForbidden', value: '', detail }]);
}
