/** A CronJob identifies its Jobs by the name of their owner, and deletes finished ones, all but the last. Sends no request. */
import { CronJob, Job } from '@k8sop/builders/kinds';
import type { SharedInformers } from '../../cache/shared-informers.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf } from '../../object/object-key.ts';
import { cachedChildren } from '../ownership/child-ownership.ts';

/** The problem, if `child` is a Job and a CronJob has the name of `owner`, or if it is that CronJob and `owner` has Jobs. */
export function cronJobNameProblem(
  informers: Pick<SharedInformers, 'locate' | 'all'>,
  owner: KubeObject,
  child: KubeObject,
): string | undefined {
  if (child.apiVersion !== 'batch/v1') return undefined;
  const key = keyOf(owner);
  const collides =
    child.kind === 'Job'
      ? child.metadata.namespace === key.namespace && informers.locate(CronJob, key)?.get(key) !== undefined
      : keyTextOf(child) === keyTextOf(owner) &&
        informers.all(Job).some((jobs) => cachedChildren(jobs, owner).length > 0);
  if (!collides) return undefined;
  return `Kubernetes deletes Jobs whose owner has the name of a CronJob, as if they were its own; give the CronJob a different name from its ${owner.kind}`;
}
