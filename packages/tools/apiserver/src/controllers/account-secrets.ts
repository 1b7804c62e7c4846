/**
 * Fills Secrets of type `kubernetes.io/service-account-token` with a token of the account that they name, valid until
 * the Secret is deleted.
 *
 * @see https://kubernetes.io/docs/concepts/configuration/secret/#serviceaccount-token-secrets
 */
import type { ApiCore } from '../rest/api-core.ts';
import { issuer } from '../rest/auth/account-tokens.ts';
import { replaceObject } from '../rest/write/update-object.ts';
import { systemWrite } from '../rest/write/write-context.ts';
import { objectAt } from '../store/read-member.ts';
import type { KeyedWorker } from './keyed-worker.ts';

const tokenType = 'kubernetes.io/service-account-token';
const accountName = 'kubernetes.io/service-account.name';
const accountUid = 'kubernetes.io/service-account.uid';
const tenYearsInSeconds = 10 * 365 * 24 * 3600;

export class AccountSecrets {
  readonly #core: ApiCore;
  readonly #worker: KeyedWorker;
  readonly #ca: () => string;

  /** @param ca The CA certificate, as PEM. */
  constructor(core: ApiCore, worker: KeyedWorker, ca: () => string) {
    this.#core = core;
    this.#worker = worker;
    this.#ca = ca;
  }

  start(): void {
    this.#core.registry.builtin('secrets').collection.subscribe(({ type, entry }) => {
      if (type === 'DELETED' || entry.object['type'] !== tokenType) return;
      this.#worker.add(`account-secret/${entry.key}`, () => this.#fill(entry.key));
    });
  }

  #fill(key: string): void {
    const secrets = this.#core.registry.builtin('secrets');
    const entry = secrets.collection.get(key);
    if (entry === undefined || objectAt(entry.object, 'data')['token'] !== undefined) return;
    const { metadata } = entry.object;
    const { namespace = '', annotations = {} } = metadata;
    const accounts = this.#core.registry.builtin('serviceaccounts').collection;
    const account = accounts.get(`${namespace}/${annotations[accountName]}`)?.object;
    if (account === undefined) return;
    const boundTo = { claim: 'secret', object: entry.object };
    const request = { account, audiences: [issuer], expirationSeconds: tenYearsInSeconds, boundTo };
    const texts = { 'ca.crt': this.#ca(), namespace, token: this.#core.tokens.issue(request) };
    const data = Object.fromEntries(
      Object.entries(texts).map(([name, text]) => [name, Buffer.from(text).toString('base64')]),
    );
    const marked = { ...metadata, annotations: { ...annotations, [accountUid]: account.metadata.uid ?? '' } };
    const next = { ...entry.object, metadata: marked, data: { ...objectAt(entry.object, 'data'), ...data } };
    replaceObject(this.#core, secrets, entry, next, systemWrite, 'precondition');
  }
}
