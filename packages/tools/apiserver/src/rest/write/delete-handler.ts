/** DELETE on an object or a collection. */
import { admitDeletion } from '../../admission/admit-deletion.ts';
import type { JsonObject } from '../../store/kube-object.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import type { ApiCore } from '../api-core.ts';
import { pageReply, readPage } from '../read/list-handler.ts';
import { readListOptions } from '../read/list-options.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { entryReply, type ReplyFormat, valueReply } from '../reply/encode-reply.ts';
import { existing, type ServedResource } from '../resource/served-resource.ts';
import { decodeValue } from './decode-object.ts';
import { deleteObject, deletionWarnings } from './delete-object.ts';
import { type DeleteOptions, readDeleteOptions } from './delete-options.ts';
import { returnsDeletedObject } from './kind-rules.ts';
import { contextOf } from './write-context.ts';

export function handleDelete(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { info } = request;
  const options = deleteOptionsOf(request);
  const entry = existing(served, info.namespace, info.name ?? '');
  const deletion = deleteObject(core, served, entry, options, contextOf(request, options));
  request.warnings.push(...deletionWarnings(served, options));
  return !deletion.gone || returnsDeletedObject(served)
    ? entryReply(200, served, deletion.entry, format)
    : valueReply(200, deletedStatus(served, deletion.entry), format);
}

export function handleDeleteCollection(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const options = deleteOptionsOf(request);
  const page = readPage(core, served, request.info.namespace, readListOptions(request.info.query, false));
  const context = { ...contextOf(request, options), ofCollection: true };
  const silent = { ...context, warnings: [] };
  core.steps.prefetch(page.entries, ({ object }) => admitDeletion(core, served, object, options, silent));
  const entries = page.entries.map((entry) => deleteObject(core, served, entry, options, context).entry);
  request.warnings.push(...deletionWarnings(served, options));
  return pageReply(served, { ...page, entries }, format);
}

function deleteOptionsOf(request: ApiRequest): DeleteOptions {
  const { info, headers, body } = request;
  const value = body.length === 0 ? undefined : decodeValue(body, headers['content-type'], 'DeleteOptions');
  return readDeleteOptions(value, info.query);
}

function deletedStatus(served: ServedResource, { object }: StoreEntry): JsonObject {
  const { group, plural } = served.info;
  const details = {
    name: object.metadata.name ?? '',
    ...(group === '' ? {} : { group }),
    kind: plural,
    uid: object.metadata.uid ?? '',
  };
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', details };
}
