/** The next step of a StatefulSet: which pods it creates and deletes. Pure. */
import type { V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { amountOf } from '../deployment/fenceposts.ts';
import { maxPodsPerReconcile } from '../pod-control.ts';
import { hasEnded, isAvailable, isReady } from '../pod-state.ts';
import { ordinalOf, revisionLabel } from './stateful-pod.ts';

export type StatefulStep =
  { readonly type: 'create'; readonly ordinal: number } | { readonly type: 'delete'; readonly pod: V1Pod };

/** An ordered set starts or removes one pod at a time. @param update The name of the newest revision. */
export function planStatefulSet(
  set: V1StatefulSet,
  pods: readonly V1Pod[],
  update: string,
  nowMs: number,
): StatefulStep[] {
  const isOrdered = set.spec?.podManagementPolicy !== 'Parallel';
  for (const candidates of [startingSteps(set, pods, isOrdered, nowMs), surplusSteps(set, pods, isOrdered)]) {
    const steps = (isOrdered ? candidates.slice(0, 1) : candidates).filter((candidate) => candidate !== 'wait');
    if (steps.length > 0 || (isOrdered && candidates.length > 0)) return steps;
  }
  return updateSteps(set, pods, update, nowMs);
}

export function isDeleted({ metadata }: V1Pod): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** `wait`: the next pod must wait until this one is available or gone. */
type StepOrWait = StatefulStep | 'wait';

export function ordinalsOf({ spec }: V1StatefulSet): { readonly first: number; readonly end: number } {
  const first = spec?.ordinals?.start ?? 0;
  return { first, end: first + (spec?.replicas ?? 1) };
}

function startingSteps(set: V1StatefulSet, pods: readonly V1Pod[], isOrdered: boolean, nowMs: number): StepOrWait[] {
  const candidates: StepOrWait[] = [];
  const byOrdinal = new Map(pods.map((pod) => [ordinalOf(set, pod), pod]));
  const { first, end } = ordinalsOf(set);
  const most = isOrdered ? 1 : pods.length + maxPodsPerReconcile;
  for (let ordinal = first; ordinal < end && candidates.length < most; ordinal++) {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined) candidates.push({ type: 'create', ordinal });
    else if (isDeleted(pod)) candidates.push('wait');
    else if (hasEnded(pod.status?.phase)) candidates.push({ type: 'delete', pod });
    else if (!isAvailable(pod, set.spec?.minReadySeconds ?? 0, nowMs)) candidates.push('wait');
  }
  return candidates;
}

/** Pods beyond the number of replicas are deleted in descending ordinal order. */
function surplusSteps(set: V1StatefulSet, pods: readonly V1Pod[], isOrdered: boolean): StepOrWait[] {
  const { first, end } = ordinalsOf(set);
  const surplus = pods.filter((pod) => {
    const ordinal = ordinalOf(set, pod);
    return ordinal >= 0 && (ordinal < first || ordinal >= end);
  });
  const unhealthy = surplus.filter((pod) => !isReady(pod)).toSorted((a, b) => ordinalOf(set, a) - ordinalOf(set, b));
  return surplus
    .toSorted((a, b) => ordinalOf(set, b) - ordinalOf(set, a))
    .map((pod) => {
      const mustWait = isOrdered && !isReady(pod) && pod !== unhealthy[0];
      return isDeleted(pod) || mustWait ? 'wait' : { type: 'delete', pod };
    });
}

/**
 * Pods of older revisions are replaced in descending ordinal order, down to the partition, within `maxUnavailable`. An old pod that is
 * unavailable anyway is always replaced. Only a parallel set gets here with such a pod.
 */
function updateSteps(set: V1StatefulSet, pods: readonly V1Pod[], update: string, nowMs: number): StatefulStep[] {
  const { updateStrategy, minReadySeconds = 0 } = set.spec ?? {};
  if (updateStrategy?.type === 'OnDelete') return [];
  const { partition = 0, maxUnavailable = 1 } = updateStrategy?.rollingUpdate ?? {};
  const { first, end } = ordinalsOf(set);
  const from = (lowest: number): V1Pod[] =>
    pods.filter((pod) => ordinalOf(set, pod) >= lowest && ordinalOf(set, pod) < end);
  const serves = (pod: V1Pod): boolean => !isDeleted(pod) && isAvailable(pod, minReadySeconds, nowMs);
  const unavailable = end - first - from(first).filter(serves).length;
  const allowed = Math.max(1, Math.floor(amountOf(maxUnavailable, end - first)));
  const old = from(first + partition)
    .filter((pod) => pod.metadata.labels?.[revisionLabel] !== update && !isDeleted(pod))
    .toSorted((a, b) => ordinalOf(set, b) - ordinalOf(set, a));
  const replaced = [
    ...old.filter((pod) => !serves(pod)),
    ...old.filter(serves).slice(0, Math.max(0, allowed - unavailable)),
  ];
  return replaced.map((pod) => ({ type: 'delete', pod }));
}
