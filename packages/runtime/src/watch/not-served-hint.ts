import { isCustom } from '@k8sop/builders/internal';
import { type ResourceKind, resourceName } from '../object/resource-kind.ts';

/** What to check after a 404 for `kind`. The response is the same for a missing CRD, a missing version, and names that were not accepted. */
export function notServedHint(kind: ResourceKind<never> | ResourceKind): string {
  if (!isCustom(kind)) return `check that the cluster enables ${kind.apiVersion}`;
  return `check that the CRD ${resourceName(kind)} exists, serves this version, and has the conditions NamesAccepted and Established`;
}
