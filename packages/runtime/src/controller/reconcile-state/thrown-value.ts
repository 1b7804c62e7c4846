/**
 * Converts what a handler threw to an Error. JavaScript lets code throw anything; afterwards, code that classifies,
 * counts or logs a failure can rely on a readable Error.
 */
import { types } from 'node:util';
import { redactError } from '../../redaction/redact-error.ts';

/**
 * `thrown` when it is an Error, otherwise a TypeError that describes what was thrown. An object that only inherits from Error, as those
 * of some HTTP clients do, is redacted here, because an author's logger may not recognize it. Never throws.
 */
export function asError(thrown: unknown): Error {
  if (types.isNativeError(thrown)) return thrown;
  if (inheritsFromError(thrown)) return redactError(thrown);
  return new TypeError(`the handler threw ${shown(thrown)}, which is not an Error`);
}

function inheritsFromError(thrown: unknown): thrown is Error {
  try {
    return thrown instanceof Error;
  } catch {
    return false; // a proxy threw
  }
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
