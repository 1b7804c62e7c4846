/** Port: credentials that a program or an identity provider hands out for a while. Implemented by exec and auth-provider plugins. */

export interface IssuedCredentials {
  readonly token?: string;
  readonly cert?: string;
  readonly key?: string;
  /** When they expire, as wall time in milliseconds; absent: they are used until the API server rejects them. */
  readonly expiresMs?: number;
}

export interface CredentialIssuer {
  /** For messages, such as `users["me"].exec "aws"`. */
  readonly name: string;
  /** @throws Error whose message says why there are none; the abort reason of `signal`. */
  issue(signal: AbortSignal): Promise<IssuedCredentials>;
}
