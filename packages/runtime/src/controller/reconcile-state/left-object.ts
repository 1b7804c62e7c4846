import type { ObjectKey } from '../../object/object-key.ts';
import type { KindName } from '../../object/resource-kind.ts';

/** Why `ctx.delete` or `ctx.prune` has left an object in place. */
export type LeftReason =
  | 'notAChild' // the delete had `{ owned: true }`
  | 'orphanDeletion' // the owner was deleted with `--cascade=orphan`
  | 'holdsData'; // a prune of `kindsIn` has met a claim, a volume, a CRD or a Namespace

export interface LeftObject extends KindName, ObjectKey {
  readonly reason: LeftReason;
}
