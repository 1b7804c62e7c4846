/**
 * Duration strings: `'250ms'`, `'5s'`, `'5m'`, `'10h'`. A bare number does not compile, so no reader has to guess a
 * unit. Inside the runtime everything is a number whose name ends in `Ms`.
 */

import { parseGoDuration } from '@k8sop/builders/internal/syntax';
import { RuntimeError } from '../../errors.ts';

/** A number and its unit. Fractions are allowed (`'1.5h'`), and only a requeue may be negative. */
export type Duration = `${number}${'ms' | 's' | 'm' | 'h'}`;

const durationPattern = /^\d+(\.\d+)?(ms|s|m|h)$/;

/**
 * Milliseconds of `duration`, in Go's syntax; `field` names the call in the error.
 * @throws RuntimeError `OPTION_INVALID` when the string is not a duration, is negative, or is less than 1 ms and no `Duration`.
 */
export function parseDuration(duration: string, field: string): number {
  const ms = typeof duration === 'string' ? parseGoDuration(duration) : undefined;
  if (ms === undefined || ms < 0) {
    throw new RuntimeError(
      'OPTION_INVALID',
      `${field}: ${JSON.stringify(duration)} is not a duration; write a number and ms, s, m or h, as in '5m'`,
    );
  }
  // Other tools read a bare 0 as "never", and here it would loop.
  if (ms < 1 && !durationPattern.test(duration)) {
    const fix = `use a longer duration, and limit a field with withRules(Duration(), cel("duration(self) >= duration('1s')"))`;
    throw new RuntimeError('OPTION_INVALID', `${field}: ${JSON.stringify(duration)} is less than 1 ms; ${fix}`);
  }
  return ms;
}

/** The delay for a time that has passed. Not 0: a handler that returns the same time again would hot-loop. */
export const pastTimeDelayMs = 1_000;

/** `parseDuration` for a requeue. A delay that a handler computes from a deadline is negative once that has passed. */
export function parseDelay(delay: string, field: string): number {
  const hasPassed = typeof delay === 'string' && (parseGoDuration(delay) ?? 0) < 0;
  return hasPassed ? pastTimeDelayMs : parseDuration(delay, field);
}
