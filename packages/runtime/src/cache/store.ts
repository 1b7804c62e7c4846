/**
 * The objects of one informer: what the stream delivered, covered by the controller's own newer writes
 * until the stream has caught up.
 *
 * Invariants: reads never go behind a write of ours that the store accepted; a write the stream already
 * passed is not accepted, so a late answer cannot resurrect a deleted object; every stream event that
 * differs from the last one of its object yields a change, whatever write hides it; a list is accepted
 * even where it goes back, as after a restore of the server's storage; indexes move in the same step as
 * objects.
 */
import { sameJson } from '@k8sop/builders/syntax';
import type { KubeObject } from '../object/kube-object.ts';
import { ownerKeysOf } from '../object/owner-ref.ts';
import { keyOf, type ObjectKey } from '../object/object-key.ts';
import { compareVersions, isComparableVersion, isNewerVersion } from '../object/resource-version.ts';
import { IndexBy, type IndexValues } from './index-by.ts';

/** A change without its `initial` flag, which the informer adds. */
export type StoreChange<T> =
  | { readonly type: 'added'; readonly object: T }
  | { readonly type: 'updated'; readonly object: T; readonly previous: T }
  | { readonly type: 'deleted'; readonly object: T };

/** A write or delete of ours that the stream has not confirmed yet. */
interface Overlay<T> {
  /** State by the stream, hidden under our write. */
  base: T | undefined;
  readonly hidden?: Hidden;
  /** The list during which we wrote: only that one may be older than the write. */
  readonly inList: number | undefined;
}

/** Incarnation that a delete of ours hides from reads. */
interface Hidden {
  readonly uid: string;
  /** Its last version. Events of an earlier incarnation are outdated as well. */
  readonly version: string | undefined;
}

/** All that is known under one name. */
interface Entry<T> {
  readonly key: ObjectKey;
  /** What reads see. */
  visible: T | undefined;
  overlay: Overlay<T> | undefined;
  /** Number of the last list that held it. */
  inList: number | undefined;
}

/** Always there, because objects are kept by namespace. */
const NAMESPACE_INDEX = 'namespace';

export class ObjectStore<T extends KubeObject> {
  /** By namespace, which is empty for cluster-scoped kinds, and by name. */
  readonly #namespaces = new Map<string, Map<string, Entry<T>>>();
  /** By the resourceVersion of an overlaid own write. */
  readonly #unconfirmed = new Map<string, Entry<T>>();
  readonly #indexes: IndexBy<T, Entry<T>>[] = [];
  /** By name, and by name and declarer. */
  readonly #indexNames = new Map<string, IndexBy<T, Entry<T>>>();
  #size = 0;

  constructor() {
    this.addIndex('owner', ownerKeysOf);
  }

  get size(): number {
    return this.#size;
  }

  get(key: ObjectKey): T | undefined {
    return this.#find(key.namespace, key.name)?.visible;
  }

  /** Whether this very instance is what reads see. */
  holds(object: T): boolean {
    return this.#entryOf(object)?.visible === object;
  }

  /** Our write at this version that the stream has not confirmed yet. */
  unconfirmed(resourceVersion: string): T | undefined {
    const object = this.#unconfirmed.get(resourceVersion)?.visible;
    return object?.metadata.resourceVersion === resourceVersion ? object : undefined;
  }

  /** The objects of one namespace, or of all. */
  list(namespace?: string): T[] {
    const objects: T[] = [];
    for (const { visible } of this.#entries(namespace)) {
      if (visible !== undefined) objects.push(visible);
    }
    return objects;
  }

  /** Declaring a name again is ignored, unless `declarer` is another one: then each reads its own. */
  addIndex(name: string, values: IndexValues<T>, declarer?: string): void {
    const ownName = indexName(name, declarer);
    if (this.#indexNames.has(ownName) || ownName === NAMESPACE_INDEX) {
      return;
    }
    const index = new IndexBy<T, Entry<T>>(values);
    for (const entry of this.#entries()) {
      index.replace(entry, undefined, entry.visible);
    }
    this.#indexes.push(index);
    this.#indexNames.set(ownName, index);
    if (!this.#indexNames.has(name) && name !== NAMESPACE_INDEX) {
      this.#indexNames.set(name, index);
    }
  }

  /** Whether `declarer`, or anyone, has declared the index. */
  hasIndex(name: string, declarer?: string): boolean {
    return this.#indexNames.has(indexName(name, declarer));
  }

  /** Undefined when there is no such index. `reader`: the index that it declared is preferred to others of the name. */
  byIndex(name: string, value: string, reader?: string): T[] | undefined {
    const index = this.#indexNames.get(indexName(name, reader)) ?? this.#indexNames.get(name);
    if (index === undefined) {
      return name === NAMESPACE_INDEX ? this.list(value) : undefined;
    }
    const found: T[] = [];
    for (const { visible } of index.holders(value)) {
      if (visible !== undefined) {
        found.push(visible);
      }
    }
    return found;
  }

  /** State by the stream, without own writes, of the object that `object` is a version of. */
  streamed(object: T): T | undefined {
    return streamedIn(this.#entryOf(object));
  }

  /** ADDED, MODIFIED, or an item of list number `list`. */
  upsert(object: T, list?: number): StoreChange<T>[] {
    const entry = this.#entryFor(object);
    if (list !== undefined) entry.inList = list;
    const previous = streamedIn(entry);
    const { uid, resourceVersion } = object.metadata;
    const sameIncarnation = previous !== undefined && previous.metadata.uid === uid;
    const known = sameIncarnation && !isNews(resourceVersion, previous.metadata.resourceVersion, list !== undefined);
    const shown = this.#settle(entry, known ? previous : object, list);
    if (known) {
      return [];
    }
    if (previous === undefined) {
      return [{ type: 'added', object: shown }];
    }
    return sameIncarnation
      ? [{ type: 'updated', object: shown, previous }]
      : [
          { type: 'deleted', object: previous },
          { type: 'added', object: shown },
        ];
  }

  /** Takes the form that the server gives now to a version which it gave otherwise before. */
  reform(object: T): StoreChange<T> | undefined {
    const entry = this.#entryOf(object);
    const previous = entry?.visible;
    const { uid, resourceVersion } = object.metadata;
    if (entry === undefined || previous === undefined || entry.overlay !== undefined) return undefined;
    const isSameVersion = previous.metadata.uid === uid && previous.metadata.resourceVersion === resourceVersion;
    if (!isSameVersion || sameJson(previous, object)) return undefined;
    this.#show(entry, object);
    return { type: 'updated', object, previous };
  }

  /** DELETED, with the last state. A newer incarnation that we created stays, or stays hidden. */
  remove(object: T): StoreChange<T>[] {
    const entry = this.#entryOf(object);
    if (entry === undefined) return [];
    const { overlay, visible } = entry;
    const known = streamedIn(entry) ?? visible;
    const ownSuccessor =
      overlay !== undefined && (visible?.metadata.uid ?? overlay.hidden?.uid) !== object.metadata.uid;
    if (ownSuccessor) {
      overlay.base = undefined;
    } else {
      this.#forget(entry);
    }
    return known === undefined ? [] : [{ type: 'deleted', object }];
  }

  /**
   * Removes what complete list number `list` of a namespace, or of all, did not hold, unless a write of ours is newer than the list. The
   * next change is made when the one before has been taken.
   */
  *removeUnlisted(namespace: string | undefined, list: number, listVersion: string): Iterable<StoreChange<T>> {
    const unlisted: Entry<T>[] = [];
    for (const entry of this.#entries(namespace)) if (entry.inList !== list) unlisted.push(entry);
    for (const entry of unlisted) {
      const { overlay, visible } = entry;
      const streamed = streamedIn(entry);
      const ownVersion = visible?.metadata.resourceVersion ?? overlay?.hidden?.version;
      let gone = streamed;
      if (overlay?.inList === list && isNewerVersion(ownVersion, listVersion)) {
        overlay.base = undefined;
      } else {
        this.#forget(entry);
        gone ??= visible;
      }
      if (gone !== undefined) yield { type: 'deleted', object: gone };
    }
  }

  /** Forgets a namespace that is no longer watched, including our unconfirmed writes. */
  *removeNamespace(namespace: string): Iterable<StoreChange<T>> {
    for (const entry of this.#entries(namespace)) {
      const gone = entry.visible ?? streamedIn(entry);
      this.#forget(entry);
      if (gone !== undefined) yield { type: 'deleted', object: gone };
    }
  }

  /**
   * Lays the answer to one of our writes over the stream's state, unless it is not newer than what is
   * visible or than `streamVersion`, the last version the stream delivered. `list`: number of the list
   * in progress, if any.
   */
  overlayWrite(object: T, streamVersion: string, list?: number): boolean {
    const known = this.#entryOf(object);
    const { resourceVersion, uid } = object.metadata;
    const newer =
      isNewerVersion(resourceVersion, streamVersion) &&
      isNewerVersion(resourceVersion, known?.visible?.metadata.resourceVersion);
    if (!newer || (known?.overlay?.hidden !== undefined && known.overlay.hidden.uid === uid)) {
      return false;
    }
    const entry = known ?? this.#entryFor(object);
    this.#cover(entry, { base: streamedIn(entry), inList: list });
    this.#unconfirmed.set(resourceVersion as string, entry);
    this.#show(entry, object);
    return true;
  }

  /** Hides an incarnation after we deleted it. `list`: number of the list in progress, if any. */
  overlayDelete(key: ObjectKey, uid: string, list?: number): void {
    const entry = this.#find(key.namespace, key.name);
    if (entry?.visible?.metadata.uid !== uid) {
      return;
    }
    const hidden = { uid, version: entry.visible.metadata.resourceVersion };
    this.#cover(entry, { base: streamedIn(entry), hidden, inList: list });
    this.#show(entry, undefined);
  }

  /** Makes the stream's state visible where nothing newer lies over it; returns what the change shows. */
  #settle(entry: Entry<T>, object: T, list: number | undefined): T {
    const { overlay } = entry;
    if (overlay === undefined) {
      this.#show(entry, object);
      return object;
    }
    const { hidden, inList } = overlay;
    const mayBeOlder = list === undefined || list === inList;
    if (hidden !== undefined) {
      const { uid, resourceVersion } = object.metadata;
      if (mayBeOlder && (hidden.uid === uid || isNewerVersion(hidden.version, resourceVersion))) {
        overlay.base = object;
        return object;
      }
      this.#uncover(entry);
      this.#show(entry, object);
      return object;
    }
    const visible = entry.visible as T;
    const order = compareKnown(object.metadata.resourceVersion, visible.metadata.resourceVersion);
    if (order < 0 && mayBeOlder) {
      overlay.base = object;
      return object;
    }
    this.#uncover(entry);
    if (order !== 0) {
      this.#show(entry, object);
      return object;
    }
    return visible;
  }

  #cover(entry: Entry<T>, overlay: Overlay<T>): void {
    this.#uncover(entry);
    entry.overlay = overlay;
  }

  #uncover(entry: Entry<T>): void {
    if (entry.overlay === undefined) return;
    entry.overlay = undefined;
    this.#unconfirmed.delete(entry.visible?.metadata.resourceVersion ?? '');
  }

  #show(entry: Entry<T>, object: T | undefined): void {
    const before = entry.visible;
    if (before === object) {
      return;
    }
    for (const index of this.#indexes) {
      index.replace(entry, before, object);
    }
    entry.visible = object;
    this.#size += Number(object !== undefined) - Number(before !== undefined);
  }

  #forget(entry: Entry<T>): void {
    this.#uncover(entry);
    this.#show(entry, undefined);
    const { namespace = '', name } = entry.key;
    const names = this.#namespaces.get(namespace);
    if (names?.get(name) !== entry) return;
    names.delete(name);
    if (names.size === 0) this.#namespaces.delete(namespace);
  }

  #entryOf({ metadata }: T): Entry<T> | undefined {
    return this.#find(metadata.namespace, metadata.name ?? '');
  }

  #find(namespace: string | undefined, name: string): Entry<T> | undefined {
    return this.#namespaces.get(namespace ?? '')?.get(name);
  }

  #entryFor(object: T): Entry<T> {
    const known = this.#entryOf(object);
    if (known !== undefined) return known;
    const key = keyOf(object);
    const entry: Entry<T> = { key, visible: undefined, overlay: undefined, inList: undefined };
    const { namespace = '', name } = key;
    const names = this.#namespaces.get(namespace) ?? new Map<string, Entry<T>>();
    this.#namespaces.set(namespace, names.set(name, entry));
    return entry;
  }

  *#entries(namespace?: string): Iterable<Entry<T>> {
    const chosen = namespace === undefined ? this.#namespaces.values() : [this.#namespaces.get(namespace)];
    for (const names of chosen) if (names !== undefined) yield* names.values();
  }
}

function streamedIn<T>(entry: Entry<T> | undefined): T | undefined {
  return entry?.overlay === undefined ? entry?.visible : entry.overlay.base;
}

function indexName(name: string, declarer: string | undefined): string {
  return declarer === undefined ? name : `${declarer}|${name}`;
}

/** Whether version `next` is news after `previous`. Only a list may go back. */
function isNews(next: string | undefined, previous: string | undefined, listed: boolean): boolean {
  return next !== previous && (listed || compareKnown(next, previous) > 0);
}

/** Overlays exist only for comparable versions; a stream that turns incomparable wins. */
function compareKnown(a: string | undefined, b: string | undefined): number {
  return isComparableVersion(a) && isComparableVersion(b) ? compareVersions(a, b) : 1;
}
