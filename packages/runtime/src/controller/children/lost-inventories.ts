/**
 * `kubectl replace` removes the inventory annotation of an owner, and a prune would then miss the children of a kind that the spec has
 * dropped. The watch has shown the annotation before, so the next reconcile writes it again. An owner with another UID gets nothing.
 *
 * A standby cannot tell the leader's removal of an emptied inventory from a loss. After a failover it restores entries without children,
 * which the reconcile drops again.
 */
import type { Change } from '../../cache/informer.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { type Inventory, inventoryAnnotation, mergeInventories, readInventory } from '../ownership/inventory.ts';

export class LostInventories {
  readonly #spec: Pick<ControllerSpec, 'name' | 'namespaces'>;
  readonly #annotation: string;
  /** By the owner's UID. */
  readonly #lost = new Map<string | undefined, Inventory>();
  /** By the owner's UID: the resourceVersion from which this process removes an emptied inventory. */
  readonly #emptiedAt = new Map<string | undefined, string | undefined>();

  constructor(spec: Pick<ControllerSpec, 'name' | 'namespaces'>) {
    this.#spec = spec;
    this.#annotation = inventoryAnnotation(spec);
  }

  /** Receives every change of the controller's own kind, on a standby too. */
  observe(change: Change<KubeObject>): void {
    if (change.type === 'added') return;
    const { object } = change;
    const before = change.type === 'updated' ? change.previous : object;
    const { uid, resourceVersion } = before.metadata;
    if (change.type === 'deleted' || object.metadata.uid !== uid) {
      this.#lost.delete(uid);
      this.#emptiedAt.delete(uid);
      return;
    }
    if (!this.#hasInventory(before) || this.#hasInventory(object)) return;
    const isOwnRemoval = this.#emptiedAt.get(uid) === resourceVersion;
    this.#emptiedAt.delete(uid);
    // People remove the annotation of a terminating owner to abandon children that block its deletion.
    if (isOwnRemoval || object.metadata.deletionTimestamp !== undefined) return;
    const [lost, earlier] = [readInventory(before, this.#spec), this.#lost.get(uid)];
    this.#lost.set(uid, earlier === undefined ? lost : mergeInventories(lost, earlier, this.#spec));
  }

  of(owner: KubeObject): Inventory | undefined {
    return this.#lost.get(owner.metadata.uid);
  }

  /** The owner has `inventory` again. A later loss stays recorded. */
  noteRestored(owner: KubeObject, inventory: Inventory): void {
    if (this.of(owner) === inventory) this.#lost.delete(owner.metadata.uid);
  }

  /** Call it before a patch removes the annotation from this version of `owner`. */
  noteEmptied({ metadata }: KubeObject): void {
    this.#emptiedAt.set(metadata.uid, metadata.resourceVersion);
  }

  #hasInventory({ metadata }: KubeObject): boolean {
    return metadata.annotations?.[this.#annotation] !== undefined;
  }
}
