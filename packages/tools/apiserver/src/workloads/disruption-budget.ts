/** Reports in the status of each PodDisruptionBudget how many of its pods may be evicted now. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import type { V1OwnerReference } from '@k8sop/builders/k8s/meta/v1';
import type { V1PodDisruptionBudget, V1PodDisruptionBudgetStatus } from '@k8sop/builders/k8s/policy/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { timestamp } from '../store/clock.ts';
import type { Cluster } from './cluster.ts';
import type { Controller } from './controller.ts';
import { amountOf } from './deployment/fenceposts.ts';
import { controllerOf, selects } from './owners.ts';
import { isReady } from './pod-state.ts';

const kind = 'poddisruptionbudgets.policy';

export const disruptionBudgets: Controller<typeof kind> = {
  name: 'disruption-controller',
  kind,
  watches: {
    pods: ({ metadata }, cluster) =>
      cluster
        .list(kind, metadata.namespace)
        .filter(({ spec }) => selects(spec?.selector, { labels: metadata.labels ?? {} }))
        .map((budget) => `${metadata.namespace}/${budget.metadata.name}`),
  },
  async reconcile(budget, cluster) {
    const { minAvailable } = budget.spec ?? {};
    const pods = cluster
      .list('pods', budget.metadata.namespace)
      .filter(({ metadata }) => selects(budget.spec?.selector, metadata));
    const expected = typeof minAvailable === 'number' ? pods.length : await expectedPodCount(pods, cluster);
    const status =
      typeof expected === 'string'
        ? failedStatus(budget, expected, cluster.nowMs())
        : budgetStatus(budget, pods, expected, cluster.nowMs());
    if (!sameJson(status, budget.status)) await cluster.updateStatus(kind, { ...budget, status });
    return undefined;
  },
};

/**
 * The sum of the desired replicas of the pods' controllers, or why it is unknown. Pods without a controller don't
 * count.
 */
async function expectedPodCount(pods: readonly V1Pod[], cluster: Cluster): Promise<number | string> {
  const replicas = new Map<string, number>();
  const known = new Set<string>();
  for (const { metadata } of pods) {
    const owner = controllerOf(metadata);
    if (owner === undefined || known.has(owner.uid)) continue;
    known.add(owner.uid);
    const top = topOwner(owner, metadata.namespace, cluster);
    const found = await cluster.replicasOf(top, metadata.namespace);
    if (found === undefined) return `found no controllers for pod "${metadata.name}"`;
    replicas.set(top.uid, found.wanted);
  }
  return [...replicas.values()].reduce((total, count) => total + count, 0);
}

/** During a rollout, only the Deployment has the expected number of pods. */
function topOwner(owner: V1OwnerReference, namespace: string | undefined, cluster: Cluster): V1OwnerReference {
  const set = owner.kind === 'ReplicaSet' ? cluster.get('replicasets.apps', namespace, owner.name) : undefined;
  const parent = set === undefined ? undefined : controllerOf(set.metadata);
  return parent?.kind === 'Deployment' ? parent : owner;
}

function budgetStatus(
  budget: V1PodDisruptionBudget,
  pods: readonly V1Pod[],
  expected: number,
  nowMs: number,
): V1PodDisruptionBudgetStatus {
  const { minAvailable, maxUnavailable = 0 } = budget.spec ?? {};
  const desired =
    minAvailable === undefined
      ? Math.max(expected - Math.ceil(amountOf(maxUnavailable, expected)), 0)
      : Math.ceil(amountOf(minAvailable, expected));
  const healthy = pods.filter((pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined).length;
  const allowed = expected === 0 ? 0 : Math.max(healthy - desired, 0);
  const observedGeneration = budget.metadata.generation ?? 0;
  const reason = allowed > 0 ? 'SufficientPods' : 'InsufficientPods';
  return {
    observedGeneration,
    disruptionsAllowed: allowed,
    currentHealthy: healthy,
    desiredHealthy: desired,
    expectedPods: expected,
    conditions: [condition(budget, allowed > 0, { observedGeneration, reason, message: '' }, nowMs)],
  };
}

/** If the pods can't be counted, no disruption is allowed. */
function failedStatus(budget: V1PodDisruptionBudget, message: string, nowMs: number): V1PodDisruptionBudgetStatus {
  const before = budget.status ?? { currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };
  const { observedGeneration } = before;
  const seen = observedGeneration === undefined ? {} : { observedGeneration };
  const conditions = [condition(budget, false, { ...seen, reason: 'SyncFailed', message }, nowMs)];
  return { ...before, disruptionsAllowed: 0, conditions };
}

type Condition = NonNullable<V1PodDisruptionBudgetStatus['conditions']>[number];

function condition(
  { status }: V1PodDisruptionBudget,
  isAllowed: boolean,
  rest: Omit<Condition, 'type' | 'status' | 'lastTransitionTime'>,
  nowMs: number,
): Condition {
  const type = 'DisruptionAllowed';
  const value = isAllowed ? 'True' : 'False';
  const known = status?.conditions?.find((one) => one.type === type);
  const lastTransitionTime = known?.status === value ? known.lastTransitionTime : timestamp(nowMs);
  return { type, status: value, lastTransitionTime, ...rest };
}
