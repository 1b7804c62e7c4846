/**
 * Chooses the witness of an owner (`../finalizers/orphan-deletion.ts`) from the caches, so it sends no request. Pure.
 *
 * A witness stays while it may still be a child, because each change of it is a write of the owner.
 */
import type { Informer } from '../../cache/informer.ts';
import { isWorking } from '../../cache/is-working.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import { findControllerRef, refersToKind } from '../../object/owner-ref.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { cachedChildren, isManagedBy } from '../ownership/child-ownership.ts';
import { plainKind, type Witness } from '../ownership/inventory.ts';

interface Facts {
  readonly spec: ControllerSpec;
  readonly owner: KubeObject;
  readonly caches: readonly Informer<KubeObject>[];
  /** The UIDs of objects that have just lost their owner reference. A cache that selects by a label may not show that yet. */
  readonly released: ReadonlySet<string | undefined>;
}

/** Undefined if the owner has no child in its own namespace. */
export function chooseWitness(present: Witness | undefined, facts: Facts): Witness | undefined {
  if (present !== undefined && mayRemain(present, facts)) return present;
  const { owner, caches } = facts;
  for (const cache of caches) {
    const child = cachedChildren(cache, owner).find((one) => canWitness(one, facts));
    if (child === undefined) continue;
    const { name = '', uid = '' } = child.metadata;
    return { ...plainKind(cache.kind), name, uid, ownerUid: owner.metadata.uid ?? '' };
  }
  return undefined;
}

function mayRemain(witness: Witness, facts: Facts): boolean {
  const { owner, caches, released } = facts;
  if (witness.ownerUid !== owner.metadata.uid || released.has(witness.uid)) return false;
  const key = { ...keyOf(owner), name: witness.name };
  const mayHold = (cache: Informer<KubeObject>): boolean => {
    const child = cache.get(key);
    if (child === undefined) return !isWorking(cache, key.namespace);
    return child.metadata.uid === witness.uid && canWitness(child, facts);
  };
  return caches.some((cache) => refersToKind(cache.kind, witness) && mayHold(cache));
}

/** Another controller of the owner could release its child without telling this one. */
function canWitness(child: KubeObject, { spec, owner, released }: Facts): boolean {
  const isReferring = findControllerRef(child)?.uid === owner.metadata.uid && !released.has(child.metadata.uid);
  return isReferring && child.metadata.namespace === owner.metadata.namespace && isManagedBy(child, spec);
}
