/** Parses the response to a failed request into a `StatusError`, even when it comes from a proxy. */
import { isSecureTransport } from './credential-problem.ts';
import { withElidedValues } from './elided-values.ts';
import { type StatusBody, type StatusDetails, StatusError } from './status-error.ts';

/** Enough of a proxy's error page to recognise it, short enough for a log line. */
const maxExcerptChars = 200;
const noTlsHint = 'without TLS no credentials are sent to other machines; write https: as server of the kubeconfig';

const requests = new WeakMap<StatusError, string>();

/** The request that got this response, as `GET /path`. The 404 for an unknown kind does not name the kind. */
export function requestOf(error: StatusError): string | undefined {
  return requests.get(error);
}

/** `request` is `GET /path`, for responses without a message; `server` is its destination. */
export function parseStatusError(
  response: { readonly status: number; readonly body: Buffer; readonly retryAfterMs: number | undefined },
  request: string,
  server?: string,
): StatusError {
  const status = parseStatus(response.body);
  const retryAfterMs =
    response.retryAfterMs ??
    (status?.details?.retryAfterSeconds === undefined ? undefined : status.details.retryAfterSeconds * 1_000);
  const isSecret = /^secrets?$/i.test(status?.details?.kind ?? '') || / Kind=Secret\)/.test(status?.message ?? '');
  const message = status?.message === undefined ? excerpt(response.body) : withElidedValues(status.message, isSecret);
  const summary = message === '' ? `${request} failed with HTTP ${response.status}` : message;
  const lacksTls = response.status === 401 && server !== undefined && !isSecureTransport(server);
  const error = new StatusError(lacksTls ? `${summary}; ${noTlsHint}` : summary, {
    code: status?.code ?? response.status,
    reason: status?.reason ?? '',
    ...(status?.details === undefined ? {} : { details: withShortCauses(status.details, isSecret) }),
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  });
  requests.set(error, request);
  return error;
}

function withShortCauses(details: StatusDetails, isSecret: boolean): StatusDetails {
  if (details.causes === undefined) return details;
  const causes = details.causes.map((cause) =>
    cause.message === undefined ? cause : { ...cause, message: withElidedValues(cause.message, isSecret) },
  );
  return { ...details, causes };
}

function parseStatus(body: Buffer): StatusBody | undefined {
  try {
    const value = JSON.parse(body.toString('utf8')) as StatusBody | null;
    return value?.kind === 'Status' ? value : undefined;
  } catch {
    return undefined;
  }
}

function excerpt(body: Buffer): string {
  return body.toString('utf8', 0, maxExcerptChars).replaceAll(/\s+/g, ' ').trim();
}
