/**
 * Another manager has applied the fence annotation of the object: another operator, or another controller of this one before a failover.
 * If each took the annotation, two operators would write in turns forever. So the apply is sent again without the annotation, if it is
 * unowned, or if it is for an own child and must not take fields.
 *
 * `field-conflict.ts` decides all other cases. The annotation then rejects an adoption, which would delete the other operator's object
 * with its new owner.
 */
import type { StatusError } from '../../client/status-error.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import type { Repair, Tried } from '../attempt.ts';
import { fieldConflicts, isApplied, stampField, withoutFields } from '../field-conflicts.ts';
import { fieldConflict, isOurs, isSuperseded } from './field-conflict.ts';

export const foreignStamp: Repair = {
  name: 'foreign stamp',
  isTriggered: (tried) => fieldConflict.isTriggered(tried) && tried.attempt.isUnstamped !== true && meetsStamp(tried),

  async next(tried) {
    if (!(await mayLeaveStamp(tried))) return undefined;
    const { attempt } = tried;
    // A manifest that was copied from the stored object has the annotation too.
    const desired = withoutFields(attempt.desired, [{ field: stampField }]);
    return { attempt: { ...attempt, desired, isUnstamped: true } };
  },
};

function meetsStamp<T extends KubeObject>({ request, error }: Tried<T>): boolean {
  if (!request.fence?.stamp || !isApplied(error as StatusError, stampField)) return false;
  return fieldConflicts(error as StatusError).some(
    ({ field, manager }) => field === stampField && !isSuperseded(manager, request),
  );
}

async function mayLeaveStamp<T extends KubeObject>(tried: Tried<T>): Promise<boolean> {
  const { onConflict = 'owner', isOwn } = tried.request;
  if (onConflict === 'take') return false;
  const isChild = isOwn !== undefined;
  if (!isChild) return true;
  return onConflict !== 'owner' && (await isOurs(tried));
}
