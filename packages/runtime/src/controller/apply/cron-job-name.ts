/** A CronJob identifies its Jobs by the name in their owner reference, and deletes finished ones, all but the last. Sends no request. */
import { CronJob, Job } from '@k8sop/builders/kinds';
import type { SharedInformers } from '../../cache/shared-informers.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import { isKept, refersToKind } from '../../object/owner-ref.ts';
import { cachedChildren, canReference } from '../ownership/child-ownership.ts';

/**
 * The problem, if `child` is a Job and a CronJob in its namespace has the name of `owner`, or if it is such a CronJob and `owner` has Jobs
 * there. A kept Job has no owner reference.
 */
export function cronJobNameProblem(
  informers: Pick<SharedInformers, 'locate' | 'all'>,
  owner: KubeObject,
  child: KubeObject,
): string | undefined {
  const { namespace } = child.metadata;
  if (child.apiVersion !== 'batch/v1' || !canReference(owner, namespace)) return undefined;
  const key = { ...keyOf(child), name: keyOf(owner).name };
  const isAtRisk = (job: KubeObject): boolean => job.metadata.namespace === namespace && !isKept(job);
  const collides =
    child.kind === 'Job'
      ? isAtRisk(child) && informers.locate(CronJob, key)?.get(key) !== undefined
      : child.metadata.name === key.name &&
        informers.all(Job).some((jobs) => cachedChildren(jobs, owner).some(isAtRisk));
  if (!collides) return undefined;
  const fix = refersToKind(CronJob, owner)
    ? 'apply each Job with { owned: false }'
    : `give the CronJob a different name from its ${owner.kind}`;
  return `Kubernetes deletes Jobs whose owner has the name of a CronJob, as if they were its own; ${fix}`;
}
