/** PATCH with `application/apply-patch+yaml`: server-side apply, which creates the object when it is missing. */
import { isUtf8 } from 'node:buffer';
import { decodeJson, decodeYaml } from '../../codec/decode-body.ts';
import type { SchemaNode } from '../../schema/schema-node.ts';
import { applyPatch, type ApplyResult, rejectionOf } from '../../ssa/apply-patch.ts';
import { keepTimes } from '../../ssa/keep-times.ts';
import { timestamp } from '../../store/clock.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { entryReply, type ReplyFormat } from '../reply/encode-reply.ts';
import {
  badRequest,
  conflict,
  differentName,
  notFound,
  uidConflict,
  staleObject,
  StatusError,
} from '../reply/status-error.ts';
import { inServedVersion, type ServedResource, storeKey } from '../resource/served-resource.ts';
import type { ShapeOptions } from './conform-to-schema.ts';
import { createObject } from './create-object.ts';
import { shapeObject } from './decode-object.ts';
import { createsOnUpdate } from './kind-rules.ts';
import { inRequestNamespace } from './object-metadata.ts';
import { versionViews } from './track-fields.ts';
import { commitUpdate, ignoresPatchedUid } from './update-object.ts';
import { contextOf } from './write-context.ts';
import { invalidOptions, readWriteOptions, type WriteOptions } from './write-options.ts';

export const applyMedia = 'application/apply-patch+yaml';

export function handleApply(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { status, entry } = applyRequest(core, served, request);
  return entryReply(status, served, entry, format);
}

export interface AppliedObject {
  readonly status: 200 | 201;
  readonly entry: StoreEntry;
}

/**
 * Applies the configuration in the body; `toObject` turns one of another kind, such as `Scale`, into one of the object.
 * @throws StatusError 400, 404, 409, 422, 500.
 */
export function applyRequest(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  toObject: (configuration: JsonObject) => JsonObject = (configuration) => configuration,
): AppliedObject {
  const { info, headers } = request;
  const options = readWriteOptions('patch', info.query, headers['user-agent']);
  if ((info.query.get('fieldManager') ?? '') === '') throw missingManager();
  const applied = toObject(decodeConfiguration(request.body));
  const name = info.name ?? '';
  const current = served.collection.get(storeKey(info.namespace, name));
  if (current === undefined && info.subresource !== undefined && !createsOnUpdate(served)) {
    throw notFound(served.info, name);
  }
  const live = current === undefined ? undefined : inServedVersion(served, current.object);
  const object = applyTo(core, served, request, applied, live, options);
  checkMetadata(served, info, applied, live);
  const shape: ShapeOptions = { fieldValidation: 'Ignore', isApplied: true };
  const shaped = shapeObject(served, object, undefined, shape);
  const { emptied } = shape;
  const context = { ...contextOf(request, options), fieldsTracked: true, emptied };
  if (current === undefined || live === undefined) {
    const { resourceVersion: _, ...metadata } = shaped.metadata;
    const created = { ...shaped, metadata: { ...metadata, name } };
    return { status: 201, entry: createObject(core, served, info.namespace, created, { ...context, creates: true }) };
  }
  const placed = inRequestNamespace(shaped, live.metadata.namespace);
  const next = emptied?.['metadata'] === undefined ? keepTimes(live, placed) : placed;
  return { status: 200, entry: commitUpdate(core, served, current, live, next, context) };
}

function missingManager(): Error {
  return invalidOptions('PatchOptions', [
    { path: 'fieldManager', type: 'FieldValueRequired', value: '', detail: 'is required for apply patch' },
  ]);
}

/** JSON is YAML, but parses a hundred times faster. */
function decodeConfiguration(body: Buffer): JsonObject {
  const json = isUtf8(body) ? decodeJson(body) : undefined;
  const decoded = json?.ok === true ? json : decodeYaml(body);
  if (!decoded.ok) throw badRequest(`error decoding YAML: ${decoded.message}`);
  if (!isJsonObject(decoded.value)) throw badRequest('error decoding YAML: the configuration is not an object');
  return decoded.value;
}

function applyTo(
  core: ApiCore,
  served: ServedResource,
  { info }: ApiRequest,
  applied: JsonObject,
  live: KubeObject | undefined,
  options: WriteOptions,
): KubeObject {
  const result = applyPatch({
    live,
    applied,
    manager: options.manager,
    force: info.query.get('force') === 'true',
    apiVersion: served.groupVersion,
    kind: served.info.kind,
    subresource: info.subresource ?? '',
    schema: served.schema,
    now: timestamp(core.clock.nowMs()),
    hasStatus: served.info.hasStatus,
    inVersion: versionViews(served, live),
    versions: served.custom?.siblings,
  });
  if (result.outcome === 'applied') return result.object;
  throw applyError(result);
}

/** @throws StatusError 400 or 500 when the configuration isn't of the kind that the endpoint accepts. */
export function checkConfiguration(
  applied: JsonObject,
  expected: { readonly apiVersion: string; readonly kind: string; readonly schema: SchemaNode | undefined },
): void {
  const rejection = rejectionOf({ applied, ...expected });
  if (rejection !== undefined) throw applyError(rejection);
}

function applyError(result: Exclude<ApplyResult, { outcome: 'applied' }>): StatusError {
  if (result.outcome === 'rejected') {
    return new StatusError(result.code, result.code === 400 ? 'BadRequest' : undefined, result.message);
  }
  const causes = result.conflicts.map(({ message, field }) => ({ reason: 'FieldManagerConflict', message, field }));
  return new StatusError(409, 'Conflict', result.message, { causes });
}

/** The name, uid and resourceVersion in a configuration are preconditions. */
function checkMetadata(
  served: ServedResource,
  { name = '', subresource }: ApiRequest['info'],
  applied: JsonObject,
  live: KubeObject | undefined,
): void {
  const metadata = isJsonObject(applied['metadata']) ? applied['metadata'] : {};
  const given = textOf(metadata['name']);
  if (given !== '' && given !== name) throw differentName(given, name);
  const uid = textOf(metadata['uid']);
  if (uid !== '' && uid !== live?.metadata.uid && !ignoresPatchedUid(served, subresource)) {
    if (live !== undefined) throw uidConflict(served.info, name, uid, live.metadata.uid);
    const detail = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    throw conflict(served.info, name, detail);
  }
  const revision = textOf(metadata['resourceVersion']);
  if (live !== undefined && revision !== '' && revision !== live.metadata.resourceVersion) {
    throw conflict(served.info, name, staleObject);
  }
}

function textOf(value: JsonObject[string] | undefined): string {
  return typeof value === 'string' ? value : '';
}
