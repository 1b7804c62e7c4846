/** The objects of several pairs on one API server. They share an owner, so that one start of the operator serves all of them. */
import { randomUUID } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { ConfigMap } from '@k8sop/builders/kinds';
import type { HandlerContext, KubeObject, Logger, Operator } from '@k8sop/operator';
import type { ApiClient, Thing } from '../../../packages/tools/apiserver/test/harness/api-client.ts';
import { builderClassOf } from '../values/subjects.ts';
import { contentOf, type Pair } from './pairs.ts';

/** The package `@k8sop/operator` of this checkout, or of an earlier release. */
export interface Release {
  readonly Operator: typeof Operator;
}

export interface Server {
  readonly api: ApiClient;
  readonly kubeconfig: string;
}

/** An object to which the manifests of a pair are applied. */
export interface Child {
  readonly pair: Pair;
  readonly name: string;
}

/** Returns the message of the error, if the apply fails. */
export type Apply = (child: Child, side: 0 | 1) => Promise<string | undefined>;

const requestChannel = 'undici:request:create';
const silent: Logger = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };
/** These kinds would change or reject the pods of their namespace, so they get one of their own. */
const limitingKinds = ['LimitRange', 'ResourceQuota'];

export class Cohort implements AsyncDisposable {
  readonly #server: Server;
  readonly #namespace = `history-${randomUUID().slice(0, 8)}`;
  readonly #limitedNamespace = `${this.#namespace}-limited`;
  readonly #children: Child[] = [];

  private constructor(server: Server) {
    this.#server = server;
  }

  static async create(server: Server): Promise<Cohort> {
    const cohort = new Cohort(server);
    const { api } = server;
    for (const name of [cohort.#namespace, cohort.#limitedNamespace])
      await api.create('/api/v1/namespaces', { metadata: { name } });
    const path = `/api/v1/namespaces/${cohort.#namespace}`;
    await api.create(`${path}/configmaps`, { metadata: { name: 'owner' } });
    // A token's volume would have a random name.
    const account = { apiVersion: 'v1', kind: 'ServiceAccount', automountServiceAccountToken: false };
    for (const name of ['default', 'one', 'two'])
      await api.patch(
        `${path}/serviceaccounts/${name}?fieldManager=model`,
        { ...account, metadata: { name } },
        'apply',
      );
    return cohort;
  }

  child(pair: Pair): Child {
    const child = { pair, name: `${this.#namespace}-${this.#children.length}-child` };
    this.#children.push(child);
    return child;
  }

  read(child: Child): Promise<Thing | undefined> {
    return this.#server.api.get(this.#pathOf(child));
  }

  /** Starts an operator, runs `work` in its first reconcile, and stops it. `patched` has the names of the objects that it has written. */
  async run<T>({ Operator }: Release, work: (apply: Apply, patched: ReadonlySet<string>) => Promise<T>): Promise<T> {
    const patched = new Set<string>();
    const notePatch = (message: unknown): void => {
      const { method, path } = (message as { readonly request: { method: string; path: string } }).request;
      if (method === 'PATCH') patched.add(/[\w-]+-child/.exec(path)?.[0] ?? '');
    };
    const stop = new AbortController();
    let result: Promise<T> | undefined;
    const reconcile = async (ctx: HandlerContext): Promise<void> => {
      if (ctx.name !== 'owner' || result !== undefined) return;
      result = work((child, side) => this.#apply(ctx, child, side), patched);
      await result.finally(() => stop.abort());
    };
    let operator = Operator.for(ConfigMap)
      .reconcile(reconcile)
      .namespaces(this.#namespace, this.#limitedNamespace)
      .withFinalizer('example.com/history')
      .fieldManager('history')
      .logger(silent)
      .probes(false);
    for (const kind of new Set(this.#children.map(({ pair }) => pair.kind)))
      operator = operator.owns(builderClassOf(kind));
    subscribe(requestChannel, notePatch);
    try {
      await operator.run({ kubeconfig: this.#server.kubeconfig, signal: stop.signal });
    } finally {
      unsubscribe(requestChannel, notePatch);
    }
    return await (result as Promise<T>);
  }

  /** Frees the node ports, and removes the objects that later operators would list. */
  async [Symbol.asyncDispose](): Promise<void> {
    const shared = this.#children.filter(
      ({ pair }) => pair.kind === 'Service' || !builderClassOf(pair.kind).namespaced,
    );
    for (const child of shared) await this.#server.api.send('DELETE', this.#pathOf(child));
  }

  async #apply(ctx: HandlerContext, child: Child, side: 0 | 1): Promise<string | undefined> {
    const { pair, name } = child;
    const { apiVersion, kind } = builderClassOf(pair.kind);
    const content = contentOf(pair, side);
    const namespace = this.#namespaceOf(child);
    const metadata = { ...content.metadata, name, ...(namespace !== undefined && { namespace }) };
    try {
      await ctx.apply({ apiVersion, kind, ...content, metadata } as KubeObject);
      return undefined;
    } catch (error) {
      return (error as Error).message.replaceAll(name, 'NAME');
    }
  }

  #namespaceOf({ pair: { kind } }: Child): string | undefined {
    if (!builderClassOf(kind).namespaced) return undefined;
    return limitingKinds.includes(kind) ? this.#limitedNamespace : this.#namespace;
  }

  #pathOf(child: Child): string {
    const { apiVersion, plural } = builderClassOf(child.pair.kind);
    const namespace = this.#namespaceOf(child);
    const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
    return `${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}${scope}/${plural}/${child.name}`;
  }
}
