/** The places where the API's definitions ask for more than its validation does. Only the types of their values matter. */
import type { Problem } from '../builder-error.ts';

/** Fields that are declared as required, and whose zero value is valid. `checkClaim` checks a data source. */
const optionalFields =
  /(^|\.)(podFailurePolicy\.rules|spec\.limits|preference|sleep\.seconds|iscsi\.lun|dataSource\.(kind|name))$/;

/** Parts of which the API server validates no field. It reads the restart rules of an init container only beside a restart policy. */
const unvalidatedParts = [
  /(^|\.)metric\.selector\./,
  /(^|\.)(template|jobTemplate|volumeClaimTemplates\[\d+\])\.(status\.|metadata\.(ownerReferences|managedFields)\[)/,
  /(^|\.)initContainers\[\d+\]\.restartPolicyRules\[/,
];

/** Whether the API server accepts the value of which the definitions report this problem. */
export function isUnvalidated({ code, path }: Problem): boolean {
  if (code === 'REQUIRED' && optionalFields.test(path)) return true;
  return (code === 'REQUIRED' || code === 'VALUE') && unvalidatedParts.some((part) => part.test(path));
}
