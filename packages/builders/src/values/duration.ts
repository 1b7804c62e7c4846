/** Durations: whole seconds as in the API, or a string with a unit. */
import { BuilderError } from '../builder-error.ts';
import { type GoDuration, parseGoDuration } from '../syntax/go-duration.ts';

/** Seconds as a number, or a string such as `'10s'`, `'5m'`, `'1h'`. Whole seconds only. */
export type Duration = number | `${number}${'s' | 'm' | 'h'}`;

/** A `Duration`, or a string in Go's syntax, such as the value of a `Duration()` field. */
export type DurationLike<D extends string> = Duration | Exclude<GoDuration<D>, `${string}${'ns' | 'us' | 'µs' | 'ms'}`>;

/**
 * Seconds of a duration.
 * @throws BuilderError with code `DURATION` for a string without a unit and for fractions of a second.
 */
export function seconds(duration: number | string): number;
export function seconds(duration: number | string | undefined): number | undefined;
export function seconds(duration: number | string | undefined): number | undefined {
  if (duration === undefined) return undefined;
  const value = typeof duration === 'string' ? Number(parseGoDuration(duration)) / 1000 : duration;
  if (Number.isInteger(value)) return value;
  const message = `"${duration}" is not a whole number of seconds; write 10, '10s', '5m' or '1h'`;
  throw new BuilderError('duration', [{ code: 'DURATION', path: '', message }]);
}
