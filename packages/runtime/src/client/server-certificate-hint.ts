/** Certificate errors of a connection to the API server, and what to change in a kubeconfig. Pure. */

const hints: readonly (readonly [codes: RegExp, hint: string])[] = [
  [
    /^(?:SELF_SIGNED_CERT_IN_CHAIN|DEPTH_ZERO_SELF_SIGNED_CERT|UNABLE_TO_|CERT_SIGNATURE_FAILURE$)/,
    'its certificate was not issued by the certificate-authority in the kubeconfig; fetch the kubeconfig again',
  ],
  [
    /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    'set tls-server-name in the kubeconfig to a name that the certificate is for, or correct server',
  ],
];

/** A suffix for the message of `error`; empty for any other failure. */
export function serverCertificateHint(error: unknown): string {
  const { code = '' } = (error ?? {}) as NodeJS.ErrnoException;
  const hint = hints.find(([codes]) => codes.test(code))?.[1];
  return hint === undefined ? '' : `; ${hint}`;
}

/** Whether either side of the TLS handshake rejected the other's certificate. */
export function isCertificateError(error: unknown): boolean {
  const { code } = Object(error) as NodeJS.ErrnoException;
  return /CERT|^UNABLE_TO_|UNKNOWN_CA/.test(String(code));
}
