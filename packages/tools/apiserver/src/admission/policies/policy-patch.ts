/** Applies one mutation of a policy: an apply configuration or a JSON patch. */
import { applyJsonPatch, type PatchOperation } from '@k8sop/builders/internal/schema';
import { CelError } from '../../cel/cel-error.ts';
import { CelStruct, type CelValue, isCelList } from '../../cel/cel-value.ts';
import { toJson } from '../../cel/to-json.ts';
import type { ServedResource } from '../../rest/resource/served-resource.ts';
import type { JsonValue, SchemaNode } from '../../schema/schema-node.ts';
import { merge } from '../../ssa/merge.ts';
import { asList, asMap, fieldType } from '../../ssa/type-view.ts';
import { describeTypeErrors } from '../../ssa/validate-applied.ts';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';

/** @throws CelError when the configuration can't be merged into the object. */
export function applyConfiguration(
  object: JsonObject,
  evaluated: CelValue,
  { schema }: Pick<ServedResource, 'schema'>,
): JsonObject {
  const applied = toJson(evaluated);
  if (!isJsonObject(applied) || schema === undefined) throw new CelError('invalid return type');
  const problem = describeTypeErrors(applied, schema);
  if (problem !== undefined) {
    throw new CelError(`error applying patch: failed to convert patch object to typed object: ${problem}`);
  }
  const atomic = atomicsIn(applied, schema, '');
  if (atomic.length > 0) {
    const detail = `may not mutate atomic arrays, maps or structs: ${atomic.join(', ')}`;
    throw new CelError(`error applying patch: invalid ApplyConfiguration: ${detail}`);
  }
  return merge(object, applied, schema) as JsonObject;
}

/** The paths of atomic lists, maps and structs, which an apply configuration would replace as a whole. */
function atomicsIn(value: JsonValue, node: SchemaNode, path: string): string[] {
  const [map, list] = [asMap(value), asList(value)];
  const isAtomic = map === undefined ? list !== undefined && node.listType === 'atomic' : node.mapType === 'atomic';
  const found = isAtomic ? [path] : [];
  for (const [name, member] of Object.entries(map ?? {})) {
    const type = fieldType(node, name);
    if (type !== undefined) found.push(...atomicsIn(member, type, `${path}.${name}`));
  }
  for (const [index, item] of (list ?? []).entries()) {
    if (node.items !== undefined) found.push(...atomicsIn(item, node.items, `${path}[${index}]`));
  }
  return found;
}

/** A patch whose test fails changes nothing. @throws CelError when the patch doesn't fit the object. */
export function applyPatchOperations(object: JsonObject, evaluated: CelValue): JsonObject {
  if (evaluated === null || !isCelList(evaluated))
    throw new CelError('type mismatch: the expression should evaluate to array');
  const operations = evaluated.map(operationOf);
  const result = applyJsonPatch(object, operations);
  if (!result.ok && operations[result.operation]?.op === 'test') return object;
  if (!result.ok) throw new CelError(`JSON Patch: ${result.message}`);
  if (!isJsonObject(result.value)) throw new CelError('JSON Patch: the result is not an object');
  return result.value;
}

function operationOf(value: CelValue): PatchOperation {
  if (!(value instanceof CelStruct))
    throw new CelError('type mismatch: the expression should evaluate to array of JSONPatch');
  const text = (name: string): string => {
    const member = value.fields.get(name);
    return typeof member === 'string' ? member : '';
  };
  const given = value.fields.get('value');
  return {
    op: text('op'),
    path: text('path'),
    ...(text('from') !== '' && { from: text('from') }),
    ...(given !== undefined && { value: toJson(given) }),
  };
}
