/** `ctx.get` and `ctx.list` of one reconcile, and the watches that they ask for. */
import { Namespace } from '@k8sop/builders/kinds';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyTextOf, type ObjectKey } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { GetOptions, ListOptions } from '../contract/context.ts';
import type { ReconcileFacts } from '../reconcile-state/reconcile-facts.ts';
import type { Selection } from '../sources/selection-index.ts';
import type { Subscription, Target } from '../sources/subscription.ts';
import type { ContextEnvironment } from './context-environment.ts';
import { unwatchableList } from './handler-mistakes.ts';
import { listSelection } from './list-selection.ts';
import { isWatchedNamespace } from './watched-namespace.ts';

export class ReconcileReads {
  /** The watches that the reads need. */
  readonly subscriptions: Subscription[] = [];
  readonly #environment: ContextEnvironment;
  readonly #owner: KubeObject;
  readonly #active: ReconcileFacts['active'];

  constructor(environment: ContextEnvironment, { object, active }: ReconcileFacts) {
    this.#environment = environment;
    this.#owner = object;
    this.#active = active;
  }

  /** Outside the operator's namespaces, only the periodic reconcile reads a watched object again. */
  async get<T extends KubeObject>(kind: ResourceKind<T>, key: ObjectKey, options: GetOptions): Promise<T | undefined> {
    const { signal, emptyReads } = this.#active;
    const isWatched = options.watch === true && (key.namespace === undefined || (await this.#watches(key.namespace)));
    const confirm = isWatched ? this.#subscribe(kind, { type: 'object', key }) : undefined;
    const object = await this.#environment.reader.get(kind, key, { ...options, signal });
    confirm?.(object === undefined ? [] : [object]);
    const read = { kind, ...key, isWatched };
    if (object === undefined) emptyReads.add(read);
    else emptyReads.delete(read);
    return object;
  }

  async list<T extends KubeObject>(kind: ResourceKind<T>, options: ListOptions): Promise<readonly T[]> {
    const { spec, reader } = this.#environment;
    const { signal, emptyReads } = this.#active;
    const selection = listSelection(spec, this.#owner, kind, options);
    const { namespace, labels, ownerUid } = selection;
    const { from, index } = options;
    const isWatched = options.watch === true;
    const selectsNamespaces = options.namespaceSelector !== undefined;
    if (isWatched && kind.namespaced && !selectsNamespaces && !(await this.#watches(namespace)))
      throw unwatchableList(kind, namespace);
    const confirm = isWatched ? this.#subscribe(kind, { type: 'list', selection }) : undefined;
    const query = { labels, ownerUid, from, index, isWatched, signal };
    const namespaces = selectsNamespaces ? await this.#namespacesOf(selection, options) : undefined;
    const objects = await (namespaces === undefined
      ? reader.list(kind, { ...query, namespace })
      : reader.listIn(namespaces, kind, query));
    confirm?.(objects);
    if (objects.length === 0) emptyReads.add({ kind, namespace, isWatched });
    return objects;
  }

  /** The namespaces that a `namespaceSelector` selects. Undefined for all of the cluster. */
  async #namespacesOf(
    { namespaceLabels: labels }: Selection,
    { from, watch }: ListOptions,
  ): Promise<readonly string[] | undefined> {
    const { spec, reader } = this.#environment;
    if (labels === undefined) return spec.namespaces.length > 0 ? spec.namespaces : undefined;
    const isWatched = watch === true;
    const confirm = isWatched ? this.#subscribe(Namespace, { type: 'filter', selection: { labels } }) : undefined;
    const found = await reader.list(Namespace, { labels, from, isWatched, signal: this.#active.signal });
    confirm?.(found);
    return found.map(({ metadata }) => metadata.name ?? '');
  }

  /** Whether the operator watches this namespace; `undefined` stands for all. */
  async #watches(namespace: string | undefined): Promise<boolean> {
    const { namespaces, namespaceSelector } = this.#environment.spec;
    if (namespace === undefined) return namespaces.length === 0 && namespaceSelector === undefined;
    return isWatchedNamespace(this.#environment, namespace, this.#active.signal);
  }

  /** Call it before the read, and its result with the objects that the read has found. */
  #subscribe(kind: ResourceKind, target: Target): (found: readonly KubeObject[]) => void {
    const subscription = { kind, reason: 'watched', target } as const;
    const { triggerWatches } = this.#environment;
    const key = keyTextOf(this.#owner);
    triggerWatches.subscribe(key, subscription);
    this.subscriptions.push(subscription);
    return (found) => triggerWatches.confirm(key, subscription, found);
  }
}
