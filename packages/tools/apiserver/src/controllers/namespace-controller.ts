/**
 * Deletes the contents of terminating namespaces, and then the namespaces. The namespace's conditions list the objects
 * that finalizers block.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { admitDeletion } from '../admission/admit-deletion.ts';
import type { ApiCore } from '../rest/api-core.ts';
import { StatusError } from '../rest/reply/status-error.ts';
import type { ServedResource } from '../rest/resource/served-resource.ts';
import { deleteObject, isRemovable } from '../rest/write/delete-object.ts';
import { type DeleteOptions, plainDelete } from '../rest/write/delete-options.ts';
import { trackFields } from '../rest/write/track-fields.ts';
import { controllerWrite } from '../rest/write/write-context.ts';
import { timestamp } from '../store/clock.ts';
import type { Collection } from '../store/collection.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textsAt } from '../store/read-member.ts';
import type { StoreEntry } from '../store/store-entry.ts';
import { type Condition, conditionAt } from './condition.ts';
import type { KeyedWorker } from './keyed-worker.ts';

interface Remaining {
  /** `configmaps.` or `deployments.apps` → how many are left. */
  readonly resources: Map<string, number>;
  readonly finalizers: Map<string, number>;
  /** A webhook's denial of a deletion. */
  denial?: StatusError;
}

const options: DeleteOptions = { ...plainDelete, propagation: 'Background' };
const asController = { ...controllerWrite('namespace-controller'), ofCollection: true };

export class NamespaceController {
  readonly #core: ApiCore;
  readonly #worker: KeyedWorker;
  readonly #served: ServedResource;
  readonly #terminating = new Set<string>();

  constructor(core: ApiCore, worker: KeyedWorker) {
    this.#core = core;
    this.#worker = worker;
    this.#served = core.registry.builtin('namespaces');
  }

  start(): void {
    this.#core.store.subscribe((collection, { entry, type }) => {
      if (collection === this.#served.collection) {
        if (type === 'DELETED') this.#terminating.delete(entry.key);
        else if (entry.object.metadata.deletionTimestamp !== undefined) this.#enqueue(entry.key);
        return;
      }
      const { namespace } = entry.object.metadata;
      if (namespace !== undefined && this.#terminating.has(namespace)) this.#enqueue(namespace);
    });
    this.resync();
  }

  resync(): void {
    this.#terminating.clear();
    this.#served.collection.forEach(undefined, ({ key, object }) => {
      if (object.metadata.deletionTimestamp !== undefined) this.#enqueue(key);
    });
  }

  #enqueue(name: string): void {
    this.#worker.add(`namespace/${name}`, () => this.#reconcile(name));
  }

  #reconcile(name: string): void {
    const entry = this.#served.collection.get(name);
    if (entry?.object.metadata.deletionTimestamp === undefined) return;
    this.#terminating.add(name);
    const remaining = this.#deleteContents(name);
    const described = this.#describe(entry, remaining);
    if (remaining.resources.size === 0) this.#release(described);
    if (remaining.denial !== undefined) throw remaining.denial; // retried later
  }

  #deleteContents(namespace: string): Remaining {
    const remaining: Remaining = { resources: new Map(), finalizers: new Map() };
    const seen = new Set<Collection>();
    for (const served of this.#core.registry.all()) {
      if (!served.info.namespaced || seen.has(served.collection)) continue;
      seen.add(served.collection);
      const entries: StoreEntry[] = [];
      served.collection.forEach(namespace, (entry) => entries.push(entry));
      this.#core.steps.prefetch(entries, ({ object }) =>
        admitDeletion(this.#core, served, object, options, asController),
      );
      for (const entry of entries) {
        const left = this.#delete(served, entry, remaining);
        if (left === undefined) continue;
        count(remaining.resources, `${served.info.plural}.${served.info.group}`);
        for (const finalizer of left.object.metadata.finalizers ?? []) count(remaining.finalizers, finalizer);
      }
    }
    return remaining;
  }

  /** Returns the entry if the object still exists. */
  #delete(served: ServedResource, entry: StoreEntry, remaining: Remaining): StoreEntry | undefined {
    try {
      const deletion = deleteObject(this.#core, served, entry, options, asController);
      return deletion.gone ? undefined : deletion.entry;
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      remaining.denial ??= error;
      return entry;
    }
  }

  #release(entry: StoreEntry): void {
    const { finalizers: _, ...rest } = objectAt(entry.object, 'spec');
    const finalizers = textsAt(objectAt(entry.object, 'spec'), 'finalizers');
    const left = finalizers.filter((finalizer) => finalizer !== 'kubernetes');
    const released: KubeObject = { ...entry.object, spec: left.length === 0 ? rest : { ...rest, finalizers: left } };
    if (isRemovable(this.#served, released)) this.#served.collection.delete(entry);
    else if (left.length !== finalizers.length) this.#served.collection.update(entry, released);
  }

  #describe(entry: StoreEntry, remaining: Remaining): StoreEntry {
    const status = objectAt(entry.object, 'status');
    const before = objectsAt(status, 'conditions');
    const now = timestamp(this.#core.clock.nowMs());
    const conditions = conditionsOf(remaining).map((condition) => conditionAt(now, before, condition));
    if (sameJson(before, conditions)) return entry;
    const next: KubeObject = { ...entry.object, status: { ...status, conditions } };
    const context = { ...asController, subresource: 'status' };
    const result = this.#served.collection.update(
      entry,
      trackFields(this.#core, this.#served, entry.object, next, context),
    );
    return result.ok ? result.entry : entry;
  }
}

function conditionsOf({ resources, finalizers, denial }: Remaining): readonly Condition[] {
  const content = [...resources].map(([resource, n]) => `${resource} has ${n} resource instances`).toSorted();
  const held = [...finalizers].map(([name, n]) => `${name} in ${n} resource instances`).toSorted();
  return [
    {
      type: 'NamespaceDeletionDiscoveryFailure',
      holds: false,
      reason: 'ResourcesDiscovered',
      message: 'All resources successfully discovered',
    },
    {
      type: 'NamespaceDeletionGroupVersionParsingFailure',
      holds: false,
      reason: 'ParsedGroupVersions',
      message: 'All legacy kube types successfully parsed',
    },
    {
      type: 'NamespaceDeletionContentFailure',
      ...(denial === undefined
        ? {
            holds: false,
            reason: 'ContentDeleted',
            message: 'All content successfully deleted, may be waiting on finalization',
          }
        : {
            holds: true,
            reason: 'ContentDeletionFailed',
            message: `Failed to delete all resource types, 1 remaining: ${denial.message}`,
          }),
    },
    content.length === 0
      ? {
          type: 'NamespaceContentRemaining',
          holds: false,
          reason: 'ContentRemoved',
          message: 'All content successfully removed',
        }
      : {
          type: 'NamespaceContentRemaining',
          holds: true,
          reason: 'SomeResourcesRemain',
          message: `Some resources are remaining: ${content.join(', ')}`,
        },
    held.length === 0
      ? {
          type: 'NamespaceFinalizersRemaining',
          holds: false,
          reason: 'ContentHasNoFinalizers',
          message: 'All content-preserving finalizers finished',
        }
      : {
          type: 'NamespaceFinalizersRemaining',
          holds: true,
          reason: 'SomeFinalizersRemain',
          message: `Some content in the namespace has finalizers remaining: ${held.join(', ')}`,
        },
  ];
}

function count(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
