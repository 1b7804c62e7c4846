/**
 * Jobs: pods that run until enough of them have succeeded.
 *
 * Guarantees: each pod counts once. Its end is noted in the status before the pod may go, and added up after.
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/job/
 */
import type { V1Job, V1JobCondition, V1JobStatus } from '@k8sop/builders/k8s/batch/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/syntax';
import type { StatusError } from '../../rest/reply/status-error.ts';
import { formatIndexes } from '../../schema/builtin/workload/index-ranges.ts';
import { timestamp } from '../../store/clock.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { claim, controllerOf, controllerOrAdopters } from '../owners.ts';
import { endPods, maxPodsAtOnce, startPods } from '../pod-control.ts';
import { isActive, isReady, isTerminating } from '../pod-facts.ts';
import { completedIndexes, type Ended, failedIndexes, isIndexed, limitsPerIndex, predecessors } from './job-indexes.ts';
import { nextPods, surplusPods } from './job-pods.ts';
import {
  activityOf,
  deadlineInMs,
  endedPods,
  isTracked,
  jobCondition,
  judge,
  missingPods,
  succeededCount,
  trackingFinalizer,
  type Verdict,
} from './job-progress.ts';

export const jobs: Controller<'jobs.batch'> = {
  name: 'job-controller',
  kind: 'jobs.batch',
  watches: { pods: controllerOrAdopters('jobs.batch', 'Job') },
  async reconcile(job, cluster) {
    if (job.spec?.managedBy !== undefined && job.spec.managedBy !== 'kubernetes.io/job-controller') return undefined;
    const pods = await claim(cluster, job, job.spec?.selector, 'pods');
    const isOver = jobCondition(job, 'Complete') ?? jobCondition(job, 'Failed');
    if (isOver !== undefined || job.metadata.deletionTimestamp !== undefined) {
      await release(pods, cluster);
      return undefined;
    }
    return await work(job, pods, cluster);
  },
  async removed(key, cluster) {
    const [namespace, name] = key.split('/');
    const left = cluster.list('pods', namespace).filter(({ metadata }) => {
      const owner = controllerOf(metadata);
      return owner?.kind === 'Job' && owner.name === name;
    });
    await release(left, cluster);
  },
};

async function work(job: V1Job, pods: readonly V1Pod[], cluster: Cluster): Promise<number | undefined> {
  const nowMs = cluster.nowMs();
  const verdict = judge(job, pods, endedPods(job, pods, false), nowMs);
  const isPaused = job.spec?.suspend === true;
  let scaling: Scaling = {};
  if (verdict?.isSuccess === false) await endPods(job, pods.filter(isActive), cluster);
  else if (verdict !== undefined || isPaused) await dismiss(job, pods.filter(isActive), cluster);
  else scaling = await scale(job, pods, cluster);
  await report(job, verdict, cluster);
  if (scaling.failure !== undefined) throw scaling.failure; // to be tried again
  const leftMs = verdict === undefined && !isPaused ? deadlineInMs(job, nowMs) : undefined;
  const waits = [scaling.waitMs, leftMs].filter((ms) => ms !== undefined);
  return waits.length === 0 ? undefined : Math.max(Math.min(...waits), 0);
}

interface Scaling {
  /** The time until a failed pod may be replaced. */
  readonly waitMs?: number | undefined;
  readonly failure?: StatusError | undefined;
}

/** Stops pods, or starts some when there are none to stop. */
async function scale(job: V1Job, pods: readonly V1Pod[], cluster: Cluster): Promise<Scaling> {
  const ended = endedPods(job, pods, false);
  const missing = missingPods(job, pods, ended);
  const surplus = surplusPods(job, pods.filter(isActive), -missing, cluster.nowMs());
  await dismiss(job, surplus.slice(0, maxPodsAtOnce), cluster);
  if (missing <= 0 || surplus.length > 0) return {};
  const { starts, waitMs } = nextPods(job, pods, ended, Math.min(missing, maxPodsAtOnce), cluster.nowMs());
  return { waitMs, failure: await startPods(job, starts, cluster) };
}

/** Deletes pods that the Job no longer wants: they don't count as failures. */
async function dismiss(job: V1Job, pods: readonly V1Pod[], cluster: Cluster): Promise<void> {
  await release(pods, cluster);
  await endPods(job, pods, cluster);
}

/** Removes the tracking finalizer from pods whose end has been counted, or will never be. */
async function release(pods: readonly V1Pod[], cluster: Cluster): Promise<void> {
  for (const pod of pods.filter(isTracked)) {
    const finalizers = (pod.metadata.finalizers ?? []).filter((name) => name !== trackingFinalizer);
    await cluster.update('pods', { ...pod, metadata: { ...pod.metadata, finalizers } });
  }
}

/** Notes which pods have ended, removes their finalizers, and adds them up. */
async function report(job: V1Job, verdict: Verdict | undefined, cluster: Cluster): Promise<void> {
  const ownPods = (): V1Pod[] =>
    cluster
      .list('pods', job.metadata.namespace)
      .filter(({ metadata }) => controllerOf(metadata)?.uid === job.metadata.uid);
  const nowMs = cluster.nowMs();
  const pods = ownPods();
  const ended = countable(job, pods, verdict);
  const uids = (list: readonly V1Pod[]): string[] => list.map(({ metadata }) => metadata.uid ?? '');
  const succeeded = isIndexed(job) ? [] : uids(ended.succeeded); // an index counts once by itself
  const failed = uids(ended.failed);
  const begun = statusOf(job, pods, verdict, nowMs);
  let current = job;
  if (succeeded.length + failed.length > 0) {
    const uncounted = { ...(succeeded.length > 0 && { succeeded }), ...(failed.length > 0 && { failed }) };
    current = await write(job, { ...begun, uncountedTerminatedPods: uncounted }, cluster);
  }
  await release([...ended.succeeded, ...ended.failed, ...ended.ignored], cluster);
  const left = ownPods();
  const counted = { ...statusOf(current, left, verdict, nowMs), ...countsOf(job, ended) };
  const isClear = !left.some((pod) => isActive(pod) || isTerminating(pod));
  const isOver = verdict !== undefined && isClear;
  await write(current, isOver ? finished(counted, verdict, nowMs) : counted, cluster);
  await tell(job, verdict, isOver, cluster);
}

/** The pods whose end can be counted now; those that a successor will follow have to wait for it. */
function countable(job: V1Job, pods: readonly V1Pod[], verdict: Verdict | undefined): Ended {
  const ended = endedPods(job, pods, verdict?.isSuccess === false);
  const waiting = new Set(verdict === undefined ? predecessors(job, pods, ended).values() : []);
  const isFree = (pod: V1Pod): boolean => !waiting.has(pod);
  return { ...ended, failed: ended.failed.filter(isFree), ignored: ended.ignored.filter(isFree) };
}

function countsOf(job: V1Job, ended: Ended): V1JobStatus {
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

/** The status apart from what has ended: activity, times, and the conditions that go before the end. */
function statusOf(job: V1Job, pods: readonly V1Pod[], verdict: Verdict | undefined, nowMs: number): V1JobStatus {
  const { active: _a, startTime, conditions = [], ...kept } = job.status ?? {};
  const isPaused = job.spec?.suspend === true && verdict === undefined;
  const begun = startTime ?? timestamp(nowMs);
  const wasPaused = conditions.some(({ type, status }) => type === 'Suspended' && status === 'True');
  let news = conditions;
  if (isPaused !== wasPaused) {
    const [reason, message] = isPaused ? ['JobSuspended', 'Job suspended'] : ['JobResumed', 'Job resumed'];
    const others = conditions.filter(({ type }) => type !== 'Suspended');
    news = [...others, condition('Suspended', isPaused, { reason, message }, nowMs)];
  }
  const target = verdict?.isSuccess === true ? 'SuccessCriteriaMet' : 'FailureTarget';
  if (verdict !== undefined && jobCondition(job, target) === undefined) {
    news = [...news, condition(target, true, verdict, nowMs)];
  }
  return {
    ...kept,
    ...(news.length > 0 && { conditions: news }),
    ...(!isPaused && { startTime: begun }),
    ...activityOf(pods, isReady),
    uncountedTerminatedPods: {},
  };
}

function finished(status: V1JobStatus, verdict: Verdict, nowMs: number): V1JobStatus {
  const type = verdict.isSuccess ? 'Complete' : 'Failed';
  return {
    ...status,
    conditions: [...(status.conditions ?? []), condition(type, true, verdict, nowMs)],
    ...(verdict.isSuccess && { completionTime: timestamp(nowMs) }),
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

async function tell(job: V1Job, verdict: Verdict | undefined, isOver: boolean, cluster: Cluster): Promise<void> {
  const wasPaused = jobCondition(job, 'Suspended') !== undefined;
  const isPaused = job.spec?.suspend === true;
  if (verdict === undefined && isPaused !== wasPaused) {
    const [reason, message] = isPaused ? ['Suspended', 'Job suspended'] : ['Resumed', 'Job resumed'];
    await cluster.event(job, { reason, message });
  }
  if (verdict === undefined || !isOver) return;
  if (verdict.isSuccess) await cluster.event(job, { reason: 'Completed', message: 'Job completed' });
  else await cluster.event(job, { type: 'Warning', reason: verdict.reason, message: verdict.message });
}
