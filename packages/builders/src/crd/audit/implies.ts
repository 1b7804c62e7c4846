/** Whether the facts of a CRD imply one keyword of a schema. In doubt they do not. */
import { ownField } from '../../own-field.ts';
import { sameJson } from '../../syntax/same-json.ts';
import { type Conversion, unknownSchema } from '../convert/conversion.ts';
import { convertValidation } from '../convert/convert-validation.ts';
import type { JsonSchema } from '../schema/schema-marks.ts';
import type { StructuralSchema, ValueValidation } from '../schema/structural-schema.ts';
import { valueProblem } from '../schema/structural-value.ts';
import { casesOf, type Facts, valuesOf } from './facts.ts';

export function implies(facts: Facts, keyword: string, schema: JsonSchema): boolean {
  const value = schema[keyword];
  if (facts.some((fact) => sameJson(ownField(fact, keyword), value))) return true;
  const isImplied = (known: Facts): boolean => {
    if (keyword === 'type') return [value].flat().some((type) => impliesType(known, type));
    if (keyword === 'uniqueItems') return known.some(isUnique);
    return impliesRestriction(known, restrictionOf(schema, keyword));
  };
  const holdsInEachCase = (known: Facts): boolean =>
    isImplied(known) || casesOf(known).some((cases) => cases.every(holdsInEachCase));
  return holdsInEachCase(facts);
}

const silent: Conversion = {
  schema: unknownSchema,
  reference: unknownSchema,
  reject: unknownSchema,
  validation: (schema, base, path) => convertValidation(schema, base, path, silent),
};

/** The restrictions of `schema` as a CRD writes them: an exclusive bound has a flag, and `const` is an `enum`. */
export function inCrdNotation(schema: JsonSchema): ValueValidation {
  return silent.validation(schema, {}, '');
}

function restrictionOf(schema: JsonSchema, keyword: string): ValueValidation {
  const value = schema[keyword];
  const bound = keyword.replace('exclusiveM', 'm');
  return inCrdNotation({ ...(value === true && { [bound]: schema[bound] }), [keyword]: value });
}

function impliesType(facts: Facts, type: unknown): boolean {
  if (facts.some((fact) => fact.type === type || (fact.type === 'integer' && type === 'number'))) return true;
  return valuesOf(facts)?.every((value) => valueProblem(value, { type } as StructuralSchema) === undefined) ?? false;
}

function isUnique(fact: ValueValidation): boolean {
  return ((fact as StructuralSchema)['x-kubernetes-list-type'] ?? 'atomic') !== 'atomic';
}

function impliesRestriction(facts: Facts, restriction: ValueValidation): boolean {
  const [keyword] = Object.keys(restriction);
  if (keyword === undefined) return false; // a CRD has no such keyword
  if (valuesOf(facts)?.every((value) => !valueProblem(value, restriction as StructuralSchema))) return true;
  const { required } = restriction;
  if (required !== undefined) return required.every((name) => facts.some((fact) => fact.required?.includes(name)));
  return facts.some((fact) => isAsTight(fact, restriction, keyword));
}

function isAsTight(fact: ValueValidation, restriction: ValueValidation, keyword: string): boolean {
  const kept = Number(ownField(fact, keyword));
  const limit = Number(ownField(restriction, keyword));
  switch (keyword) {
    case 'minimum':
      return kept > limit || (kept === limit && (fact.exclusiveMinimum === true || !restriction.exclusiveMinimum));
    case 'maximum':
      return kept < limit || (kept === limit && (fact.exclusiveMaximum === true || !restriction.exclusiveMaximum));
    case 'minLength':
    case 'minItems':
    case 'minProperties':
      return limit === 0 || kept >= limit;
    case 'maxLength':
    case 'maxItems':
    case 'maxProperties':
      return kept <= limit;
    case 'multipleOf':
      return kept % limit === 0;
    default:
      return sameJson(ownField(fact, keyword), ownField(restriction, keyword));
  }
}
