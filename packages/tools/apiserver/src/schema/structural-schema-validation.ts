/**
 * The rules of structural schemas: every value has a type, constraints inside `allOf` and its siblings only constrain,
 * list types fit their items, and defaults fit the schema they're part of.
 *
 * @see https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#specifying-a-structural-schema
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { compileExpression, weightOf } from '../cel/regular-expression.ts';
import { ruleFormErrors } from '../cel/rule-form-errors.ts';
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt } from '../store/read-member.ts';
import { compileJsonSchema } from './compile-json-schema.ts';
import type { FieldError } from './field-error.ts';
import { forbidden, invalidValue, notSupported, required } from './field-errors.ts';
import { prune } from './prune.ts';
import type { JsonValue } from './schema-node.ts';
import { checkSchema } from './validate-schema.ts';

const typeNames = ['array', 'boolean', 'integer', 'number', 'object', 'string'];

/** Problems of a whole `openAPIV3Schema` at `path`. `hasStatus`: a version with this schema has a status. */
export function structuralErrors(schema: JsonObject, path: string, hasStatus: boolean): FieldError[] {
  if (patternWeight(schema) > maxPatternWeight) {
    return [
      forbidden(path, 'the patterns of a schema are too large together; write shorter ones, or fewer repetitions'),
    ];
  }
  const root = hasStatus ? statusErrors(schema, path) : [];
  const type = textAt(schema, 'type');
  if (type === '' && !isFree(schema)) root.push(required(`${path}.type`, 'must not be empty at the root'));
  if (type !== '' && type !== 'object') root.push(invalidValue(`${path}.type`, type, 'must be object at the root'));
  if (schema['nullable'] === true) root.push(forbidden(`${path}.nullable`, 'nullable cannot be true at the root'));
  if (schema['additionalProperties'] !== undefined) {
    root.push(forbidden(`${path}.additionalProperties`, 'must not be used at the root'));
  }
  return [
    ...root,
    ...schemaErrors(schema, path, { isRoot: true }),
    ...metadataErrors(schema, path),
    ...rootDefaultErrors(schema, path),
  ];
}

/** In the order in which messages list them. */
const besideStatus = [
  'description',
  'type',
  'format',
  'title',
  'maximum',
  'exclusiveMaximum',
  'minimum',
  'exclusiveMinimum',
  'maxLength',
  'minLength',
  'pattern',
  'maxItems',
  'minItems',
  'uniqueItems',
  'multipleOf',
  'required',
  'items',
  'properties',
  'externalDocs',
  'example',
  'x-kubernetes-preserve-unknown-fields',
  'x-kubernetes-validations',
];

/** A write of the status is checked against `properties.status` alone, so the root may not constrain it as well. */
function statusErrors(schema: JsonObject, path: string): FieldError[] {
  const type = textAt(schema, 'type');
  if (type !== '' && type !== 'object') {
    const detail =
      'only "object" is allowed as the type at the root of the schema if the status subresource is enabled';
    return [invalidValue(`${path}.type`, type, detail)];
  }
  if (setKeywords(schema).every((keyword) => besideStatus.includes(keyword))) return [];
  const allowed = besideStatus.map(goField).join(' ');
  const detail = `only [${allowed}] fields are allowed at the root of the schema if the status subresource is enabled`;
  return [invalidValue(path, schema, detail)];
}

/** `x-kubernetes-map-type` is `XMapType` in Go. */
function goField(keyword: string): string {
  return keyword.replace('x-kubernetes-', 'x-').replaceAll(/(?:^|-)(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** The keywords with a value other than their zero value. */
function setKeywords(schema: JsonObject): string[] {
  return Object.keys(schema).filter((keyword) => schema[keyword] !== false && schema[keyword] !== '');
}

/** Patterns are compiled when a CRD is written; no CRD may keep the server busy with that for long. */
const maxPatternWeight = 50_000;

function patternWeight(schema: JsonValue | undefined): number {
  if (Array.isArray(schema)) return schema.reduce((sum: number, item) => sum + patternWeight(item), 0);
  if (!isJsonObject(schema)) return 0;
  const { pattern, properties, items, additionalProperties, allOf, anyOf, oneOf, not } = schema;
  const members = isJsonObject(properties) ? Object.values(properties) : [];
  const own = typeof pattern === 'string' ? weightOf(pattern) : 0;
  return (
    own +
    patternWeight([
      ...members,
      ...[items, additionalProperties, allOf, anyOf, oneOf, not].filter((part) => part !== undefined),
    ])
  );
}

function schemaErrors(schema: JsonObject, path: string, { isRoot }: { isRoot: boolean }): FieldError[] {
  return [
    ...(isRoot ? [] : typeErrors(schema, path)),
    ...patternErrors(schema, path),
    ...listErrors(schema, path),
    ...extensionErrors(schema, path),
    ...(isRoot || schema['x-kubernetes-embedded-resource'] === true ? objectFieldErrors(schema, path) : []),
    // only the constraints of the root are checked against the declared properties
    ...combinatorErrors(schema, path, { schema: isRoot ? schema : undefined, typed: typedParts(schema) }),
    ...defaultErrors(schema, path),
    ...forbiddenKeywords(schema, path),
    ...childErrors(schema, path),
    ...ruleFormErrors(schema, path),
  ];
}

/** Whether a schema may do without a type. */
function isFree(schema: JsonObject): boolean {
  return schema['x-kubernetes-int-or-string'] === true || schema['x-kubernetes-preserve-unknown-fields'] === true;
}

function typeErrors(schema: JsonObject, path: string): FieldError[] {
  const type = textAt(schema, 'type');
  if (type === '') {
    const isTyped = isFree(schema) || '$ref' in schema; // references are rejected anyway
    const place = path.endsWith('.items') ? 'array items' : 'object fields';
    return isTyped ? [] : [required(`${path}.type`, `must not be empty for specified ${place}`)];
  }
  if (typeNames.includes(type)) return [];
  const unknown = notSupported(`${path}.type`, type, typeNames);
  const detail = 'type cannot be set to null, use nullable as an alternative';
  return type === 'null' ? [unknown, forbidden(`${path}.type`, detail)] : [unknown];
}

function patternErrors(schema: JsonObject, path: string): FieldError[] {
  const pattern = textAt(schema, 'pattern');
  const compiled = pattern === '' ? undefined : compileExpression(pattern);
  if (compiled?.ok !== false) return [];
  const detail = `must be a valid regular expression, but isn't: ${compiled.problem}`;
  return [invalidValue(`${path}.pattern`, pattern, detail)];
}

function listErrors(schema: JsonObject, path: string): FieldError[] {
  const listType = schema['x-kubernetes-list-type'];
  const keys = schema['x-kubernetes-list-map-keys'];
  const errors: FieldError[] = [];
  if (typeof listType === 'string') {
    if (!['atomic', 'set', 'map'].includes(listType)) {
      errors.push(notSupported(`${path}.x-kubernetes-list-type`, listType, ['atomic', 'set', 'map']));
    }
    if (textAt(schema, 'type') !== 'array') {
      const type = textAt(schema, 'type');
      errors.push(
        type === ''
          ? required(`${path}.type`, 'must be array if x-kubernetes-list-type is specified')
          : invalidValue(`${path}.type`, type, 'must be array if x-kubernetes-list-type is specified'),
      );
    }
  }
  if (textAt(schema, 'type') === 'array' && schema['items'] === undefined) {
    errors.push(required(`${path}.items`, 'must be specified'));
  }
  if ((listType === 'set' || listType === 'map') && objectAt(schema, 'items')['nullable'] === true) {
    errors.push(forbidden(`${path}.items.nullable`, `cannot be nullable when x-kubernetes-list-type is ${listType}`));
  }
  if (listType === 'set') errors.push(...setItemErrors(objectAt(schema, 'items'), `${path}.items`));
  if (listType === 'map') errors.push(...mapKeyErrors(schema, path));
  else if (Array.isArray(keys) && keys.length > 0) {
    const at = `${path}.x-kubernetes-list-type`;
    const detail = 'must be map if x-kubernetes-list-map-keys is non-empty';
    errors.push(listType === undefined ? required(at, detail) : invalidValue(at, listType, detail));
  }
  return errors;
}

/** Items of a set are compared as a whole. */
function setItemErrors(items: JsonObject, path: string): FieldError[] {
  const { type, 'x-kubernetes-list-type': listType = null, 'x-kubernetes-map-type': mapType } = items;
  const detail = 'must be atomic as item of a list with x-kubernetes-list-type=set';
  if (type === 'object' && mapType !== 'atomic')
    return [invalidValue(`${path}.x-kubernetes-map-type`, listType, detail)];
  const isAtomic = type !== 'array' || listType === null || listType === 'atomic';
  return isAtomic ? [] : [invalidValue(`${path}.x-kubernetes-list-type`, listType, detail)];
}

function mapKeyErrors(schema: JsonObject, path: string): FieldError[] {
  const keys = Array.isArray(schema['x-kubernetes-list-map-keys']) ? schema['x-kubernetes-list-map-keys'] : [];
  if (keys.length === 0) {
    return [required(`${path}.x-kubernetes-list-map-keys`, 'must not be empty if x-kubernetes-list-type is map')];
  }
  const items = objectAt(schema, 'items');
  if (textAt(items, 'type') !== 'object') {
    return [
      invalidValue(
        `${path}.items.type`,
        textAt(items, 'type'),
        "must be object if parent array's x-kubernetes-list-type is map",
      ),
    ];
  }
  const properties = objectAt(items, 'properties');
  const requiredNames = textsAt(items, 'required');
  const at = `${path}.x-kubernetes-list-map-keys`;
  if (new Set(keys).size < keys.length) return [invalidValue(at, keys, 'must not contain duplicate entries')];
  return keys.flatMap((key) => {
    const name = typeof key === 'string' ? key : '';
    const property = properties[name];
    if (!isJsonObject(property)) return [invalidValue(at, keys, 'entries must all be names of item properties')];
    if (['array', 'object'].includes(textAt(property, 'type'))) {
      const detail = "must be a scalar type if parent array's x-kubernetes-list-type is map";
      return [invalidValue(`${path}.items.properties[${name}].type`, 'object', detail)];
    }
    const errors: FieldError[] = [];
    const reason = 'this property is in x-kubernetes-list-map-keys, so it';
    if (!requiredNames.includes(name) && property['default'] === undefined) {
      const detail = `${reason} must have a default or be a required property`;
      errors.push(required(`${path}.items.properties[${name}].default`, detail));
    }
    if (property['nullable'] === true) {
      errors.push(forbidden(`${path}.items.properties[${name}].nullable`, `${reason} cannot be nullable`));
    }
    return errors;
  });
}

function extensionErrors(schema: JsonObject, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const mapType = schema['x-kubernetes-map-type'];
  if (typeof mapType === 'string') {
    if (!['atomic', 'granular'].includes(mapType)) {
      errors.push(notSupported(`${path}.x-kubernetes-map-type`, mapType, ['atomic', 'granular']));
    }
    if (textAt(schema, 'type') !== 'object') {
      const detail = 'must be object if x-kubernetes-map-type is specified';
      errors.push(invalidValue(`${path}.type`, textAt(schema, 'type'), detail));
    }
  }
  if (schema['x-kubernetes-preserve-unknown-fields'] === false) {
    errors.push(invalidValue(`${path}.x-kubernetes-preserve-unknown-fields`, false, 'must be true or undefined'));
  }
  if (schema['x-kubernetes-int-or-string'] === true) {
    for (const name of ['x-kubernetes-preserve-unknown-fields', 'x-kubernetes-embedded-resource']) {
      if (schema[name] !== true) continue;
      errors.push(invalidValue(`${path}.${name}`, true, 'must be false if x-kubernetes-int-or-string is true'));
    }
  }
  if (schema['x-kubernetes-embedded-resource'] === true) {
    if (schema['additionalProperties'] !== undefined) {
      const detail = 'must not be used if x-kubernetes-embedded-resource is set';
      errors.push(forbidden(`${path}.additionalProperties`, detail));
    }
    if (textAt(schema, 'type') !== 'object') {
      const detail = 'must be object if x-kubernetes-embedded-resource is true';
      errors.push(invalidValue(`${path}.type`, textAt(schema, 'type'), detail));
    }
    if (schema['x-kubernetes-preserve-unknown-fields'] !== true && !isJsonObject(schema['properties'])) {
      const detail =
        'must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields';
      errors.push(required(`${path}.properties`, detail));
    }
  }
  const others = schema['additionalProperties'];
  if (Object.keys(objectAt(schema, 'properties')).length > 0 && others !== undefined && others !== true) {
    const detail = 'additionalProperties and properties are mutual exclusive';
    errors.push(forbidden(`${path}.additionalProperties`, detail));
  }
  return errors;
}

const neverAllowed = ['$ref', 'definitions', 'dependencies', 'patternProperties', 'additionalItems', 'id'] as const;

function forbiddenKeywords(schema: JsonObject, path: string): FieldError[] {
  const errors = neverAllowed
    .filter((keyword) => schema[keyword] !== undefined && schema[keyword] !== '')
    .map((keyword) => forbidden(`${path}.${keyword}`, `${keyword} is not supported`));
  if (schema['uniqueItems'] !== true) return errors;
  const detail = 'uniqueItems cannot be set to true since the runtime complexity becomes quadratic';
  return [...errors, forbidden(`${path}.uniqueItems`, detail)];
}

/** The keywords that constraints may not set, with the value that messages require. */
const descriptive: Readonly<Record<string, string>> = {
  description: 'empty',
  type: 'empty',
  default: 'undefined',
  title: 'empty',
  nullable: 'false',
  additionalProperties: 'undefined',
  'x-kubernetes-preserve-unknown-fields': 'false',
  'x-kubernetes-embedded-resource': 'false',
  'x-kubernetes-int-or-string': 'false',
  'x-kubernetes-list-map-keys': 'empty',
  'x-kubernetes-list-type': 'undefined',
  'x-kubernetes-map-type': 'undefined',
  'x-kubernetes-validations': 'empty',
};

interface Constrained {
  /** The schema of the constrained value; `undefined` where none is required. */
  readonly schema: JsonObject | undefined;
  /** Constraints that may name types. */
  readonly typed: readonly JsonObject[];
}

/** Inside allOf, anyOf, oneOf and not, schemas may constrain but not describe. */
function combinatorErrors(part: JsonObject, path: string, value: Constrained): FieldError[] {
  const lists = ['allOf', 'anyOf', 'oneOf'].flatMap((name) =>
    objectsAt(part, name).map((inner, index) => [inner, `${path}.${name}[${index}]`] as const),
  );
  const not = part['not'];
  const parts = isJsonObject(not) ? [...lists, [not, `${path}.not`] as const] : lists;
  return parts.flatMap(([inner, at]) => (value.typed.includes(inner) ? [] : constraintErrors(inner, at, value)));
}

/** The only types that constraints may name: `anyOf: [{ type: integer }, { type: string }]`, in this order. */
function typedParts(schema: JsonObject): readonly JsonObject[] {
  if (schema['x-kubernetes-int-or-string'] !== true) return [];
  const found = [schema, ...objectsAt(schema, 'allOf').slice(0, 1)].map((owner) => objectsAt(owner, 'anyOf'));
  return found.find((parts) => sameJson(parts, [{ type: 'integer' }, { type: 'string' }])) ?? [];
}

function constraintErrors(part: JsonObject, path: string, { schema, typed }: Constrained): FieldError[] {
  const errors = setKeywords(part)
    .filter((name) => Object.hasOwn(descriptive, name))
    .map((name) => forbidden(`${path}.${name}`, `must be ${descriptive[name]} to be structural`));
  errors.push(...forbiddenKeywords(part, path));
  if ('metadata' in objectAt(part, 'properties')) {
    errors.push(forbidden(`${path}.properties[metadata]`, 'must not be specified in a nested context'));
  }
  const known = schema && objectAt(schema, 'properties');
  for (const [name, property] of Object.entries(objectAt(part, 'properties'))) {
    const at = `${path}.properties[${name}]`;
    const described = known?.[name];
    if (known !== undefined && !isJsonObject(described)) {
      errors.push(
        required(at.replaceAll(/\.(?:allOf|anyOf|oneOf)\[\d+\]|\.not\b/g, ''), `because it is defined in ${at}`),
      );
    } else if (isJsonObject(property)) {
      errors.push(
        ...constraintErrors(property, at, { schema: isJsonObject(described) ? described : undefined, typed }),
      );
    }
  }
  if (isJsonObject(part['items'])) {
    errors.push(
      ...constraintErrors(part['items'], `${path}.items`, { schema: schema && objectAt(schema, 'items'), typed }),
    );
  }
  return [...errors, ...combinatorErrors(part, path, { schema, typed })];
}

/** A default must be valid, and have no unknown fields. */
function defaultErrors(schema: JsonObject, path: string): FieldError[] {
  const value = schema['default'];
  if (value === undefined) return [];
  const at = `${path}.default`;
  if (value === null && schema['nullable'] !== true) return [];
  const unknown = prune(value, compileJsonSchema(schema)).unknownFields;
  if (unknown.length > 0) return [invalidValue(at, value, 'must not have unknown fields')];
  return checkSchema(value, schema, { at });
}

function childErrors(schema: JsonObject, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, property] of Object.entries(objectAt(schema, 'properties'))) {
    if (isJsonObject(property))
      errors.push(...schemaErrors(property, `${path}.properties[${name}]`, { isRoot: false }));
  }
  const { items, additionalProperties } = schema;
  if (isJsonObject(items)) errors.push(...schemaErrors(items, `${path}.items`, { isRoot: false }));
  else if (Array.isArray(items)) {
    errors.push(forbidden(`${path}.items`, 'items must be a schema object and not an array'));
  }
  if (isJsonObject(additionalProperties)) {
    errors.push(...schemaErrors(additionalProperties, `${path}.additionalProperties`, { isRoot: false }));
  }
  return errors;
}

/** apiVersion, kind and metadata must have their standard types, in embedded objects as well. */
function objectFieldErrors(schema: JsonObject, path: string): FieldError[] {
  const properties = objectAt(schema, 'properties');
  const types = { kind: 'string', apiVersion: 'string', metadata: 'object' };
  return Object.entries(types).flatMap(([name, expected]) => {
    const property = properties[name];
    if (!isJsonObject(property) || property['type'] === expected) return [];
    return [invalidValue(`${path}.properties[${name}].type`, textAt(property, 'type'), `must be ${expected}`)];
  });
}

/** The schema may restrict an object's name, and nothing else of its metadata. */
function metadataErrors(schema: JsonObject, path: string): FieldError[] {
  const metadata = objectAt(schema, 'properties', 'metadata');
  const described = Object.keys(objectAt(metadata, 'properties'));
  const onlyNames = described.every((name) => name === 'name' || name === 'generateName');
  // a default has an error of its own
  const onlyKnown = setKeywords(metadata).every((keyword) => ['type', 'properties', 'default'].includes(keyword));
  if (onlyNames && onlyKnown) return [];
  const detail = 'must not specify anything other than name and generateName, but metadata is implicitly specified';
  return [forbidden(`${path}.properties[metadata]`, detail)];
}

/** apiVersion, kind and metadata can't have defaults. */
function rootDefaultErrors(schema: JsonObject, path: string): FieldError[] {
  return ['kind', 'apiVersion', 'metadata'].flatMap((name) => {
    const property = objectAt(schema, 'properties', name);
    const at = `${path}.properties[${name}]`;
    const inner = Object.entries(objectAt(property, 'properties'));
    const parts = [[property, at] as const, ...inner.map(([key, part]) => [part, `${at}.properties[${key}]`] as const)];
    return parts
      .filter(([part]) => isJsonObject(part) && part['default'] !== undefined)
      .map(([, place]) => forbidden(`${place}.default`, `must not be set in top-level ${name}`));
  });
}
