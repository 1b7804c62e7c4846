/** Which pods a Job creates next, and which it deletes. Pure. */
import type { V1Job } from '@k8sop/builders/k8s/batch/v1';
import type { V1Container, V1Pod } from '@k8sop/builders/k8s/core/v1';
import { podFromTemplate } from '../pod-template.ts';
import { byDeletionOrder } from '../scale-down-order.ts';
import {
  type TerminatedPods,
  indexAnnotations,
  indexName,
  indexOf,
  isIndexed,
  limitsPerIndex,
  openIndexes,
  predecessors,
} from './job-indexes.ts';
import { backOffMs, indexBackOffMs, trackingFinalizer } from './job-progress.ts';

export interface NextPods {
  readonly starts: readonly V1Pod[];
  /** The time until a failed pod may be replaced. */
  readonly waitMs?: number;
}

/** @param count How many are missing. */
export function nextPods(
  job: V1Job,
  pods: readonly V1Pod[],
  ended: TerminatedPods,
  count: number,
  nowMs: number,
): NextPods {
  const delayMs = limitsPerIndex(job) ? 0 : backOffMs(pods, nowMs);
  if (delayMs > 0) return { starts: [], waitMs: delayMs };
  if (!isIndexed(job)) return { starts: Array<V1Pod>(count).fill(trackedPod(job)) };
  const before = predecessors(job, pods, ended);
  const open = openIndexes(job, pods, ended, count).map((index) => {
    return { index, waitMs: indexBackOffMs(before.get(index), nowMs) };
  });
  const starts = open
    .filter(({ waitMs }) => waitMs === 0)
    .map(({ index }) => indexedPod(job, index, before.get(index)));
  const waits = open.map(({ waitMs }) => waitMs).filter((ms) => ms > 0);
  return { starts, ...(waits.length > 0 && { waitMs: Math.min(...waits) }) };
}

/** Active pods to delete: those with a duplicate or invalid index, and `count` in all. */
export function surplusPods(job: V1Job, active: readonly V1Pod[], count: number, nowMs: number): V1Pod[] {
  const ordered = active.toSorted(byDeletionOrder(active, nowMs));
  const keepers = new Map(ordered.map((pod) => [indexOf(job, pod), pod])); // the last one of each index has progressed furthest
  const isUseless = (pod: V1Pod): boolean =>
    isIndexed(job) && (indexOf(job, pod) === -1 || keepers.get(indexOf(job, pod)) !== pod);
  const useless = ordered.filter(isUseless);
  const others = ordered.filter((pod) => !isUseless(pod));
  return [...useless, ...others.slice(0, Math.max(count - useless.length, 0))];
}

function trackedPod(job: V1Job): V1Pod {
  const pod = podFromTemplate(job, job.spec?.template);
  const finalizers = new Set([...(pod.metadata.finalizers ?? []), trackingFinalizer]);
  return { ...pod, metadata: { ...pod.metadata, finalizers: [...finalizers] } };
}

/** A longer prefix is truncated, which would drop the index. */
const longestGenerateName = 58;

function indexedPod(job: V1Job, index: number, predecessor: V1Pod | undefined): V1Pod {
  const { metadata, spec = { containers: [] }, ...pod } = trackedPod(job);
  const { name = '' } = job.metadata;
  const ending = `-${index}-`;
  return {
    ...pod,
    metadata: {
      ...metadata,
      generateName: name.slice(0, longestGenerateName - ending.length) + ending,
      labels: { ...metadata.labels, [indexName]: String(index) },
      annotations: { ...metadata.annotations, ...indexAnnotations(job, index, predecessor) },
    },
    spec: {
      ...spec,
      hostname: `${name}-${index}`,
      containers: spec.containers.map(withIndex),
      ...(spec.initContainers !== undefined && { initContainers: spec.initContainers.map(withIndex) }),
    },
  };
}

/** The container with its index in the environment, unless the template already sets the variable. */
function withIndex(container: V1Container): V1Container {
  const name = 'JOB_COMPLETION_INDEX';
  const { env = [] } = container;
  if (env.some((variable) => variable.name === name)) return container;
  const fieldRef = { apiVersion: 'v1', fieldPath: `metadata.labels['${indexName}']` };
  return { ...container, env: [...env, { name, valueFrom: { fieldRef } }] };
}
