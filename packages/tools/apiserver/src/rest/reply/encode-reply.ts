/** Encodes objects, lists and Status responses in the negotiated representation. */
import { encodeProtobuf } from '../../codec/encode-protobuf.ts';
import { encodeYaml } from '../../codec/encode-yaml.ts';
import { partialObject } from '../../projection/partial-object.ts';
import type { JsonValue } from '../../schema/schema-node.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import { entryJson, inServedVersion, type ServedResource } from '../resource/served-resource.ts';
import type { BodyReply } from './api-reply.ts';
import { plainJson, type Representation } from './negotiation.ts';
import type { StatusError } from './status-error.ts';
import { tableOf, type TableRequest } from './table-view.ts';

export interface ReplyFormat {
  readonly representation: Representation;
  /** The options for a Table response. */
  readonly table: TableRequest;
}

export const plainFormat: ReplyFormat = {
  representation: plainJson,
  table: { nowMs: 0, includeObject: 'Metadata' },
};

export function valueReply(status: number, value: JsonValue, format: ReplyFormat): BodyReply {
  const { representation } = format;
  const body = encode(value, representation.format);
  return { type: 'body', status, contentType: representation.contentType, body };
}

function encode(value: JsonValue, format: Representation['format']): string | Buffer {
  switch (format) {
    case 'json':
      return JSON.stringify(value);
    case 'yaml':
      return encodeYaml(value);
    case 'protobuf':
      return encodeProtobuf(value as JsonObject);
  }
}

/** The response to a POST that creates no object. */
export function successReply(format: ReplyFormat): BodyReply {
  return valueReply(201, { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 }, format);
}

/** One object; the plain JSON form comes from the entry's cache. */
export function entryReply(status: number, served: ServedResource, entry: StoreEntry, format: ReplyFormat): BodyReply {
  if (format.representation === plainJson) {
    return { type: 'body', status, contentType: 'application/json', body: entryJson(served, entry) };
  }
  return valueReply(status, project(served, inServedVersion(served, entry.object), format), format);
}

function project(served: ServedResource, object: KubeObject, { representation, table }: ReplyFormat): JsonValue {
  switch (representation.as) {
    case 'PartialObjectMetadata':
      return partialObject(object);
    case 'Table':
      return tableOf(served, [object], { resourceVersion: object.metadata.resourceVersion ?? '' }, table);
    case 'object':
      return object;
  }
}

export function statusReply(error: StatusError, format: ReplyFormat): BodyReply {
  const reply = valueReply(error.code, error.toStatus(), format);
  const retryAfter = error.details?.retryAfterSeconds;
  const headers: [string, string][] = [];
  if (retryAfter !== undefined) headers.push(['retry-after', String(retryAfter)]);
  if (error.code === 403 && error.message.includes('cannot ')) headers.push(['x-content-type-options', 'nosniff']);
  return { ...reply, headers };
}
