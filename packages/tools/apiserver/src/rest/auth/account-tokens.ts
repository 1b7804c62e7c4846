/**
 * Tokens of service accounts: JWTs that name an account and, if they are bound to one, a Pod, Node or Secret. They are
 * invalid once they expire or the account or that object is deleted.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#bound-service-account-tokens
 */
import { createHash, generateKeyPairSync, type KeyObject, sign, verify } from 'node:crypto';
import { accountGroups, accountOf, accountUserName } from '../../authorization/service-account-user.ts';
import type { Clock } from '../../store/clock.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import { objectAt, textAt } from '../../store/read-member.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import type { RandomSource } from '../../store/random-source.ts';
import type { UserInfo } from './user-info.ts';

export const issuer = 'https://kubernetes.default.svc';
const algorithm = 'ES256';
const maxKnown = 1_000;

/** The resources that a token can be bound to, by claim. */
const boundKinds: Readonly<Record<string, string>> = { pod: 'pods', node: 'nodes', secret: 'secrets' };

export interface TokenRequest {
  readonly account: KubeObject;
  readonly audiences: readonly string[];
  readonly expirationSeconds: number;
  /** `undefined` for a token that is bound only to its account. */
  readonly boundTo: { readonly claim: string; readonly object: KubeObject } | undefined;
}

export interface TokenOwner {
  readonly user: UserInfo;
  readonly audiences: readonly string[];
}

interface SigningKeys {
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
  readonly id: string;
}

export class AccountTokens {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #random: RandomSource;
  #keys: SigningKeys | undefined;
  /** A cache of the claims of tokens with a verified signature. */
  readonly #verified = new Map<string, JsonObject>();

  constructor(store: ObjectStore, clock: Clock, random: RandomSource) {
    this.#store = store;
    this.#clock = clock;
    this.#random = random;
  }

  issue({ account, audiences, expirationSeconds, boundTo }: TokenRequest): string {
    const now = Math.floor(this.#clock.nowMs() / 1000);
    const { namespace = '', name = '' } = account.metadata;
    const bound = boundTo === undefined ? {} : { [boundTo.claim]: referenceTo(boundTo.object) };
    return this.#sign({
      aud: [...audiences],
      exp: now + expirationSeconds,
      iat: now,
      iss: issuer,
      jti: this.#random.uuid(),
      'kubernetes.io': { namespace, serviceaccount: referenceTo(account), ...bound },
      nbf: now,
      sub: accountUserName(namespace, name),
    });
  }

  /**
   * Authenticates a token; `undefined` unless this server signed it, it hasn't expired, and its account and bound
   * object exist.
   */
  owner(token: string): TokenOwner | undefined {
    const claims = this.#verified.get(token) ?? this.#verify(token);
    if (claims === undefined) return undefined;
    const now = this.#clock.nowMs() / 1000;
    if (now >= Number(claims['exp']) || now < Number(claims['nbf'])) return undefined;
    const account = accountOf(textAt(claims, 'sub'));
    const about = objectAt(claims, 'kubernetes.io');
    if (account === undefined || !this.#exists('serviceaccounts', account.namespace, about['serviceaccount'])) {
      return undefined;
    }
    const extra: Record<string, string[]> = {
      'authentication.kubernetes.io/credential-id': [`JTI=${textAt(claims, 'jti')}`],
    };
    for (const [claim, resource] of Object.entries(boundKinds)) {
      const reference = about[claim];
      if (!isJsonObject(reference)) continue;
      if (!this.#exists(resource, claim === 'node' ? '' : account.namespace, reference)) return undefined;
      if (claim === 'secret') continue;
      extra[`authentication.kubernetes.io/${claim}-name`] = [textAt(reference, 'name')];
      extra[`authentication.kubernetes.io/${claim}-uid`] = [textAt(reference, 'uid')];
    }
    const groups = [...accountGroups(account.namespace), 'system:authenticated'];
    const uid = textAt(objectAt(about, 'serviceaccount'), 'uid');
    return { user: { name: textAt(claims, 'sub'), uid, groups, extra }, audiences: claims['aud'] as string[] };
  }

  /** The JWKS, for clients that verify tokens themselves. */
  keySet(): JsonObject {
    const { publicKey, id } = this.#signingKeys();
    const key = publicKey.export({ format: 'jwk' }) as JsonObject;
    return { keys: [{ use: 'sig', ...key, kid: id, alg: algorithm }] };
  }

  /** OpenID Connect discovery. */
  configuration(address: string): JsonObject {
    return {
      issuer,
      jwks_uri: `https://${address}/openid/v1/jwks`,
      response_types_supported: ['id_token'],
      subject_types_supported: ['public'],
      id_token_signing_alg_values_supported: [algorithm],
    };
  }

  #exists(resource: string, namespace: string, reference: JsonObject[string] | undefined): boolean {
    if (!isJsonObject(reference)) return false;
    const name = textAt(reference, 'name');
    const found = this.#store.collection(resource).get(namespace === '' ? name : `${namespace}/${name}`);
    return found !== undefined && found.object.metadata.uid === reference['uid'];
  }

  #sign(claims: JsonObject): string {
    const { privateKey, id } = this.#signingKeys();
    const signed = `${encode({ alg: algorithm, kid: id })}.${encode(claims)}`;
    const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
    return `${signed}.${signature.toString('base64url')}`;
  }

  #verify(token: string): JsonObject | undefined {
    const [header = '', payload = '', signature = '', ...more] = token.split('.');
    if (this.#keys === undefined || signature === '' || more.length > 0) return undefined;
    const key = { key: this.#keys.publicKey, dsaEncoding: 'ieee-p1363' } as const;
    const isOurs = verify('sha256', Buffer.from(`${header}.${payload}`), key, Buffer.from(signature, 'base64url'));
    if (!isOurs) return undefined;
    const claims = JSON.parse(Buffer.from(payload, 'base64url').toString()) as JsonObject;
    if (this.#verified.size >= maxKnown) this.#verified.clear();
    this.#verified.set(token, claims);
    return claims;
  }

  /** Generated for the first token: most servers never issue one. */
  #signingKeys(): SigningKeys {
    if (this.#keys === undefined) {
      const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      const der = publicKey.export({ format: 'der', type: 'spki' });
      this.#keys = { privateKey, publicKey, id: createHash('sha256').update(der).digest('base64url') };
    }
    return this.#keys;
  }
}

function referenceTo({ metadata }: KubeObject): JsonObject {
  return { name: metadata.name ?? '', uid: metadata.uid ?? '' };
}

function encode(value: JsonObject): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}
