import { parseGoDuration } from '@k8sop/builders/internal/syntax';

/** Milliseconds, or a string such as `250ms`, `30s` or `1h30m`. Throws RangeError for other strings. */
export function parseDuration(given: number | string): number {
  if (typeof given === 'number') return given;
  const ms = parseGoDuration(given);
  if (ms === undefined || ms < 0) throw new RangeError(`duration "${given}" is not like 250ms, 30s, 5m or 1h`);
  return ms;
}
