/** One object, or its status. */
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { entryReply, type ReplyFormat } from '../reply/encode-reply.ts';
import { tooLargeRevision } from '../reply/status-error.ts';
import { existing, type ServedResource } from '../resource/served-resource.ts';
import { parseRevision } from './list-options.ts';

export function handleGet(core: ApiCore, served: ServedResource, { info }: ApiRequest, format: ReplyFormat): BodyReply {
  const revision = parseRevision(info.query.get('resourceVersion') ?? '', false);
  if (revision > core.store.revision) throw tooLargeRevision(revision, core.store.revision);
  return entryReply(200, served, existing(served, info.namespace, info.name ?? ''), format);
}
