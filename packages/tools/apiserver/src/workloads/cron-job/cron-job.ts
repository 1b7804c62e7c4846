/**
 * CronJobs: creates a Job at each scheduled time.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/
 */
import type { V1CronJob, V1CronJobStatus, V1Job } from '@k8sop/builders/k8s/batch/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { timestamp } from '../../store/clock.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { jobCondition } from '../job/job-progress.ts';
import { controllerOf, controllerOrAdopters, ownerReference } from '../owners.ts';
import { nextTime } from './next-time.ts';

export const cronJobs: Controller<'cronjobs.batch'> = {
  name: 'cronjob-controller',
  kind: 'cronjobs.batch',
  watches: { 'jobs.batch': controllerOrAdopters('cronjobs.batch', 'CronJob') },
  async reconcile(cronJob, cluster) {
    const { metadata, spec } = cronJob;
    if (metadata.deletionTimestamp !== undefined) return undefined;
    const jobs = ownJobs(cronJob, cluster);
    await cleanUpFinishedJobs(cronJob, jobs, cluster);
    let status = await observed(cronJob, jobs, cluster);
    const due = spec?.suspend === true ? undefined : lastMissed(cronJob, cluster.nowMs());
    if (due !== undefined) status = await start(cronJob, status, due, cluster);
    if (!sameJson(status, cronJob.status ?? {})) await cluster.updateStatus('cronjobs.batch', { ...cronJob, status });
    const next = spec?.suspend === true ? undefined : scheduledAfter(cronJob, cluster.nowMs());
    return next === undefined ? undefined : next - cluster.nowMs();
  },
};

function ownJobs({ metadata }: V1CronJob, cluster: Cluster): V1Job[] {
  return cluster
    .list('jobs.batch', metadata.namespace)
    .filter((job) => controllerOf(job.metadata)?.uid === metadata.uid);
}

function scheduledAfter({ spec }: V1CronJob, ms: number): number | undefined {
  return nextTime(spec?.schedule ?? '', ms, spec?.timeZone ?? 'UTC');
}

/** The most recent missed schedule time since the last Job, unless its starting deadline has passed. */
export function lastMissed(cronJob: V1CronJob, nowMs: number): number | undefined {
  const { startingDeadlineSeconds = Number.POSITIVE_INFINITY } = cronJob.spec ?? {};
  const since = Date.parse(cronJob.status?.lastScheduleTime ?? cronJob.metadata.creationTimestamp ?? '');
  const earliest = Math.max(since, nowMs - startingDeadlineSeconds * 1000);
  // doubles the search window, as the last time may be years ago
  for (let spanMs = 60_000; ; spanMs *= 2) {
    const fromMs = Math.max(nowMs - spanMs, earliest);
    let last: number | undefined;
    for (let next = scheduledAfter(cronJob, fromMs); next !== undefined && next <= nowMs; ) {
      last = next;
      next = scheduledAfter(cronJob, next);
    }
    if (last !== undefined || fromMs === earliest) return last;
  }
}

/** The status, updated with the Jobs that have finished. */
async function observed(cronJob: V1CronJob, jobs: readonly V1Job[], cluster: Cluster): Promise<V1CronJobStatus> {
  const { active: before = [], ...status } = cronJob.status ?? {};
  const running = jobs.filter((job) => finishedType(job) === undefined);
  const active = before.filter(({ uid }) => running.some(({ metadata }) => metadata.uid === uid));
  for (const { namespace, name = '' } of before) {
    const end = finishedType(cluster.get('jobs.batch', namespace, name));
    if (end === undefined) continue; // it is running, or has been deleted
    const message = `Saw completed job: ${name}, condition: ${end}`;
    await cluster.event(cronJob, { reason: 'SawCompletedJob', message });
  }
  const successes = jobs.map((job) => job.status?.completionTime ?? '');
  const last = [...successes, status.lastSuccessfulTime ?? ''].toSorted().at(-1) ?? '';
  return { ...(active.length > 0 && { active }), ...status, ...(last !== '' && { lastSuccessfulTime: last }) };
}

function finishedType(job: V1Job | undefined): string | undefined {
  return job === undefined ? undefined : (jobCondition(job, 'Complete') ?? jobCondition(job, 'Failed'))?.type;
}

/** Creates the Job for that schedule time, as far as the concurrency policy allows. */
async function start(
  cronJob: V1CronJob,
  status: V1CronJobStatus,
  dueMs: number,
  cluster: Cluster,
): Promise<V1CronJobStatus> {
  const { namespace = '', name } = cronJob.metadata;
  let { active = [] } = status;
  if (active.length > 0 && cronJob.spec?.concurrencyPolicy === 'Forbid') {
    const message = 'Not starting job because prior execution is running and concurrency policy is Forbid';
    await cluster.event(cronJob, { reason: 'JobAlreadyActive', message });
    return status;
  }
  if (cronJob.spec?.concurrencyPolicy === 'Replace') {
    for (const { name: running = '' } of active) {
      const job = cluster.get('jobs.batch', namespace, running);
      if (job !== undefined) await remove(cronJob, job, cluster);
    }
    active = [];
  }
  const jobName = `${name}-${Math.floor(dueMs / 60_000)}`;
  const isKnown = cluster.get('jobs.batch', namespace, jobName) !== undefined;
  if (isKnown) return { ...status, lastScheduleTime: timestamp(dueMs) };
  const { metadata } = await cluster.create('jobs.batch', jobOf(cronJob, jobName, dueMs));
  await cluster.event(cronJob, { reason: 'SuccessfulCreate', message: `Created job ${jobName}` });
  const { uid = '', resourceVersion = '' } = metadata;
  const reference = { kind: 'Job', namespace, name: jobName, uid, apiVersion: 'batch/v1', resourceVersion };
  return { ...status, active: [...active, reference], lastScheduleTime: timestamp(dueMs) };
}

function jobOf(cronJob: V1CronJob, name: string, dueMs: number): V1Job {
  const { metadata = {}, spec } = cronJob.spec?.jobTemplate ?? {};
  const time = { 'batch.kubernetes.io/cronjob-scheduled-timestamp': timestamp(dueMs) };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      ...metadata,
      name,
      namespace: cronJob.metadata.namespace ?? '',
      annotations: { ...metadata.annotations, ...time },
      ownerReferences: [ownerReference(cronJob)],
    },
    ...(spec !== undefined && { spec }),
  };
}

async function remove(cronJob: V1CronJob, job: V1Job, cluster: Cluster): Promise<void> {
  await cluster.delete('jobs.batch', job);
  await cluster.event(cronJob, { reason: 'SuccessfulDelete', message: `Deleted job ${job.metadata.name}` });
}

/** Deletes the oldest finished Jobs beyond the history limits. */
async function cleanUpFinishedJobs(cronJob: V1CronJob, jobs: readonly V1Job[], cluster: Cluster): Promise<void> {
  const { successfulJobsHistoryLimit = 3, failedJobsHistoryLimit = 1 } = cronJob.spec ?? {};
  const limits = { Complete: successfulJobsHistoryLimit, Failed: failedJobsHistoryLimit };
  for (const [end, limit] of Object.entries(limits)) {
    const ended = jobs
      .filter((job) => finishedType(job) === end && job.metadata.deletionTimestamp === undefined)
      .toSorted((a, b) => ((a.status?.startTime ?? '') < (b.status?.startTime ?? '') ? -1 : 1));
    for (const job of ended.slice(0, Math.max(ended.length - limit, 0))) await remove(cronJob, job, cluster);
  }
}
