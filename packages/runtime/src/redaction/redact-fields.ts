/** Redacts the errors among the fields of a log line. */
import type { LogFields } from '../logger.ts';
import { mapErrors } from './map-errors.ts';
import { redactError } from './redact-error.ts';
import { responseMessageOf } from './response-message.ts';

/**
 * `err` holds whatever was thrown, even if that is not an Error. All other values stay as they are. If an error has the response of an API,
 * the line gains its `responseMessage`.
 */
export function redactFields(fields: LogFields): LogFields {
  const redacted = mapErrors(fields, redactError) as LogFields;
  const { err } = redacted;
  const line = err === undefined || err instanceof Error ? redacted : { ...redacted, err: redactError(err) };
  const responseMessage = Object.values(fields)
    .map((value) => responseMessageOf(value))
    .find(Boolean);
  return responseMessage === undefined ? line : { responseMessage, ...line };
}
