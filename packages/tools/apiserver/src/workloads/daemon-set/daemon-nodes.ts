/** Which nodes are eligible for the pods of a DaemonSet, and which pods are on them. Pure. */
import type { V1DaemonSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1Node, V1Pod, V1PodSpec, V1Toleration } from '@k8sop/builders/k8s/core/v1';
import { matchesNodeAffinity, toleratesAll } from '../node/node-fit.ts';

export const revisionLabel = 'controller-revision-hash';

/** DaemonSet pods tolerate the taints of node conditions. */
const alwaysTolerated: readonly V1Toleration[] = [
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/pid-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' },
];
const networkUnavailable = { key: 'node.kubernetes.io/network-unavailable', operator: 'Exists', effect: 'NoSchedule' };

export function daemonSpec({ spec }: V1DaemonSet): V1PodSpec {
  const given = spec?.template.spec ?? { containers: [] };
  const added = given.hostNetwork === true ? [...alwaysTolerated, networkUnavailable] : alwaysTolerated;
  return { ...given, tolerations: [...(given.tolerations ?? []), ...added] };
}

/** Whether a pod should be scheduled on the node. */
export function shouldSchedule(set: V1DaemonSet, node: V1Node): boolean {
  return shouldKeepRunning(set, node) && toleratesAll(daemonSpec(set), node, ['NoSchedule']);
}

/** Whether an existing pod should keep running: a NoSchedule taint doesn't evict it. */
export function shouldKeepRunning(set: V1DaemonSet, node: V1Node): boolean {
  const spec = daemonSpec(set);
  return matchesNodeAffinity(spec, node) && toleratesAll(spec, node, ['NoExecute']);
}

/** Pods by the name of their target node, which is known before they are scheduled; oldest first. */
export function podsByNode(pods: readonly V1Pod[]): Map<string, V1Pod[]> {
  const byNode = new Map<string, V1Pod[]>();
  for (const pod of pods.toSorted((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1))) {
    const node = nodeNameOf(pod);
    if (node !== undefined) byNode.set(node, [...(byNode.get(node) ?? []), pod]);
  }
  return byNode;
}

function nodeNameOf({ spec }: V1Pod): string | undefined {
  const required = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return spec?.nodeName ?? required?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0];
}

/** Scheduled pods sort before others. */
function ageOf({ metadata, spec }: V1Pod): string {
  return `${spec?.nodeName === undefined ? 1 : 0} ${metadata.creationTimestamp} ${metadata.name}`;
}
