/**
 * Converts what a handler threw to an Error. JavaScript lets code throw anything; afterwards, code that classifies,
 * counts or logs a failure can rely on a readable Error.
 */
import { types } from 'node:util';

/** `thrown` when it is an Error, otherwise a TypeError that describes what was thrown. Never throws. */
export function asError(thrown: unknown): Error {
  return types.isNativeError(thrown)
    ? thrown
    : new TypeError(`the handler threw ${shown(thrown)}, which is not an Error`);
}

/** The message of an error, whose getter may throw or return a non-string. */
export function messageOf(error: Error): string {
  try {
    return String(error.message);
  } catch {
    return 'an error whose message cannot be read';
  }
}

/** Objects may hold anything, so only their message is shown. */
function shown(thrown: unknown): string {
  if (typeof thrown === 'string') return JSON.stringify(thrown);
  if (typeof thrown !== 'object' || thrown === null) return String(thrown);
  try {
    const { message } = thrown as { readonly message?: unknown };
    return typeof message === 'string' ? `an object with the message ${JSON.stringify(message)}` : 'an object';
  } catch {
    return 'an object that cannot be read';
  }
}
