/**
 * Indexed Jobs: each pod has a completion index. Which indexes have completed or failed, and which failure counts a
 * replacement pod inherits. Pure.
 */
import type { V1Job } from '@k8sop/builders/k8s/batch/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import {
  hasIndex,
  type IndexRanges,
  joinIndexes,
  missingIndexes,
  rangesOf,
  readIndexes,
} from '../../schema/builtin/workload/index-ranges.ts';
import { isActive, isTerminating } from '../pod-state.ts';
import { matchFailurePolicy } from './pod-failure-policy.ts';

/** Names both an annotation and a label. */
export const indexName = 'batch.kubernetes.io/job-completion-index';
const failuresName = 'batch.kubernetes.io/job-index-failure-count';
const ignoredFailuresName = 'batch.kubernetes.io/job-index-ignored-failure-count';

/** Terminated pods that have not been counted yet. */
export interface TerminatedPods {
  readonly succeeded: readonly V1Pod[];
  readonly failed: readonly V1Pod[];
  /** They don't count: a pod failure policy rule ignores them, or they have no valid index. */
  readonly ignored: readonly V1Pod[];
}

export function isIndexed({ spec }: V1Job): boolean {
  return spec?.completionMode === 'Indexed';
}

/** Each index has its own backoff limit and delay, so that one that fails doesn't stop the others. */
export function limitsPerIndex({ spec }: V1Job): boolean {
  return spec?.backoffLimitPerIndex !== undefined;
}

/** -1 for a pod without a valid index for the Job's current completions. */
export function indexOf({ spec }: V1Job, { metadata }: V1Pod): number {
  const index = Number(metadata.annotations?.[indexName] ?? -1);
  return Number.isInteger(index) && index >= 0 && index < (spec?.completions ?? 0) ? index : -1;
}

function indexesOf(job: V1Job, pods: readonly V1Pod[]): number[] {
  return pods.map((pod) => indexOf(job, pod)).filter((index) => index !== -1);
}

// --- completed and failed indexes ------------------------------------------------------------------------------------

export function completedIndexes(job: V1Job, { succeeded }: Pick<TerminatedPods, 'succeeded'>): IndexRanges {
  return withPods(job, job.status?.completedIndexes, succeeded);
}

export function failedIndexes(job: V1Job, { failed }: TerminatedPods): IndexRanges {
  const { backoffLimitPerIndex: limit = Infinity } = job.spec ?? {};
  const isLast = (pod: V1Pod): boolean =>
    countIn(pod, failuresName) >= limit || matchFailurePolicy(job, pod).action === 'FailIndex';
  return withPods(job, job.status?.failedIndexes, failed.filter(isLast));
}

/** Those that need no more pods. */
function settledIndexes(job: V1Job, ended: TerminatedPods): IndexRanges {
  return joinIndexes(completedIndexes(job, ended), failedIndexes(job, ended));
}

function withPods(job: V1Job, known: string | undefined, pods: readonly V1Pod[]): IndexRanges {
  return joinIndexes(readIndexes(known ?? '', job.spec?.completions ?? 0), rangesOf(indexesOf(job, pods)));
}

/** The lowest indexes that need a pod and have none. */
export function openIndexes(job: V1Job, pods: readonly V1Pod[], ended: TerminatedPods, count: number): number[] {
  const { completions = 0, podReplacementPolicy } = job.spec ?? {};
  const isBusy = (pod: V1Pod): boolean => isActive(pod) || (podReplacementPolicy === 'Failed' && isTerminating(pod));
  const busy = rangesOf(indexesOf(job, pods.filter(isBusy)));
  return missingIndexes(joinIndexes(settledIndexes(job, ended), busy), completions, count);
}

// --- replacement pods -------------------------------------------------------------------------------------------------

/**
 * By index: the last failed pod that has no replacement yet, with `backoffLimitPerIndex`. It must be kept until then,
 * as only pods record how often their index has failed.
 */
export function predecessors(job: V1Job, pods: readonly V1Pod[], ended: TerminatedPods): ReadonlyMap<number, V1Pod> {
  const last = new Map<number, V1Pod>();
  if (!limitsPerIndex(job)) return last;
  const busy = new Set(indexesOf(job, pods.filter(isActive)));
  const settled = settledIndexes(job, ended);
  for (const pod of [...ended.failed, ...ended.ignored]) {
    const index = indexOf(job, pod);
    if (index === -1 || busy.has(index) || hasIndex(settled, index)) continue;
    const known = last.get(index);
    if (known === undefined || failuresUpTo(known) <= failuresUpTo(pod)) last.set(index, pod);
  }
  return last;
}

/** How often the index has failed by now, ignored failures included. @param pod The last one. */
export function failuresUpTo(pod: V1Pod): number {
  return countIn(pod, failuresName) + countIn(pod, ignoredFailuresName) + 1;
}

/** The index annotations of a new pod. */
export function indexAnnotations(job: V1Job, index: number, predecessor: V1Pod | undefined): Record<string, string> {
  const own = { [indexName]: String(index) };
  if (!limitsPerIndex(job)) return own;
  if (predecessor === undefined) return { ...own, [failuresName]: '0' };
  const isIgnored = matchFailurePolicy(job, predecessor).action === 'Ignore';
  const failures = countIn(predecessor, failuresName) + (isIgnored ? 0 : 1);
  const ignored = countIn(predecessor, ignoredFailuresName) + (isIgnored ? 1 : 0);
  return { ...own, [failuresName]: String(failures), ...(ignored > 0 && { [ignoredFailuresName]: String(ignored) }) };
}

/** Users can write annotations, too. */
function countIn({ metadata }: V1Pod, annotation: string): number {
  const count = Number(metadata.annotations?.[annotation] ?? 0);
  return Number.isInteger(count) && count >= 0 ? count : 0;
}
