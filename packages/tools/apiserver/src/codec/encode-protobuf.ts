/**
 * Encodes objects of built-in kinds, their lists and Status responses in protobuf: the inverse of `decode-protobuf.ts`.
 *
 * Fields that JSON leaves out are left out here, too: Go reads them as zero values.
 */
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { definitionSchema } from '../schema/bundle.ts';
import { type MessageFields, messageFields } from '../schema/message-fields.ts';
import type { JsonValue, SchemaNode } from '../schema/schema-node.ts';
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { textAt } from '../store/read-member.ts';
import { messagePrefix, messageSchema } from './decode-protobuf.ts';

/** @throws Error for a kind without a message, such as that of a custom resource. */
export function encodeProtobuf(object: JsonObject): Buffer {
  const [apiVersion, kind] = [textAt(object, 'apiVersion'), textAt(object, 'kind')];
  const schema = messageSchema(apiVersion, kind);
  const items = kind.endsWith('List') ? messageSchema(apiVersion, kind.slice(0, -'List'.length)) : undefined;
  const writer = new BinaryWriter();
  message(writer, 1, () => {
    text(writer, 1, apiVersion);
    text(writer, 2, kind);
  });
  message(writer, 2, () => {
    if (schema !== undefined) struct(writer, object, schema);
    else if (items !== undefined) list(writer, object, items);
    else throw new Error(`no message for kind "${kind}" of version "${apiVersion}"`);
  });
  return Buffer.concat([messagePrefix, writer.finish()]);
}

function list(writer: BinaryWriter, { metadata = {}, items = [] }: JsonObject, item: SchemaNode): void {
  value(writer, 1, metadata, definitionSchema('meta.ListMeta') as SchemaNode, 'metadata');
  for (const one of items as readonly JsonValue[]) value(writer, 2, one, item, 'items');
}

function struct(writer: BinaryWriter, object: JsonObject, node: SchemaNode): void {
  members(writer, object, node, messageFields(node.typeName ?? ''));
}

function members(writer: BinaryWriter, object: JsonObject, node: SchemaNode, fields: MessageFields): void {
  for (const [index, field] of fields.entries()) {
    if (typeof field === 'string') member(writer, index + 1, object[field], node.properties?.get(field), field);
    else message(writer, index + 1, () => members(writer, object, node, field));
  }
}

function member(
  writer: BinaryWriter,
  number: number,
  given: JsonValue | undefined,
  node: SchemaNode | undefined,
  field: string,
): void {
  if (given === undefined || given === null || node === undefined) return;
  if (Array.isArray(given) && node.type === 'array') {
    for (const item of given) value(writer, number, item, node.items ?? node, field);
  } else if (isJsonObject(given) && node.additionalProperties !== undefined) {
    const { additionalProperties } = node;
    for (const [key, one] of Object.entries(given)) {
      message(writer, number, () => {
        text(writer, 1, key);
        value(writer, 2, one, additionalProperties, field);
      });
    }
  } else {
    value(writer, number, given, node, field);
  }
}

function value(writer: BinaryWriter, number: number, given: JsonValue, node: SchemaNode, field: string): void {
  switch (node.type) {
    case 'boolean':
      writer.tag(number, WireType.Varint).bool(given === true);
      break;
    case 'integer':
      writer.tag(number, WireType.Varint).int64(given as number);
      break;
    case 'number':
      writer.tag(number, WireType.Bit64).double(given as number);
      break;
    case 'string':
      formatted(writer, number, given as string, node.format);
      break;
    case 'object':
      message(writer, number, () => struct(writer, given as JsonObject, node));
      break;
    case 'array': // a list that is a map value is wrapped in its own message
      message(writer, number, () => texts(writer, 1, given as readonly string[]));
      break;
    case 'any':
      message(writer, number, () => (node.intOrString ? intOrString(writer, given) : free(writer, given, field)));
      break;
  }
}

function formatted(writer: BinaryWriter, number: number, given: string, format: string | undefined): void {
  if (format === 'byte') writer.tag(number, WireType.LengthDelimited).bytes(Buffer.from(given, 'base64'));
  else if (format === 'quantity') message(writer, number, () => text(writer, 1, given));
  else if (format === 'date-time' || format === 'date-time-micro') message(writer, number, () => time(writer, given));
  else text(writer, number, given);
}

function time(writer: BinaryWriter, given: string): void {
  const fraction = /\.(?<digits>\d+)/.exec(given)?.groups?.['digits'] ?? '';
  writer.tag(1, WireType.Varint).int64(Math.floor(Date.parse(given) / 1000));
  writer.tag(2, WireType.Varint).int32(Number(fraction.padEnd(9, '0').slice(0, 9)));
}

function intOrString(writer: BinaryWriter, given: JsonValue): void {
  const isText = typeof given === 'string';
  writer.tag(1, WireType.Varint).int64(isText ? 1 : 0);
  if (isText) text(writer, 3, given);
  else writer.tag(2, WireType.Varint).int64(given as number);
}

/** Encodes a field without a JSON type: mostly raw JSON bytes, and the union types of schemas. */
function free(writer: BinaryWriter, given: JsonValue, field: string): void {
  const schema = (number: number, one: JsonValue): void =>
    message(writer, number, () =>
      struct(writer, one as JsonObject, definitionSchema('apiextensions.JSONSchemaProps') as SchemaNode),
    );
  switch (field) {
    case 'items':
      if (Array.isArray(given)) for (const one of given) schema(2, one);
      else schema(1, given);
      break;
    case 'additionalItems':
    case 'additionalProperties':
      writer.tag(1, WireType.Varint).bool(given !== false);
      if (isJsonObject(given)) schema(2, given);
      break;
    case 'dependencies':
      if (Array.isArray(given)) texts(writer, 2, given as readonly string[]);
      else schema(1, given);
      break;
    default:
      text(writer, 1, JSON.stringify(given));
  }
}

function message(writer: BinaryWriter, number: number, write: () => void): void {
  writer.tag(number, WireType.LengthDelimited).fork();
  write();
  writer.join();
}

function text(writer: BinaryWriter, number: number, given: string): void {
  writer.tag(number, WireType.LengthDelimited).string(given);
}

function texts(writer: BinaryWriter, number: number, given: readonly string[]): void {
  for (const one of given) text(writer, number, one);
}
