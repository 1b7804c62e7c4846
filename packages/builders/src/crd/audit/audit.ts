/**
 * Invariant `whole-schema`: each constraint of a schema is in its CRD, or an error names its path and a remedy.
 *
 * The audit compares the schema with the finished conversion, so it also finds what a new converter drops. Every keyword is a
 * constraint, unless it is known to be none. The audit changes no CRD, because a stricter CRD would reject stored objects.
 */
import type { ReportCrd } from '../crd-problem.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';
import { checkExclusions } from './exclusions.ts';
import type { Loss } from './loss.ts';
import { lostRestrictions } from './lost-restrictions.ts';
import { lostSettings } from './lost-settings.ts';
import { remedyFor } from './remedies.ts';

/** Reports one problem for each path at which `converted` lacks a constraint of `schema`. */
export function audit(schema: unknown, converted: StructuralSchema, path: string, reject: ReportCrd): void {
  const place = { path, converted, definitions: {}, isMember: false };
  const losses = [...lostRestrictions(schema, place), ...lostSettings(schema, place)];
  // A program defines its kinds before `Operator.for()` can reject an old Node, and Node 20 has no `Map.groupBy`.
  for (const at of new Set(losses.map((loss) => loss.place.path)))
    reject('CRD_KEYWORD', at, messageOf(losses.filter((loss) => loss.place.path === at)));
  checkExclusions(converted, path, reject);
}

function messageOf(losses: readonly Loss[]): string {
  const keywords = new Set(losses.map(({ keyword }) => keyword));
  const remedies = new Set(losses.map(remedyFor));
  return `the CRD would drop ${[...keywords].join(', ')} here. ${[...remedies].join('. ')}`;
}
