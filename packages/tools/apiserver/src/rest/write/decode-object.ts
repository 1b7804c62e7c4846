/** Decodes a request body to an object of the kind that the path names. */
import { decodeBody, type DecodeResult, mediaType, protobufType } from '../../codec/decode-body.ts';
import type { JsonValue } from '../../schema/schema-node.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import { objectAt, textAt } from '../../store/read-member.ts';
import type { ApiRequest } from '../reply/api-reply.ts';
import { badRequest, invalid, StatusError } from '../reply/status-error.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { conformToSchema, type ShapeOptions } from './conform-to-schema.ts';
import type { WriteOptions } from './write-options.ts';

const accepted = 'application/json, application/yaml, application/vnd.kubernetes.protobuf';

/** @throws StatusError 415 or 400 in the wording of Kubernetes' decoder. */
export function decodeObject(
  served: ServedResource,
  body: Buffer,
  contentType: string | undefined,
  options: WriteOptions,
  warnings?: string[],
): KubeObject {
  if (served.custom !== undefined && mediaType(contentType) === protobufType) throw unsupportedMediaType();
  const decoded = decodeBody(body, contentType);
  if (!decoded.ok) throw undecodable(decoded, served.info.kind, body);
  return shapeObject(served, decoded.value, decoded.text, options, warnings);
}

/** The body as a bare value, for the kinds of subresources and options. */
export function decodeValue(body: Buffer, contentType: string | undefined, kind: string): JsonValue {
  const decoded = decodeBody(body, contentType);
  if (!decoded.ok) throw undecodable(decoded, kind, body);
  return decoded.value;
}

/**
 * The body of a request to a subresource, which names the object that it is about.
 * @throws StatusError 400 when the path names a different one.
 */
export function decodeNamed({ info, headers, body }: ApiRequest, kind: string): JsonObject {
  const decoded = decodeValue(body, headers['content-type'], kind);
  const value = isJsonObject(decoded) ? decoded : {};
  if (textAt(objectAt(value, 'metadata'), 'name') !== (info.name ?? '')) {
    throw badRequest(`name in URL does not match name in ${kind} object`);
  }
  return value;
}

/** Gives a decoded value the kind of the resource, prunes and defaults it. */
export function shapeObject(
  served: ServedResource,
  value: JsonValue,
  text: string | undefined,
  options: ShapeOptions,
  warnings?: string[],
): KubeObject {
  const given = value ?? {};
  if (!isJsonObject(given)) {
    const problem = `json: cannot unmarshal ${goType(given)} into Go value of type struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }`;
    throw unrecognized(served.info.kind, `${noKind}: ${problem}`, Buffer.from(text ?? JSON.stringify(value)));
  }
  const decoded = conformToSchema(served, withKind(served, given, text), text, options);
  warnings?.push(...decoded.warnings);
  return decoded.object;
}

function withKind(served: ServedResource, value: JsonObject, text: string | undefined): KubeObject {
  const { apiVersion: _a, kind: _k, metadata: given, ...rest } = value;
  const metadata = isJsonObject(given) ? given : {};
  const { groupVersion: apiVersion, info, custom } = served;
  const { kind } = info;
  if (custom === undefined) {
    checkBuiltinKind(served, value);
    return { kind, apiVersion, metadata, ...rest };
  }
  checkCustomKind(served, value, text);
  return { apiVersion, kind, metadata, ...rest };
}

/** Absent apiVersion and kind follow from the path; others must agree with it. */
function checkBuiltinKind({ info, groupVersion }: ServedResource, value: JsonObject): void {
  const apiVersion = textAt(value, 'apiVersion') || groupVersion;
  const kind = textAt(value, 'kind') || info.kind;
  if (kind === info.kind && apiVersion === groupVersion) return;
  const version = apiVersion.slice(apiVersion.indexOf('/') + 1);
  const reason =
    kind === info.kind
      ? `no kind "${kind}" is registered for version "${apiVersion}" in scheme "pkg/runtime/scheme.go:111"`
      : `converting (${version}.${kind}) to (${info.group.split('.', 1)[0] || 'core'}.${info.kind}): unknown conversion`;
  throw badRequest(`${kind} in version "${version}" cannot be handled as a ${info.kind}: ${reason}`);
}

/** Custom resources have to name both. */
function checkCustomKind({ info, groupVersion }: ServedResource, value: JsonObject, text: string | undefined): void {
  const kind = textAt(value, 'kind');
  if (kind === '') {
    const body = text ?? JSON.stringify(value);
    throw unrecognized(info.kind, `Object 'Kind' is missing in '${body}'`, Buffer.from(body));
  }
  const apiVersion = textAt(value, 'apiVersion');
  if (apiVersion !== groupVersion) {
    throw badRequest(
      `the API version in the data (${apiVersion}) does not match the expected API version (${groupVersion})`,
    );
  }
  if (kind === info.kind) return;
  const error = { path: 'kind', type: 'FieldValueInvalid', value: kind, detail: `must be ${info.kind}` } as const;
  throw invalid({ group: info.group, kind }, textAt(objectAt(value, 'metadata'), 'name'), [error]);
}

const noKind = "couldn't get version/kind; json parse error";

function undecodable(decoded: DecodeResult & { ok: false }, kind: string, body: Buffer): StatusError {
  if (decoded.problem === 'media-type') return unsupportedMediaType();
  if (decoded.message.startsWith('error converting YAML')) return badRequest(decoded.message);
  return unrecognized(kind, decoded.problem === 'protobuf' ? decoded.message : `${noKind}: ${decoded.message}`, body);
}

const quotedBytes = 30;

/** A body that starts with `{` is quoted as text, others in hexadecimal. */
function unrecognized(kind: string, problem: string, body: Buffer): StatusError {
  const start = body.toString(body[0] === 0x7b ? 'utf8' : 'hex', 0, quotedBytes);
  const quote = body.length > quotedBytes ? `${start} ...` : start || '<empty>';
  return badRequest(`the object provided is unrecognized (must be of type ${kind}): ${problem} (${quote})`);
}

function unsupportedMediaType(): StatusError {
  return new StatusError(
    415,
    'UnsupportedMediaType',
    `the body of the request was in an unknown format - accepted media types include: ${accepted}`,
  );
}

function goType(value: JsonValue): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}
