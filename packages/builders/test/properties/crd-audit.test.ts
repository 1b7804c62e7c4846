/** Invariant `whole-schema`, with TypeBox's own check as the reference. */
import * as fc from 'fast-check';
import { type TSchema, Type } from 'typebox';
import { Check } from 'typebox/value';
import { expect, it } from 'vitest';
import { isBuilderError } from '../../src/builder-error.ts';
import { customResource } from '../../src/crd/custom-resource.ts';
import type { StructuralSchema } from '../../src/crd/schema/structural-schema.ts';
import { defaultValue, pruneValue, valueProblem } from '../../src/crd/schema/structural-value.ts';
import { lossySchema, marks, tellingValues } from './lossy-schema.ts';
import { legalSchema } from './random-schema.ts';

/** Undefined if `customResource()` rejects the schema. */
function converted(field: TSchema): StructuralSchema | undefined {
  try {
    const Thing = customResource({ group: 'example.com', version: 'v1', kind: 'Thing', spec: Type.Object({ field }) });
    const root = Thing.crd().toJSON().spec.versions[0]?.schema?.openAPIV3Schema as StructuralSchema;
    return root.properties?.['spec']?.properties?.['field'];
  } catch (error) {
    if (isBuilderError(error)) return undefined;
    throw error;
  }
}

/** The values that only the CRD accepts, and the rules and defaults that only the schema has. */
function differences(schema: TSchema, crd: StructuralSchema | undefined): unknown[] {
  if (crd === undefined) return [];
  const stored = tellingValues.map((value) => defaultValue(pruneValue(value, crd), crd));
  return [
    ...stored.filter((value) => valueProblem(value, crd) === undefined && !Check(schema, value)),
    ...marks.filter((mark) => JSON.stringify(schema).includes(mark) && !JSON.stringify(crd).includes(mark)),
  ];
}

it('rejects each schema whose CRD would accept more, or lack a rule or a default', async () => {
  let accepted = 0;
  await fc.assert(
    fc.property(lossySchema, (schema) => {
      const crd = converted(schema);
      accepted += Number(crd !== undefined);
      expect(differences(schema, crd)).toEqual([]);
    }),
    { numRuns: 1000 },
  );
  expect(accepted).toBeGreaterThan(200);
});

it('accepts a schema that a CRD keeps exactly', async () => {
  await fc.assert(
    fc.property(legalSchema, (schema) => void expect(converted(schema)).toBeDefined()),
    { numRuns: 200 },
  );
});
