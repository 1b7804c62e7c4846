/**
 * The invariants of the runtime, checked against the API server's commits and the handlers' journal. This file shares
 * no code with the runtime: it knows who created each object, where the runtime has to infer it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, StoredCondition } from '@k8sop/runtime';
import type { Creator, Release, Setup } from './history.ts';
import { controllersOf, type Entry, type Journal, pageName, placesOf, type SiteObject } from './site-operator.ts';

export type Invariant =
  | 'keeps-fields'
  | 'keeps-owner'
  | 'keeps-object'
  | 'finalizer'
  | 'on-delete'
  | 'reconciled'
  | 'children'
  | 'watches'
  | 'quiet-at-rest'
  | 'ready'
  | 'degraded';

export interface Violation {
  readonly invariant: Invariant;
  readonly detail: string;
}

interface Stored extends KubeObject {
  readonly spec?: object;
  readonly data?: Readonly<Record<string, string>>;
  readonly status?: { readonly conditions?: readonly StoredCondition[] };
}

const keyOf = ({ metadata }: KubeObject): string => `${metadata.namespace ?? ''}/${metadata.name}`;
const idOf = (object: KubeObject): string => `${object.kind} ${keyOf(object)}`;
const conditionOf = (object: Stored | undefined, type: string): StoredCondition | undefined =>
  object?.status?.conditions?.find((condition) => condition.type === type);

/** The UID of the Site whose child `object` is. */
function siteOf({ metadata }: KubeObject): string | undefined {
  return metadata.ownerReferences?.find(({ kind }) => kind === 'Site')?.uid ?? metadata.labels?.['k8sop.dev/owner-uid'];
}

export class Invariants {
  readonly violations: Violation[] = [];
  /** Who created a ConfigMap, by UID, until it becomes a child. */
  readonly creators: Map<string | undefined, Creator> = new Map();
  /** `namespace/name` of the ConfigMaps that a policy protects from deletion. */
  readonly protectedPages: Set<string> = new Set();
  /** The operator's writes, except events. */
  readonly writes: string[] = [];
  release: Release;
  readonly #setup: Setup;
  readonly #journal: Journal;
  readonly #objects = new Map<string, Stored>();
  /** `namespace/name` of each ConfigMap that some Site has asked for as a child. */
  readonly #requested = new Set<string>();
  /** UIDs of the Sites whose shard label has changed. */
  readonly #moved = new Set<string | undefined>();

  constructor(setup: Setup, release: Release, journal: Journal) {
    this.#setup = setup;
    this.release = release;
    this.#journal = journal;
  }

  find(kind: string, namespace: string | undefined, name: string | undefined): Stored | undefined {
    return this.#objects.get(`${kind} ${namespace ?? ''}/${name}`);
  }

  /** Receives every commit of the API server, in order. */
  observe(before: Stored | undefined, after: Stored | undefined, isByOperator: boolean): void {
    const object = (after ?? before) as Stored;
    if (object.kind === 'Event') return;
    if (after === undefined) this.#objects.delete(idOf(object));
    else this.#objects.set(idOf(object), after);
    if (isByOperator) this.writes.push(idOf(object));
    if (object.kind === 'Site') this.#observeSite(before, after, isByOperator);
    if (object.kind === 'ConfigMap' && isByOperator && before !== undefined) this.#observePage(before, after);
  }

  checkAtRest(): void {
    for (const site of this.#all('Site') as SiteObject[]) {
      const { uid, namespace, deletionTimestamp, finalizers = [], annotations } = site.metadata;
      if (namespace !== undefined && !this.#namespaces().includes(namespace)) continue;
      const controllers = controllersOf(this.#setup).flatMap((_, index) => (this.#selects(index, site) ? [index] : []));
      if (deletionTimestamp !== undefined) {
        this.#expect(this.protectedPages.size > 0, 'on-delete', `${idOf(site)} is held by ${finalizers.join()}`);
        continue;
      }
      const wanted = controllers.map((index) => this.#finalizer(index));
      const holds = isDeepStrictEqual(finalizers.toSorted(), wanted.toSorted());
      this.#expect(holds, 'finalizer', `${idOf(site)} holds [${finalizers.join()}] instead of [${wanted.join()}]`);
      if (annotations?.['k8sop.dev/paused'] !== undefined || controllers.length === 0) continue;
      const entries = controllers.map((index) => this.#journal.last.get(`${index} ${uid}`));
      for (const [at, index] of controllers.entries()) this.#checkReconciled(site, index, entries[at]);
      if (this.#setup.degraded)
        this.#checkDegraded(
          site,
          entries.flatMap((entry) => entry?.failure ?? []),
        );
    }
  }

  #observeSite(before: Stored | undefined, after: Stored | undefined, isByOperator: boolean): void {
    const site = (after ?? before) as SiteObject;
    const { uid, namespace, labels, ownerReferences, deletionTimestamp } = site.metadata;
    if (before !== undefined && before.metadata.labels?.['shard'] !== labels?.['shard']) this.#moved.add(uid);
    for (const page of site.spec?.pages ?? []) {
      for (const place of placesOf(page, namespace, ['one', 'two'])) this.#requested.add(`${place}/${page}`);
    }
    if (!isByOperator || before === undefined) return;
    const isKept =
      isDeepStrictEqual(before.spec, site.spec) && isDeepStrictEqual(before.metadata.ownerReferences, ownerReferences);
    this.#expect(isKept, 'keeps-fields', `${idOf(site)} lost its spec or its owner`);
    const { message = '', observedGeneration } = conditionOf(after, 'Ready') ?? {};
    const isDated = !message.startsWith('generation') || message === `generation ${observedGeneration}`;
    this.#expect(isDated, 'ready', `Ready of ${message} claims generation ${observedGeneration}`);
    for (const index of controllersOf(this.#setup).keys()) {
      const holds = (state: Stored | undefined): boolean =>
        state?.metadata.finalizers?.includes(this.#finalizer(index)) === true;
      // A controller that has seen a Site leave its selector releases it without `.onDelete()`.
      if (deletionTimestamp === undefined || !holds(before) || holds(after) || this.#moved.has(uid)) continue;
      this.#expect(this.#journal.cleanedUp.has(`${index} ${uid}`), 'on-delete', `${idOf(site)} was not cleaned up`);
    }
  }

  #observePage(before: Stored, after: Stored | undefined): void {
    const creator = this.creators.get(before.metadata.uid);
    const page = `${idOf(before)} (${creator ?? 'ours'})`;
    if (siteOf(before) !== undefined) {
      this.creators.delete(before.metadata.uid);
      this.#checkStaysChild(before, after);
    } else if (after === undefined) {
      this.#expect(false, 'keeps-object', `${page} was deleted, and is not a child`);
    } else if (creator !== undefined) {
      const { adoptExisting, adoptFrom } = this.release;
      // Nothing distinguishes an ownerless object of the earlier version from that of another operator with the same
      // field manager.
      const isAdoptable = creator !== 'other' && (adoptExisting || (adoptFrom && creator === 'ownerless'));
      const isTakenOver = !after.metadata.managedFields?.some(({ manager }) => manager === 'manager');
      const isAdopted = siteOf(after) !== undefined || (isTakenOver && creator !== 'user' && creator !== 'empty');
      if (isAdopted && isAdoptable && this.#requested.has(keyOf(before))) this.creators.delete(before.metadata.uid);
      else if (siteOf(after) !== undefined)
        this.#expect(false, 'keeps-owner', `${page} was adopted against the settings`);
      else {
        const fields = ({ data, metadata }: Stored) => [
          data,
          metadata.ownerReferences,
          metadata.annotations?.['theirs'],
        ];
        this.#expect(isDeepStrictEqual(fields(before), fields(after)), 'keeps-fields', `${page} lost fields`);
      }
    }
  }

  /** A Site at its first generation has never dropped a page, so only a reconcile of another Site can have released this one. */
  #checkStaysChild(before: Stored, after: Stored | undefined): void {
    const owner = this.#all('Site').find(({ metadata }) => metadata.uid === siteOf(before));
    if (owner?.metadata.generation !== 1 || owner.metadata.deletionTimestamp !== undefined) return;
    if (after === undefined || before.data?.['generation'] === undefined) return;
    this.#expect(siteOf(after) === siteOf(before), 'keeps-fields', `${idOf(before)} was taken from ${idOf(owner)}`);
  }

  #checkReconciled(site: SiteObject, index: number, entry: Entry | undefined): void {
    const { generation } = site.metadata;
    const isCurrent = entry?.generation === generation;
    this.#expect(isCurrent, 'reconciled', `controller ${index} has not seen generation ${generation} of ${idOf(site)}`);
    if (entry === undefined || !isCurrent || site.spec.failures[index] !== 'none') return;
    this.#checkChildren(site, index, entry);
    if (entry.failure !== undefined) {
      const isDenial = this.protectedPages.size > 0 && entry.failure.includes('forbidden');
      this.#expect(isDenial, 'reconciled', `${idOf(site)} keeps failing: ${entry.failure}`);
    } else if (index === 0) this.#checkExtra(site, entry);
  }

  #checkChildren(site: SiteObject, index: number, { applied }: Entry): void {
    const { uid, namespace, generation } = site.metadata;
    const namespaces = this.#namespaces();
    const wanted = site.spec.pages.flatMap((page) =>
      placesOf(page, namespace, namespaces).map((place) => `${place}/${pageName(page, index)}`),
    );
    const children = this.#all('ConfigMap').filter(
      (map) => siteOf(map) === uid && map.metadata.name?.endsWith('-b') === (index === 1),
    );
    for (const key of applied) {
      const isCurrent = children.some((map) => keyOf(map) === key && map.data?.['generation'] === String(generation));
      this.#expect(isCurrent, 'children', `${idOf(site)} lacks the child ${key} as it was applied`);
    }
    for (const map of children.filter(({ data }) => data?.['generation'] !== undefined)) {
      const mayStay = wanted.includes(keyOf(map)) || this.protectedPages.has(keyOf(map));
      this.#expect(mayStay, 'children', `${idOf(site)} keeps the unwanted child ${keyOf(map)}`);
    }
  }

  #checkExtra(site: SiteObject, { routes = [] }: Entry): void {
    const { namespace = 'one', name, generation } = site.metadata;
    const selected = this.#all('Route').filter(({ metadata }) => this.#namespaces().includes(metadata.namespace ?? ''));
    for (const route of selected) {
      this.#expect(routes.includes(keyOf(route)), 'watches', `${idOf(site)} has not seen ${idOf(route)}`);
    }
    const database = this.find('Database', namespace, name);
    const own = conditionOf(database, 'Ready');
    const isReady =
      this.#setup.extra !== 'database' ||
      (own?.status === 'True' && own.observedGeneration === database?.metadata.generation);
    const ready = conditionOf(site, 'Ready');
    const isRight = ready?.observedGeneration === generation && (ready?.status === 'True') === isReady;
    this.#expect(isRight, 'ready', `${idOf(site)} at generation ${generation} has ${JSON.stringify(ready)}`);
  }

  #checkDegraded(site: SiteObject, failures: readonly string[]): void {
    const { status, message = '' } = conditionOf(site, 'Degraded') ?? {};
    const shown = status === 'True' ? message.split('\n') : [];
    const isRight = shown.length === failures.length && failures.every((failure) => message.includes(failure));
    this.#expect(isRight, 'degraded', `${idOf(site)} shows [${shown.join()}] for the failures [${failures.join()}]`);
  }

  #selects(index: number, { metadata }: KubeObject): boolean {
    return this.#setup.layout !== 'shards' || metadata.labels?.['shard'] === controllersOf(this.#setup)[index];
  }

  #finalizer(index: number): string {
    return `site.example.com/${controllersOf(this.#setup)[index] ?? 'finalizer'}`;
  }

  #namespaces(): readonly string[] {
    const isServed = this.find('Namespace', undefined, 'two')?.metadata.labels?.['served'] === 'yes';
    return isServed || !this.#setup.namespaceSelector ? ['one', 'two'] : ['one'];
  }

  #all(kind: string): Stored[] {
    return [...this.#objects.values()].filter((object) => object.kind === kind);
  }

  #expect(holds: boolean, invariant: Invariant, detail: string): void {
    if (!holds) this.violations.push({ invariant, detail });
  }
}
