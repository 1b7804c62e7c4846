/** The static type of a whole object, out of the type tree of its kind. What the tree leaves open is dynamic. */
import type { SchemaNode } from '../schema/schema-node.ts';
import { celName } from './cel-name.ts';
import { boolType, type CelType, dynType, intType } from './cel-type.ts';

const known = new WeakMap<SchemaNode, CelType>();

/** @param name The type's name in messages. */
export function nodeType(node: SchemaNode, name: string): CelType {
  let type = known.get(node);
  if (type === undefined) known.set(node, (type = typeOf(node, name, new Set())));
  return type;
}

/** `above` holds the types that this one is part of: within themselves, they are dynamic. */
function typeOf(node: SchemaNode, name: string, above: ReadonlySet<string>): CelType {
  if (node.intOrString || node.preserveUnknownFields || (node.embeddedResource && above.size > 0)) return dynType;
  switch (node.type) {
    case 'object':
      return objectType(node, name, above);
    case 'array':
      return node.items === undefined ? dynType : { kind: 'list', item: typeOf(node.items, `${name}.@idx`, above) };
    case 'string':
      return textType(node.format);
    case 'integer':
      return intType;
    case 'number':
      return { kind: 'double' };
    case 'boolean':
      return boolType;
    case 'any':
      return dynType;
  }
}

function objectType(node: SchemaNode, name: string, above: ReadonlySet<string>): CelType {
  const { properties, additionalProperties, typeName = name } = node;
  if (additionalProperties !== undefined) {
    return { kind: 'map', key: { kind: 'string' }, value: typeOf(additionalProperties, `${name}.@elem`, above) };
  }
  if (properties === undefined || properties.size === 0 || above.has(typeName)) return dynType;
  const inside = new Set([...above, typeName]);
  const fields = new Map<string, CelType>();
  for (const [property, child] of properties) {
    const field = celName(property);
    if (field !== undefined) fields.set(field, typeOf(child, `${name}.${property}`, inside));
  }
  return { kind: 'object', name, fields };
}

function textType(format: string | undefined): CelType {
  if (format === 'byte') return { kind: 'bytes' };
  if (format === 'date-time' || format === 'date-time-micro') return { kind: 'timestamp' };
  return format === 'quantity' || format === 'int-or-string' ? dynType : { kind: 'string' };
}
