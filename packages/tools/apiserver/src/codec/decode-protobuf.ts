/**
 * Decodes objects of built-in kinds from protobuf, as kubectl, Helm and Go clients send them.
 *
 * Zero values stay, because Go writes them whether or not they were given; the schema drops them later. Source: the
 * messages of k8s.io/api, and `runtime.Unknown`, which wraps each of them.
 */
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { builtinSchema, definitionSchema } from '../schema/bundle.ts';
import { type MessageFields, messageFields } from '../schema/message-fields.ts';
import type { JsonValue, SchemaNode } from '../schema/schema-node.ts';
import type { JsonObject } from '../store/kube-object.ts';
import { setMember } from '../store/set-member.ts';
import { maxNesting } from './nesting.ts';

export const messagePrefix: Buffer = Buffer.from('k8s\0');

/** @throws Error when the body is not such an object. */
export function decodeProtobuf(body: Buffer): JsonObject {
  if (!body.subarray(0, messagePrefix.length).equals(messagePrefix)) {
    throw new Error('provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]');
  }
  const [, type, object] = read(body.subarray(messagePrefix.length));
  const [apiVersion = '', kind = ''] = read(bytes(type)).slice(1).map(text);
  const schema = messageSchema(apiVersion, kind);
  if (schema === undefined) throw new Error(`no kind "${kind}" is registered for version "${apiVersion}"`);
  return { kind, apiVersion, ...struct(bytes(object), schema, 0) };
}

export function messageSchema(apiVersion: string, kind: string): SchemaNode | undefined {
  if (kind === 'DeleteOptions' || kind === 'Status') return definitionSchema(`meta.${kind}`); // of any group
  const slash = apiVersion.indexOf('/');
  return builtinSchema(apiVersion.slice(0, Math.max(slash, 0)), apiVersion.slice(slash + 1), kind);
}

/** A field as it was sent: a number, or the bytes of a string or of a message. */
type Wire = number | Uint8Array;

function struct(message: Uint8Array, node: SchemaNode, depth: number): JsonObject {
  if (depth > maxNesting) throw new Error('exceeded max depth');
  const object: JsonObject = {};
  readInto(object, message, node, messageFields(node.typeName ?? ''), depth);
  return object;
}

function readInto(
  object: JsonObject,
  message: Uint8Array,
  node: SchemaNode,
  fields: MessageFields,
  depth: number,
): void {
  for (const [number, wire] of entries(message)) {
    const field = fields[number - 1];
    if (field === undefined) continue; // a field of a newer version
    if (typeof field !== 'string') {
      readInto(object, bytes(wire), node, field, depth);
      continue;
    }
    const property = node.properties?.get(field);
    if (property?.type === 'array') {
      const items = (object[field] ??= []) as JsonValue[];
      items.push(valueOf(wire, property.items ?? property, field, depth));
    } else if (property?.additionalProperties !== undefined) {
      const members = (object[field] ??= {}) as JsonObject;
      const [, key, member] = read(bytes(wire));
      setMember(members, text(key), valueOf(member, property.additionalProperties, field, depth));
    } else if (property !== undefined) {
      object[field] = valueOf(wire, property, field, depth);
    }
  }
}

function valueOf(wire: Wire | undefined, node: SchemaNode, field: string, depth: number): JsonValue {
  switch (node.type) {
    case 'boolean':
      return numeric(wire) !== 0;
    case 'integer':
    case 'number':
      return numeric(wire);
    case 'string':
      return textOf(wire, node.format);
    case 'object':
      return struct(bytes(wire), node, depth + 1);
    case 'array': // a list that is a map value is wrapped in its own message
      return entries(bytes(wire)).map(([, item]) => text(item));
    case 'any':
      return node.intOrString ? intOrString(bytes(wire)) : free(bytes(wire), field, depth);
  }
}

function textOf(wire: Wire | undefined, format: string | undefined): JsonValue {
  if (format === 'byte') return Buffer.from(bytes(wire)).toString('base64');
  if (format === 'quantity') return text(read(bytes(wire))[1]);
  if (format === 'date-time') return time(bytes(wire), 0);
  return format === 'date-time-micro' ? time(bytes(wire), 6) : text(wire);
}

/** An empty message is the zero time, which is `null`. */
function time(message: Uint8Array, digits: number): string | null {
  if (message.length === 0) return null;
  const [, seconds, nanos] = read(message);
  const whole = new Date(numeric(seconds) * 1000).toISOString().slice(0, 19);
  const fraction = digits === 0 ? '' : `.${String(numeric(nanos)).padStart(9, '0').slice(0, digits)}`;
  return `${whole}${fraction}Z`;
}

function intOrString(message: Uint8Array): JsonValue {
  const [, type, int, string] = read(message);
  return numeric(type) === 0 ? numeric(int) : text(string);
}

/** Decodes a field without a JSON type: mostly raw JSON bytes, and the union types of schemas. */
function free(message: Uint8Array, field: string, depth: number): JsonValue {
  const schema = (wire: Wire): JsonValue => struct(bytes(wire), schemaProps(), depth + 1);
  const [, first, second] = read(message);
  switch (field) {
    case 'items':
      return first === undefined ? entries(message).map(([, wire]) => schema(wire)) : schema(first);
    case 'additionalItems':
    case 'additionalProperties':
      return second === undefined ? numeric(first) !== 0 : schema(second);
    case 'dependencies':
      return first === undefined ? entries(message).map(([, wire]) => text(wire)) : schema(first);
    default:
      return first === undefined ? {} : (JSON.parse(text(first)) as JsonValue);
  }
}

function schemaProps(): SchemaNode {
  return definitionSchema('apiextensions.JSONSchemaProps') as SchemaNode;
}

/** The last value of each field, by its number. */
function read(message: Uint8Array): readonly (Wire | undefined)[] {
  const values: Wire[] = [];
  for (const [number, wire] of entries(message)) if (number <= 4) values[number] = wire;
  return values;
}

function entries(message: Uint8Array): (readonly [number: number, wire: Wire])[] {
  const reader = new BinaryReader(message);
  const found: (readonly [number, Wire])[] = [];
  while (reader.pos < reader.len) {
    const [number, type] = reader.tag();
    if (type === WireType.Varint) found.push([number, Number(reader.int64())]);
    else if (type === WireType.Bit64) found.push([number, reader.double()]);
    else if (type === WireType.LengthDelimited) found.push([number, reader.bytes()]);
    else throw new Error(`field ${number} has the wire type ${type}`);
  }
  return found;
}

function bytes(wire: Wire | undefined): Uint8Array {
  if (typeof wire === 'number') throw new Error(`expected a string or a message, got the number ${wire}`);
  return wire ?? new Uint8Array();
}

function numeric(wire: Wire | undefined): number {
  if (typeof wire === 'object') throw new Error('expected a number, got a string or a message');
  return wire ?? 0;
}

function text(wire: Wire | undefined): string {
  return Buffer.from(bytes(wire)).toString('utf8');
}
