/**
 * The objects of one informer: the state that the watch delivered, overlaid with the controller's own newer writes
 * until the watch has caught up.
 *
 * Invariants:
 * - Reads are never older than an own write that the store accepted.
 * - A write that the watch has already passed is not accepted, so a late response cannot resurrect a deleted object.
 * - Every watch event that differs from the previous event of its object yields a change, even under an overlay.
 * - A list is accepted even if its versions go backwards, as after a restore of etcd.
 * - Indexes are updated in the same step as objects.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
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

/** An own write or delete that the watch has not confirmed yet. */
interface Overlay<T> {
  /** The state that the watch delivered, hidden under the own write. */
  base: T | undefined;
  readonly hidden?: Hidden;
  /** The list that was in progress during the write. Only that list may be older than the write. */
  readonly inList: number | undefined;
}

/** The object, identified by UID, that an own delete hides from reads. */
interface Hidden {
  readonly uid: string;
  /** Its last version. Events of an earlier object with the same name are outdated as well. */
  readonly version: string | undefined;
}

/** The state stored under one namespace and name. */
interface Entry<T> {
  readonly key: ObjectKey;
  /** The object that reads return. */
  visible: T | undefined;
  overlay: Overlay<T> | undefined;
  /** Number of the last list that contained the object. */
  inList: number | undefined;
}

/** Always available, because objects are kept by namespace. */
const namespaceIndex = 'namespace';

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

  /** Whether reads return this exact instance. */
  holds(object: T): boolean {
    return this.#entryOf(object)?.visible === object;
  }

  /** The own write at this resourceVersion, if the watch has not confirmed it yet. */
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

  /** Declaring a name again is ignored, unless `declarer` differs: each declarer reads its own index. */
  addIndex(name: string, values: IndexValues<T>, declarer?: string): void {
    const ownName = indexName(name, declarer);
    if (this.#indexNames.has(ownName) || ownName === namespaceIndex) {
      return;
    }
    const index = new IndexBy<T, Entry<T>>(values);
    for (const entry of this.#entries()) {
      index.replace(entry, undefined, entry.visible);
    }
    this.#indexes.push(index);
    this.#indexNames.set(ownName, index);
    if (!this.#indexNames.has(name) && name !== namespaceIndex) {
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
      return name === namespaceIndex ? this.list(value) : undefined;
    }
    const found: T[] = [];
    for (const { visible } of index.holders(value)) {
      if (visible !== undefined) {
        found.push(visible);
      }
    }
    return found;
  }

  /** The length of the result of `byIndex`, for a declared index. */
  countByIndex(name: string, value: string): number {
    return this.#indexNames.get(name)?.count(value) ?? 0;
  }

  /** The number of objects that `list` looks at. */
  countIn(namespace: string | undefined): number {
    return namespace === undefined ? this.#size : (this.#namespaces.get(namespace)?.size ?? 0);
  }

  /** The state of `object` that the watch last delivered, without own writes. */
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
    const known =
      sameIncarnation && !supersedes(resourceVersion, previous.metadata.resourceVersion, list !== undefined);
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

  /** Replaces a cached object whose content changed while its resourceVersion did not. */
  replaceContent(object: T): StoreChange<T> | undefined {
    const entry = this.#entryOf(object);
    const previous = entry?.visible;
    const { uid, resourceVersion } = object.metadata;
    if (entry === undefined || previous === undefined || entry.overlay !== undefined) return undefined;
    const isSameVersion = previous.metadata.uid === uid && previous.metadata.resourceVersion === resourceVersion;
    if (!isSameVersion || sameJson(previous, object)) return undefined;
    this.#show(entry, object);
    return { type: 'updated', object, previous };
  }

  /** DELETED, with the last state. A newer object that we created under the same name stays, or stays hidden. */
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
   * Removes the objects that the completed list number `list` did not contain, unless an own write is newer than the
   * list. Lazy: each removal happens after the previous change has been consumed.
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

  /** Drops a namespace that is no longer watched, including our unconfirmed writes. */
  *removeNamespace(namespace: string): Iterable<StoreChange<T>> {
    for (const entry of this.#entries(namespace)) {
      const gone = entry.visible ?? streamedIn(entry);
      this.#forget(entry);
      if (gone !== undefined) yield { type: 'deleted', object: gone };
    }
  }

  /**
   * Overlays the response to an own write, if it is newer than both the visible object and `streamVersion`, the last
   * version that the watch delivered. `list`: number of the list in progress, if any.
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

  /** Hides the object with this UID after we deleted it. `list`: number of the list in progress, if any. */
  overlayDelete(key: ObjectKey, uid: string, list?: number): void {
    const entry = this.#find(key.namespace, key.name);
    if (entry?.visible?.metadata.uid !== uid) {
      return;
    }
    const hidden = { uid, version: entry.visible.metadata.resourceVersion };
    this.#cover(entry, { base: streamedIn(entry), hidden, inList: list });
    this.#show(entry, undefined);
  }

  /** Makes the watched state visible unless a newer own write overlays it. Returns the object for the change event. */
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

/** Whether version `next` supersedes `previous`. Only a list may go backwards. */
function supersedes(next: string | undefined, previous: string | undefined, listed: boolean): boolean {
  return next !== previous && (listed || compareKnown(next, previous) > 0);
}

/** Overlays exist only for comparable versions; if a version is not comparable, the watch wins. */
function compareKnown(a: string | undefined, b: string | undefined): number {
  return isComparableVersion(a) && isComparableVersion(b) ? compareVersions(a, b) : 1;
}
