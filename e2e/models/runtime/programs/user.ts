/** The user of one history, in its namespace. This client reads the truth, and also stands in for the garbage collector. */
import { type AnyKind, isStatusError, type KubeClient, type KubeObject, type ListOptions } from '@k8sop/runtime';
import { omitEmptyLabels } from '../../omit-empty-webhook.ts';
import { merge } from './effects.ts';
import { type Change, type KindName, type Setup, sharedNames } from './history.ts';
import { group, kinds, lastApplied, manifestOf, withEntries } from './kinds.ts';
import type { Target } from './program-run.ts';

const options = { fieldManager: 'kubectl', signal: new AbortController().signal };
const Namespace: AnyKind = { apiVersion: 'v1', kind: 'Namespace', plural: 'namespaces', namespaced: false };
const Event: AnyKind = { apiVersion: 'events.k8s.io/v1', kind: 'Event', plural: 'events', namespaced: true };

export interface Warning {
  readonly reason: string;
  readonly note: string;
  readonly regarding: { readonly uid: string };
}

export class User {
  /** UIDs of the Teams that were deleted while they held the operator's finalizer. */
  readonly finalizing: Set<string | undefined> = new Set();
  /** UIDs of the objects whose finalizers the user removes. A second delete can overtake that. */
  readonly #forced = new Set<string | undefined>();
  readonly #client: KubeClient;
  readonly #namespace: string;
  readonly #kinds: readonly KindName[];
  readonly #setup: Setup;

  constructor(client: KubeClient, namespace: string, used: readonly KindName[], setup: Setup) {
    this.#setup = setup;
    this.#client = client;
    this.#namespace = namespace;
    this.#kinds = used;
  }

  async prepare(): Promise<void> {
    const labels = this.#setup.hasWebhook ? omitEmptyLabels : {};
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.#namespace, labels } };
    await this.#client.create(Namespace, namespace, options);
    for (const kind of this.#kinds) for (const name of sharedNames) await this.create({ kind, name });
  }

  get({ kind, name }: Target): Promise<KubeObject | undefined> {
    return kind === 'Monitor' ? Promise.resolve(undefined) : this.#client.get(kinds[kind], this.#key(name), options);
  }

  async list(kind: Target['kind'], { labels = '' }: ListOptions = {}): Promise<readonly KubeObject[]> {
    if (kind === 'Monitor') return [];
    const query = { ...options, namespace: this.#namespace, labelSelector: labels as string };
    return (await this.#client.listPage(kinds[kind], query)).items;
  }

  /** The Teams and the objects of the other kinds. */
  async everything(): Promise<readonly KubeObject[]> {
    return (await Promise.all(['Team' as const, ...this.#kinds].map((kind) => this.list(kind)))).flat();
  }

  async warnings(): Promise<readonly Warning[]> {
    const { items } = await this.#client.listPage(Event, { ...options, namespace: this.#namespace });
    return (items as unknown as (Warning & { type: string })[]).filter(({ type }) => type === 'Warning');
  }

  /** A change that the state of the object rules out has no effect. */
  async change(target: Target, change: Change): Promise<void> {
    await this.#change(target, change).catch((error: unknown) => {
      if (![404, 409, 422].some((code) => isStatusError(error, code))) throw error;
    });
  }

  async create({ kind, name }: Target, body: object = {}): Promise<void> {
    const labels = { history: this.#namespace, colour: 'green', ...(name === 'shared' ? { audited: 'yes' } : {}) };
    const metadata = { ...this.#key(name), labels, annotations: { [lastApplied]: '{}' } };
    await this.#client.create(kinds[kind], manifestOf(kind, metadata, body), options);
  }

  async patch({ kind, name }: Target, patch: object): Promise<void> {
    const subresource = 'status' in patch ? { subresource: 'status' } : {};
    const isSecond = this.#setup.usesSecondVersion && kinds[kind].apiVersion.startsWith(group);
    const version = isSecond ? { ...kinds[kind], apiVersion: `${group}/v2` } : kinds[kind];
    await this.#client.mergePatch(version, this.#key(name), patch, { ...options, ...subresource });
  }

  /** Deletes the children of Teams that are gone, and finishes the deletions that wait for dependents. */
  async collectGarbage(objects: readonly KubeObject[]): Promise<boolean> {
    const uids = new Set(objects.map(({ metadata }) => metadata.uid));
    const garbage = objects.filter(
      ({ kind, metadata: { ownerReferences = [], deletionTimestamp } }) =>
        kind !== 'Team' && (deletionTimestamp !== undefined || ownerReferences.some(({ uid }) => !uids.has(uid))),
    );
    for (const { kind, metadata } of garbage) {
      await this.change(
        { kind: kind as KindName, name: metadata.name ?? '' },
        { type: 'delete', spec: { keys: [], value: '' } },
      );
    }
    return garbage.length > 0;
  }

  async #change(target: Target, { type, spec }: Change): Promise<void> {
    const { kind } = target;
    const body = kind === 'Team' ? { spec } : {};
    const paused = (value: string | null): object => ({ metadata: { annotations: { 'k8sop.dev/paused': value } } });
    switch (type) {
      case 'edit': {
        if ((await this.get(target)) === undefined) return this.create(target, body);
        if (kind === 'Team') return this.patch(target, body);
        if (kind === 'Widget' && spec.value === 'v1')
          return this.patch(target, { metadata: { labels: { edited: 'yes' } }, spec: { ports: [{ name: 'theirs' }] } });
        const conflict = spec.keys.length === 1 ? { metadata: { labels: { edited: 'yes' } } } : {};
        const entries =
          spec.keys.length === 1 ? { x: 'theirs' } : { theirs: spec.keys.length === 0 ? null : spec.value };
        return this.patch(target, merge(withEntries(kind as KindName, entries), conflict));
      }
      case 'pause':
      case 'resume':
        return kind === 'Team' ? this.patch(target, paused(type === 'pause' ? 'repair' : null)) : undefined;
      case 'delete':
        return this.#delete(target, { force: kind !== 'Team' });
      case 'recreate':
        await this.#delete(target, { force: true });
        return this.create(target, body);
      case 'condition': {
        const theirs = { type: 'Theirs', status: 'False', reason: 'Seen', message: '' };
        const status = { conditions: [{ ...theirs, lastTransitionTime: '2026-01-01T00:00:00Z' }] };
        const manifest = manifestOf(kind, this.#key(target.name), { status });
        return void (await this.#client.apply(kinds[kind], manifest, {
          ...options,
          subresource: 'status',
          force: true,
        }));
      }
    }
  }

  /** `force`: removes the finalizers, too. */
  async #delete(target: Target, { force }: { readonly force: boolean }): Promise<void> {
    const { outcome, object } = await this.#client.delete(kinds[target.kind], this.#key(target.name), options);
    if (outcome !== 'terminating') return;
    const uid = object?.metadata.uid;
    if (!force) {
      if (!this.#forced.has(uid)) this.finalizing.add(uid);
      return;
    }
    this.#forced.add(uid);
    this.finalizing.delete(uid);
    await this.patch(target, { metadata: { finalizers: null } });
  }

  #key(name: string): { readonly namespace: string; readonly name: string } {
    return { namespace: this.#namespace, name };
  }
}
