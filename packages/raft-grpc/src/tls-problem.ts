/** Explains a failed TLS handshake to an administrator, with the fix. Pure. */

const caAdvice = 'add its CA to caFile, or reissue the certificate';
const sameMode = 'configure the same TLS mode on every node';

/** Messages of OpenSSL and Node → what is wrong with the server, as the client sees it. */
const dialling: readonly [pattern: RegExp, problem: string][] = [
  [/certificate has expired/, 'presents a certificate that has expired: renew it there'],
  [/certificate is not yet valid/, 'presents a certificate that is not valid yet: compare the clocks of the machines'],
  [/self[- ]signed certificate|unable to (verify|get)/, `presents a certificate from an untrusted CA: ${caAdvice}`],
  [/wrong version number|packet length too long/, `uses plaintext and this node uses TLS: ${sameMode}`],
  [/alert certificate required/, 'requires a client certificate and this node presented none: use mtls here too'],
  [
    /alert unknown ca|alert bad certificate|alert certificate/,
    'does not trust our certificate: add our CA to its caFile',
  ],
];

/** The node's fault in words that follow "node 3"; undefined when its TLS is not the reason. */
export function diallingProblem(details: string): string | undefined {
  const names = /is not in the cert's altnames: (.*?)(?:\. Resolution|$)/.exec(details)?.[1];
  if (/ERR_TLS_CERT_ALTNAME_INVALID/.test(details)) {
    const wanted = /Host: (\S+?)\.? is not/.exec(details)?.[1] ?? 'its stable DNS name';
    return `presents a certificate for ${names ?? 'no name'}: issue one for ${wanted}`;
  }
  return dialling.find(([pattern]) => pattern.test(details))?.[1];
}

/** Codes of OpenSSL and Node → what is wrong with a client. */
const accepting: readonly [pattern: RegExp, problem: string][] = [
  [/^CERT_HAS_EXPIRED$/, 'presents a certificate that has expired: renew it there'],
  [/^CERT_NOT_YET_VALID$/, 'presents a certificate that is not valid yet: compare the clocks of the machines'],
  [/DID_NOT_RETURN_A_CERTIFICATE/, 'presents no certificate: use mtls there too'],
  [/^(UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_)/, `presents a certificate from an untrusted CA: ${caAdvice}`],
  [/WRONG_VERSION_NUMBER|HTTP_REQUEST|PACKET_LENGTH_TOO_LONG/, `uses plaintext and this node uses TLS: ${sameMode}`],
  [/ALERT_UNKNOWN_CA|ALERT_BAD_CERTIFICATE/, 'does not trust our certificate: add our CA to its caFile'],
  [/ALERT_CERTIFICATE_EXPIRED/, 'reports that our certificate has expired: renew it here'],
];

/** The client's fault in words that follow "the client at 10.0.0.7"; undefined for one that only disconnected. */
export function handshakeProblem(code: string, message: string): string | undefined {
  if (code === 'ECONNRESET' || code === 'EPIPE') return undefined; // a TCP probe, or a client that distrusts this node and reports that itself
  return accepting.find(([pattern]) => pattern.test(code))?.[1] ?? `failed the handshake: ${code || message}`;
}
