/**
 * The CRD controller: accepts names, serves and establishes CRDs, and deletes all custom resources before their CRD is
 * removed. It's part of the API server, so it runs even with controllers off.
 *
 * Not here: which names are accepted (`accepted-names.ts`).
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { ApiCore } from '../rest/api-core.ts';
import { qualified } from '../rest/reply/status-error.ts';
import type { RequestInfo } from '../rest/request-info.ts';
import type { ServedResource } from '../rest/resource/served-resource.ts';
import { crdCleanupFinalizer, removeObject, isRemovable } from '../rest/write/delete-object.ts';
import { plainDelete } from '../rest/write/delete-options.ts';
import { trackFields } from '../rest/write/track-fields.ts';
import { systemWrite } from '../rest/write/write-context.ts';
import { timestamp } from '../store/clock.ts';
import { canonicalMetadata, type JsonObject, type KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt } from '../store/read-member.ts';
import type { StoreEntry } from '../store/store-entry.ts';
import { acceptedNames, decideNames } from './accepted-names.ts';
import { type Condition, withConditions } from './condition.ts';
import type { KeyedWorker } from './keyed-worker.ts';
import { serveCrd } from './serve-crd.ts';

export const crdCollection = 'customresourcedefinitions.apiextensions.k8s.io';

const established: Condition = {
  type: 'Established',
  holds: true,
  reason: 'InitialNamesAccepted',
  message: 'the initial names have been accepted',
};
const notEstablished: Condition = {
  type: 'Established',
  holds: false,
  reason: 'NotAccepted',
  message: 'not all names are accepted',
};
const deletingObjects: Condition = {
  type: 'Terminating',
  holds: true,
  reason: 'InstanceDeletionInProgress',
  message: 'CustomResource deletion is in progress',
};

export class CrdController {
  readonly #core: ApiCore;
  readonly #served: ServedResource;
  /** The spec each served CRD was compiled from. */
  readonly #specs = new Map<string, JsonObject>();
  /** CRDs that request a name that another CRD has. */
  readonly #waiting = new Set<string>();
  #enqueue: (name: string) => void = () => undefined;

  constructor(core: ApiCore, served: ServedResource) {
    this.#core = core;
    this.#served = served;
  }

  start(worker: KeyedWorker): void {
    const crds = this.#served.collection;
    this.#enqueue = (name) => worker.add(`crd/${name}`, () => this.#reconcile(name));
    crds.forEach(undefined, (entry) => this.#reconcile(entry.key));
    crds.subscribe(({ entry, type }) => {
      if (type === 'DELETED') this.#forget(entry.key);
      else this.#enqueue(entry.key);
    });
    this.#core.store.subscribe((objects, { type }) => {
      if (type !== 'DELETED' || objects.size > 0) return;
      const crd = crds.get(objects.name);
      if (crd?.object.metadata.deletionTimestamp !== undefined) this.#enqueue(crd.key);
    });
  }

  /** Stops the conversions for watches. */
  stop(): void {
    for (const name of this.#specs.keys()) this.#forgetConverted(name);
  }

  /** Serves the stored CRDs after the store was restored. */
  resync(known: Iterable<string>): void {
    this.stop();
    this.#waiting.clear();
    for (const name of known) if (this.#served.collection.get(name) === undefined) this.#stopServing(name);
    this.#served.collection.forEach(undefined, (entry) => this.#reconcile(entry.key));
  }

  #reconcile(name: string): void {
    const entry = this.#served.collection.get(name);
    if (entry === undefined) {
      this.#stopServing(name);
    } else if (entry.object.metadata.deletionTimestamp !== undefined) {
      this.#cleanUp(entry);
    } else {
      this.#establish(entry);
    }
  }

  /** An established CRD stays established: while its new names conflict, it is served under its accepted ones. */
  #establish(entry: StoreEntry): void {
    const { object } = entry;
    const { names, condition } = decideNames(object, this.#served.collection);
    if (condition.holds) this.#waiting.delete(entry.key);
    else this.#waiting.add(entry.key);
    const isServed = condition.holds || isEstablished(object);
    if (isServed) this.#serve(entry.key, object, names);
    else this.#stopServing(entry.key);
    const conditions = [condition, isServed ? established : notEstablished];
    if (this.#writeStatus(entry, conditions, names) !== entry) this.#reconsiderNames();
  }

  #forget(name: string): void {
    this.#waiting.delete(name);
    this.#stopServing(name);
    this.#reconsiderNames();
  }

  /** A name may have become free. */
  #reconsiderNames(): void {
    for (const name of this.#waiting) this.#enqueue(name);
  }

  /** Returns the updated entry, or the same one if the status is unchanged. */
  #writeStatus(entry: StoreEntry, changed: readonly Condition[], acceptedNames: JsonObject): StoreEntry {
    const { object } = entry;
    const before = objectAt(object, 'status');
    const now = timestamp(this.#core.clock.nowMs());
    const conditions = withConditions(now, objectsAt(before, 'conditions'), changed);
    const status: JsonObject = { ...before, conditions, acceptedNames };
    if (sameJson(status, before)) return entry;
    const next: KubeObject = { ...object, status };
    const tracked = trackFields(this.#core, this.#served, object, next, { ...systemWrite, subresource: 'status' });
    const { managedFields } = tracked.metadata;
    const result = this.#served.collection.update(entry, {
      ...next,
      metadata: canonicalMetadata({ ...object.metadata, ...(managedFields === undefined ? {} : { managedFields }) }),
    });
    return result.ok ? result.entry : entry;
  }

  /** Compiles again only when the spec or its names have changed, because caches are keyed by compiled versions. */
  #serve(name: string, object: KubeObject, names: JsonObject): void {
    const spec: JsonObject = { ...objectAt(object, 'spec'), names };
    if (sameJson(this.#specs.get(name), spec)) return;
    this.#endWatches(name);
    this.#specs.set(name, spec);
    this.#core.registry.setCustom(name, serveCrd(this.#core, { ...object, spec }));
  }

  #stopServing(name: string): void {
    if (!this.#specs.delete(name)) return;
    this.#endWatches(name);
    this.#core.registry.setCustom(name, []);
  }

  /** A watch shows objects by one spec. When that changes or is deleted, the watch sends its pending events and ends. */
  #endWatches(name: string): void {
    this.#forgetConverted(name);
    this.#core.watches.close((label) => {
      const { group, resource } = label as RequestInfo;
      return qualified(group, resource) === name;
    });
  }

  #forgetConverted(name: string): void {
    for (const { conversion } of this.#core.registry.custom(name)) conversion?.watched.stop();
  }

  #cleanUp(entry: StoreEntry): void {
    const { finalizers = [] } = entry.object.metadata;
    if (!finalizers.includes(crdCleanupFinalizer)) return; // only the finalizers of others remain
    const emptied = isEstablished(entry.object) ? this.#removeObjects(entry) : entry;
    if (emptied === undefined) return; // the remaining objects have finalizers; deleting the last one requeues the CRD
    const { object } = emptied;
    const left = finalizers.filter((name) => name !== crdCleanupFinalizer);
    const released: KubeObject = { ...object, metadata: { ...object.metadata, finalizers: left } };
    this.#stopServing(entry.key);
    if (isRemovable(this.#served, released)) this.#served.collection.delete(emptied);
    else this.#served.collection.update(emptied, released);
  }

  /** Deletes the CRD's objects. Returns the CRD's entry, or `undefined` while some remain. */
  #removeObjects(entry: StoreEntry): StoreEntry | undefined {
    const names = acceptedNames(entry.object);
    this.#serve(entry.key, entry.object, names);
    const current = this.#writeStatus(entry, [deletingObjects], names);
    const [served] = this.#core.registry.custom(entry.key);
    if (served === undefined) return current;
    const objects: StoreEntry[] = [];
    served.collection.forEach(undefined, (object) => objects.push(object));
    for (const object of objects) removeObject(this.#core, served, object, plainDelete);
    return served.collection.size > 0 ? undefined : current;
  }
}

function isEstablished(crd: KubeObject): boolean {
  const conditions = objectsAt(objectAt(crd, 'status'), 'conditions');
  return conditions.some(({ type, status }) => type === 'Established' && status === 'True');
}
