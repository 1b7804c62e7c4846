import { expect, it } from 'vitest';
import { builtinResources, builtinSchema } from '../schema/bundle.ts';
import type { JsonValue, SchemaNode } from '../schema/schema-node.ts';
import type { JsonObject } from '../store/kube-object.ts';
import { decodeProtobuf } from './decode-protobuf.ts';
import { encodeProtobuf } from './encode-protobuf.ts';
import { bodyOf } from '../../test/fixtures/protobuf-message.ts';

const texts: Readonly<Record<string, string>> = {
  byte: 'dg==',
  quantity: '100m',
  'date-time': '2001-09-09T01:46:40Z',
  'date-time-micro': '2001-09-09T01:46:40.012345Z',
};

/** A value with all its fields, apart from a type within itself and the type of an object within another. */
function sample(node: SchemaNode, field: string, within: readonly string[] = []): JsonValue {
  switch (node.type) {
    case 'boolean':
      return true;
    case 'integer':
      return -7;
    case 'number':
      return 1.5;
    case 'string':
      return texts[node.format ?? ''] ?? `a ${field}`;
    case 'array':
      return node.items === undefined ? [] : [sample(node.items, field, within)];
    case 'object':
      return node.additionalProperties === undefined
        ? sampleObject(node, within)
        : { key: sample(node.additionalProperties, field, within) };
    case 'any':
      return node.intOrString ? '50%' : { type: 'string' };
  }
}

function sampleObject({ typeName = '', properties = new Map() }: SchemaNode, within: readonly string[]): JsonObject {
  if (within.includes(typeName)) return {};
  const types = [...within, typeName];
  const isObject = properties.has('metadata');
  const fields = [...properties].filter(([name]) => !isObject || (name !== 'apiVersion' && name !== 'kind'));
  return Object.fromEntries(fields.map(([name, node]) => [name, sample(node, name, types)]));
}

const kinds = builtinResources().map(({ group, version, kind }) => ({
  apiVersion: group === '' ? version : `${group}/${version}`,
  kind,
  schema: builtinSchema(group, version, kind) as SchemaNode,
}));

it.each(kinds)('round-trips every field: $apiVersion $kind', ({ apiVersion, kind, schema }) => {
  const object = { ...(sample(schema, kind) as JsonObject), apiVersion, kind };
  expect(decodeProtobuf(encodeProtobuf(object))).toEqual(object);
});

it('round-trips the union types of JSONSchemaProps', () => {
  const openAPIV3Schema = {
    default: { a: 1 },
    enum: ['x', 1],
    items: [{ type: 'string' }, {}],
    properties: { list: { items: { type: 'string' }, additionalProperties: { type: 'integer' } } },
    additionalProperties: true,
    additionalItems: false,
    dependencies: { a: ['b', 'c'], d: { type: 'string' } },
  };
  const object = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    spec: { versions: [{ name: 'v1', schema: { openAPIV3Schema } }] },
  };
  expect(decodeProtobuf(encodeProtobuf(object))).toEqual(object);
});

it('writes lists, whose items have no type of their own', () => {
  const items = [{ metadata: { name: 'a', creationTimestamp: null }, data: { k: 'v' } }, { metadata: { name: 'b' } }];
  const list = { apiVersion: 'v1', kind: 'ConfigMapList', metadata: { resourceVersion: '7' }, items };
  const message = { 1: { 2: '7' }, 2: [{ 1: { 1: 'a' }, 2: { 1: 'k', 2: 'v' } }, { 1: { 1: 'b' } }] };
  expect(encodeProtobuf(list)).toEqual(bodyOf('v1', 'ConfigMapList', message));
});

it('throws for a custom resource', () => {
  const boat = { apiVersion: 'example.com/v1', kind: 'Boat', metadata: { name: 'a' } };
  expect(() => encodeProtobuf(boat)).toThrow('no message for kind "Boat" of version "example.com/v1"');
});
