/**
 * The objects that this process has seen as children, and that another client may have stripped of their owner: `kubectl replace` drops
 * every owner reference and label. Only an apply consults this, to reclaim such an object. Nothing is deleted because of it: a person may
 * have detached the child on purpose.
 */
import { BoundedMap } from '../../bounded-map.ts';
import type { Change } from '../../cache/informer.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { findControllerRef, labelledOwnerUid } from '../../object/owner-ref.ts';

/** An evicted object is treated as after a restart. */
const maxObjects = 100_000;

export class FormerChildren {
  /** The owner's UID, by the UID of the child. */
  readonly #owners = new BoundedMap<string>(maxObjects);

  /** For a watch without a selector, which shows the loss of an owner. Children that keep their owner then need no memory. */
  observe(change: Change<KubeObject>): void {
    if (change.type === 'deleted' || ownerUidOf(change.object) !== undefined) this.forget(change.object);
    else if (change.type === 'updated') this.note(change.previous);
  }

  /** Records the owner of `child`, if it has one. */
  note(child: KubeObject, ownerUid: string | undefined = ownerUidOf(child)): void {
    if (ownerUid !== undefined) this.#owners.set(child.metadata.uid ?? '', ownerUid);
  }

  /** The controller itself has released `object`. */
  forget(object: KubeObject): void {
    this.#owners.delete(object.metadata.uid ?? '');
  }

  /** Whether `object` has no owner, and was a child of `owner`. */
  has(object: KubeObject, owner: KubeObject): boolean {
    return ownerUidOf(object) === undefined && this.#owners.get(object.metadata.uid ?? '') === owner.metadata.uid;
  }
}

function ownerUidOf(object: KubeObject): string | undefined {
  return findControllerRef(object)?.uid ?? labelledOwnerUid(object);
}
