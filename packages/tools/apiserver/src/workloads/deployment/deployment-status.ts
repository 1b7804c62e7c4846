/** The status of a Deployment, computed from its ReplicaSets. */
import type {
  V1Deployment,
  V1DeploymentCondition,
  V1DeploymentStatus,
  V1ReplicaSet,
} from '@k8sop/builders/k8s/apps/v1';
import { timestamp } from '../../store/clock.ts';
import { fencepostsOf, desiredReplicas } from './fenceposts.ts';
import { sum } from './rollout.ts';

type ConditionUpdate = Pick<V1DeploymentCondition, 'type' | 'status' | 'reason' | 'message'>;

/** The value of `progressDeadlineSeconds` that means no deadline. */
const noDeadline = 2 ** 31 - 1;

export function conditionOf(status: V1DeploymentStatus | undefined, type: string): V1DeploymentCondition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}

/** A condition with the same status and reason is left unchanged. */
export function withCondition(status: V1DeploymentStatus, update: ConditionUpdate, nowMs: number): V1DeploymentStatus {
  const known = conditionOf(status, update.type);
  if (known?.status === update.status && known.reason === update.reason) return status;
  const now = timestamp(nowMs);
  const since = known?.status === update.status ? (known.lastTransitionTime ?? now) : now;
  const { type, status: value, ...reason } = update;
  const condition = { type, status: value, lastUpdateTime: now, lastTransitionTime: since, ...reason };
  return { ...status, conditions: [...withoutCondition(status, type), condition] };
}

function withoutCondition({ conditions = [] }: V1DeploymentStatus, type: string): V1DeploymentCondition[] {
  return conditions.filter((condition) => condition.type !== type);
}

export function hasDeadline({ spec }: V1Deployment): boolean {
  return (spec?.progressDeadlineSeconds ?? noDeadline) !== noDeadline;
}

/** Counts and availability. */
export function countedStatus(
  deployment: V1Deployment,
  set: V1ReplicaSet | undefined,
  old: readonly V1ReplicaSet[],
  nowMs: number,
): V1DeploymentStatus {
  const all = set === undefined ? old : [...old, set];
  const available = sum(all, ({ status }) => status?.availableReplicas);
  const counts = {
    replicas: sum(all, ({ status }) => status?.replicas),
    updatedReplicas: set?.status?.replicas ?? 0,
    readyReplicas: sum(all, ({ status }) => status?.readyReplicas),
    availableReplicas: available,
    unavailableReplicas: Math.max(sum(all, ({ spec }) => spec?.replicas) - available, 0),
  };
  const { collisionCount, conditions = [] } = deployment.status ?? {};
  const status: V1DeploymentStatus = {
    observedGeneration: deployment.metadata.generation ?? 0,
    ...Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    terminatingReplicas: sum(all, ({ status }) => status?.terminatingReplicas),
    ...(collisionCount !== undefined && { collisionCount }),
    conditions,
  };
  const isAvailable = available >= desiredReplicas(deployment) - fencepostsOf(deployment).unavailable;
  const update: ConditionUpdate = isAvailable
    ? {
        type: 'Available',
        status: 'True',
        reason: 'MinimumReplicasAvailable',
        message: 'Deployment has minimum availability.',
      }
    : {
        type: 'Available',
        status: 'False',
        reason: 'MinimumReplicasUnavailable',
        message: 'Deployment does not have minimum availability.',
      };
  return withCondition(status, update, nowMs);
}

export function isComplete(deployment: V1Deployment, status: V1DeploymentStatus): boolean {
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0, observedGeneration = 0 } = status;
  const wanted = desiredReplicas(deployment);
  const isObserved = observedGeneration >= (deployment.metadata.generation ?? 0);
  return isObserved && updatedReplicas === wanted && replicas === wanted && availableReplicas === wanted;
}

/** Counts, availability, and the progress of the rollout. */
export function rolloutStatus(
  deployment: V1Deployment,
  set: V1ReplicaSet | undefined,
  old: readonly V1ReplicaSet[],
  nowMs: number,
): V1DeploymentStatus {
  const counted = countedStatus(deployment, set, old, nowMs);
  const progressed = hasDeadline(deployment)
    ? withProgress(deployment, counted, set, nowMs)
    : { ...counted, conditions: withoutCondition(counted, 'Progressing') };
  const failure = [set, ...old]
    .flatMap((one) => one?.status?.conditions ?? [])
    .find(({ type }) => type === 'ReplicaFailure');
  if (failure === undefined) return { ...progressed, conditions: withoutCondition(progressed, 'ReplicaFailure') };
  const { type, status, reason = '', message = '' } = failure;
  return withCondition(progressed, { type, status, reason, message }, nowMs);
}

function withProgress(
  deployment: V1Deployment,
  status: V1DeploymentStatus,
  set: V1ReplicaSet | undefined,
  nowMs: number,
): V1DeploymentStatus {
  const current = conditionOf(deployment.status, 'Progressing');
  const wasComplete = current?.reason === 'NewReplicaSetAvailable';
  if (wasComplete && (status.replicas ?? 0) === (status.updatedReplicas ?? 0)) return status;
  const subject = set === undefined ? `Deployment "${deployment.metadata.name}"` : `ReplicaSet "${set.metadata.name}"`;
  const update = (value: 'True' | 'False', reason: string, what: string): ConditionUpdate => {
    return { type: 'Progressing', status: value, reason, message: `${subject} ${what}` };
  };
  if (isComplete(deployment, status)) {
    return withCondition(status, update('True', 'NewReplicaSetAvailable', 'has successfully progressed.'), nowMs);
  }
  if (isProgressing(deployment.status ?? {}, status)) {
    // any progress resets the deadline
    const renewed = { ...status, conditions: withoutCondition(status, 'Progressing') };
    const since = current?.status === 'True' ? current.lastTransitionTime : undefined;
    return since === undefined
      ? withCondition(renewed, update('True', 'ReplicaSetUpdated', 'is progressing.'), nowMs)
      : withTransition(withCondition(renewed, update('True', 'ReplicaSetUpdated', 'is progressing.'), nowMs), since);
  }
  const left = deadlineInMs(deployment, nowMs);
  if (left === undefined || left > 0) return status;
  return withCondition(status, update('False', 'ProgressDeadlineExceeded', 'has timed out progressing.'), nowMs);
}

function withTransition(status: V1DeploymentStatus, lastTransitionTime: string): V1DeploymentStatus {
  const conditions = (status.conditions ?? []).map((condition) =>
    condition.type === 'Progressing' ? { ...condition, lastTransitionTime } : condition,
  );
  return { ...status, conditions };
}

function isProgressing(before: V1DeploymentStatus, now: V1DeploymentStatus): boolean {
  const old = ({ replicas = 0, updatedReplicas = 0 }: V1DeploymentStatus): number => replicas - updatedReplicas;
  return (
    (now.updatedReplicas ?? 0) > (before.updatedReplicas ?? 0) ||
    old(now) < old(before) ||
    (now.readyReplicas ?? 0) > (before.readyReplicas ?? 0) ||
    (now.availableReplicas ?? 0) > (before.availableReplicas ?? 0)
  );
}

/** The time left until the progress deadline; `undefined` if none applies. */
export function deadlineInMs({ spec, status }: V1Deployment, nowMs: number): number | undefined {
  const progress = conditionOf(status, 'Progressing');
  const seconds = spec?.progressDeadlineSeconds ?? noDeadline;
  if (progress === undefined || seconds === noDeadline || spec?.paused === true) return undefined;
  if (progress.reason === 'NewReplicaSetAvailable' || progress.reason === 'ProgressDeadlineExceeded') return undefined;
  return Date.parse(progress.lastUpdateTime ?? '') + seconds * 1000 - nowMs;
}
