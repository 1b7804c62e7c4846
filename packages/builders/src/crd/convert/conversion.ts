/**
 * The interface through which the converters of single keywords, from TypeBox to a structural schema, recurse and report problems.
 *
 * A converter never throws: it reports a problem and returns {@link unknownSchema}, so that one run finds every problem.
 */
import type { CrdProblemCode } from '../crd-problem.ts';
import type { JsonSchema } from '../schema/schema-marks.ts';
import type { StructuralSchema, ValueValidation } from '../schema/structural-schema.ts';

/** What the converters of single keywords may use. */
export interface Conversion {
  /** Converts a schema found at `path`. */
  readonly schema: (schema: unknown, path: string) => StructuralSchema;
  /** Converts a restriction on a value of type `base`, for use inside a logical combination. */
  readonly validation: (schema: unknown, base: StructuralSchema, path: string) => ValueValidation;
  /** Records a problem and stands in for the schema that could not be converted. */
  readonly reject: (code: CrdProblemCode, path: string, message: string) => StructuralSchema;
  /** Converts the target of a reference, rejecting cycles. */
  readonly reference: (schema: JsonSchema, path: string) => StructuralSchema;
}

/** Accepts anything: the stand-in for a rejected schema, so that later checks do not report it again. */
export function unknownSchema(): StructuralSchema {
  return { 'x-kubernetes-preserve-unknown-fields': true };
}
