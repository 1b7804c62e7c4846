/** Why a webhook call failed, in the wording of Go's HTTP client and of client-go. */

const untrusted = 'tls: failed to verify certificate: x509: certificate signed by unknown authority';

const failures: Readonly<Record<string, string>> = {
  ECONNRESET: 'EOF',
  DEPTH_ZERO_SELF_SIGNED_CERT: untrusted,
  SELF_SIGNED_CERT_IN_CHAIN: untrusted,
  UNABLE_TO_GET_ISSUER_CERT: untrusted,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: untrusted,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: untrusted,
  CERT_HAS_EXPIRED: 'tls: failed to verify certificate: x509: certificate has expired or is not yet valid',
  CERT_NOT_YET_VALID: 'tls: failed to verify certificate: x509: certificate has expired or is not yet valid',
  ERR_SSL_WRONG_VERSION_NUMBER: 'http: server gave HTTP response to HTTPS client',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'http: server gave HTTP response to HTTPS client',
};

interface SystemError extends Error {
  readonly code?: string;
  readonly address?: string;
  readonly port?: number;
  readonly hostname?: string;
  /** Of ERR_TLS_CERT_ALTNAME_INVALID. */
  readonly host?: string;
  readonly cert?: { readonly subjectaltname?: string };
}

export function describeFailure(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code = '', address, port, hostname, host, cert, message } = error as SystemError;
  if (code === 'ECONNREFUSED') return `dial tcp ${address}:${port}: connect: connection refused`;
  if (code === 'ENOTFOUND') return `dial tcp: lookup ${hostname}: no such host`;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = (cert?.subjectaltname ?? '').replaceAll(/(?:DNS|IP Address):/g, '');
    const valid = names === '' ? 'certificate is not valid for any names' : `certificate is valid for ${names}`;
    return `tls: failed to verify certificate: x509: ${valid}, ${names === '' ? 'but wanted to match' : 'not'} ${host}`;
  }
  return failures[code] ?? message;
}

const statuses: Readonly<Record<number, string>> = {
  400: 'the server rejected our request for an unknown reason',
  401: 'the server has asked for the client to provide credentials',
  404: 'the server could not find the requested resource',
  405: 'the server does not allow this method on the requested resource',
  409: 'the server reported a conflict',
  422: 'the server rejected our request due to an error in our request',
  429: 'the server has received too many requests and has asked us to try again later',
  503: 'the server is currently unable to handle the request',
  504: 'the server was unable to return a response in the time allotted, but may still be processing the request',
};

const shownBytes = 2048;

/** Describes a non-2xx response. */
export function describeStatus(status: number, contentType: string, body: Buffer): string {
  const isText = contentType === '' || contentType.startsWith('text/');
  const text = isText ? body.toString('utf8', 0, shownBytes).trim() : 'unknown';
  if (status === 403) return text;
  const known = statuses[status];
  if (known !== undefined) return known;
  if (status >= 500)
    return `an error on the server (${JSON.stringify(text)}) has prevented the request from succeeding`;
  return `the server responded with the status code ${status} but did not return more information`;
}
