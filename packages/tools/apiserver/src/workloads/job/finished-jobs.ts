/** Deletes finished Jobs once their `ttlSecondsAfterFinished` has expired. */
import type { Controller } from '../controller.ts';
import { jobCondition } from './job-progress.ts';

export const finishedJobs: Controller<'jobs.batch'> = {
  name: 'ttl-after-finished-controller',
  kind: 'jobs.batch',
  watches: {},
  async reconcile(job, cluster) {
    const end = jobCondition(job, 'Complete') ?? jobCondition(job, 'Failed');
    const seconds = job.spec?.ttlSecondsAfterFinished;
    if (end === undefined || seconds === undefined || job.metadata.deletionTimestamp !== undefined) return undefined;
    const leftMs = Date.parse(end.lastTransitionTime ?? '') + seconds * 1000 - cluster.nowMs();
    if (leftMs > 0) return leftMs;
    await cluster.delete('jobs.batch', job, { propagation: 'Foreground' });
    return undefined;
  },
};
