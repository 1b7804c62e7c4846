/** The API server truncates a bound before it compares a whole number, so `minimum: 0.1` accepts 0. */
import type { StructuralSchema, ValueValidation } from '../schema/structural-schema.ts';
import { valueProblem } from '../schema/structural-value.ts';

/** A message for each bound that lets a wrong whole number pass. */
export function fractionalBounds(schema: StructuralSchema): string[] {
  return boundsOf(schema)
    .filter(({ limit }) => passesWrongly(Math.trunc(limit), schema))
    .map(
      ({ keyword, limit }) =>
        `the API server truncates ${keyword} ${limit} for whole numbers, so it accepts ${Math.trunc(limit)}; ` +
        `add cel('self ${keyword === 'minimum' ? '>=' : '<='} ${limit}'), and remove the ${keyword}`,
    );
}

function boundsOf(schema: ValueValidation): { readonly keyword: string; readonly limit: number }[] {
  const { minimum = 0, maximum = 0, allOf = [], anyOf = [] } = schema;
  const own = Object.entries({ minimum, maximum }).map(([keyword, limit]) => ({ keyword, limit }));
  const loosened = own.filter(({ keyword, limit }) =>
    keyword === 'minimum' ? Math.trunc(limit) < limit : Math.trunc(limit) > limit,
  );
  return [...loosened, ...[...allOf, ...anyOf].flatMap(boundsOf)];
}

function passesWrongly(whole: number, schema: StructuralSchema): boolean {
  return valueProblem(whole, schema) !== undefined && valueProblem(whole, truncated(schema)) === undefined;
}

function truncated<S extends ValueValidation>(schema: S): S {
  const { minimum, maximum, allOf, anyOf } = schema;
  return {
    ...schema,
    minimum: minimum && Math.trunc(minimum),
    maximum: maximum && Math.trunc(maximum),
    allOf: allOf?.map(truncated),
    anyOf: anyOf?.map(truncated),
  };
}
