/**
 * The status of a DaemonSet: how many nodes have a scheduled, ready and available pod. On each node the oldest pod
 * counts.
 */
import type { V1DaemonSet, V1DaemonSetStatus } from '@k8sop/builders/k8s/apps/v1';
import type { V1Node, V1Pod } from '@k8sop/builders/k8s/core/v1';
import { isAvailable, isReady } from '../pod-state.ts';
import { podsByNode, revisionLabel, shouldSchedule } from './daemon-nodes.ts';

export function daemonSetStatus(
  set: V1DaemonSet,
  pods: readonly V1Pod[],
  nodes: readonly V1Node[],
  hash: string,
  nowMs: number,
): V1DaemonSetStatus {
  const byNode = podsByNode(pods);
  const isUsed = ({ metadata }: V1Node): boolean => byNode.has(metadata.name ?? '');
  const wanted = nodes.filter((node) => shouldSchedule(set, node));
  const scheduled = wanted.flatMap(({ metadata }) => byNode.get(metadata.name ?? '')?.slice(0, 1) ?? []);
  const updated = scheduled.filter(({ metadata }) => metadata.labels?.[revisionLabel] === hash).length;
  const available = scheduled.filter((pod) => isAvailable(pod, set.spec?.minReadySeconds ?? 0, nowMs)).length;
  const { collisionCount } = set.status ?? {};
  return {
    currentNumberScheduled: scheduled.length,
    numberMisscheduled: nodes.filter((node) => isUsed(node) && !wanted.includes(node)).length,
    desiredNumberScheduled: wanted.length,
    numberReady: scheduled.filter(isReady).length,
    observedGeneration: set.metadata.generation ?? 0,
    ...(updated > 0 && { updatedNumberScheduled: updated }),
    ...(available > 0 && { numberAvailable: available }),
    ...(wanted.length > available && { numberUnavailable: wanted.length - available }),
    ...(collisionCount !== undefined && { collisionCount }),
  };
}
