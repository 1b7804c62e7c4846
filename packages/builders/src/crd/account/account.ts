/**
 * Invariant `kept-or-reported`: each constraint of a schema is in its CRD, or a warning names its path and a remedy.
 *
 * The account compares the schema with the finished conversion, so it also finds what a new converter drops. Every keyword is a
 * constraint, unless it is known to be none. The account changes no CRD, because a stricter CRD would reject stored objects.
 */
import type { Conversion } from '../convert/conversion.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';
import { warnOfExclusions } from './exclusions.ts';
import type { Loss } from './loss.ts';
import { lostRestrictions } from './lost-restrictions.ts';
import { lostSettings } from './lost-settings.ts';
import { remedyFor } from './remedies.ts';

/** Warns once for each path at which `converted` lacks a constraint of `schema`. */
export function account(schema: unknown, converted: StructuralSchema, path: string, warn: Conversion['warn']): void {
  const place = { path, converted, definitions: {}, isMember: false };
  const losses = [...lostRestrictions(schema, place), ...lostSettings(schema, place)];
  for (const [at, lost] of Map.groupBy(losses, (loss) => loss.place.path)) warn(at, messageOf(lost));
  warnOfExclusions(converted, path, warn);
}

function messageOf(losses: readonly Loss[]): string {
  const keywords = new Set(losses.map(({ keyword }) => keyword));
  const remedies = new Set(losses.map(remedyFor));
  return `the CRD drops ${[...keywords].join(', ')} here. ${[...remedies].join('. ')}`;
}
