/** Fields that exclude each other. */
import type { Report } from '../builder-error.ts';

/**
 * Reports `CONFLICT` where more than one of `fields` is set, and `REQUIRED` where none is, unless `needed` allows that.
 */
export function checkOneOf(
  object: object,
  fields: readonly string[],
  path: string,
  report: Report,
  needed: 'one' | 'at most one' = 'one',
): void {
  const present = fields.filter((field) => (object as Record<string, unknown>)[field] !== undefined);
  if (present.length > 1) report('CONFLICT', path, `${present.join(' and ')} exclude each other`);
  if (present.length === 0 && needed === 'one') report('REQUIRED', path, `one of ${fields.join(', ')} is required`);
}
