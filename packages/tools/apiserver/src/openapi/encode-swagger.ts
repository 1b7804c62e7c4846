/**
 * The OpenAPI v2 document in protobuf, the only form in which kubectl requests it. Only the parts that kubectl reads
 * are written: schemas with their types and references, and for each path the kind and the query parameters of a patch.
 *
 * Source of the field numbers: `openapiv2/OpenAPIv2.proto` of github.com/google/gnostic-models.
 */
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import type { JsonValue } from '../schema/schema-node.ts';
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';

/** kubectl's Accept header has an `@` for the second dot, but it can't parse that in a response. */
export const swaggerProtobufType = 'application/com.github.proto-openapi.spec.v2.v1.0+protobuf';

export function encodeSwagger(swagger: JsonObject): Uint8Array {
  const writer = new BinaryWriter();
  document(writer, swagger);
  return writer.finish();
}

/** Appends a value to the message that is being written. */
type Write = (writer: BinaryWriter, value: JsonValue) => void;

function text(field: number): Write {
  return (writer, value) =>
    void writer.tag(field, WireType.LengthDelimited).string(typeof value === 'string' ? value : JSON.stringify(value));
}

function message(field: number, content: Write): Write {
  return (writer, value) => {
    writer.tag(field, WireType.LengthDelimited).fork();
    content(writer, value);
    writer.join();
  };
}

function repeated(item: Write): Write {
  return (writer, value) => {
    for (const each of Array.isArray(value) ? value : []) item(writer, each);
  };
}

/** A map, whose entries are messages of a name and a value. */
function entries(field: number, value: Write): Write {
  const entry = message(field, (writer, pair) => {
    const [name = '', member = null] = Array.isArray(pair) ? pair : [];
    text(1)(writer, name);
    message(2, value)(writer, member);
  });
  return (writer, map) => {
    for (const pair of isJsonObject(map) ? Object.entries(map) : []) entry(writer, pair);
  };
}

/** Extensions (`x-…`) are sent as YAML, which is a superset of JSON. */
function struct(fields: Readonly<Record<string, Write>>, extensionField?: number): Write {
  const extension = extensionField === undefined ? undefined : entries(extensionField, yaml);
  return (writer, value) => {
    for (const [name, member] of isJsonObject(value) ? Object.entries(value) : []) {
      if (name.startsWith('x-')) extension?.(writer, { [name]: member });
      else fields[name]?.(writer, member);
    }
  };
}

const yaml: Write = (writer, value) => text(2)(writer, JSON.stringify(value));

const schemaFields = struct(
  {
    $ref: text(1),
    format: text(2),
    description: text(4),
    required: repeated(text(19)),
    additionalProperties: message(21, message(1, schema)),
    type: message(22, text(1)),
    items: message(23, message(1, schema)),
    properties: message(25, entries(1, schema)),
  },
  31,
);

/** Schemas hold schemas. */
function schema(writer: BinaryWriter, value: JsonValue): void {
  schemaFields(writer, value);
}

const queryParameter = struct({ in: text(2), name: text(4), type: text(6) });
const operation = struct(
  {
    consumes: repeated(text(7)),
    // one kind of parameter among several, each in the message of its family
    parameters: repeated(message(8, message(1, message(2, message(3, queryParameter))))),
  },
  13,
);
const document = struct({
  swagger: text(1),
  info: message(2, struct({ title: text(1), version: text(2) })),
  paths: message(8, entries(2, struct({ patch: message(8, operation) }))),
  definitions: message(9, entries(1, schema)),
});
