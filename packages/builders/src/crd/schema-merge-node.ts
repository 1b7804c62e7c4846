/** The schema of a custom resource decides where `.merge()` keeps a key such as `$ref`. */
import { type MergeNode, mergeNode } from '../edit/merge-node.ts';
import type { StructuralSchema } from './schema/structural-schema.ts';

const anything: StructuralSchema = { 'x-kubernetes-preserve-unknown-fields': true };

/** Merges as `node` does, and can store the keys that `schema` can. The default node merges maps, and replaces lists. */
export function schemaMergeNode(schema: StructuralSchema | undefined, node: MergeNode = mergeNode('r')): MergeNode {
  if (schema === undefined) return node;
  return {
    ...node,
    canStore: (name) => memberOf(schema, name) !== undefined,
    properties: {
      get: (name) => schemaMergeNode(memberOf(schema, name), node.properties?.get(name) ?? node.additionalProperties),
    },
    get items() {
      return schemaMergeNode(schema.items ?? undeclaredIn(schema), node.items);
    },
  };
}

function memberOf(schema: StructuralSchema, name: string): StructuralSchema | undefined {
  const { properties = {}, additionalProperties } = schema;
  if (Object.hasOwn(properties, name)) return properties[name];
  return additionalProperties ?? undeclaredIn(schema);
}

function undeclaredIn(schema: StructuralSchema): StructuralSchema | undefined {
  return schema['x-kubernetes-preserve-unknown-fields'] ? anything : undefined;
}
