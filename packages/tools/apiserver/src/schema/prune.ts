/**
 * Pruning of custom resources: fields that the structural schema doesn't declare are removed and listed. Copies only
 * what changes.
 *
 * Not here: built-in kinds, whose unknown fields are dropped while they're decoded (`decode-typed.ts`).
 * @see https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#field-pruning
 */
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { setMember } from '../store/set-member.ts';
import { definitionSchema } from './bundle.ts';
import { plainNode } from './compile-definition.ts';
import { decodeTyped } from './decode-typed.ts';
import type { JsonValue, SchemaNode } from './schema-node.ts';

export interface Pruned {
  readonly value: JsonValue;
  /** Paths such as `spec.items[0].zap`, sorted. */
  readonly unknownFields: readonly string[];
}

/** `isResource`: the value is a whole object, whose apiVersion, kind and metadata are not pruned by the schema. */
export function prune(value: JsonValue, node: SchemaNode, isResource: boolean = false): Pruned {
  const unknown: string[] = [];
  const pruned = pruneValue(value, node, '', isResource, unknown);
  return { value: pruned, unknownFields: unknown.toSorted() };
}

function pruneValue(
  value: JsonValue,
  node: SchemaNode,
  path: string,
  isResource: boolean,
  unknown: string[],
): JsonValue {
  if (Array.isArray(value)) return pruneList(value, node, path, unknown);
  if (!isJsonObject(value)) return value;
  const own = isResource || node.embeddedResource;
  let out: JsonObject | undefined;
  for (const [key, member] of Object.entries(value)) {
    const at = path === '' ? key : `${path}.${key}`;
    let pruned: JsonValue | undefined = member;
    if (own && (key === 'apiVersion' || key === 'kind' || key === 'metadata')) {
      if (key === 'metadata' && !isResource) pruned = pruneEmbeddedMetadata(member, at, unknown);
    } else {
      const child = node.properties?.get(key) ?? node.additionalProperties;
      if (child !== undefined) pruned = pruneValue(member, child, at, false, unknown);
      else if (!node.preserveUnknownFields) pruned = undefined;
    }
    if (pruned === member) continue;
    out ??= { ...value };
    if (pruned === undefined) {
      unknown.push(at);
      delete out[key];
    } else setMember(out, key, pruned);
  }
  return out ?? value;
}

function pruneList(value: JsonValue[], node: SchemaNode, path: string, unknown: string[]): JsonValue {
  const items = node.items ?? (node.preserveUnknownFields ? undefined : plainNode);
  if (items === undefined) return value;
  let changed = false;
  const pruned = value.map((item, index) => {
    const next = pruneValue(item, items, `${path}[${index}]`, false, unknown);
    changed ||= next !== item;
    return next;
  });
  return changed ? pruned : value;
}

/**
 * Metadata of an embedded object keeps only the fields of ObjectMeta; metadata of a wrong type is left to validation.
 */
function pruneEmbeddedMetadata(value: JsonValue, path: string, unknown: string[]): JsonValue {
  const schema = definitionSchema('meta.ObjectMeta');
  if (schema === undefined) return value;
  const decoded = decodeTyped(value, schema, path);
  if (!decoded.ok) return value;
  unknown.push(...decoded.unknownFields);
  return decoded.value;
}
