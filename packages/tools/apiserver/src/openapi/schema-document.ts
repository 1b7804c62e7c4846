/**
 * OpenAPI v3 schemas out of the bundle's type trees: field names, types, merge keys, and descriptions where there are any. Other
 * types link to their place in the public reference.
 */
import { definitionSchema } from '../schema/bundle.ts';
import type { JsonValue, SchemaNode } from '../schema/schema-node.ts';
import type { TypeDocs } from '../schema/type-docs.ts';
import type { JsonObject } from '../store/kube-object.ts';
import { openApiName, rawExtensionDefinition, referenceUrl, scalarDefinitions } from './definition-names.ts';

/** The schema of an arbitrary value. An empty schema means the same, but `kubectl explain` fails on one. */
const anything: JsonObject = { 'x-kubernetes-preserve-unknown-fields': true };

/** Collects schemas and everything they refer to. */
export class SchemaCollector {
  readonly schemas: Map<string, JsonObject> = new Map();
  readonly #docsOf: (definition: string) => TypeDocs | undefined;

  constructor(docsOf: (definition: string) => TypeDocs | undefined = () => undefined) {
    this.#docsOf = docsOf;
  }

  /** Adds a definition of the bundle with all it needs; returns its OpenAPI name. */
  addDefinition(definition: string): string {
    const name = openApiName(definition);
    if (this.schemas.has(name)) return name;
    const node = definitionSchema(definition);
    this.schemas.set(name, {}); // a placeholder, because types have circular references
    if (node === undefined) return name;
    const docs = this.#docsOf(definition);
    const description = docs?.text || `See ${referenceUrl(definition)}`;
    this.schemas.set(name, { description, ...this.#objectSchema(node, docs) });
    return name;
  }

  addSchema(name: string, schema: JsonObject): void {
    this.schemas.set(name, schema);
  }

  reference(name: string): JsonObject {
    return { $ref: `#/components/schemas/${name}` };
  }

  /** The fields of every object: apiVersion, kind and metadata. */
  commonFields(): JsonObject {
    const docs = this.#docsOf('core.ConfigMap');
    return {
      apiVersion: { ...described(docs, 'apiVersion'), type: 'string' },
      kind: { ...described(docs, 'kind'), type: 'string' },
      metadata: { ...described(docs, 'metadata'), allOf: [this.reference(this.addDefinition('meta.ObjectMeta'))] },
    };
  }

  #objectSchema(node: SchemaNode, docs: TypeDocs | undefined): JsonObject {
    const properties: JsonObject = {};
    for (const [name, property] of node.properties ?? []) {
      properties[name] = { ...described(docs, name), ...this.#field(property) };
    }
    return {
      type: 'object',
      ...(node.required.length === 0 ? {} : { required: [...node.required] }),
      properties,
      ...(node.mapType === 'atomic' ? { 'x-kubernetes-map-type': 'atomic' } : {}),
    };
  }

  #field(node: SchemaNode): JsonObject {
    const reference = this.#named(node);
    const extensions = fieldExtensions(node);
    if (reference === undefined) return { ...this.#plain(node), ...extensions };
    // siblings of $ref are ignored, so a reference with other keywords goes into allOf
    const isDefaulted = node.typeName !== undefined && node.emission === 'write-zero';
    return { ...(isDefaulted ? { default: {} } : {}), allOf: [reference], ...extensions };
  }

  #named(node: SchemaNode): JsonObject | undefined {
    if (node.typeName !== undefined) return this.reference(this.addDefinition(node.typeName));
    if (node.embeddedResource) return this.#scalar(rawExtensionDefinition, { type: 'object' });
    const name = node.format === undefined ? undefined : scalarDefinitions[node.format];
    return name === undefined || node.format === undefined ? undefined : this.#scalar(name, scalarSchema(node.format));
  }

  #scalar(name: string, schema: JsonObject): JsonObject {
    this.schemas.set(name, schema);
    return this.reference(name);
  }

  #plain(node: SchemaNode): JsonObject {
    switch (node.type) {
      case 'array':
        return { type: 'array', items: this.#element(node.items) };
      case 'object':
        return { type: 'object', additionalProperties: this.#element(node.additionalProperties) };
      case 'any':
        return anything;
      case 'string':
      case 'integer':
      case 'number':
      case 'boolean':
        return { type: node.type, ...(node.format === undefined ? {} : { format: node.format }) };
    }
  }

  #element(node: SchemaNode | undefined): JsonObject {
    if (node === undefined) return anything;
    return this.#named(node) ?? this.#plain(node);
  }
}

function described(docs: TypeDocs | undefined, field: string): JsonObject {
  const description = docs?.fields.get(field);
  return description === undefined ? {} : { description };
}

function scalarSchema(format: string): JsonObject {
  switch (format) {
    case 'quantity':
      return { oneOf: [{ type: 'string' }, { type: 'number' }] };
    case 'int-or-string':
      return { format, oneOf: [{ type: 'integer' }, { type: 'string' }] };
    default:
      return { type: 'string', format: 'date-time' };
  }
}

function fieldExtensions(node: SchemaNode): JsonObject {
  const found: Record<string, JsonValue | undefined> = {};
  if (node.default !== undefined) found['default'] = node.default;
  if (node.type === 'array') {
    found['x-kubernetes-list-type'] = node.listType;
    if (node.listType === 'map') found['x-kubernetes-list-map-keys'] = [...node.listMapKeys];
    const key = node.patchMergeKey ?? node.listMapKeys[0];
    const merges = node.patchStrategy !== 'replace' && (node.listType !== 'atomic' || node.patchMergeKey !== undefined);
    if (merges && key !== undefined) found['x-kubernetes-patch-merge-key'] = key;
    if (merges)
      found['x-kubernetes-patch-strategy'] = node.patchStrategy === 'retainKeys' ? 'merge,retainKeys' : 'merge';
  } else if (node.patchStrategy !== undefined) found['x-kubernetes-patch-strategy'] = node.patchStrategy;
  if (node.type === 'object' && node.properties === undefined && node.mapType === 'atomic') {
    found['x-kubernetes-map-type'] = 'atomic';
  }
  return found as JsonObject;
}
