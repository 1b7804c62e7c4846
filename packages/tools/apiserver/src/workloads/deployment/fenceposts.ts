/** The resolved `maxSurge` and `maxUnavailable` of a rolling update. */
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';

export interface Fenceposts {
  readonly surge: number;
  readonly unavailable: number;
}

export function isRollingUpdate({ spec }: V1Deployment): boolean {
  return spec?.strategy?.type !== 'Recreate';
}

export function desiredReplicas({ spec }: V1Deployment): number {
  return spec?.replicas ?? 1;
}

/** Both are 0 for the Recreate strategy. Never both 0 otherwise, or the rollout could not progress. */
export function fencepostsOf(deployment: V1Deployment): Fenceposts {
  if (!isRollingUpdate(deployment)) return { surge: 0, unavailable: 0 };
  const { maxSurge, maxUnavailable } = deployment.spec?.strategy?.rollingUpdate ?? {};
  const replicas = desiredReplicas(deployment);
  const surge = Math.ceil(amountOf(maxSurge ?? '25%', replicas));
  const unavailable = Math.floor(amountOf(maxUnavailable ?? '25%', replicas));
  return { surge, unavailable: Math.min(surge + unavailable === 0 ? 1 : unavailable, replicas) };
}

/** A number, or a percentage of the total such as `25%`; not rounded. */
export function amountOf(value: number | string, total: number): number {
  return typeof value === 'number' ? value : (Number.parseInt(value, 10) * total) / 100;
}
