/** The error of `ctx.applyAll`, and how code that classifies an error looks inside it. */
import { errorCopy } from '../../redaction/error-copy.ts';
import { messageOf } from './thrown-value.ts';

/** A call within `ctx.applyAll` that has failed. */
export interface FailedCall {
  /** Such as `Secret shop/pull`. */
  readonly subject: string;
  readonly error: Error;
}

/** The failures that the message and the log show. An event has room for about three. */
export const maxShownFailures = 3;

/** The errors as they were thrown. */
const originals = new WeakMap<ApplyAllError, readonly Error[]>();

/** Authors see an `AggregateError`. Its message has the first failures already. */
export class ApplyAllError extends AggregateError {
  constructor(message: string, failed: readonly FailedCall[]) {
    super(failed.map(withSubject), message);
    originals.set(
      this,
      failed.map(({ error }) => error),
    );
  }
}

/** The failures of a `ctx.applyAll`, or else only `error` itself. */
export function failuresIn<E>(error: E): readonly (E | Error)[] {
  return (error instanceof ApplyAllError && originals.get(error)) || [error];
}

/** For a log line, which must not hold the stack traces of a thousand failures. */
export function withFirstFailures(error: Error): Error {
  if (!(error instanceof ApplyAllError) || error.errors.length <= maxShownFailures) return error;
  return changed(error, { stack: error.stack, errors: error.errors.slice(0, maxShownFailures) });
}

/** `message`, which then begins with `subject`. */
export function about(subject: string, message: string): string {
  return message.startsWith(`${subject} `) ? message : `${subject}: ${message}`;
}

/** A copy of the same class, so that `isRuntimeError(error, code)` holds. Several applies may share one error, so the original stays. */
function withSubject({ subject, error }: FailedCall): Error {
  const message = messageOf(error);
  const named = about(subject, message);
  return changed(error, { message: named, stack: error.stack?.replace(message, () => named) });
}

function changed(error: Error, members: Readonly<Record<string, unknown>>): Error {
  const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(error);
  for (const [name, value] of Object.entries(members)) fields[name] = { value, writable: true, configurable: true };
  return errorCopy(error, fields);
}
