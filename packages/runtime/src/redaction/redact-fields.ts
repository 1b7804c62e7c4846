/** Redacts the errors among the fields of a log line. */
import type { LogFields } from '../logger.ts';
import { mapErrors } from './map-errors.ts';
import { redactError } from './redact-error.ts';

/** `err` holds whatever was thrown, even if that is no Error. All other values stay as they are. */
export function redactFields(fields: LogFields): LogFields {
  const redacted = mapErrors(fields, redactError) as LogFields;
  const { err } = redacted;
  return err === undefined || err instanceof Error ? redacted : { ...redacted, err: redactError(err) };
}
