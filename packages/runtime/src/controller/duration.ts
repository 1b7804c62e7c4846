/**
 * Duration strings: `'250ms'`, `'5s'`, `'5m'`, `'10h'`. A bare number does not compile, so no reader has to guess a
 * unit. Inside the runtime everything is a number whose name ends in `Ms`.
 */

import { parseGoDuration } from '@k8sop/builders/syntax';
import { RuntimeError } from '../errors.ts';

/** A number and its unit. Fractions are allowed (`'1.5h'`), signs are not. */
export type Duration = `${number}${'ms' | 's' | 'm' | 'h'}`;

/**
 * Milliseconds of `duration`, in Go's syntax; `field` names the call in the error.
 * @throws RuntimeError `OPTION_INVALID` when the string is not a duration, or is negative.
 */
export function parseDuration(duration: string, field: string): number {
  const hasUnit = typeof duration === 'string' && !duration.endsWith('0'); // other tools read a bare 0 as "no limit"
  const ms = hasUnit ? parseGoDuration(duration) : undefined;
  if (ms === undefined || ms < 0) {
    throw new RuntimeError(
      'OPTION_INVALID',
      `${field}: ${JSON.stringify(duration)} is not a duration; write a number and ms, s, m or h, as in '5m'`,
    );
  }
  return ms;
}

/** As `parseDuration`, for a delay that may come from a `Duration()` field, which also allows `0`. */
export function parseDelay(delay: string, field: string): number {
  return delay === '0' ? 0 : parseDuration(delay, field);
}
