/** Parses the response to a failed request into a `StatusError`, even when it comes from a proxy. */
import { isPrivateWay } from './credential-problem.ts';
import { withElidedValues } from './elided-values.ts';
import { type StatusBody, type StatusDetails, StatusError } from './status-error.ts';

/** Enough of a proxy's error page to recognise it, short enough for a log line. */
const MAX_EXCERPT_CHARS = 200;
const BARE_HINT = 'without TLS no credentials are sent to other machines; write https: as server of the kubeconfig';

/** `request` is `GET /path`, for answers that say nothing themselves; `server` is where it went. */
export function parseStatusError(
  answer: { readonly status: number; readonly body: Buffer; readonly retryAfterMs: number | undefined },
  request: string,
  server?: string,
): StatusError {
  const status = parseStatus(answer.body);
  const retryAfterMs =
    answer.retryAfterMs ??
    (status?.details?.retryAfterSeconds === undefined ? undefined : status.details.retryAfterSeconds * 1_000);
  const isSecret = /^secrets?$/i.test(status?.details?.kind ?? '') || / Kind=Secret\)/.test(status?.message ?? '');
  const message = status?.message === undefined ? excerpt(answer.body) : withElidedValues(status.message, isSecret);
  const said = message === '' ? `${request} failed with HTTP ${answer.status}` : message;
  const isBare = answer.status === 401 && server !== undefined && !isPrivateWay(server);
  return new StatusError(isBare ? `${said}; ${BARE_HINT}` : said, {
    code: status?.code ?? answer.status,
    reason: status?.reason ?? '',
    ...(status?.details === undefined ? {} : { details: withShortCauses(status.details, isSecret) }),
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  });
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
  return body.toString('utf8', 0, MAX_EXCERPT_CHARS).replaceAll(/\s+/g, ' ').trim();
}
