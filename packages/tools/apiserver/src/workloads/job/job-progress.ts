/** The progress of a Job: which of its pods count, whether it has finished, and how many pods are missing. Pure. */
import type { V1Job, V1JobCondition, V1JobStatus } from '@k8sop/builders/k8s/batch/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { countIndexes, readIndexes, sharedIndexes } from '../../schema/builtin/workload/index-ranges.ts';
import { isActive, isTerminating } from '../pod-state.ts';
import {
  completedIndexes,
  type TerminatedPods,
  failedIndexes,
  failuresUpTo,
  indexOf,
  isIndexed,
} from './job-indexes.ts';
import { matchFailurePolicy } from './pod-failure-policy.ts';

/** Keeps a pod until its termination has been counted. */
export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';

/** Why a Job finishes, before and after its last pod has terminated. */
export interface JobOutcome {
  readonly isSuccess: boolean;
  readonly reason: string;
  readonly message: string;
}

export function jobCondition({ status }: V1Job, type: string): V1JobCondition | undefined {
  return status?.conditions?.find((condition) => condition.type === type && condition.status === 'True');
}

export function isTracked({ metadata }: V1Pod): boolean {
  return metadata.finalizers?.includes(trackingFinalizer) === true;
}

/** @param hasFailed The Job has failed, so all pods that haven't terminated count as failed. */
export function terminatedPods(job: V1Job, pods: readonly V1Pod[], hasFailed: boolean): TerminatedPods {
  const ended = { succeeded: [] as V1Pod[], failed: [] as V1Pod[], ignored: [] as V1Pod[] };
  for (const pod of pods.filter(isTracked)) {
    const phase = pod.status?.phase;
    const isDeleted = pod.metadata.deletionTimestamp !== undefined && job.spec?.podReplacementPolicy !== 'Failed';
    if (phase !== 'Succeeded' && phase !== 'Failed' && !isDeleted && !hasFailed) continue;
    const counts = !isIndexed(job) || indexOf(job, pod) !== -1;
    if (!counts) ended.ignored.push(pod);
    else if (phase === 'Succeeded') ended.succeeded.push(pod);
    else ended[matchFailurePolicy(job, pod).action === 'Ignore' ? 'ignored' : 'failed'].push(pod);
  }
  return ended;
}

export function succeededCount(job: V1Job, ended: TerminatedPods): number {
  if (isIndexed(job)) return countIndexes(completedIndexes(job, ended));
  return (job.status?.succeeded ?? 0) + ended.succeeded.length;
}

const failure = (reason: string, message: string): JobOutcome => ({ isSuccess: false, reason, message });

const byBackoff = failure('BackoffLimitExceeded', 'Job has reached the specified backoff limit');
const byDeadline = failure('DeadlineExceeded', 'Job was active longer than specified deadline');
const byFailedIndexes = failure('FailedIndexes', 'Job has failed indexes');
const byTooManyIndexes = failure(
  'MaxFailedIndexesExceeded',
  'Job has exceeded the specified maximal number of failed indexes',
);
const byCompletions: JobOutcome = {
  isSuccess: true,
  reason: 'CompletionsReached',
  message: 'Reached expected number of succeeded pods',
};

/** Whether the Job finishes now, and why. An outcome that is already in the status is final. */
export function outcomeOf(
  job: V1Job,
  pods: readonly V1Pod[],
  ended: TerminatedPods,
  nowMs: number,
): JobOutcome | undefined {
  const known = jobCondition(job, 'FailureTarget') ?? jobCondition(job, 'SuccessCriteriaMet');
  if (known !== undefined) {
    const { type, reason = '', message = '' } = known;
    return { isSuccess: type === 'SuccessCriteriaMet', reason, message };
  }
  const { backoffLimit = 6, completions, suspend } = job.spec ?? {};
  const fatal = ended.failed.map((pod) => matchFailurePolicy(job, pod)).find(({ action }) => action === 'FailJob');
  if (fatal !== undefined) return failure('PodFailurePolicy', fatal.message);
  const failures = (job.status?.failed ?? 0) + ended.failed.length;
  if (failures > backoffLimit || exhaustsRestarts(job, pods, backoffLimit)) return byBackoff;
  if (suspend !== true && (deadlineInMs(job, nowMs) ?? 1) <= 0) return byDeadline;
  const succeeded = succeededCount(job, ended);
  const failedIndexCount = countIndexes(failedIndexes(job, ended));
  if (failedIndexCount > (job.spec?.maxFailedIndexes ?? Infinity)) return byTooManyIndexes;
  if (failedIndexCount > 0 && failedIndexCount + succeeded >= (completions ?? 0)) return byFailedIndexes;
  const rule = successRule(job, ended);
  if (rule !== -1) return { isSuccess: true, reason: 'SuccessPolicy', message: `Matched rules at index ${rule}` };
  const isDone = completions === undefined ? succeeded > 0 && !pods.some(isActive) : succeeded >= completions;
  return isDone ? byCompletions : undefined;
}

/** The index of the first success policy rule that is met, or -1. */
function successRule(job: V1Job, ended: TerminatedPods): number {
  const { successPolicy, completions = 0 } = job.spec ?? {};
  if (successPolicy === undefined) return -1;
  const done = completedIndexes(job, ended);
  return successPolicy.rules.findIndex(({ succeededIndexes, succeededCount: count }) => {
    if (succeededIndexes === undefined) return countIndexes(done) >= (count ?? Infinity);
    const wanted = readIndexes(succeededIndexes, completions);
    return countIndexes(sharedIndexes(done, wanted)) >= (count ?? countIndexes(wanted));
  });
}

/** Containers that are restarted in their pod count as failures, too. */
function exhaustsRestarts({ spec }: V1Job, pods: readonly V1Pod[], limit: number): boolean {
  if (spec?.template.spec?.restartPolicy !== 'OnFailure') return false;
  const restarts = pods
    .filter(isActive)
    .flatMap(({ status }) => [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])])
    .reduce((total, { restartCount }) => total + restartCount, 0);
  return restarts > 0 && restarts >= limit;
}

/** Time left, if there is a deadline and the Job has started. */
export function deadlineInMs({ spec, status }: V1Job, nowMs: number): number | undefined {
  if (spec?.activeDeadlineSeconds === undefined || status?.startTime === undefined) return undefined;
  return Date.parse(status.startTime) + spec.activeDeadlineSeconds * 1000 - nowMs;
}

/** How many pods are missing; negative when there are too many. */
export function missingPods(job: V1Job, pods: readonly V1Pod[], ended: TerminatedPods): number {
  const { parallelism = 1, completions, podReplacementPolicy } = job.spec ?? {};
  const active = pods.filter(isActive).length;
  const succeeded = succeededCount(job, ended);
  const rest = succeeded > 0 ? active : parallelism;
  const wanted = completions === undefined ? rest : Math.max(Math.min(completions - succeeded, parallelism), 0);
  const terminating = podReplacementPolicy === 'Failed' ? pods.filter(isTerminating).length : 0;
  return wanted > active ? Math.max(wanted - active - terminating, 0) : wanted - active;
}

const firstBackOffMs = 10_000;
const longestBackOffMs = 600_000;

/** Time until a failed pod may be replaced: it doubles with each failure since the last success. */
export function backOffMs(pods: readonly V1Pod[], nowMs: number): number {
  const endsOf = (phase: string): number[] => pods.filter(({ status }) => status?.phase === phase).map(finishedAtOf);
  const lastSuccessMs = Math.max(0, ...endsOf('Succeeded'));
  const failures = endsOf('Failed').filter((endedMs) => endedMs >= lastSuccessMs);
  return failures.length === 0 ? 0 : remainingBackOffMs(failures.length, Math.max(...failures), nowMs);
}

/** The same with `backoffLimitPerIndex`. @param last The pod of the index that failed last. */
export function indexBackOffMs(last: V1Pod | undefined, nowMs: number): number {
  return last === undefined ? 0 : remainingBackOffMs(failuresUpTo(last), finishedAtOf(last), nowMs);
}

/** The remaining backoff after so many failures, the last of which was at `lastMs`. */
function remainingBackOffMs(failures: number, lastMs: number, nowMs: number): number {
  const delayMs = Math.min(firstBackOffMs * 2 ** (failures - 1), longestBackOffMs);
  return Math.max(lastMs + delayMs - nowMs, 0);
}

function finishedAtOf({ status, metadata }: V1Pod): number {
  const ends = (status?.containerStatuses ?? []).map(({ state }) => state?.terminated?.finishedAt ?? '');
  return Date.parse(ends.toSorted().at(-1) || (metadata.creationTimestamp ?? ''));
}

/** The Job's counts of active, ready and terminating pods. */
export function activityOf(pods: readonly V1Pod[], isReady: (pod: V1Pod) => boolean): V1JobStatus {
  const active = pods.filter(isActive);
  return {
    ...(active.length > 0 && { active: active.length }),
    ready: active.filter(isReady).length,
    terminating: pods.filter(isTerminating).length,
  };
}
