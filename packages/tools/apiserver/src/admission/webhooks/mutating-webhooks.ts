/** Calls mutating webhooks sequentially, ordered by name. Each receives the previous one's result. */
import { applyJsonPatch, type PatchOperation } from '@k8sop/builders/internal/schema';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { decodeJson } from '../../codec/decode-body.ts';
import type { ApiCore } from '../../rest/api-core.ts';
import { internalFailure } from '../../rest/reply/status-error.ts';
import { inServedVersion, inStorageVersion, type ServedResource } from '../../rest/resource/served-resource.ts';
import { withDefaults } from '../../rest/write/conform-to-schema.ts';
import { builtinSchema } from '../../schema/bundle.ts';
import { decodeTyped } from '../../schema/decode-typed.ts';
import { textAt } from '../../store/read-member.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import type { AdmissionRequest } from '../match/admission-request.ts';
import { inVersion } from '../match/request-values.ts';
import type { Reinvocation } from '../reinvocation.ts';
import { invokeWebhook, versionFor, webhooksOf } from './invoke-webhook.ts';

/**
 * Returns the mutated object; a DELETE has none.
 * @throws StatusError when a webhook denies the request, can't be called, or returns a patch that doesn't apply.
 */
export function runMutatingWebhooks<Request extends AdmissionRequest>(
  core: ApiCore,
  request: Request,
  reinvocation: Reinvocation,
  warnings: string[] | undefined,
): Request['object'] {
  let { object } = request;
  for (const webhook of webhooksOf(core, 'mutating')) {
    const current = { ...request, object };
    const matched = versionFor(core, current, webhook);
    if (matched === undefined || !reinvocation.mayInvoke(webhook.id)) continue;
    const response = invokeWebhook(core, current, webhook, matched, warnings);
    const patch = textAt(response ?? {}, 'patch');
    const next = patch === '' ? object : patched(current, matched, patch, webhook.name);
    const changed = !sameJson(next, object);
    reinvocation.invoked(webhook.id, { changed, policy: webhook.settings['reinvocationPolicy'] });
    if (changed) object = next;
  }
  return object;
}

/** Subresources whose requests carry a kind other than the resource's. */
const ownKinds = new Set(['binding', 'eviction', 'token', 'scale']);

/** The object with the patch of a response, pruned and defaulted as if a client had sent it. */
function patched(request: AdmissionRequest, matched: ServedResource, patch: string, webhook: string): KubeObject {
  const { served } = request;
  const object = inVersion(request, request.object, matched);
  if (object === undefined) {
    const detail = 'attempted to modify the object, which is not supported for this operation';
    throw internalFailure(`admission webhook ${JSON.stringify(webhook)} ${detail}`);
  }
  const operations = decodeJson(Buffer.from(patch, 'base64'));
  if (!operations.ok) throw internalFailure(operations.message);
  if (!Array.isArray(operations.value)) {
    throw internalFailure('json: cannot unmarshal object into Go value of type jsonpatch.Patch');
  }
  const result = applyJsonPatch(object, operations.value as unknown as PatchOperation[]);
  if (!result.ok) throw internalFailure(result.message);
  const value = isJsonObject(result.value) ? result.value : {};
  if (ownKinds.has(request.subresource ?? '')) return readPart(request, value);
  const decoded = matched.rules?.decode(value);
  if (decoded === undefined) return value as KubeObject;
  if (!decoded.ok) throw internalFailure(decoded.message);
  const whole = withDefaults(matched, decoded.value);
  return matched === served ? whole : inServedVersion(served, inStorageVersion(matched, whole));
}

function readPart({ served: { info }, subresource }: AdmissionRequest, value: JsonObject): KubeObject {
  const part = info.subresources.find(({ name }) => name === subresource);
  const schema = part && builtinSchema(part.group ?? info.group, part.version ?? info.version, part.kind);
  const decoded = schema && decodeTyped(value, schema);
  if (decoded?.ok === false) throw internalFailure(decoded.message);
  return (decoded?.value ?? value) as KubeObject;
}
