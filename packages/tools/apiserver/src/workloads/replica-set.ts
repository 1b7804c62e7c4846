/** ReplicaSets and ReplicationControllers, their older form: maintains the desired number of pods. */
import type { V1ReplicaSetCondition, V1ReplicaSetStatus } from '@k8sop/builders/k8s/apps/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { StatusError } from '../rest/reply/status-error.ts';
import { timestamp } from '../store/clock.ts';
import type { Cluster } from './cluster.ts';
import type { Controller } from './controller.ts';
import type { Kinds } from './kinds.ts';
import { claim, controllerOf, controllerOrAdopters, selectorOf } from './owners.ts';
import { availableInMs, isActive, isAvailable, isReady, isTerminating } from './pod-state.ts';
import { deletePods, maxPodsPerReconcile, createPods } from './pod-control.ts';
import { podFromTemplate } from './pod-template.ts';
import { byDeletionOrder } from './scale-down-order.ts';

type SetKind = 'replicasets.apps' | 'replicationcontrollers';
type PodSet = Kinds[SetKind];

function keepsReplicas<Kind extends SetKind>(
  kind: Kind,
  { name, ownerKind }: { readonly name: string; readonly ownerKind: string },
): Controller<Kind> {
  return {
    name,
    kind,
    watches: { pods: controllerOrAdopters(kind, ownerKind) },
    async reconcile(set, cluster) {
      const pods = await claim(cluster, set, selectorOf(set), 'pods');
      const active = pods.filter(isActive);
      const failure = set.metadata.deletionTimestamp === undefined ? await scale(set, active, cluster) : undefined;
      const status = podSetStatus(set, pods, failure?.message, cluster.nowMs());
      if (!sameJson(status, set.status)) await cluster.updateStatus(kind, { ...set, status });
      if (failure !== undefined) throw failure; // to be retried
      return nextAvailableInMs(active, set.spec?.minReadySeconds ?? 0, cluster.nowMs());
    },
  };
}

export const replicaSets: Controller<'replicasets.apps'> = keepsReplicas('replicasets.apps', {
  name: 'replicaset-controller',
  ownerKind: 'ReplicaSet',
});

export const replicationControllers: Controller<'replicationcontrollers'> = keepsReplicas('replicationcontrollers', {
  name: 'replication-controller',
  ownerKind: 'ReplicationController',
});

/** The time until the next ready pod becomes available. */
export function nextAvailableInMs(pods: readonly V1Pod[], minReadySeconds: number, nowMs: number): number | undefined {
  const waits = pods.map((pod) => availableInMs(pod, minReadySeconds, nowMs) ?? 0).filter((ms) => ms > 0);
  return waits.length === 0 ? undefined : Math.min(...waits);
}

/** Creates missing pods or deletes surplus ones. Returns the error if that failed. */
async function scale(set: PodSet, active: readonly V1Pod[], cluster: Cluster): Promise<StatusError | undefined> {
  const missing = (set.spec?.replicas ?? 1) - active.length;
  const count = Math.min(Math.abs(missing), maxPodsPerReconcile);
  if (missing >= 0) {
    const pod = podFromTemplate(set, set.spec?.template);
    return await createPods(set, Array<V1Pod>(count).fill(pod), cluster);
  }
  const order = byDeletionOrder(siblings(set, cluster), cluster.nowMs());
  await deletePods(set, active.toSorted(order).slice(0, count), cluster);
  return undefined;
}

/**
 * The active pods of the set and of all ReplicaSets with the same controller: scale-down prefers nodes that run several
 * of them.
 */
function siblings(set: PodSet, cluster: Cluster): V1Pod[] {
  const { namespace, uid } = set.metadata;
  const controller = controllerOf(set.metadata)?.uid;
  const related = cluster.list('replicasets.apps', namespace).filter(({ metadata }) => {
    return controller !== undefined && controllerOf(metadata)?.uid === controller;
  });
  const owners = new Set([uid, ...related.map(({ metadata }) => metadata.uid)]);
  return cluster
    .list('pods', namespace)
    .filter((pod) => isActive(pod) && owners.has(controllerOf(pod.metadata)?.uid ?? ''));
}

function podSetStatus(
  set: PodSet,
  pods: readonly V1Pod[],
  failure: string | undefined,
  nowMs: number,
): V1ReplicaSetStatus {
  const { spec, metadata } = set;
  const active = pods.filter(isActive);
  const wanted = Object.entries(spec?.template?.metadata?.labels ?? {});
  const labelled = active.filter((pod) => wanted.every(([key, value]) => pod.metadata.labels?.[key] === value)).length;
  const ready = active.filter(isReady).length;
  const available = active.filter((pod) => isAvailable(pod, spec?.minReadySeconds ?? 0, nowMs)).length;
  const conditions = failureConditions(set, failure, nowMs);
  return {
    replicas: active.length,
    ...(labelled > 0 && { fullyLabeledReplicas: labelled }),
    ...(ready > 0 && { readyReplicas: ready }),
    ...(available > 0 && { availableReplicas: available }),
    ...(set.kind === 'ReplicaSet' && { terminatingReplicas: pods.filter(isTerminating).length }),
    observedGeneration: metadata.generation ?? 0,
    ...(conditions.length > 0 && { conditions }),
  };
}

function failureConditions(set: PodSet, failure: string | undefined, nowMs: number): V1ReplicaSetCondition[] {
  const known = set.status?.conditions ?? [];
  const type = 'ReplicaFailure';
  if (failure === undefined) return known.filter((condition) => condition.type !== type);
  if (known.some((condition) => condition.type === type)) return known;
  const lastTransitionTime = timestamp(nowMs);
  return [...known, { type, status: 'True', lastTransitionTime, reason: 'FailedCreate', message: failure }];
}
