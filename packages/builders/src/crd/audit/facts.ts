/** What a CRD guarantees of one value, and the cases into which its alternatives divide that value. */
import { wordsOfPattern } from '../convert/word-pattern.ts';
import type { StructuralSchema, ValueValidation } from '../schema/structural-schema.ts';
import { childAt } from './schema-parts.ts';

/** Restrictions that all hold. */
export type Facts = readonly ValueValidation[];

export function factsOf(schema: ValueValidation): Facts {
  const { type: _type, ...untyped } = schema; // the API server ignores a type beside `x-kubernetes-int-or-string`
  return ['x-kubernetes-int-or-string' in schema ? untyped : schema, ...(schema.allOf ?? []).flatMap(factsOf)];
}

/** The facts of a field, of the items of a list, or of the values of a map. */
export function factsAt(facts: Facts, step: string): Facts {
  return facts.flatMap((fact) => childAt(fact, step) ?? []).flatMap(factsOf);
}

/** The only values that can pass, apart from null; undefined if the facts list none. */
export function valuesOf(facts: Facts): readonly unknown[] | undefined {
  const listed = facts.findLast((fact) => fact.enum !== undefined)?.enum;
  if (listed !== undefined) return listed.filter((value) => value !== null);
  if (!facts.some(({ type }) => type === 'string')) return undefined;
  return facts.map(({ pattern }) => wordsOfPattern(pattern ?? '')).find((words) => words !== undefined);
}

/**
 * Each way to divide the accepted values: by listed value, by type, or by the branches of one `anyOf` or `oneOf`. A case forgets the
 * other alternatives, so that their combinations do not multiply.
 */
export function casesOf(facts: Facts): Facts[][] {
  const values = valuesOf(facts);
  const alternatives: readonly (readonly ValueValidation[])[] = values
    ? [values.map((value) => ({ enum: [value] }))].filter((cases) => cases.length > 1)
    : [...facts.flatMap(({ anyOf, oneOf }) => [anyOf ?? [], oneOf ?? []]), typesOfUntyped(facts)];
  const rest = facts.map(({ anyOf: _anyOf, oneOf: _oneOf, ...fact }) => fact);
  return alternatives
    .filter((branches) => branches.length > 0)
    .map((branches) => branches.map((branch) => [...rest, ...factsOf(branch)]));
}

/** A CRD cannot list types. It has an extension for an integer or a string, and `items` without a type for a string or a list. */
function typesOfUntyped(facts: Facts): ValueValidation[] {
  const own = facts[0] as StructuralSchema | undefined;
  if (own === undefined || facts.some(({ type }) => type !== undefined)) return [];
  if (own['x-kubernetes-int-or-string'] === true) return [{ type: 'integer' }, { type: 'string' }];
  return own.items === undefined ? [] : [{ type: 'string' }, { type: 'array' }];
}
