/** The arguments of `ctx.event` and `ctx.warning` as an event. The argument of a `.catch()` is `any`, so they can have any type. Pure. */
import { isObject } from '@k8sop/builders/internal';
import { isError } from '../../redaction/map-errors.ts';
import { redactError } from '../../redaction/redact-error.ts';
import { messageWithCauses } from '../diagnostics/failure-message.ts';
import type { EventInput } from './event-recorder.ts';

/** Never throws. */
export function authorEvent(type: EventInput['type'], reason: unknown, message: unknown): EventInput {
  return {
    type,
    reason: scalarText(reason) || 'Unknown',
    message: scalarText(message) || failureText(message ?? reason),
  };
}

function scalarText(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
}

/** An object may hold credentials, so only its message is shown. */
function failureText(value: unknown): string {
  const redacted = redactError(value);
  if (isError(redacted)) return messageWithCauses(redacted);
  try {
    return isObject(redacted) ? scalarText(redacted['message']) : '';
  } catch {
    return ''; // a getter threw
  }
}
