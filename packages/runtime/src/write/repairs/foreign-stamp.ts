/**
 * Handles a conflict on the fence annotation, which another operator has applied, or another of our controllers before a failover. If two
 * operators each forced their own value of the fence annotation, they would overwrite each other forever. So the apply is retried without the
 * annotation in two cases: the object is not applied as a child, or it is already our child and `onConflict` forbids taking fields.
 *
 * `field-conflict.ts` handles all other cases. In those other cases the conflict must block the adoption, or the other operator's object would
 * be garbage-collected with its new owner.
 */
import type { StatusError } from '../../client/status-error.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import type { Repair, Tried } from '../attempt.ts';
import { fieldConflicts, isApplied, stampField, withoutFields } from '../field-conflicts.ts';
import { fieldConflict, isOurs, isSuperseded } from './field-conflict.ts';

export const foreignStamp: Repair = {
  name: 'foreign stamp',
  isTriggered: (tried) =>
    fieldConflict.isTriggered(tried) && tried.attempt.isUnstamped !== true && conflictsOnStamp(tried),

  async next(tried) {
    if (!(await mayOmitStamp(tried))) return undefined;
    const { attempt } = tried;
    // The manifest itself has the annotation if the author has copied it from the live object.
    const desired = withoutFields(attempt.desired, [{ field: stampField }]);
    return { attempt: { ...attempt, desired, isUnstamped: true } };
  },
};

function conflictsOnStamp<T extends KubeObject>({ request, error }: Tried<T>): boolean {
  if (!request.fence?.stamp || !isApplied(error as StatusError, stampField)) return false;
  return fieldConflicts(error as StatusError).some(
    ({ field, manager }) => field === stampField && !isSuperseded(manager, request),
  );
}

async function mayOmitStamp<T extends KubeObject>(tried: Tried<T>): Promise<boolean> {
  const { onConflict = 'owner', isOwn } = tried.request;
  if (onConflict === 'take') return false;
  const isChild = isOwn !== undefined;
  if (!isChild) return true;
  return onConflict !== 'owner' && (await isOurs(tried));
}
