/** A keyword that a CRD lacks, and the place at which the audit compares a schema with its CRD. */
import type { JsonSchema } from '../schema/schema-marks.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';

export interface Place {
  /** Such as `spec.items[].name`. */
  readonly path: string;
  /** The CRD's schema of this value. */
  readonly converted: StructuralSchema;
  /** The targets of references, by name. */
  readonly definitions: JsonSchema;
  /** Whether the schema is one of several members of a union. */
  readonly isMember: boolean;
}

export interface Loss {
  readonly keyword: string;
  readonly place: Place;
}
