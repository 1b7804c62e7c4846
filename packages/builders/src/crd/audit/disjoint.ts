/** Whether no value fits both of two schemas. In doubt one does. */
import { ownField } from '../../own-field.ts';
import { sameJson } from '../../syntax/same-json.ts';
import { type JsonSchema, listedValues } from '../schema/schema-marks.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';
import { valueProblem } from '../schema/structural-value.ts';
import { inCrdNotation } from './implies.ts';
import { allMembersOf, fieldsOf, listOf, type Part, partsOf } from './schema-parts.ts';

export function areDisjoint(one: unknown, other: unknown, definitions: JsonSchema): boolean {
  return arePartsDisjoint(partsOf(one, definitions), partsOf(other, definitions));
}

function arePartsDisjoint(ones: readonly Part[], others: readonly Part[]): boolean {
  return ones.some((one) => others.some((other) => excludes(one, other) || excludes(other, one)));
}

function excludes(one: Part, other: Part): boolean {
  if (differInType(one.schema, other.schema)) return true;
  const values = listedValues(one.schema);
  if (values !== undefined) return values.every((value) => rejects(other.schema, value));
  if (isBelow(one.schema, other.schema) || requiresRejectedField(one, other)) return true;
  const members = allMembersOf(one.schema);
  return members.length > 0 && members.every((member) => arePartsDisjoint(partsOf(member, one.definitions), [other]));
}

function differInType(one: JsonSchema, other: JsonSchema): boolean {
  if (one['type'] === undefined || other['type'] === undefined) return false;
  const typesOf = ({ type }: JsonSchema): unknown[] =>
    [type].flat().map((name) => (name === 'integer' ? 'number' : name));
  return !typesOf(one).some((type) => typesOf(other).includes(type));
}

function rejects(schema: JsonSchema, value: unknown): boolean {
  const listed = listedValues(schema);
  if (listed !== undefined) return !listed.some((one) => sameJson(one, value));
  const type = typeof schema['type'] === 'string' ? { type: schema['type'] } : {};
  return valueProblem(value, { ...inCrdNotation(schema), ...type } as StructuralSchema) !== undefined;
}

/** Whether every number or string of `one` is too small for `other`. */
function isBelow(one: JsonSchema, other: JsonSchema): boolean {
  if (Number(one['maxLength']) < Number(other['minLength'])) return true;
  if (one['type'] !== 'integer' && one['type'] !== 'number') return false;
  const { maximum = Infinity, exclusiveMaximum = false } = inCrdNotation(one);
  const { minimum = -Infinity, exclusiveMinimum = false } = inCrdNotation(other);
  return maximum < minimum || (maximum === minimum && (exclusiveMaximum || exclusiveMinimum));
}

/** Such a field is a tag with other values, or a field that a closed object lacks. */
function requiresRejectedField(one: Part, other: Part): boolean {
  const fieldOf = ({ schema, definitions }: Part, name: unknown): Part[] =>
    partsOf(ownField(fieldsOf(schema['properties']), String(name)), definitions);
  const isClosed = other.schema['additionalProperties'] === false && other.schema['properties'] !== undefined;
  return listOf(one.schema['required']).some((name) => {
    const theirs = fieldOf(other, name);
    return theirs.length === 0 ? isClosed : arePartsDisjoint(fieldOf(one, name), theirs);
  });
}
