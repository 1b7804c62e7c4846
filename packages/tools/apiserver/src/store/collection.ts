/**
 * All objects of one group-resource, sorted by key, with their recent history.
 *
 * Guarantees: a commit is synchronous and atomic; it increments the store's global revision, and subscribers see events
 * in revision order before the commit returns. Entries are immutable; old trees are shared copies in O(1).
 *
 * Not here: validation (rest) and delivery to watches (watch).
 */
import sortedBTree from 'sorted-btree';
import type { HistoryRing } from './history-ring.ts';
import type { KubeObject } from './kube-object.ts';
import type { StoreEntry, StoreEvent } from './store-entry.ts';

/**
 * The subset of `BTree` that a collection uses. The name of the package's own type depends on the module resolution
 * mode.
 */
interface EntryTree {
  readonly size: number;
  get(key: string): StoreEntry | undefined;
  set(key: string, entry: StoreEntry): boolean;
  delete(key: string): boolean;
  clone(): EntryTree;
  forRange(
    low: string,
    high: string,
    includeHigh: boolean,
    visit: (key: string, entry: StoreEntry) => { readonly break: true } | undefined,
  ): unknown;
}

/** Node puts the class of this CommonJS package behind `default`; loaders that unwrap it return the class itself. */
const Tree = ('default' in sortedBTree ? sortedBTree.default : sortedBTree) as typeof sortedBTree.default;

export type StoreListener = (event: StoreEvent) => void;

export interface RevisionSource {
  next(): number;
  current(): number;
  nowMs(): number;
  /** Is called for every commit, after the collection's own listeners. */
  published(collection: Collection, event: StoreEvent): void;
}

/** `conflict`: the key holds an entry other than the expected one. */
export type CommitResult = { readonly ok: true; readonly entry: StoreEntry } | { readonly ok: false };

export class Collection {
  readonly name: string;
  readonly #revisions: RevisionSource;
  #tree: EntryTree;
  #history: HistoryRing;
  #lastRevision: number;
  readonly #listeners = new Set<StoreListener>();
  /** Objects per namespace, for the namespaces that have been counted. */
  readonly #counts = new Map<string, number>();

  constructor(name: string, revisions: RevisionSource, history: HistoryRing) {
    this.name = name;
    this.#revisions = revisions;
    this.#history = history;
    this.#lastRevision = history.floor;
    this.#tree = new Tree<string, StoreEntry>(undefined, compareKeys);
  }

  get size(): number {
    return this.#tree.size;
  }

  get history(): HistoryRing {
    return this.#history;
  }

  /** Objects in the namespace now, or in all; they are counted once per namespace. */
  count(namespace: string | undefined): number {
    if (namespace === undefined) return this.#tree.size;
    const known = this.#counts.get(namespace);
    if (known !== undefined) return known;
    let counted = 0;
    this.forEach(namespace, () => counted++);
    if (counted > 0) this.#counts.set(namespace, counted);
    return counted;
  }

  get(key: string): StoreEntry | undefined {
    return this.#tree.get(key);
  }

  /** Stores a new object. Fails when the key exists. */
  create(key: string, object: KubeObject): CommitResult {
    if (this.#tree.get(key) !== undefined) return { ok: false }; // faster than has()
    const entry = this.#stamp(key, object);
    this.#tree.set(key, entry);
    this.#recount(key, 1);
    this.#publish({ type: 'ADDED', entry, previous: undefined, revision: entry.revision });
    return { ok: true, entry };
  }

  /** Stores a copy under the revision that it had in another cluster, without an event. Fails when the key exists. */
  load(key: string, object: KubeObject, revision: number): boolean {
    if (this.#tree.get(key) !== undefined) return false;
    const stamped = { ...object, metadata: withRevision(object, revision) };
    this.#tree.set(key, { key, object: stamped, revision, json: undefined });
    this.#recount(key, 1);
    return true;
  }

  /** Replaces `expected`. Fails if the entry has changed since. */
  update(expected: StoreEntry, object: KubeObject): CommitResult {
    if (this.#tree.get(expected.key) !== expected) return { ok: false };
    const entry = this.#stamp(expected.key, object);
    this.#tree.set(expected.key, entry);
    this.#publish({ type: 'MODIFIED', entry, previous: expected, revision: entry.revision });
    return { ok: true, entry };
  }

  /** Removes `expected`; `last` is the state that watchers see, by default the stored one. */
  delete(expected: StoreEntry, last: KubeObject = expected.object): CommitResult {
    if (this.#tree.get(expected.key) !== expected) return { ok: false };
    const entry = this.#stamp(expected.key, last);
    this.#tree.delete(expected.key);
    this.#recount(expected.key, -1);
    this.#publish({ type: 'DELETED', entry, previous: expected, revision: entry.revision });
    return { ok: true, entry };
  }

  /** The collection as it is now; later commits don't change what the reader sees. */
  snapshot(): CollectionView {
    return new CollectionView(this.#tree.clone(), this.#revisions.current());
  }

  /** The live entries of one key range, without a copy: for synchronous readers only. */
  forEach(namespace: string | undefined, visit: (entry: StoreEntry) => void): void {
    forEachInRange(this.#tree, namespace, undefined, (entry) => {
      visit(entry);
      return true;
    });
  }

  /** The collection as it was at `revision`, or `undefined` once history no longer reaches that far. */
  at(revision: number): CollectionView | undefined {
    if (revision >= this.#lastRevision) return new CollectionView(this.#tree.clone(), revision);
    if (revision < this.#history.floor) return undefined;
    const tree = this.#tree.clone();
    for (const event of this.#history.backTo(revision)) {
      if (event.previous === undefined) tree.delete(event.entry.key);
      else tree.set(event.entry.key, event.previous);
    }
    return new CollectionView(tree, revision);
  }

  subscribe(listener: StoreListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** A copy of tree and history that shares all entries. */
  capture(): CollectionState {
    return { tree: this.#tree.clone(), history: this.#history.clone(), lastRevision: this.#lastRevision };
  }

  restore(state: CollectionState): void {
    this.#tree = state.tree.clone();
    this.#counts.clear();
    this.#history = state.history.clone();
    this.#lastRevision = state.lastRevision;
  }

  #recount(key: string, by: number): void {
    if (this.#counts.size === 0) return;
    const namespace = key.slice(0, Math.max(key.indexOf('/'), 0));
    const known = this.#counts.get(namespace);
    if (known === undefined) return;
    if (known + by > 0) this.#counts.set(namespace, known + by);
    else this.#counts.delete(namespace); // no entry is kept for an empty namespace
  }

  #stamp(key: string, object: KubeObject): StoreEntry {
    const revision = this.#revisions.next();
    const stamped: KubeObject = { ...object, metadata: withRevision(object, revision) };
    return { key, object: stamped, revision, json: undefined };
  }

  #publish(event: StoreEvent): void {
    this.#lastRevision = event.revision;
    this.#history.push(event, this.#revisions.nowMs());
    for (const listener of this.#listeners) listener(event);
    this.#revisions.published(this, event);
  }
}

export interface CollectionState {
  readonly tree: EntryTree;
  readonly history: HistoryRing;
  readonly lastRevision: number;
}

/** An immutable view of a collection at one revision. */
export class CollectionView {
  readonly #tree: EntryTree;
  readonly revision: number;

  constructor(tree: EntryTree, revision: number) {
    this.#tree = tree;
    this.revision = revision;
  }

  /** Visits in key order from `startKey` (inclusive); `visit` returns false to stop. */
  scan(namespace: string | undefined, startKey: string | undefined, visit: (entry: StoreEntry) => boolean): void {
    forEachInRange(this.#tree, namespace, startKey, visit);
  }
}

function forEachInRange(
  tree: EntryTree,
  namespace: string | undefined,
  startKey: string | undefined,
  visit: (entry: StoreEntry) => boolean,
): void {
  const low = startKey ?? (namespace === undefined ? '' : `${namespace}/`);
  const high = namespace === undefined ? '\uffff' : `${namespace}0`; // '0' follows '/'
  tree.forRange(low, high, false, (_key, entry) => (visit(entry) ? undefined : { break: true }));
}

function compareKeys(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Keeps the canonical place of resourceVersion, right after uid. */
function withRevision(object: KubeObject, revision: number): KubeObject['metadata'] {
  const { metadata } = object;
  if ('resourceVersion' in metadata) return { ...metadata, resourceVersion: String(revision) };
  const stamped: Record<string, unknown> = {};
  for (const field in metadata) {
    stamped[field] = metadata[field as keyof typeof metadata];
    if (field === 'uid') stamped['resourceVersion'] = String(revision);
  }
  stamped['resourceVersion'] ??= String(revision);
  return stamped;
}
