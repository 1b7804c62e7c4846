import { isRuntimeError } from '../errors.ts';
import { isDenied, isStatusError } from './status-error.ts';

/** Whether `error` is what every request gets while the API server is down, overloaded, or does not accept our credentials. */
export function isUnavailable(error: unknown): boolean {
  if (isStatusError(error)) return (error.code >= 500 || error.code === 429 || error.code === 401) && !isDenied(error);
  return isRuntimeError(error, 'API_UNREACHABLE') || isRuntimeError(error, 'WRITE_OUTCOME_UNKNOWN');
}
