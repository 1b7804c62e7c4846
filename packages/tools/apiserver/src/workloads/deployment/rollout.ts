/** The next step of a rollout: how many pods each ReplicaSet of a Deployment should have now. Nothing is written here. */
import type { V1Deployment, V1ReplicaSet } from '@k8sop/builders/k8s/apps/v1';
import { fencepostsOf, isRollingUpdate, desiredReplicas } from './fenceposts.ts';
import { maxBefore, oldestFirst } from './revisions.ts';

/** A set and the number of pods that it should have. */
export interface Scaling {
  readonly set: V1ReplicaSet;
  readonly replicas: number;
}

export function replicasOf({ spec }: V1ReplicaSet): number {
  return spec?.replicas ?? 0;
}

export function sum<Item>(items: readonly Item[], count: (item: Item) => number | undefined): number {
  return items.reduce((total, item) => total + (count(item) ?? 0), 0);
}

/** How many pods the new set may have now. `others` are the sets of the same Deployment. */
export function scaleUpTarget(deployment: V1Deployment, replicas: number, others: readonly V1ReplicaSet[]): number {
  const wanted = desiredReplicas(deployment);
  if (!isRollingUpdate(deployment) || replicas > wanted) return wanted;
  const room = wanted + fencepostsOf(deployment).surge - replicas - sum(others, replicasOf);
  return replicas + Math.max(Math.min(room, wanted - replicas), 0);
}

/** Scales down old sets as far as enough pods stay available, starting with unavailable pods. */
export function scaleDownOldSets(deployment: V1Deployment, set: V1ReplicaSet, old: readonly V1ReplicaSet[]): Scaling[] {
  const least = desiredReplicas(deployment) - fencepostsOf(deployment).unavailable;
  const available = ({ status }: V1ReplicaSet): number => status?.availableReplicas ?? 0;
  const stillStarting = replicasOf(set) - available(set);
  let unhealthy = Math.max(sum([...old, set], replicasOf) - least - stillStarting, 0);
  if (unhealthy === 0) return [];
  let healthy = sum([...old, set], available) - least;
  const scalings: Scaling[] = [];
  for (const one of old.toSorted(oldestFirst)) {
    const before = replicasOf(one);
    const unavailable = Math.max(Math.min(unhealthy, before - available(one)), 0);
    unhealthy -= unavailable;
    const spare = Math.max(Math.min(healthy, before - unavailable), 0);
    healthy -= spare;
    if (unavailable + spare > 0) scalings.push({ set: one, replicas: before - unavailable - spare });
  }
  return scalings;
}

/** Proportional scaling: distributes a new replica count during a rollout, or while it is paused. */
export function rescaled(
  deployment: V1Deployment,
  set: V1ReplicaSet | undefined,
  old: readonly V1ReplicaSet[],
): Scaling[] {
  const wanted = desiredReplicas(deployment);
  const all = set === undefined ? old : [...old, set];
  const active = all.filter((one) => replicasOf(one) > 0);
  if (active.length <= 1) {
    const only = active[0] ?? set ?? old.toSorted(oldestFirst).at(-1);
    return only === undefined ? [] : [{ set: only, replicas: wanted }];
  }
  const isComplete = set !== undefined && replicasOf(set) === wanted && (set.status?.availableReplicas ?? 0) === wanted;
  if (isComplete) return active.filter((one) => one !== set).map((one) => ({ set: one, replicas: 0 }));
  return isRollingUpdate(deployment) ? proportional(deployment, active) : [];
}

function proportional(deployment: V1Deployment, active: readonly V1ReplicaSet[]): Scaling[] {
  const wanted = desiredReplicas(deployment);
  const allowed = wanted === 0 ? 0 : wanted + fencepostsOf(deployment).surge;
  const change = allowed - sum(active, replicasOf);
  const direction = change < 0 ? 1 : -1; // the newest scale up first, the oldest scale down first
  const bySize = active.toSorted((a, b) => replicasOf(b) - replicasOf(a) || direction * oldestFirst(a, b));
  let left = change;
  const scalings = bySize.map((set) => {
    const share = shareOf(deployment, set, allowed);
    const part = change > 0 ? Math.min(Math.max(share, 0), left) : Math.max(Math.min(share, 0), left);
    left -= part;
    return { set, replicas: replicasOf(set) + part };
  });
  return scalings.map(({ set, replicas }, index) => ({
    set,
    replicas: index === 0 ? Math.max(replicas + left, 0) : replicas, // the largest gets the rounding remainder
  }));
}

function shareOf(deployment: V1Deployment, set: V1ReplicaSet, allowed: number): number {
  if (allowed === 0) return -replicasOf(set);
  const before = maxBefore(set) || (deployment.status?.replicas ?? 0);
  return before === 0 ? 0 : Math.round((replicasOf(set) * allowed) / before) - replicasOf(set);
}
