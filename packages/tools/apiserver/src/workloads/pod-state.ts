/** Predicates on pods that controllers share. */
import type { V1Pod, V1PodCondition } from '@k8sop/builders/k8s/core/v1';

/** Is running or will run. */
export function isActive({ metadata, status }: V1Pod): boolean {
  return !hasEnded(status?.phase) && metadata.deletionTimestamp === undefined;
}

/** Was deleted and hasn't terminated yet. */
export function isTerminating({ metadata, status }: V1Pod): boolean {
  return !hasEnded(status?.phase) && metadata.deletionTimestamp !== undefined;
}

export function hasEnded(phase: string | undefined): boolean {
  return phase === 'Succeeded' || phase === 'Failed';
}

export function podCondition({ status }: V1Pod, type: string): V1PodCondition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}

export function isReady(pod: V1Pod): boolean {
  return podCondition(pod, 'Ready')?.status === 'True';
}

/** Milliseconds until the pod has been ready for that long: 0 when it has, `undefined` when it isn't ready. */
export function availableInMs(pod: V1Pod, minReadySeconds: number, nowMs: number): number | undefined {
  if (!isReady(pod)) return undefined;
  if (minReadySeconds === 0) return 0;
  const since = Date.parse(podCondition(pod, 'Ready')?.lastTransitionTime ?? '');
  return Number.isNaN(since) ? undefined : Math.max(since + minReadySeconds * 1000 - nowMs, 0);
}

export function isAvailable(pod: V1Pod, minReadySeconds: number, nowMs: number): boolean {
  return availableInMs(pod, minReadySeconds, nowMs) === 0;
}
