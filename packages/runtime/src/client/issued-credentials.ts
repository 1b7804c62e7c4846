/**
 * Port: temporary credentials that a program or an identity provider issues. Implemented by exec and auth-provider
 * plugins.
 */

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
  /** @throws Error with the reason why no credentials were issued; the abort reason of `signal`. */
  issue(signal: AbortSignal): Promise<IssuedCredentials>;
}
