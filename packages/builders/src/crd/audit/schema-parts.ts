/** The schemas inside a schema: those that describe the same value, and those that describe its fields and items. */
import { ownField } from '../../own-field.ts';
import { isJsonSchema, type JsonSchema } from '../schema/schema-marks.ts';
import type { StructuralSchema, ValueValidation } from '../schema/structural-schema.ts';
import { textOf } from '../show-value.ts';

/** A schema, and the targets of its references. */
export interface Part {
  readonly schema: JsonSchema;
  readonly definitions: JsonSchema;
}

/** The schema of a field, of the items of a list, or of the values of a map. */
export interface Child {
  readonly keyword: string;
  /** `.name`, `[]` or `{}`. */
  readonly step: string;
  readonly schema: unknown;
}

/** The schemas that all hold if `schema` does: itself, the target of its reference, and the members of its `allOf`. */
export function partsOf(schema: unknown, outer: JsonSchema = {}): Part[] {
  if (!isJsonSchema(schema)) return [];
  const definitions = schema['$defs'] === undefined ? outer : { ...outer, ...fieldsOf(schema['$defs']) };
  const members = listOf(schema['allOf']).flatMap((member) => partsOf(member, definitions));
  if (schema['$ref'] === undefined) return [{ schema, definitions }, ...members];
  const name = textOf(schema['$ref']).replace(/^#\/\$defs\//, '');
  const targets = partsOf(ownField(definitions, name), { ...definitions, [name]: undefined }); // a cycle ends here
  return [{ schema, definitions }, ...targets, ...members];
}

/** The members of `anyOf` or `oneOf`, apart from `null`, which a CRD expresses with `nullable`. */
export function membersOf(schema: JsonSchema, keyword: 'anyOf' | 'oneOf'): JsonSchema[] {
  const members = listOf(schema[keyword]).filter(isJsonSchema);
  return members.filter((member) => member['type'] !== 'null' && member['const'] !== null);
}

export function allMembersOf(schema: JsonSchema): JsonSchema[] {
  return [...membersOf(schema, 'anyOf'), ...membersOf(schema, 'oneOf')];
}

export function childrenOf(schema: JsonSchema): Child[] {
  const child = (keyword: string, step: string) => (inner: unknown) => ({ keyword, step, schema: inner });
  return [
    ...Object.entries(fieldsOf(schema['properties'])).map(([name, inner]) => child('properties', `.${name}`)(inner)),
    ...[schema['items']].flat().filter(isJsonSchema).map(child('items', '[]')),
    ...[schema['additionalProperties']].filter(isJsonSchema).map(child('additionalProperties', '{}')),
    ...Object.values(fieldsOf(schema['patternProperties'])).map(child('patternProperties', '{}')),
  ];
}

/** The part of a CRD's schema that applies one step below it. */
export function childAt<S extends StructuralSchema | ValueValidation>(schema: S, step: string): S | undefined {
  const { items, properties = {}, additionalProperties } = schema as StructuralSchema;
  if (step === '[]') return items as S | undefined;
  const field = step === '{}' ? undefined : ownField(properties, step.slice(1));
  return (field ?? additionalProperties) as S | undefined;
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function fieldsOf(value: unknown): JsonSchema {
  return isJsonSchema(value) ? value : {};
}
