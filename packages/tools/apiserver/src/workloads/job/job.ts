/**
 * Jobs: pods that run until enough of them have succeeded.
 *
 * Guarantees: each pod counts once. It is recorded in `uncountedTerminatedPods` before its finalizer is removed, and
 * added to the counters after.
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/job/
 */
import type { V1Job, V1JobCondition, V1JobStatus } from '@k8sop/builders/k8s/batch/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { StatusError } from '../../rest/reply/status-error.ts';
import { formatIndexes } from '../../schema/builtin/workload/index-ranges.ts';
import { timestamp } from '../../store/clock.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { claim, controllerOf, controllerOrAdopters } from '../owners.ts';
import { deletePods, maxPodsPerReconcile, createPods } from '../pod-control.ts';
import { isActive, isReady, isTerminating } from '../pod-state.ts';
import {
  completedIndexes,
  type TerminatedPods,
  failedIndexes,
  isIndexed,
  limitsPerIndex,
  predecessors,
} from './job-indexes.ts';
import { nextPods, surplusPods } from './job-pods.ts';
import {
  activityOf,
  deadlineInMs,
  terminatedPods,
  isTracked,
  jobCondition,
  outcomeOf,
  missingPods,
  succeededCount,
  trackingFinalizer,
  type JobOutcome,
} from './job-progress.ts';

export const jobs: Controller<'jobs.batch'> = {
  name: 'job-controller',
  kind: 'jobs.batch',
  watches: { pods: controllerOrAdopters('jobs.batch', 'Job') },
  async reconcile(job, cluster) {
    if (job.spec?.managedBy !== undefined && job.spec.managedBy !== 'kubernetes.io/job-controller') return undefined;
    const pods = await claim(cluster, job, job.spec?.selector, 'pods');
    const isFinished = jobCondition(job, 'Complete') ?? jobCondition(job, 'Failed');
    if (isFinished !== undefined || job.metadata.deletionTimestamp !== undefined) {
      await removeFinalizers(pods, cluster);
      return undefined;
    }
    return await syncJob(job, pods, cluster);
  },
  async removed(key, cluster) {
    const [namespace, name] = key.split('/');
    const left = cluster.list('pods', namespace).filter(({ metadata }) => {
      const owner = controllerOf(metadata);
      return owner?.kind === 'Job' && owner.name === name;
    });
    await removeFinalizers(left, cluster);
  },
};

async function syncJob(job: V1Job, pods: readonly V1Pod[], cluster: Cluster): Promise<number | undefined> {
  const nowMs = cluster.nowMs();
  const outcome = outcomeOf(job, pods, terminatedPods(job, pods, false), nowMs);
  const isSuspended = job.spec?.suspend === true;
  let scaling: Scaling = {};
  if (outcome?.isSuccess === false) await deletePods(job, pods.filter(isActive), cluster);
  else if (outcome !== undefined || isSuspended) await deleteUntracked(job, pods.filter(isActive), cluster);
  else scaling = await scale(job, pods, cluster);
  await report(job, outcome, cluster);
  if (scaling.failure !== undefined) throw scaling.failure; // to be retried
  const leftMs = outcome === undefined && !isSuspended ? deadlineInMs(job, nowMs) : undefined;
  const waits = [scaling.waitMs, leftMs].filter((ms) => ms !== undefined);
  return waits.length === 0 ? undefined : Math.max(Math.min(...waits), 0);
}

interface Scaling {
  /** The time until a failed pod may be replaced. */
  readonly waitMs?: number | undefined;
  readonly failure?: StatusError | undefined;
}

/** Deletes surplus pods, or creates missing ones if there is no surplus. */
async function scale(job: V1Job, pods: readonly V1Pod[], cluster: Cluster): Promise<Scaling> {
  const ended = terminatedPods(job, pods, false);
  const missing = missingPods(job, pods, ended);
  const surplus = surplusPods(job, pods.filter(isActive), -missing, cluster.nowMs());
  await deleteUntracked(job, surplus.slice(0, maxPodsPerReconcile), cluster);
  if (missing <= 0 || surplus.length > 0) return {};
  const { starts, waitMs } = nextPods(job, pods, ended, Math.min(missing, maxPodsPerReconcile), cluster.nowMs());
  return { waitMs, failure: await createPods(job, starts, cluster) };
}

/** Deletes pods that the Job no longer needs: they don't count as failures. */
async function deleteUntracked(job: V1Job, pods: readonly V1Pod[], cluster: Cluster): Promise<void> {
  await removeFinalizers(pods, cluster);
  await deletePods(job, pods, cluster);
}

/** Removes the tracking finalizer from pods whose termination has been counted, or will never be. */
async function removeFinalizers(pods: readonly V1Pod[], cluster: Cluster): Promise<void> {
  for (const pod of pods.filter(isTracked)) {
    const finalizers = (pod.metadata.finalizers ?? []).filter((name) => name !== trackingFinalizer);
    await cluster.update('pods', { ...pod, metadata: { ...pod.metadata, finalizers } });
  }
}

/** Records terminated pods, removes their finalizers, and adds them to the counters. */
async function report(job: V1Job, outcome: JobOutcome | undefined, cluster: Cluster): Promise<void> {
  const ownPods = (): V1Pod[] =>
    cluster
      .list('pods', job.metadata.namespace)
      .filter(({ metadata }) => controllerOf(metadata)?.uid === job.metadata.uid);
  const nowMs = cluster.nowMs();
  const pods = ownPods();
  const ended = countable(job, pods, outcome);
  const uids = (list: readonly V1Pod[]): string[] => list.map(({ metadata }) => metadata.uid ?? '');
  const succeeded = isIndexed(job) ? [] : uids(ended.succeeded); // an index counts once by itself
  const failed = uids(ended.failed);
  const begun = statusOf(job, pods, outcome, nowMs);
  let current = job;
  if (succeeded.length + failed.length > 0) {
    const uncounted = { ...(succeeded.length > 0 && { succeeded }), ...(failed.length > 0 && { failed }) };
    current = await write(job, { ...begun, uncountedTerminatedPods: uncounted }, cluster);
  }
  await removeFinalizers([...ended.succeeded, ...ended.failed, ...ended.ignored], cluster);
  const left = ownPods();
  const counted = { ...statusOf(current, left, outcome, nowMs), ...countsOf(job, ended) };
  const isClear = !left.some((pod) => isActive(pod) || isTerminating(pod));
  const isFinished = outcome !== undefined && isClear;
  await write(current, isFinished ? finished(counted, outcome, nowMs) : counted, cluster);
  await recordEvents(job, outcome, isFinished, cluster);
}

/** The terminated pods that can be counted now; those that await a replacement are kept until it exists. */
function countable(job: V1Job, pods: readonly V1Pod[], outcome: JobOutcome | undefined): TerminatedPods {
  const ended = terminatedPods(job, pods, outcome?.isSuccess === false);
  const waiting = new Set(outcome === undefined ? predecessors(job, pods, ended).values() : []);
  const isFree = (pod: V1Pod): boolean => !waiting.has(pod);
  return { ...ended, failed: ended.failed.filter(isFree), ignored: ended.ignored.filter(isFree) };
}

function countsOf(job: V1Job, ended: TerminatedPods): V1JobStatus {
  const succeeded = succeededCount(job, ended);
  const failed = (job.status?.failed ?? 0) + ended.failed.length;
  const completed = isIndexed(job) ? formatIndexes(completedIndexes(job, ended)) : '';
  return {
    ...(succeeded > 0 && { succeeded }),
    ...(failed > 0 && { failed }),
    ...(completed !== '' && { completedIndexes: completed }),
    ...(limitsPerIndex(job) && { failedIndexes: formatIndexes(failedIndexes(job, ended)) }),
  };
}

/** The status without the terminal counters: active pods, times, and the interim conditions. */
function statusOf(job: V1Job, pods: readonly V1Pod[], outcome: JobOutcome | undefined, nowMs: number): V1JobStatus {
  const { active: _a, startTime, conditions = [], ...kept } = job.status ?? {};
  const isSuspended = job.spec?.suspend === true && outcome === undefined;
  const begun = startTime ?? timestamp(nowMs);
  const wasSuspended = conditions.some(({ type, status }) => type === 'Suspended' && status === 'True');
  let nextConditions = conditions;
  if (isSuspended !== wasSuspended) {
    const [reason, message] = isSuspended ? ['JobSuspended', 'Job suspended'] : ['JobResumed', 'Job resumed'];
    const others = conditions.filter(({ type }) => type !== 'Suspended');
    nextConditions = [...others, condition('Suspended', isSuspended, { reason, message }, nowMs)];
  }
  const target = outcome?.isSuccess === true ? 'SuccessCriteriaMet' : 'FailureTarget';
  if (outcome !== undefined && jobCondition(job, target) === undefined) {
    nextConditions = [...nextConditions, condition(target, true, outcome, nowMs)];
  }
  return {
    ...kept,
    ...(nextConditions.length > 0 && { conditions: nextConditions }),
    ...(!isSuspended && { startTime: begun }),
    ...activityOf(pods, isReady),
    uncountedTerminatedPods: {},
  };
}

function finished(status: V1JobStatus, outcome: JobOutcome, nowMs: number): V1JobStatus {
  const type = outcome.isSuccess ? 'Complete' : 'Failed';
  return {
    ...status,
    conditions: [...(status.conditions ?? []), condition(type, true, outcome, nowMs)],
    ...(outcome.isSuccess && { completionTime: timestamp(nowMs) }),
  };
}

function condition(
  type: string,
  holds: boolean,
  { reason, message }: { readonly reason?: string | undefined; readonly message?: string | undefined },
  nowMs: number,
): V1JobCondition {
  const now = timestamp(nowMs);
  const status = holds ? 'True' : 'False';
  return { type, status, lastProbeTime: now, lastTransitionTime: now, reason: reason ?? '', message: message ?? '' };
}

async function write(job: V1Job, status: V1JobStatus, cluster: Cluster): Promise<V1Job> {
  if (sameJson(status, job.status)) return job;
  return await cluster.updateStatus('jobs.batch', { ...job, status });
}

async function recordEvents(
  job: V1Job,
  outcome: JobOutcome | undefined,
  isFinished: boolean,
  cluster: Cluster,
): Promise<void> {
  const wasSuspended = jobCondition(job, 'Suspended') !== undefined;
  const isSuspended = job.spec?.suspend === true;
  if (outcome === undefined && isSuspended !== wasSuspended) {
    const [reason, message] = isSuspended ? ['Suspended', 'Job suspended'] : ['Resumed', 'Job resumed'];
    await cluster.event(job, { reason, message });
  }
  if (outcome === undefined || !isFinished) return;
  if (outcome.isSuccess) await cluster.event(job, { reason: 'Completed', message: 'Job completed' });
  else await cluster.event(job, { type: 'Warning', reason: outcome.reason, message: outcome.message });
}
