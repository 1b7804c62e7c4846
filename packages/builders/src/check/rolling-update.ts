/** How many pods an update may remove or add at the same time: a number, or a percentage. */
import type { Report } from '../builder-error.ts';

/** Reports `RANGE` unless `count` is undefined, a whole number, or a percentage up to `highest`. */
export function checkPodCount(count: number | string | undefined, path: string, report: Report, highest = 100): void {
  if (count === undefined) return;
  const percent = /^(\d+)%$/.exec(String(count))?.[1];
  const isValid =
    typeof count === 'number' ? Number.isInteger(count) && count >= 0 : percent && Number(percent) <= highest;
  if (!isValid) report('RANGE', path, `${JSON.stringify(count)} must be a whole number or a percentage such as '25%'`);
}

/** True for 0 and `'0%'`. */
export function isZero(count: number | string): boolean {
  return Number.parseFloat(String(count)) === 0;
}
