/** `.patch()` of a builder. A patch may add fields that this package does not know. */
import { BuilderError } from '../builder-error.ts';
import { isObject } from '../is-object.ts';
import { plainCopy } from '../plain-copy.ts';
import { applyJsonPatch, type JsonPatchResult, type PatchOperation } from './json-patch.ts';
import type { JsonValue } from './merge-node.ts';

/** One operation. `path` and `from` are JSON Pointers: `/spec/template/spec/containers/0/image`. */
export type JsonPatchOperation =
  | { readonly op: 'add' | 'replace' | 'test'; readonly path: string; readonly value: unknown }
  | { readonly op: 'remove'; readonly path: string }
  | { readonly op: 'move' | 'copy'; readonly path: string; readonly from: string };

/**
 * Returns the patched draft, which shares nothing with the operations.
 * @throws BuilderError with code `PATCH`, which names the operation that does not apply.
 */
export function patchDraft(draft: unknown, operations: readonly JsonPatchOperation[]): unknown {
  let value = draft as JsonValue;
  for (const [index, operation] of operations.entries()) {
    const result = applyOne(value, operation as PatchOperation);
    if (!result.ok) {
      const { op, path } = (operation ?? {}) as Partial<JsonPatchOperation>;
      const message = `operation ${index} (${op} ${path}): ${result.message}`;
      throw new BuilderError('JSON patch', [{ code: 'PATCH', path: path ?? '', message }]);
    }
    value = result.value;
  }
  return plainCopy(value);
}

/** In Kubernetes, `replace` also adds a missing field. Here it fails, as in RFC 6902, so that a misspelt path is reported. */
function applyOne(value: JsonValue, operation: PatchOperation): JsonPatchResult {
  if (!isObject(operation)) return { ok: false, operation: 0, message: 'must be an object with op and path' };
  const { op, path } = operation;
  const isMissing = op === 'replace' && !applyJsonPatch(value, [{ op: 'move', from: path, path }]).ok;
  if (isMissing) return { ok: false, operation: 0, message: 'there is nothing to replace' };
  return applyJsonPatch(value, [operation]);
}
