/**
 * Whether an object may write a child: the child belongs to no other object, and the owner of a new one still exists. Checked with
 * each write that is sent, because two owners of one child would write it in turn, and the first to be deleted would take it along.
 */
import type { InformerRegistry } from '../../cache/informer-registry.ts';
import type { KubeClient } from '../../client/kube-client.ts';
import { readListed } from '../../client/live-list.ts';
import { isStatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyOf } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { type Holder, holdersOf } from './child-ownership.ts';
import type { ObjectExistence } from '../context/object-existence.ts';

export interface ChildClaimPorts {
  readonly client: Pick<KubeClient, 'listPage'>;
  readonly informers: Pick<InformerRegistry, 'all'>;
}

export class ChildClaim {
  readonly #ports: ChildClaimPorts;
  readonly #kind: ResourceKind;
  readonly #owner: KubeObject;
  readonly #runObject: ObjectExistence;
  readonly #signal: AbortSignal;

  /** `kind` is that of `owner`, the object of the run. */
  constructor(
    ports: ChildClaimPorts,
    {
      kind,
      owner,
      runObject,
      signal,
    }: {
      readonly kind: ResourceKind;
      readonly owner: KubeObject;
      readonly runObject: ObjectExistence;
      readonly signal: AbortSignal;
    },
  ) {
    this.#ports = ports;
    this.#kind = kind;
    this.#owner = owner;
    this.#runObject = runObject;
    this.#signal = signal;
  }

  /**
   * `present`: the child before the write, undefined when it is to be created.
   * @throws RuntimeError `OWNER_TAKEN`, `OBJECT_DELETED`.
   */
  async admit(present: KubeObject | undefined): Promise<void> {
    if (present === undefined) {
      await this.#runObject.assertExists();
      return;
    }
    for (const holder of holdersOf(present, this.#kind)) {
      if (holder.uid === this.#owner.metadata.uid || !(await this.#exists(holder))) continue;
      throw new RuntimeError(
        'OWNER_TAKEN',
        `${present.kind} ${formatKey(keyOf(present))} belongs to ${holder.name}; ` +
          'give each owner a child of its own, or apply it with { owned: false }',
      );
    }
  }

  /** A holder counts as gone only when the server says so: then its successor takes the child over. */
  async #exists({ uid, key }: Holder): Promise<boolean> {
    const informers = this.#ports.informers.all(this.#kind);
    if (key === undefined) return true; // of another kind: its controller or garbage collection decides about the child
    if (key === 'unknown')
      return informers.some((informer) => informer.list().some(({ metadata }) => metadata.uid === uid));
    if (formatKey(key) === formatKey(keyOf(this.#owner))) return false; // the owner had a predecessor of the same name
    if (informers.some((informer) => informer.get(key)?.metadata.uid === uid)) return true;
    try {
      const live = await readListed(this.#ports.client, this.#kind, key, this.#signal);
      return live?.metadata.uid === uid;
    } catch (error) {
      if (isStatusError(error, 403) || isStatusError(error, 404)) return true;
      throw error;
    }
  }
}
