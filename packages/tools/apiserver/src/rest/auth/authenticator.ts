/** Authenticates a request by its bearer token or client certificate. */
import { type AccountTokens, issuer, type TokenOwner } from './account-tokens.ts';
import { StatusError } from '../reply/status-error.ts';
import type { UserInfo } from './user-info.ts';
import { anonymous } from './user-info.ts';

export interface Credentials {
  /** The Authorization header. */
  readonly authorization: string | undefined;
  /** The subject of a client certificate that our CA signed. */
  readonly certificate: { readonly commonName: string; readonly organizations: readonly string[] } | undefined;
}

export interface TokenUser {
  readonly name: string;
  readonly groups?: readonly string[];
  readonly uid?: string;
}

export class Authenticator {
  readonly #tokens: ReadonlyMap<string, UserInfo>;
  readonly #authorized = new Map<string, UserInfo>();
  readonly #accounts: AccountTokens;

  constructor(tokens: Readonly<Record<string, TokenUser>>, accounts: AccountTokens) {
    this.#accounts = accounts;
    this.#tokens = new Map(Object.entries(tokens).map(([token, user]) => [token, toUser(user)]));
    for (const [token, user] of this.#tokens) this.#authorized.set(`Bearer ${token}`, user);
  }

  /** A certificate takes precedence over a token, as in a cluster. @throws StatusError 401 for an unknown token. */
  authenticate(credentials: Credentials): UserInfo {
    const { authorization, certificate } = credentials;
    if (certificate !== undefined) {
      return toUser({ name: certificate.commonName, groups: certificate.organizations });
    }
    if (authorization !== undefined) {
      const known = this.#authorized.get(authorization);
      if (known !== undefined) return known;
      const token = /^Bearer\s+(?<token>\S+)\s*$/i.exec(authorization)?.groups?.['token'];
      const owner = token === undefined ? undefined : this.owner(token);
      if (owner?.audiences.includes(issuer) === true) return owner.user;
      throw new StatusError(401, 'Unauthorized', 'Unauthorized');
    }
    return anonymous;
  }

  /** The token's user and audiences. */
  owner(token: string): TokenOwner | undefined {
    const user = this.#tokens.get(token);
    return user === undefined ? this.#accounts.owner(token) : { user, audiences: [issuer] };
  }
}

function toUser({ name, uid, groups = [] }: TokenUser): UserInfo {
  return { name, ...(uid === undefined ? {} : { uid }), groups: [...groups, 'system:authenticated'] };
}
