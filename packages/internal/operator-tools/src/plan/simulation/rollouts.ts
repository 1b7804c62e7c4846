/**
 * Plays the workload controllers for the workloads that the plan changed, so that a reconcile's next step is seen: each rollout
 * succeeds after a few simulated seconds. Only the status is written. No pods are simulated, because they would need the nodes, volumes
 * and quotas of the cluster. Untouched workloads keep the status that they were copied with.
 */
import type { V1DaemonSet, V1Deployment, V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1Job } from '@k8sop/builders/k8s/batch/v1';
import type { V1PersistentVolumeClaim } from '@k8sop/builders/k8s/core/v1';
import { kindOf } from '@k8sop/builders/kinds';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { type Clock, isStatusError, type KubeClient, type KubeObject, type ResourceKind } from '@k8sop/runtime';
import { groupKind, objectId } from '../identity.ts';

const rolloutMs = 5_000;

/** Returns a merge patch of the status, or undefined if the object does not progress. */
type FinalStatus = (object: never, now: string) => object | undefined;

const condition = (type: string, reason: string, now: string): object => ({
  type,
  status: 'True',
  reason,
  lastTransitionTime: now,
});

const finalStatus: Readonly<Record<string, FinalStatus>> = {
  'Deployment.apps': ({ spec }: V1Deployment, now) => {
    const replicas = spec?.replicas ?? 1;
    if (spec?.paused === true) return {};
    return {
      replicas,
      updatedReplicas: replicas,
      readyReplicas: replicas,
      availableReplicas: replicas,
      unavailableReplicas: null,
      conditions: [
        condition('Available', 'MinimumReplicasAvailable', now),
        condition('Progressing', 'NewReplicaSetAvailable', now),
      ],
    };
  },
  'StatefulSet.apps': ({ metadata, spec }: V1StatefulSet) => {
    const { replicas = 1, updateStrategy: { type, rollingUpdate } = {} } = spec ?? {};
    const isFirst = metadata.generation === 1;
    const held = isFirst ? 0 : Math.min(replicas, type === 'OnDelete' ? replicas : (rollingUpdate?.partition ?? 0));
    const updateRevision = `${metadata.name}-${metadata.generation}`;
    return {
      replicas,
      readyReplicas: replicas,
      availableReplicas: replicas,
      updatedReplicas: replicas - held,
      updateRevision,
      ...(held === 0 ? { currentRevision: updateRevision, currentReplicas: replicas } : { currentReplicas: held }),
    };
  },
  'DaemonSet.apps': ({ status }: V1DaemonSet) => {
    const nodes = status?.desiredNumberScheduled || 1;
    return {
      desiredNumberScheduled: nodes,
      currentNumberScheduled: nodes,
      updatedNumberScheduled: nodes,
      numberReady: nodes,
      numberAvailable: nodes,
      numberUnavailable: null,
    };
  },
  'Job.batch': ({ spec, status }: V1Job, now) => {
    const hasEnded = status?.conditions?.some(({ type }) => type === 'Complete' || type === 'Failed');
    if (spec?.suspend === true || hasEnded === true) return undefined;
    const succeeded = spec?.completions ?? 1;
    return {
      startTime: status?.startTime ?? now,
      completionTime: now,
      succeeded,
      active: 0,
      ready: 0,
      ...(spec?.completionMode === 'Indexed' ? { completedIndexes: succeeded === 1 ? '0' : `0-${succeeded - 1}` } : {}),
      conditions: ['SuccessCriteriaMet', 'Complete'].map((type) => condition(type, 'CompletionsReached', now)),
    };
  },
  PersistentVolumeClaim: ({ spec }: V1PersistentVolumeClaim) => ({
    phase: 'Bound',
    accessModes: spec?.accessModes,
    capacity: spec?.resources?.requests,
  }),
  Pod: (_, now) => ({ phase: 'Running', conditions: [condition('Ready', '', now)] }),
};

interface Rollout {
  readonly object: KubeObject;
  readonly dueMs: number;
  /** False if only annotations changed, which raises the generation of a Deployment. */
  readonly hasNewSpec: boolean;
}

export class Rollouts {
  /** Whether a workload has rolled out, so that its pods would have changed. */
  hasChangedPods = false;
  readonly #clock: Clock;
  readonly #pending = new Map<string, Rollout>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  commit(before: KubeObject | undefined, after: KubeObject | undefined): void {
    if (after === undefined || !Object.hasOwn(finalStatus, groupKind(after))) return;
    const pending = this.#pending.get(objectId(after));
    const hasNewSpec = pending?.hasNewSpec === true || !sameJson(Object(before).spec, Object(after).spec);
    const isTerminatingPod = after.kind === 'Pod' && after.metadata.deletionTimestamp !== undefined;
    if (!hasNewSpec && !isTerminatingPod && before?.metadata.generation === after.metadata.generation && !pending)
      return;
    const dueMs = pending?.dueMs ?? this.#clock.nowMs() + rolloutMs;
    this.#pending.set(objectId(after), { object: after, dueMs, hasNewSpec });
  }

  async finishDue(client: KubeClient, signal: AbortSignal): Promise<void> {
    for (const [id, rollout] of this.#pending) {
      if (rollout.dueMs > this.#clock.nowMs()) return; // the map is in the order of due times
      this.#pending.delete(id);
      await this.#finish(rollout, client, signal).catch((error: unknown) => {
        // The object has been deleted or changed again.
        if (!isStatusError(error, 404) && !isStatusError(error, 409)) throw error;
      });
    }
  }

  async #finish({ object, hasNewSpec }: Rollout, client: KubeClient, signal: AbortSignal): Promise<void> {
    const { name = '', namespace = '', generation, resourceVersion, deletionTimestamp } = object.metadata;
    const kind = kindOf(object.apiVersion, object.kind) as ResourceKind;
    if (deletionTimestamp !== undefined) {
      if (object.kind === 'Pod') await client.delete(kind, { namespace, name }, { gracePeriodSeconds: 0, signal });
      return;
    }
    const now = `${new Date(this.#clock.wallMs()).toISOString().slice(0, 19)}Z`;
    const final = hasNewSpec ? finalStatus[groupKind(object)]?.(object as never, now) : {};
    if (final === undefined) return;
    this.hasChangedPods ||= hasNewSpec && Object(object).spec?.template !== undefined;
    const status = object.apiVersion === 'apps/v1' ? { ...final, observedGeneration: generation } : final;
    const options = { subresource: 'status', fieldManager: 'kube-controller-manager', signal };
    await client.mergePatch(kind, { namespace, name }, { metadata: { resourceVersion }, status }, options);
  }
}
