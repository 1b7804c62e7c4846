/** JSON patch, merge patch and strategic merge patch as requests carry them: media type and body. Not here: apply. */
import { decodeJson } from '../../codec/decode-body.ts';
import { mergePatch } from '../../patch/merge-patch.ts';
import { applyJsonPatch, type PatchOperation, strategicMerge } from '@k8sop/builders/internal/schema';
import type { JsonValue, SchemaNode } from '../../schema/schema-node.ts';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import { badRequest, internalError, StatusError } from '../reply/status-error.ts';

export type Patch = (current: JsonObject) => JsonValue;

const jsonPatch = 'application/json-patch+json';
/** As in Kubernetes. */
const maxPatchOperations = 10_000;
const mergePatchType = 'application/merge-patch+json';
const strategicType = 'application/strategic-merge-patch+json';
const customMedia = `${jsonPatch}, ${mergePatchType}, application/apply-patch+yaml`;

/** @throws StatusError 415 for an unknown patch type, and for strategic merge patches of custom resources. */
export function checkPatchMedia(media: string, isCustom: boolean): void {
  if (media === jsonPatch || media === mergePatchType) return;
  if (media === strategicType) {
    if (!isCustom) return;
    throw new StatusError(
      415,
      'UnsupportedMediaType',
      `the body of the request was in an unknown format - accepted media types include: ${customMedia}`,
    );
  }
  throw new StatusError(415, 'UnsupportedMediaType', '415: Unsupported Media Type', {});
}

/**
 * Parses a body into a function that patches an object. `schema` is the object's, by which strategic merge patches find
 * list items.
 * @throws StatusError 400 or 413; the patch itself throws 400, 422 or 500 when it doesn't apply to the object.
 */
export function readPatch(media: string, body: Buffer, schema: SchemaNode | undefined): Patch {
  const decoded = decodeJson(body);
  if (!decoded.ok) throw badRequest(`error decoding patch: ${decoded.message}`);
  const { value } = decoded;
  if (media !== jsonPatch) return readObjectPatch(media, value, schema);
  if (!Array.isArray(value)) {
    const found = value === null ? 'null' : typeof value;
    throw badRequest(
      `error decoding patch: json: cannot unmarshal ${found} into Go value of type []handlers.jsonPatchOp`,
    );
  }
  if (value.length > maxPatchOperations) {
    throw new StatusError(
      413,
      'RequestEntityTooLarge',
      `The allowed maximum operations in a JSON patch is ${maxPatchOperations}, got ${value.length}`,
      {},
    );
  }
  return (current) => {
    const result = applyJsonPatch(current, value as unknown as PatchOperation[]);
    if (result.ok) return result.value;
    throw new StatusError(422, 'Invalid', 'the server rejected our request due to an error in our request', {});
  };
}

function readObjectPatch(media: string, patch: JsonValue, schema: SchemaNode | undefined): Patch {
  if (!isJsonObject(patch)) {
    const found = Array.isArray(patch) ? 'array' : patch === null ? 'null' : typeof patch;
    throw badRequest(
      `error decoding patch: json: cannot unmarshal ${found} into Go value of type map[string]interface {}`,
    );
  }
  if (media === mergePatchType) return (current) => mergePatch(current, patch);
  return (current) => {
    const result = strategicMerge(current, patch, schema);
    if (result.ok) return result.value;
    throw result.problem === 'format' ? badRequest(result.message) : internalError(result.message);
  };
}
