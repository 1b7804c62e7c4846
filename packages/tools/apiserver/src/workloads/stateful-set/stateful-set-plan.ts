/** The next step of a StatefulSet: which pods it creates and deletes. Pure. */
import type { V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { maxPodsPerReconcile } from '../pod-control.ts';
import { hasEnded, isAvailable, isReady } from '../pod-state.ts';
import { ordinalOf, revisionLabel } from './stateful-pod.ts';

export type StatefulStep =
  { readonly type: 'create'; readonly ordinal: number } | { readonly type: 'delete'; readonly pod: V1Pod };

/** One step, unless the set works on all pods in parallel. @param update The name of the newest revision. */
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

/** Pods of older revisions are replaced one by one, in descending ordinal order, down to the partition. */
function updateSteps(set: V1StatefulSet, pods: readonly V1Pod[], update: string, nowMs: number): StatefulStep[] {
  const { updateStrategy, minReadySeconds = 0 } = set.spec ?? {};
  if (updateStrategy?.type === 'OnDelete') return [];
  const { first, end } = ordinalsOf(set);
  const lowest = first + (updateStrategy?.rollingUpdate?.partition ?? 0);
  for (const pod of pods.toSorted((a, b) => ordinalOf(set, b) - ordinalOf(set, a))) {
    const ordinal = ordinalOf(set, pod);
    if (ordinal >= end) continue;
    if (ordinal < lowest) return [];
    const isOld = pod.metadata.labels?.[revisionLabel] !== update;
    if (isOld && !isDeleted(pod)) return [{ type: 'delete', pod }];
    if (isDeleted(pod) || !isAvailable(pod, minReadySeconds, nowMs)) return [];
  }
  return [];
}
