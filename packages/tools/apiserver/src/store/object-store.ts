/**
 * The whole state of a server: one revision counter and one collection per group-resource.
 *
 * Guarantees: revisions are unique and increase across all collections, so histories are serialisable. A restored
 * snapshot never lowers the counter.
 */
import { Collection, type CollectionState, type RevisionSource } from './collection.ts';
import { HistoryRing, type HistoryLimits } from './history-ring.ts';
import type { KubeObject } from './kube-object.ts';
import type { StoreEvent } from './store-entry.ts';

export interface ObjectStoreOptions {
  readonly history: HistoryLimits;
  readonly nowMs: () => number;
}

/** The state at one moment. Opaque, immutable, O(collections) to take. */
export interface StoreSnapshot {
  readonly revision: number;
  readonly collections: ReadonlyMap<string, CollectionState>;
}

/** Revisions below this one never existed, so a watch from 1 is too old from the start, as on a real server. */
const firstRevision = 100;

export class ObjectStore {
  readonly #options: ObjectStoreOptions;
  readonly #collections = new Map<string, Collection>();
  readonly #listeners = new Set<(collection: Collection, event: StoreEvent) => void>();
  #revision = firstRevision;

  constructor(options: ObjectStoreOptions) {
    this.#options = options;
  }

  get revision(): number {
    return this.#revision;
  }

  /** The collection of `resource.group`, created empty on first use. */
  collection(name: string): Collection {
    const known = this.#collections.get(name);
    if (known !== undefined) return known;
    const created = new Collection(name, this.#revisions(), new HistoryRing(this.#options.history, this.#revision));
    this.#collections.set(name, created);
    return created;
  }

  /** Is called for every commit in any collection, including those created later. */
  subscribe(listener: (collection: Collection, event: StoreEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  collections(): IterableIterator<Collection> {
    return this.#collections.values();
  }

  /** Stores a copy from another cluster. It keeps its resourceVersion, and later commits get higher ones. */
  load(collection: string, key: string, object: KubeObject): boolean {
    const { resourceVersion = '' } = object.metadata;
    const revision = /^[1-9]\d{0,14}$/.test(resourceVersion) ? Number(resourceVersion) : this.#revision + 1;
    this.#revision = Math.max(this.#revision, revision);
    return this.collection(collection).load(key, object, revision);
  }

  /** Compacts all history: older watches and continue tokens get 410. */
  compact(): void {
    for (const collection of this.#collections.values()) collection.history.compact(this.#revision);
  }

  snapshot(): StoreSnapshot {
    const collections = new Map<string, CollectionState>();
    for (const [name, collection] of this.#collections) collections.set(name, collection.capture());
    return { revision: this.#revision, collections };
  }

  /**
   * Restores the objects of a snapshot. Collections that it doesn't contain become empty. If the revision has advanced
   * since, the history is compacted, so watchers must relist.
   */
  restore(snapshot: StoreSnapshot): void {
    const rewinds = this.#revision > snapshot.revision && this.#revision !== firstRevision;
    this.#revision = Math.max(this.#revision, snapshot.revision);
    for (const name of snapshot.collections.keys()) this.collection(name);
    for (const [name, collection] of this.#collections) {
      const state = snapshot.collections.get(name);
      collection.restore(state ?? new Collection(name, this.#revisions(), this.#emptyRing()).capture());
    }
    if (rewinds) {
      this.#revision++;
      this.compact();
    }
  }

  #emptyRing(): HistoryRing {
    return new HistoryRing(this.#options.history, this.#revision);
  }

  #revisions(): RevisionSource {
    return {
      next: () => ++this.#revision,
      current: () => this.#revision,
      nowMs: this.#options.nowMs,
      published: (collection, event) => {
        for (const listener of this.#listeners) listener(collection, event);
      },
    };
  }
}
