/**
 * StatefulSets: pods with an ordinal, created in order, each with claims of its own.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/
 */
import type { V1ControllerRevision, V1StatefulSet, V1StatefulSetStatus } from '@k8sop/builders/k8s/apps/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { StatusError } from '../../rest/reply/status-error.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { type Revisions, truncateHistory, syncRevisions } from '../controller-revisions.ts';
import { claim, controllerOf, controllerOrAdopters, ownerReference } from '../owners.ts';
import { isAvailable, isReady } from '../pod-state.ts';
import { nextAvailableInMs } from '../replica-set.ts';
import { claimsOf, ordinalOf, revisionLabel, statefulPod } from './stateful-pod.ts';
import { isDeleted, ordinalsOf, planStatefulSet, type StatefulStep } from './stateful-set-plan.ts';

const hashLabel = 'controller.kubernetes.io/hash';

export const statefulSets: Controller<'statefulsets.apps'> = {
  name: 'statefulset-controller',
  kind: 'statefulsets.apps',
  watches: { pods: controllerOrAdopters('statefulsets.apps', 'StatefulSet') },
  async reconcile(set, cluster) {
    const pods = (await claim(cluster, set, set.spec?.selector, 'pods')).filter((pod) => ordinalOf(set, pod) >= 0);
    if (set.metadata.deletionTimestamp !== undefined) return undefined;
    const revisions = await syncRevisions(set, hashLabel, cluster);
    const { latest } = revisions;
    for (const pod of pods.filter((one) => isWaiting(set, one))) await createClaims(set, ordinalOf(set, pod), cluster);
    for (const pod of pods) await assignClaims(set, pod, cluster);
    const steps = planStatefulSet(set, pods, latest.metadata.name ?? '', cluster.nowMs());
    for (const step of steps) await take(set, step, revisions, cluster);
    const left = cluster
      .list('pods', set.metadata.namespace)
      .filter(({ metadata }) => controllerOf(metadata)?.uid === set.metadata.uid);
    const status = statusOf(set, left, latest.metadata.name ?? '', cluster.nowMs());
    if (!sameJson(status, set.status)) await cluster.updateStatus('statefulsets.apps', { ...set, status });
    const isLive = ({ metadata: { name } }: V1ControllerRevision): boolean =>
      name === status.currentRevision || left.some(({ metadata }) => metadata.labels?.[revisionLabel] === name);
    await truncateHistory(revisions, isLive, set.spec?.revisionHistoryLimit ?? 10, cluster);
    return nextAvailableInMs(left, set.spec?.minReadySeconds ?? 0, cluster.nowMs());
  },
};

async function take(set: V1StatefulSet, step: StatefulStep, revisions: Revisions, cluster: Cluster): Promise<void> {
  const of = `in StatefulSet ${set.metadata.name}`;
  if (step.type === 'delete') {
    const { pod } = step;
    await cluster.delete('pods', pod);
    const message = `Delete Pod ${pod.metadata.name} ${of} successful`;
    await cluster.event(set, { reason: 'SuccessfulDelete', message });
    return;
  }
  const name = `${set.metadata.name}-${step.ordinal}`;
  try {
    await createClaims(set, step.ordinal, cluster);
    await cluster.create('pods', statefulPod(set, step.ordinal, revisionFor(set, step.ordinal, revisions)));
    await cluster.event(set, { reason: 'SuccessfulCreate', message: `Create Pod ${name} ${of} successful` });
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    const message = `create Pod ${name} ${of} failed error: ${error.message}`;
    await cluster.event(set, { type: 'Warning', reason: 'FailedCreate', message });
    throw error;
  }
}

/** Pods below the partition stay at the set's `currentRevision`. */
function revisionFor(set: V1StatefulSet, ordinal: number, { latest, all }: Revisions): V1ControllerRevision {
  const lowest = ordinalsOf(set).first + (set.spec?.updateStrategy?.rollingUpdate?.partition ?? 0);
  const current = all.find(({ metadata }) => metadata.name === set.status?.currentRevision);
  return ordinal < lowest && current !== undefined ? current : latest;
}

/** A pending pod may lack a claim that was deleted to give it new storage. */
function isWaiting(set: V1StatefulSet, pod: V1Pod): boolean {
  return pod.status?.phase === 'Pending' && !isDeleted(pod) && !isLeaving(set, pod);
}

function isLeaving(set: V1StatefulSet, pod: V1Pod): boolean {
  const { first, end } = ordinalsOf(set);
  const ordinal = ordinalOf(set, pod);
  return ordinal < first || ordinal >= end;
}

async function createClaims(set: V1StatefulSet, ordinal: number, cluster: Cluster): Promise<void> {
  for (const { claim: wanted } of claimsOf(set, ordinal)) {
    const { name = '', namespace } = wanted.metadata;
    if (cluster.get('persistentvolumeclaims', namespace, name) !== undefined) continue;
    await cluster.create('persistentvolumeclaims', wanted);
    const pod = `Pod ${set.metadata.name}-${ordinal} in StatefulSet ${set.metadata.name}`;
    await cluster.event(set, { reason: 'SuccessfulCreate', message: `Create Claim ${name} ${pod} success` });
  }
}

/**
 * Applies the retention policy: with `whenDeleted: Delete` the set owns the claims, with `whenScaled: Delete` the pod
 * that is scaled down.
 */
async function assignClaims(set: V1StatefulSet, pod: V1Pod, cluster: Cluster): Promise<void> {
  const { whenDeleted, whenScaled } = set.spec?.persistentVolumeClaimRetentionPolicy ?? {};
  const kept = whenDeleted === 'Delete' ? set : undefined;
  const owner = isLeaving(set, pod) && whenScaled === 'Delete' ? pod : kept;
  for (const { claim: wanted } of claimsOf(set, ordinalOf(set, pod))) {
    const known = cluster.get('persistentvolumeclaims', pod.metadata.namespace, wanted.metadata.name ?? '');
    const before = known?.metadata.ownerReferences ?? [];
    const others = before.filter(({ uid }) => uid !== set.metadata.uid && uid !== pod.metadata.uid);
    const ownerReferences = owner === undefined ? others : [...others, ownerReference(owner)];
    if (known === undefined || sameJson(before, ownerReferences)) continue;
    await cluster.update('persistentvolumeclaims', { ...known, metadata: { ...known.metadata, ownerReferences } });
  }
}

export function statusOf(
  set: V1StatefulSet,
  pods: readonly V1Pod[],
  update: string,
  nowMs: number,
): V1StatefulSetStatus {
  const current = set.status?.currentRevision ?? update;
  const staying = pods.filter((pod) => !isDeleted(pod));
  const ofRevision = (revision: string): number =>
    staying.filter(({ metadata }) => metadata.labels?.[revisionLabel] === revision).length;
  const ready = pods.filter(isReady).length;
  const updated = ofRevision(update);
  const isRollingUpdate = set.spec?.updateStrategy?.type !== 'OnDelete';
  const isUpdated = isRollingUpdate && updated === pods.length && ready === pods.length;
  const inCurrent = isUpdated ? updated : ofRevision(current);
  return {
    observedGeneration: set.metadata.generation ?? 0,
    replicas: pods.length,
    ...(ready > 0 && { readyReplicas: ready }),
    ...(inCurrent > 0 && { currentReplicas: inCurrent }),
    ...(updated > 0 && { updatedReplicas: updated }),
    currentRevision: isUpdated ? update : current,
    updateRevision: update,
    collisionCount: set.status?.collisionCount ?? 0,
    availableReplicas: pods.filter((pod) => isAvailable(pod, set.spec?.minReadySeconds ?? 0, nowMs)).length,
  };
}
