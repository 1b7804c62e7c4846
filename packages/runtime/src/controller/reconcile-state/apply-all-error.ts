/** The error of `ctx.applyAll`, and how code that classifies an error looks inside it. */
import { errorCopy } from '../../redaction/error-copy.ts';
import { messageOf } from './thrown-value.ts';

/** The failures that the message and the log show. An event has room for about three. */
export const maxShownFailures = 3;

/** By the result of `withSubject`, the error as it was thrown. */
const originals = new WeakMap<Error, Error>();

/** Authors see an `AggregateError`. Its `errors` come from `withSubject`, and its message has the first of them already. */
export class ApplyAllError extends AggregateError {
  declare errors: Error[];
}

/**
 * `error` with a message that begins with `subject`, such as `Secret shop/pull`. It keeps its class, so that `isRuntimeError(error, code)`
 * holds. It is a copy, because several applies may share one error.
 */
export function withSubject(subject: string, error: Error): Error {
  const message = messageOf(error);
  if (message.startsWith(`${subject} `)) return error;
  const named = `${subject}: ${message}`;
  const copy = changed(error, { message: named, stack: error.stack?.replace(message, () => named) });
  originals.set(copy, error);
  return copy;
}

/** The failures of a `ctx.applyAll` as they were thrown, or else only `error` itself. */
export function failuresIn<E>(error: E): readonly (E | Error)[] {
  if (!(error instanceof ApplyAllError) || error.errors.length === 0) return [error]; // a handler may have emptied the list
  return error.errors.map((failure) => originals.get(failure) ?? failure);
}

/** For a log line, which must not hold the stack traces of a thousand failures. */
export function withFirstFailures(error: Error): Error {
  if (!(error instanceof ApplyAllError) || error.errors.length <= maxShownFailures) return error;
  return changed(error, { stack: error.stack, errors: error.errors.slice(0, maxShownFailures) });
}

function changed(error: Error, members: Readonly<Record<string, unknown>>): Error {
  const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(error);
  for (const [name, value] of Object.entries(members)) fields[name] = { value, writable: true, configurable: true };
  return errorCopy(error, fields);
}
