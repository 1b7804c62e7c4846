/** Whether a pod can run on a node. */
import { compareQuantities } from '@k8sop/builders/internal/quantity';
import type { V1Node, V1NodeSelectorTerm, V1Pod, V1PodSpec, V1Toleration } from '@k8sop/builders/k8s/core/v1';
import { meetsRequirement } from '@k8sop/builders/internal/syntax';
import { amountsOf, sum } from '../../schema/builtin/pod/pod-totals.ts';
import { type NodeLoad, requestsOf } from './node-loads.ts';

/** Why the pod doesn't fit the node, in the scheduler's wording; `undefined` if it fits. */
export function unfitReason(pod: V1Pod, node: V1Node, load: NodeLoad): string | undefined {
  const spec = pod.spec ?? { containers: [] };
  if (node.spec?.unschedulable === true && !toleratesTaint(spec, unschedulable)) return 'node(s) were unschedulable';
  if (!matchesNodeAffinity(spec, node)) return "node(s) didn't match Pod's node affinity/selector";
  if (!toleratesAll(spec, node, ['NoSchedule', 'NoExecute'])) return 'node(s) had untolerated taint(s)';
  return shortage(spec, node, load);
}

interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

const unschedulable: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

export function toleratesAll(spec: V1PodSpec, { spec: node }: V1Node, effects: readonly string[]): boolean {
  return (node?.taints ?? [])
    .filter(({ effect }) => effects.includes(effect))
    .every((taint) => toleratesTaint(spec, taint));
}

function toleratesTaint(spec: V1PodSpec, taint: Taint): boolean {
  return tolerationOf(spec, taint) !== undefined;
}

function tolerationOf({ tolerations = [] }: V1PodSpec, taint: Taint): V1Toleration | undefined {
  return tolerations.find(({ key = '', operator = 'Equal', value = '', effect = '' }) => {
    if (effect !== '' && effect !== taint.effect) return false;
    if (key !== '' && key !== taint.key) return false;
    return operator === 'Exists' || value === (taint.value ?? '');
  });
}

/** How long the pod tolerates the node's NoExecute taints before it is evicted. */
export function toleranceMs({ spec = { containers: [] } }: V1Pod, { spec: node }: V1Node): number {
  const seconds = (node?.taints ?? [])
    .filter(({ effect }) => effect === 'NoExecute')
    .map((taint) => tolerationOf(spec, taint))
    .map((toleration) => (toleration === undefined ? 0 : (toleration.tolerationSeconds ?? Infinity)));
  return Math.max(Math.min(...seconds), 0) * 1000;
}

/** Whether the node matches the pod's node selector and required node affinity. */
export function matchesNodeAffinity({ nodeSelector = {}, affinity }: V1PodSpec, node: V1Node): boolean {
  const { labels = {} } = node.metadata;
  if (!Object.entries(nodeSelector).every(([key, value]) => labels[key] === value)) return false;
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return required === undefined || required.nodeSelectorTerms.some((term) => matchesTerm(term, node));
}

function matchesTerm({ matchExpressions = [], matchFields = [] }: V1NodeSelectorTerm, { metadata }: V1Node): boolean {
  if (matchExpressions.length + matchFields.length === 0) return false;
  const fields = { 'metadata.name': metadata.name ?? '' };
  return (
    matchExpressions.every((requirement) => meetsRequirement(requirement, metadata.labels ?? {})) &&
    matchFields.every((requirement) => meetsRequirement(requirement, fields))
  );
}

function shortage(spec: V1PodSpec, { status }: V1Node, load: NodeLoad): string | undefined {
  const allocatable = amountsOf(status?.allocatable ?? {});
  const wanted = requestsOf(spec);
  const total = sum(load.requests, wanted);
  for (const [name, { amount }] of wanted) {
    const [asked, there] = [total.get(name), allocatable.get(name)];
    const isThere = there !== undefined && asked !== undefined && compareQuantities(asked, there) <= 0;
    if (!isThere && amount !== 0n) return name === 'pods' ? 'Too many pods' : `Insufficient ${name}`;
  }
  return undefined;
}
