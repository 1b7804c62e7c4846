/**
 * Turns the lists and events of one watcher into store changes. It projects objects, counts missed events, and tracks
 * the last resourceVersion of the watch.
 */
import type { Counter } from '../metrics.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyTextOf, type ObjectKey } from '../object/object-key.ts';
import { isComparableVersion, isNewerVersion } from '../object/resource-version.ts';
import type { Logger } from '../logger.ts';
import type { WatchSink } from '../watch/watcher.ts';
import type { WatchState } from '../watch/watch-state.ts';
import { type Projection, project } from './projection.ts';
import type { ObjectStore, StoreChange } from './store.ts';

export interface ReflectorOptions<T extends KubeObject> {
  readonly kindName: string;
  /** Absent: all namespaces, or a cluster-scoped kind. */
  readonly namespace: string | undefined;
  readonly store: ObjectStore<T>;
  readonly projection: Projection;
  /** `listed`: found by a list, not reported by the watch. */
  readonly emit: (change: StoreChange<T>, listed: boolean) => void;
  /** After each complete list. */
  readonly onListed: () => void;
  readonly onOpened: () => void;
  readonly onState: (state: WatchState) => void;
  /** A response contradicts the watch, as it does after a restore of etcd. */
  readonly onContradiction: () => void;
  readonly missedEvents: Counter;
  readonly logger: Logger;
}

export class Reflector<T extends KubeObject> implements WatchSink<T> {
  readonly #options: ReflectorOptions<T>;
  /** Last version that the watch is known to have delivered completely; empty before the first list. */
  #streamVersion = '';
  #listCount = 0;
  /** Number of the list in progress. */
  #list: number | undefined;
  /** From a restore of etcd until the next complete list: an equal version may have other content. */
  #isRestored = false;
  #isClosed = false;

  constructor(options: ReflectorOptions<T>) {
    this.#options = options;
  }

  /** Overlays an own write until the watch confirms it. `object` is already projected. */
  observeWrite(object: T): void {
    const { store, onContradiction } = this.#options;
    if (store.overlayWrite(object, this.#streamVersion, this.#list)) return;
    // The watch has passed this version, so it has delivered this state, unless another write followed immediately.
    const { resourceVersion } = object.metadata;
    const isDelivered = store.streamed(object)?.metadata.resourceVersion === resourceVersion;
    if (!isDelivered && isNewerVersion(this.#streamVersion, resourceVersion)) onContradiction();
  }

  /** Ignores whatever the watcher still delivers while it stops. */
  close(): void {
    this.#isClosed = true;
    this.#list = undefined;
  }

  restored(): void {
    this.#streamVersion = '';
    this.#isRestored = true;
  }

  observeDelete(key: ObjectKey, uid: string): void {
    this.#options.store.overlayDelete(key, uid, this.#list);
  }

  beginList(): void {
    this.#listCount += 1;
    this.#list = this.#listCount;
  }

  page(items: readonly T[]): void {
    const list = this.#list;
    if (list === undefined) {
      return;
    }
    const { store, projection } = this.#options;
    for (const item of items) {
      const object = project(item, projection);
      this.#countMissed(store.streamed(object), object);
      const replaced = this.#isRestored ? store.replaceContent(object) : undefined;
      if (replaced !== undefined) this.#options.emit(replaced, true);
      this.#emitAll(store.upsert(object, list), true);
    }
  }

  endList(resourceVersion: string): void {
    const list = this.#list;
    if (list === undefined) {
      return;
    }
    this.#list = undefined;
    this.#isRestored = false;
    const { store, namespace, onListed } = this.#options;
    this.#emitAll(store.removeUnlisted(namespace, list, resourceVersion), true);
    this.#streamVersion = resourceVersion;
    onListed();
  }

  known(resourceVersion: string): T | undefined {
    return this.#options.store.unconfirmed(resourceVersion);
  }

  opened(): void {
    this.#options.onOpened();
  }

  event(type: 'ADDED' | 'MODIFIED' | 'DELETED', raw: T): void {
    if (this.#isClosed) return;
    const { store, projection } = this.#options;
    // If the watch recognised an own write, `raw` is already the cached object.
    const object = store.holds(raw) ? raw : project(raw, projection);
    this.#advance(object.metadata.resourceVersion);
    this.#emitAll(type === 'DELETED' ? store.remove(object) : store.upsert(object), false);
  }

  bookmark(resourceVersion: string): void {
    this.#advance(resourceVersion);
  }

  state(state: WatchState): void {
    this.#options.onState(state);
  }

  #advance(resourceVersion: string | undefined): void {
    if (isNewerVersion(resourceVersion, this.#streamVersion)) {
      this.#streamVersion = resourceVersion ?? '';
    }
  }

  #emitAll(changes: Iterable<StoreChange<T>>, listed: boolean): void {
    for (const change of changes) {
      this.#options.emit(change, listed);
    }
  }

  /** Counts a listed state that is newer than the cached one, although the watch had passed its version. */
  #countMissed(known: T | undefined, listed: T): void {
    const version = listed.metadata.resourceVersion;
    const isNewer = isNewerVersion(version, known?.metadata.resourceVersion);
    const passed = isComparableVersion(this.#streamVersion) && !isNewerVersion(version, this.#streamVersion);
    if (isNewer && passed) {
      const { kindName, missedEvents, logger } = this.#options;
      const type = known === undefined ? 'added' : 'updated';
      missedEvents.inc({ kind: kindName, type });
      logger.warn('the watch missed an event, found by listing', { key: keyTextOf(listed), type, version });
    }
  }
}
