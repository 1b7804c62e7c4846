/** The order in which pods are deleted on scale-down: the least disruptive first. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { isReady, podCondition } from './pod-state.ts';

const phases = ['Pending', 'Unknown', 'Running'];

/**
 * Puts the pods first that are not assigned, not running, not ready, of a low deletion cost, doubled up on a node,
 * ready for a short time, often restarted, new.
 * @param relatives All active pods of the same owner.
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/replicaset/#scaling-a-replicaset
 */
export function byDeletionOrder(relatives: readonly V1Pod[], nowMs: number): (a: V1Pod, b: V1Pod) => number {
  const onNode = new Map<string | undefined, number>();
  for (const { spec } of relatives) onNode.set(spec?.nodeName, (onNode.get(spec?.nodeName) ?? 0) + 1);
  const rank = (pod: V1Pod): readonly number[] => [
    pod.spec?.nodeName === undefined ? 0 : 1,
    phases.indexOf(pod.status?.phase ?? 'Unknown'),
    isReady(pod) ? 1 : 0,
    deletionCost(pod),
    -(onNode.get(pod.spec?.nodeName) ?? 0),
    magnitude(podCondition(pod, 'Ready')?.lastTransitionTime, nowMs),
    -Math.max(0, ...(pod.status?.containerStatuses ?? []).map(({ restartCount }) => restartCount)),
    magnitude(pod.metadata.creationTimestamp, nowMs),
  ];
  const ranks = new Map<V1Pod, readonly number[]>();
  const rankOf = (pod: V1Pod): readonly number[] => {
    const known = ranks.get(pod) ?? rank(pod);
    ranks.set(pod, known);
    return known;
  };
  return (a, b) => {
    const [ranksA, ranksB] = [rankOf(a), rankOf(b)];
    for (const [index, value] of ranksA.entries()) {
      const difference = value - (ranksB[index] ?? 0);
      if (difference !== 0) return difference;
    }
    return (a.metadata.uid ?? '') < (b.metadata.uid ?? '') ? -1 : 1;
  };
}

function deletionCost({ metadata }: V1Pod): number {
  const cost = Number(metadata.annotations?.['controller.kubernetes.io/pod-deletion-cost'] ?? 0);
  return Number.isInteger(cost) ? cost : 0;
}

/** Ages are compared by their order of magnitude, so that it isn't always the newest pod that is deleted. */
function magnitude(since: string | undefined, nowMs: number): number {
  const ageMs = nowMs - Date.parse(since ?? '');
  return ageMs > 0 ? Math.floor(Math.log2(ageMs)) : -1;
}
