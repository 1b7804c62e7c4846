import { RuntimeError } from '../errors.ts';

/**
 * Rejects a promise where an object belongs. Without this check it would fail later with a `TypeError`, or be written as `{}`.
 * @throws RuntimeError `OPTION_INVALID`
 */
export function assertAwaited(value: unknown, subject: string): void {
  if (value instanceof Promise) throw new RuntimeError('OPTION_INVALID', `${subject} is a promise; missing await?`);
}

/** The same for each field of `object`. Runs on every apply, so it builds a subject only for a promise. */
export function assertFieldsAwaited(object: object, call: string): void {
  for (const name in object) {
    const value: unknown = object[name as keyof object];
    if (value instanceof Promise) assertAwaited(value, `${call}: ${name}`);
  }
}
