/** Bodies of subresources as objects of a built-in kind that is never stored itself, such as `Scale`. */
import { defaultBuiltin } from '../../schema/builtin/kind-defaults.ts';
import { builtinSchema } from '../../schema/bundle.ts';
import { decodeTyped } from '../../schema/decode-typed.ts';
import type { JsonValue, SchemaNode } from '../../schema/schema-node.ts';
import type { JsonObject } from '../../store/kube-object.ts';
import { badRequest } from '../reply/status-error.ts';

/** The value with its defaults. @throws StatusError 400 for a field of the wrong type. */
export function readKind(value: JsonValue, group: string, kind: string): JsonObject {
  const decoded = decodeTyped(value, builtinSchema(group, 'v1', kind) as SchemaNode);
  if (!decoded.ok) throw badRequest(`${kind} in version "v1" cannot be handled as a ${kind}: ${decoded.message}`);
  return defaultBuiltin(decoded.value, group, kind);
}
