/** `/scale`: replicas of a workload or custom resource behind one shape. */
import { mediaType } from '../../codec/decode-body.ts';
import { replicasIn, withReplicas } from '../../projection/scale.ts';
import { kindErrors } from '../../schema/builtin/kind-rules.ts';
import { builtinSchema } from '../../schema/bundle.ts';
import type { SchemaNode } from '../../schema/schema-node.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt, textAt } from '../../store/read-member.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { type ReplyFormat, valueReply } from '../reply/encode-reply.ts';
import { badRequest, internalFailure, invalid, StatusError } from '../reply/status-error.ts';
import { scalePaths, scaleView } from '../resource/scale-view.ts';
import { existing, inServedVersion, type ServedResource } from '../resource/served-resource.ts';
import { applyMedia, applyRequest, checkConfiguration } from '../write/apply-handler.ts';
import { decodeValue } from '../write/decode-object.ts';
import { checkPatchMedia, readPatch } from '../write/read-patch.ts';
import { replaceObject } from '../write/update-object.ts';
import { contextOf } from '../write/write-context.ts';
import { readWriteOptions } from '../write/write-options.ts';
import { readKind } from './read-kind.ts';

/**
 * A placeholder for missing replicas while a patch is applied, as in Kubernetes. If it is left afterwards, none were
 * given.
 */
const unsetReplicas = -(2 ** 31);

export function handleScale(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { verb, namespace, name = '' } = request.info;
  const entry = verb === 'get' ? existing(served, namespace, name) : writeScale(core, served, request);
  const object = inServedVersion(served, entry.object);
  if (verb === 'get' && lacksReplicas(served, object)) throw missingReplicas(served);
  return valueReply(200, scaleView(served, object), format);
}

function writeScale(core: ApiCore, served: ServedResource, request: ApiRequest): StoreEntry {
  const { info, headers, body } = request;
  const media = mediaType(headers['content-type']);
  if (info.verb === 'patch') {
    if (media === applyMedia) return applyScale(core, served, request);
    checkPatchMedia(media, served.custom !== undefined);
  }
  const current = existing(served, info.namespace, info.name ?? '');
  const object = inServedVersion(served, current.object);
  const options = readWriteOptions(info.verb, info.query, headers['user-agent']);
  const view = scaleView(served, object);
  const shown = lacksReplicas(served, object) ? { ...view, spec: { replicas: unsetReplicas } } : view;
  const given =
    info.verb === 'update'
      ? decodeValue(body, headers['content-type'], 'Scale')
      : readPatch(media, body, scaleSchema())(shown);
  const wanted = readKind(given, 'autoscaling', 'Scale');
  const replicas = Number(objectAt(wanted, 'spec')['replicas'] ?? 0);
  if (replicas === unsetReplicas) throw emptyReplicas(served);
  const errors = kindErrors(wanted, 'autoscaling', 'Scale');
  if (errors.length > 0) throw invalid({ group: 'autoscaling', kind: 'Scale' }, info.name ?? '', errors);
  const next = withReplicas(object, scalePaths(served), replicas);
  const asked: KubeObject = {
    ...next,
    metadata: { ...next.metadata, resourceVersion: preconditionOf(wanted, object) },
  };
  return replaceObject(core, served, current, asked, contextOf(request, options), 'precondition');
}

/**
 * Applies the replicas of a Scale as a configuration of the object itself, whose managers own them at the object's
 * path.
 * @throws StatusError 500 for custom resources: Kubernetes can't apply to their scale, only patch and update it.
 */
function applyScale(core: ApiCore, served: ServedResource, request: ApiRequest): StoreEntry {
  const { namespace, name: asked = '' } = request.info;
  return applyRequest(core, served, request, (scale) => {
    checkConfiguration(scale, { apiVersion: 'autoscaling/v1', kind: 'Scale', schema: scaleSchema() });
    if (served.custom !== undefined) {
      existing(served, namespace, asked);
      const subject = `${textAt(objectAt(scale, 'metadata'), 'namespace')}/${asked}; autoscaling/v1, Kind=Scale`;
      const reason = 'request to convert CR to an invalid group/version: autoscaling/v1';
      throw new StatusError(500, undefined, `failed to convert new object (${subject}) to proper version: ${reason}`);
    }
    const { name, uid, resourceVersion } = objectAt(scale, 'metadata');
    const given = Object.entries({ name, uid, resourceVersion }).filter(([, value]) => value !== undefined);
    const metadata = Object.fromEntries(given) as JsonObject;
    const configuration: KubeObject = { apiVersion: served.groupVersion, kind: served.info.kind, metadata };
    const { replicas } = objectAt(scale, 'spec');
    return typeof replicas === 'number' ? withReplicas(configuration, scalePaths(served), replicas) : configuration;
  }).entry;
}

function scaleSchema(): SchemaNode | undefined {
  return builtinSchema('autoscaling', 'v1', 'Scale');
}

/** Built-in kinds have a default; custom resources may have none. */
function lacksReplicas(served: ServedResource, object: KubeObject): boolean {
  return served.custom !== undefined && replicasIn(object, scalePaths(served)) === undefined;
}

function missingReplicas(served: ServedResource): StatusError {
  return internalFailure(`the spec replicas field "${scalePaths(served).specReplicasPath}" does not exist`);
}

function emptyReplicas(served: ServedResource): StatusError {
  return badRequest(`the spec replicas field "${scalePaths(served).specReplicasPath}" cannot be empty`);
}

/** An explicit version is a precondition; without one, the current version is used. */
function preconditionOf(scale: JsonObject, { metadata }: KubeObject): string {
  return textAt(objectAt(scale, 'metadata'), 'resourceVersion') || (metadata.resourceVersion ?? '');
}
