/**
 * The cluster as workload controllers see it: typed reads, and writes that go through the same admission and validation
 * as those of clients. Each write is its own atomic step, which may wait for a webhook.
 */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import type { V1OwnerReference } from '@k8sop/builders/k8s/meta/v1';
import type { ApiCore } from '../rest/api-core.ts';
import { scaleView } from '../rest/resource/scale-view.ts';
import { inServedVersion, storeKey } from '../rest/resource/served-resource.ts';
import { conformToSchema } from '../rest/write/conform-to-schema.ts';
import { bindPod } from '../rest/subresources/binding-handler.ts';
import { createObject } from '../rest/write/create-object.ts';
import { deleteObject } from '../rest/write/delete-object.ts';
import { type DeleteOptions, plainDelete } from '../rest/write/delete-options.ts';
import { replaceObject } from '../rest/write/update-object.ts';
import type { WriteContext } from '../rest/write/write-context.ts';
import { timestamp } from '../store/clock.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { objectAt } from '../store/read-member.ts';
import { EventRecorder, type NewEvent, type Writer } from './event-recorder.ts';
import type { KindName, Kinds } from './kinds.ts';

const asGiven = { dryRun: false, manager: '', fieldValidation: 'Ignore', given: {} } as const;

export class Cluster {
  readonly #core: ApiCore;
  readonly #writer: Writer;
  readonly #events: EventRecorder;

  constructor(core: ApiCore, writer: Writer) {
    this.#core = core;
    this.#writer = writer;
    this.#events = new EventRecorder(core, writer);
  }

  nowMs(): number {
    return this.#core.clock.nowMs();
  }

  get<Kind extends KindName>(kind: Kind, namespace: string | undefined, name: string): Kinds[Kind] | undefined {
    const entry = this.#core.registry.builtin(kind).collection.get(storeKey(namespace, name));
    return entry?.object as unknown as Kinds[Kind] | undefined;
  }

  /** Sorted by name. */
  list<Kind extends KindName>(kind: Kind, namespace?: string): Kinds[Kind][] {
    const found: Kinds[Kind][] = [];
    this.#core.registry.builtin(kind).collection.forEach(namespace, ({ object }) => {
      found.push(object as unknown as Kinds[Kind]);
    });
    return found;
  }

  /**
   * The desired and current replicas of an object, including custom resources; `undefined` if it doesn't exist or has
   * no scale subresource.
   */
  async replicasOf(
    { apiVersion, kind, name }: Pick<V1OwnerReference, 'apiVersion' | 'kind' | 'name'>,
    namespace: string | undefined,
  ): Promise<{ readonly wanted: number; readonly current: number } | undefined> {
    const served = this.#core.registry.findKind(apiVersion, kind);
    const entry = served?.collection.get(storeKey(namespace, name));
    if (served === undefined || entry === undefined) return undefined;
    if (!served.info.subresources.some((part) => part.name === 'scale')) return undefined;
    const object = await this.#core.steps.run(() => inServedVersion(served, entry.object));
    const scale = scaleView(served, object);
    const replicas = (part: string): number => Number(objectAt(scale, part)['replicas'] ?? 0);
    return { wanted: replicas('spec'), current: replicas('status') };
  }

  /** @throws StatusError as a client would get it. */
  async create<Kind extends KindName>(kind: Kind, object: Kinds[Kind]): Promise<Kinds[Kind]> {
    const served = this.#core.registry.builtin(kind);
    const complete = conformToSchema(served, object as unknown as KubeObject, undefined, asGiven).object;
    const entry = await this.#core.steps.run(() =>
      createObject(this.#core, served, object.metadata.namespace, complete, this.#context(undefined)),
    );
    return entry.object as unknown as Kinds[Kind];
  }

  /** @throws StatusError 409 when the object has changed since it was read. */
  async update<Kind extends KindName>(kind: Kind, object: Kinds[Kind]): Promise<Kinds[Kind]> {
    return await this.#replace(kind, object, undefined);
  }

  /** @throws StatusError 409 when the object has changed since it was read. */
  async updateStatus<Kind extends KindName>(kind: Kind, object: Kinds[Kind]): Promise<Kinds[Kind]> {
    return await this.#replace(kind, object, 'status');
  }

  /** Deletes the object if its uid is unchanged. @param how The propagation policy is Background by default. */
  async delete<Kind extends KindName>(
    kind: Kind,
    { metadata }: Kinds[Kind],
    how: Partial<Pick<DeleteOptions, 'propagation' | 'gracePeriodSeconds'>> = {},
  ): Promise<void> {
    const served = this.#core.registry.builtin(kind);
    await this.#core.steps.run(() => {
      const entry = served.collection.get(storeKey(metadata.namespace, metadata.name ?? ''));
      if (entry === undefined || entry.object.metadata.uid !== metadata.uid) return;
      const options: DeleteOptions = { ...plainDelete, propagation: 'Background', ...how };
      deleteObject(this.#core, served, entry, options, this.#context(undefined));
    });
  }

  /** Assigns a pod to a node. */
  async bind({ metadata }: V1Pod, node: string): Promise<void> {
    const { collection } = this.#core.registry.builtin('pods');
    const current = collection.get(storeKey(metadata.namespace, metadata.name ?? ''));
    if (current === undefined) return;
    collection.update(current, bindPod(current.object, node, {}, timestamp(this.nowMs())));
  }

  async event(about: Kinds[KindName], event: NewEvent): Promise<void> {
    await this.#events.record(about as unknown as KubeObject, event);
  }

  async #replace<Kind extends KindName>(
    kind: Kind,
    object: Kinds[Kind],
    subresource: string | undefined,
  ): Promise<Kinds[Kind]> {
    const served = this.#core.registry.builtin(kind);
    const { namespace, name = '' } = object.metadata;
    const { kind: kindName, apiVersion, ...fields } = object;
    const next = { kind: kindName, apiVersion, ...fields } as unknown as KubeObject; // in the field order of stored objects
    const entry = await this.#core.steps.run(() => {
      const current = served.collection.get(storeKey(namespace, name));
      if (current === undefined) return undefined; // deleted, so there is nothing to write
      return replaceObject(this.#core, served, current, next, this.#context(subresource), 'precondition');
    });
    return entry === undefined ? object : (entry.object as unknown as Kinds[Kind]);
  }

  #context(subresource: string | undefined): WriteContext {
    return { ...this.#writer.context, subresource };
  }
}
