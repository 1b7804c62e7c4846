/** The next step of a DaemonSet: which nodes get a pod, and which pods are deleted. Pure. */
import type { V1DaemonSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1Node, V1Pod } from '@k8sop/builders/k8s/core/v1';
import { amountOf } from '../deployment/fenceposts.ts';
import { hasEnded, isAvailable, isReady } from '../pod-state.ts';
import { shouldKeepRunning, podsByNode, revisionLabel, shouldSchedule } from './daemon-nodes.ts';

export interface DaemonSetPlan {
  /** Nodes that get a pod. */
  readonly starts: readonly V1Node[];
  readonly ends: readonly V1Pod[];
}

interface NodePods {
  readonly node: V1Node;
  /** All pods on the node, oldest first. */
  readonly pods: readonly V1Pod[];
}

interface PodTests {
  /** Created from the current template. */
  readonly isUpdated: (pod: V1Pod) => boolean;
  readonly isAvailable: (pod: V1Pod) => boolean;
}

/** A rolling update proceeds only when every node has the pods that it should have. */
export function planDaemonSet(
  set: V1DaemonSet,
  pods: readonly V1Pod[],
  nodes: readonly V1Node[],
  hash: string,
  nowMs: number,
): DaemonSetPlan {
  const tests: PodTests = {
    isUpdated: ({ metadata }) => metadata.labels?.[revisionLabel] === hash,
    isAvailable: (pod) => isAvailable(pod, set.spec?.minReadySeconds ?? 0, nowMs),
  };
  const byNode = podsByNode(pods);
  const nodePods = nodes.map((node) => ({ node, pods: byNode.get(node.metadata.name ?? '') ?? [] }));
  const steps = nodePods.map((onNode) => keepOne(set, onNode, tests));
  const starts = steps.flatMap((step) => step.starts);
  const ends = [...strandedPods(byNode, nodes), ...steps.flatMap((step) => step.ends)];
  if (starts.length + ends.length > 0 || set.spec?.updateStrategy?.type === 'OnDelete') return { starts, ends };
  return hasSurge(set) ? surge(set, nodePods, tests) : replace(set, nodePods, tests);
}

function isNotDeleted({ metadata }: V1Pod): boolean {
  return metadata.deletionTimestamp === undefined;
}

/** New pods are created before the old ones are deleted. */
function hasSurge({ spec }: V1DaemonSet): boolean {
  return amountOf(spec?.updateStrategy?.rollingUpdate?.maxSurge ?? 0, 1) > 0;
}

/** Unscheduled pods whose node no longer exists. */
function strandedPods(byNode: ReadonlyMap<string, readonly V1Pod[]>, nodes: readonly V1Node[]): V1Pod[] {
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  return [...byNode].flatMap(([name, pods]) =>
    names.has(name) ? [] : pods.filter((pod) => pod.spec?.nodeName === undefined && isNotDeleted(pod)),
  );
}

/** One pod on each eligible node; with surge, an old one may stay until the new one is available. */
function keepOne(
  set: V1DaemonSet,
  { node, pods }: NodePods,
  { isUpdated, isAvailable: isPodAvailable }: PodTests,
): DaemonSetPlan {
  const remaining = pods.filter(isNotDeleted);
  if (!shouldKeepRunning(set, node)) return { starts: [], ends: remaining };
  const ended = remaining.filter(({ status }) => hasEnded(status?.phase));
  const running = remaining.filter((pod) => !ended.includes(pod));
  const isMissing = (hasSurge(set) ? running : pods).length === 0;
  const starts = isMissing && shouldSchedule(set, node) ? [node] : [];
  if (!hasSurge(set)) return { starts, ends: [...ended, ...running.slice(1)] };
  const [successor, ...others] = running.filter(isUpdated);
  const [old, ...older] = running.filter((pod) => !isUpdated(pod));
  const isReplaced = successor !== undefined && old !== undefined && (!isReady(old) || isPodAvailable(successor));
  return { starts, ends: [...ended, ...others, ...older, ...(isReplaced ? [old] : [])] };
}

interface Outdated {
  readonly node: V1Node;
  readonly old: V1Pod;
  readonly hasSuccessor: boolean;
}

function outdatedPods(nodePods: readonly NodePods[], { isUpdated }: PodTests): Outdated[] {
  return nodePods.flatMap(({ node, pods }) => {
    const remaining = pods.filter(isNotDeleted);
    const old = remaining.find((pod) => !isUpdated(pod));
    return old === undefined ? [] : [{ node, old, hasSuccessor: remaining.some(isUpdated) }];
  });
}

/** Those whose pod isn't available anyway, and at most `count` others. */
function firstToReplace(
  outdated: readonly Outdated[],
  count: number,
  { isAvailable: isPodAvailable }: PodTests,
): Outdated[] {
  const healthy = outdated.filter(({ old }) => isPodAvailable(old));
  return [...outdated.filter(({ old }) => !isPodAvailable(old)), ...healthy.slice(0, Math.max(count, 0))];
}

/** Deletes old pods within `maxUnavailable`. */
function replace(set: V1DaemonSet, nodePods: readonly NodePods[], tests: PodTests): DaemonSetPlan {
  const { maxUnavailable = 1 } = set.spec?.updateStrategy?.rollingUpdate ?? {};
  const used = nodePods.filter(({ pods }) => pods.length > 0);
  const allowed = shareOfNodes(set, nodePods, maxUnavailable) - (used.length - availableIn(used, tests));
  const ends = firstToReplace(outdatedPods(nodePods, tests), allowed, tests).map(({ old }) => old);
  return { starts: [], ends };
}

/**
 * Creates new pods next to old ones. Pods on nodes that are no longer eligible are deleted once enough others are
 * available.
 */
function surge(set: V1DaemonSet, nodePods: readonly NodePods[], tests: PodTests): DaemonSetPlan {
  const { maxSurge = 0 } = set.spec?.updateStrategy?.rollingUpdate ?? {};
  const outdated = outdatedPods(nodePods, tests);
  const waiting = outdated.filter(({ hasSuccessor }) => !hasSuccessor);
  const allowed = shareOfNodes(set, nodePods, maxSurge) - (outdated.length - waiting.length);
  const spare = availableIn(nodePods, tests) - shareOfNodes(set, nodePods, '100%');
  const [next, leaving] = [true, false].map((takes) =>
    waiting.filter(({ node }) => shouldSchedule(set, node) === takes),
  );
  return {
    starts: firstToReplace(next ?? [], allowed, tests).map(({ node }) => node),
    ends: firstToReplace(leaving ?? [], spare, tests).map(({ old }) => old),
  };
}

/** Resolves a number or a percentage of the eligible nodes. */
function shareOfNodes(set: V1DaemonSet, nodePods: readonly NodePods[], share: number | string): number {
  return Math.ceil(amountOf(share, nodePods.filter(({ node }) => shouldSchedule(set, node)).length));
}

function availableIn(nodePods: readonly NodePods[], { isAvailable: isPodAvailable }: PodTests): number {
  return nodePods.filter(({ pods }) => pods.some((pod) => isNotDeleted(pod) && isPodAvailable(pod))).length;
}
