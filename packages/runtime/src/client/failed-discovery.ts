import { isStatusError, StatusError } from './status-error.ts';

/**
 * The error of a discovery request, with the name of its API. The API server responds for an aggregated API that is down with only
 * "service unavailable". Errors without a response concern the API server itself, and stay as they are.
 */
export function failedDiscovery(api: string, error: unknown): unknown {
  if (!isStatusError(error)) return error;
  const { code, reason, details, retryAfterMs } = error;
  const remedy = code === 503 ? '; if it is an aggregated API, check it with kubectl get apiservices' : '';
  const options = { code, reason, details, ...(retryAfterMs !== undefined && { retryAfterMs }) };
  return new StatusError(`discovery of the API ${api} failed: ${error.message}${remedy}`, options);
}
