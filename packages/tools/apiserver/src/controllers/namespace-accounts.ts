/**
 * Creates the ServiceAccount `default` and the ConfigMap `kube-root-ca.crt` with the server's CA certificate in each
 * namespace. Both are recreated when they are deleted.
 */
import type { ApiCore } from '../rest/api-core.ts';
import { createObject } from '../rest/write/create-object.ts';
import { replaceObject } from '../rest/write/update-object.ts';
import { controllerWrite } from '../rest/write/write-context.ts';
import { objectAt } from '../store/read-member.ts';
import type { StoreEvent } from '../store/store-entry.ts';
import type { KeyedWorker } from './keyed-worker.ts';

const accountName = 'default';
const rootCaName = 'kube-root-ca.crt';

const asAccounts = controllerWrite('service-account-controller');
const asPublisher = controllerWrite('root-ca-cert-publisher');

export class NamespaceAccounts {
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
    const { registry } = this.#core;
    registry.builtin('namespaces').collection.subscribe(({ type, entry }) => {
      if (type === 'ADDED') this.#enqueue(entry.key);
    });
    const restore =
      (name: string) =>
      ({ type, entry }: StoreEvent): void => {
        const { metadata } = entry.object;
        if (type !== 'ADDED' && metadata.name === name) this.#enqueue(metadata.namespace ?? '');
      };
    registry.builtin('serviceaccounts').collection.subscribe(restore(accountName));
    registry.builtin('configmaps').collection.subscribe(restore(rootCaName));
    this.resync();
  }

  resync(): void {
    this.#core.registry.builtin('namespaces').collection.forEach(undefined, ({ key }) => this.#enqueue(key));
  }

  #enqueue(namespace: string): void {
    this.#worker.add(`namespace-accounts/${namespace}`, () => this.#reconcile(namespace));
  }

  #reconcile(namespace: string): void {
    const { registry } = this.#core;
    const owner = registry.builtin('namespaces').collection.get(namespace);
    if (owner === undefined || owner.object.metadata.deletionTimestamp !== undefined) return;
    const accounts = registry.builtin('serviceaccounts');
    if (accounts.collection.get(`${namespace}/${accountName}`) === undefined) {
      const account = { kind: 'ServiceAccount', apiVersion: 'v1', metadata: { name: accountName } };
      createObject(this.#core, accounts, namespace, account, asAccounts);
    }
    const maps = registry.builtin('configmaps');
    const data = { 'ca.crt': this.#ca() };
    const current = maps.collection.get(`${namespace}/${rootCaName}`);
    if (current === undefined) {
      const map = { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: rootCaName }, data };
      createObject(this.#core, maps, namespace, map, asPublisher);
    } else if (objectAt(current.object, 'data')['ca.crt'] !== data['ca.crt']) {
      replaceObject(this.#core, maps, current, { ...current.object, data }, asPublisher, 'precondition');
    }
  }
}
