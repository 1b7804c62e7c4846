/**
 * Deletes objects whose owners are gone, and carries out foreground and orphaning deletion.
 *
 * Guarantees: an object is deleted only when none of its owners exists under the recorded uid, and stays when one of them
 * can't be looked up. With `orphanDependents` it stays and loses the reference. An owner deleted in the foreground waits for
 * the dependents that block it.
 * @see https://kubernetes.io/docs/concepts/architecture/garbage-collection/
 */
import type { ApiCore } from '../rest/api-core.ts';
import { type ServedResource, storeKey } from '../rest/resource/served-resource.ts';
import { deleteObject, isRemovable } from '../rest/write/delete-object.ts';
import { type Propagation, plainDelete } from '../rest/write/delete-options.ts';
import { trackFields } from '../rest/write/track-fields.ts';
import { controllerWrite } from '../rest/write/write-context.ts';
import type { Collection } from '../store/collection.ts';
import { canonicalMetadata, type KubeObject, type OwnerReference } from '../store/kube-object.ts';
import type { StoreEntry, StoreEvent } from '../store/store-entry.ts';
import type { KeyedWorker } from './keyed-worker.ts';

interface Place {
  readonly collection: Collection;
  readonly key: string;
}

/** `unresolvable`: it can't be looked up, so its dependents stay. */
type OwnerState = 'solid' | 'waiting' | 'gone' | 'unresolvable';

const asCollector = controllerWrite('generic-garbage-collector');
const foreground = 'foregroundDeletion';
const orphan = 'orphan';

export class GarbageCollector {
  readonly #core: ApiCore;
  readonly #worker: KeyedWorker;
  /** Owner uid → dependents by place. */
  readonly #dependents = new Map<string, Map<string, Place>>();
  /** By uid, deleted owners that still have dependents: their kind may have been deleted, too. */
  readonly #deleted = new Map<string, Pick<OwnerReference, 'apiVersion'> & { readonly namespace: string }>();
  /** UIDs of owners that exist in the cluster from which their dependents were copied. */
  readonly #uncopied: ReadonlySet<string>;

  constructor(core: ApiCore, worker: KeyedWorker, uncopied: ReadonlySet<string>) {
    this.#uncopied = uncopied;
    this.#core = core;
    this.#worker = worker;
  }

  start(): void {
    this.resync();
    this.#core.store.subscribe((collection, event) => this.#observe(collection, event));
  }

  /** Rebuilds the owner graph after the store was restored. */
  resync(): void {
    this.#dependents.clear();
    this.#deleted.clear();
    for (const collection of this.#core.store.collections()) {
      collection.forEach(undefined, (entry) => {
        this.#link(collection, entry);
        this.#consider(collection, entry);
      });
    }
  }

  #observe(collection: Collection, { type, entry, previous }: StoreEvent): void {
    if (type !== 'DELETED') this.#link(collection, entry);
    const { namespace, ownerReferences } = entry.object.metadata;
    for (const before of previous?.object.metadata.ownerReferences ?? []) {
      const now = type === 'DELETED' ? undefined : ownerReferences?.find(({ uid }) => uid === before.uid);
      if (now === undefined) this.#unlink(collection, entry.key, before.uid);
      if (before.blockOwnerDeletion === true && now?.blockOwnerDeletion !== true) this.#wakeOwner(before, namespace);
    }
    if (type === 'DELETED') this.#wakeDependents(collection, entry);
    else this.#consider(collection, entry);
  }

  /** Queues the work that the state of this one object requires. */
  #consider(collection: Collection, entry: StoreEntry): void {
    const { ownerReferences, deletionTimestamp, finalizers } = entry.object.metadata;
    const place = { collection, key: entry.key };
    if (
      deletionTimestamp !== undefined &&
      (finalizers?.includes(foreground) === true || finalizers?.includes(orphan) === true)
    ) {
      this.#enqueue('owner', place, (current) => this.#finishOwner(place, current));
    }
    if (ownerReferences !== undefined && deletionTimestamp === undefined) {
      this.#enqueue('dependent', place, (current) => this.#attemptToDelete(place, current));
    }
  }

  #enqueue(role: string, place: Place, work: (entry: StoreEntry) => void): void {
    this.#worker.add(`gc/${role}/${place.collection.name}/${place.key}`, () => {
      const current = place.collection.get(place.key);
      if (current !== undefined) work(current);
    });
  }

  #wakeDependents({ name }: Collection, { object }: StoreEntry): void {
    const { uid = '', namespace = '' } = object.metadata;
    const apiVersion = this.#core.registry.findQualified(name)?.groupVersion ?? object.apiVersion;
    if (this.#dependents.has(uid)) this.#deleted.set(uid, { namespace, apiVersion });
    for (const place of this.#dependentsOf(object)) {
      this.#enqueue('dependent', place, (current) => this.#attemptToDelete(place, current));
    }
  }

  /** The owner may have been waiting for just this dependent. */
  #wakeOwner(reference: OwnerReference, namespace: string | undefined): void {
    const owner = this.#find(reference, namespace);
    if (owner?.entry.object.metadata.deletionTimestamp === undefined) return;
    this.#consider(owner.served.collection, owner.entry);
  }

  /** Decides whether one object with owners is deleted. */
  #attemptToDelete({ collection }: Place, entry: StoreEntry): void {
    const { metadata } = entry.object;
    const references = metadata.ownerReferences ?? [];
    const served = this.#core.registry.findQualified(collection.name);
    if (references.length === 0 || metadata.deletionTimestamp !== undefined || served === undefined) return;
    const states = references.map((reference) => this.#stateOf(reference, metadata.namespace));
    if (states.includes('unresolvable')) return;
    if (states.includes('solid')) {
      const kept = references.filter((_, index) => states[index] === 'solid');
      if (kept.length < references.length) this.#rewrite(served, entry, { ownerReferences: kept });
      return;
    }
    const hasDependents = this.#dependentsOf(entry.object).length > 0;
    const propagation: Propagation = states.includes('waiting') && hasDependents ? 'Foreground' : 'Background';
    const options = { ...plainDelete, propagation: keepPolicy(entry.object) ?? propagation };
    deleteObject(this.#core, served, entry, options, asCollector);
  }

  /** Carries out foreground or orphaning deletion of an owner. */
  #finishOwner({ collection }: Place, entry: StoreEntry): void {
    const { metadata } = entry.object;
    const served = this.#core.registry.findQualified(collection.name);
    if (metadata.deletionTimestamp === undefined || served === undefined) return;
    const finalizers = metadata.finalizers ?? [];
    const dependents = this.#dependentsOf(entry.object);
    if (finalizers.includes(orphan)) {
      for (const place of dependents) this.#releaseDependent(place, metadata.uid ?? '');
      this.#dropFinalizer(served, collection.get(entry.key), orphan);
    } else if (finalizers.includes(foreground)) {
      for (const place of dependents) {
        const dependent = place.collection.get(place.key);
        if (dependent !== undefined) this.#attemptToDelete(place, dependent);
      }
      const blocked = this.#dependentsOf(entry.object).some((place) => blocks(place, metadata.uid ?? ''));
      if (!blocked) this.#dropFinalizer(served, collection.get(entry.key), foreground);
    }
  }

  #releaseDependent(place: Place, ownerUid: string): void {
    const entry = place.collection.get(place.key);
    const served = this.#core.registry.findQualified(place.collection.name);
    if (entry === undefined || served === undefined) return;
    const kept = (entry.object.metadata.ownerReferences ?? []).filter(({ uid }) => uid !== ownerUid);
    this.#rewrite(served, entry, { ownerReferences: kept });
  }

  #dropFinalizer(served: ServedResource, entry: StoreEntry | undefined, finalizer: string): void {
    if (entry === undefined) return;
    const finalizers = (entry.object.metadata.finalizers ?? []).filter((name) => name !== finalizer);
    this.#rewrite(served, entry, { finalizers });
  }

  #rewrite(served: ServedResource, entry: StoreEntry, change: Partial<KubeObject['metadata']>): void {
    const { object } = entry;
    const next: KubeObject = { ...object, metadata: canonicalMetadata({ ...object.metadata, ...change }) };
    const isStored = object.apiVersion === served.groupVersion;
    if (isRemovable(served, next)) served.collection.delete(entry);
    else {
      const tracked = isStored ? trackFields(this.#core, served, object, next, asCollector) : next;
      served.collection.update(entry, tracked);
    }
  }

  #stateOf(reference: OwnerReference, namespace: string | undefined): OwnerState {
    if (this.#uncopied.has(reference.uid)) return 'solid';
    const owner = this.#find(reference, namespace);
    if (owner === undefined) return this.#isGone(reference, namespace) ? 'gone' : 'unresolvable';
    const { deletionTimestamp, finalizers = [] } = owner.entry.object.metadata;
    return deletionTimestamp !== undefined && finalizers.includes(foreground) ? 'waiting' : 'solid';
  }

  /** Whether an owner that wasn't found can't be anywhere else: it is cluster-scoped or in the dependent's namespace. */
  #isGone({ apiVersion, kind, uid }: OwnerReference, namespace = ''): boolean {
    const served = this.#core.registry.findKind(apiVersion, kind);
    if (served !== undefined) return !served.info.namespaced || namespace !== '';
    const deleted = this.#deleted.get(uid);
    // Under a version that is no longer served an owner is not found, and its dependents stay forever.
    return deleted?.apiVersion === apiVersion && (deleted.namespace === '' || deleted.namespace === namespace);
  }

  #find(
    reference: OwnerReference,
    namespace: string | undefined,
  ): { served: ServedResource; entry: StoreEntry } | undefined {
    const served = this.#core.registry.findKind(reference.apiVersion, reference.kind);
    if (served === undefined) return undefined;
    const entry = served.collection.get(storeKey(served.info.namespaced ? namespace : undefined, reference.name));
    return entry?.object.metadata.uid === reference.uid ? { served, entry } : undefined;
  }

  #dependentsOf(owner: KubeObject): readonly Place[] {
    return [...(this.#dependents.get(owner.metadata.uid ?? '')?.values() ?? [])];
  }

  #link(collection: Collection, entry: StoreEntry): void {
    for (const { uid } of entry.object.metadata.ownerReferences ?? []) {
      const places = this.#dependents.get(uid) ?? new Map<string, Place>();
      places.set(`${collection.name}/${entry.key}`, { collection, key: entry.key });
      this.#dependents.set(uid, places);
    }
  }

  #unlink(collection: Collection, key: string, ownerUid: string): void {
    const places = this.#dependents.get(ownerUid);
    places?.delete(`${collection.name}/${key}`);
    if (places?.size !== 0) return;
    this.#dependents.delete(ownerUid);
    this.#deleted.delete(ownerUid);
  }
}

/** A dependent that was itself marked for orphaning or foreground deletion keeps that policy. */
function keepPolicy(object: KubeObject): Propagation | undefined {
  const { finalizers = [] } = object.metadata;
  if (finalizers.includes(orphan)) return 'Orphan';
  return finalizers.includes(foreground) ? 'Foreground' : undefined;
}

function blocks({ collection, key }: Place, ownerUid: string): boolean {
  const references = collection.get(key)?.object.metadata.ownerReferences ?? [];
  return references.some(({ uid, blockOwnerDeletion }) => uid === ownerUid && blockOwnerDeletion === true);
}
