/**
 * Deployments: rolls out from one ReplicaSet to the next. Each reconcile takes one step, and its writes trigger the
 * next reconcile.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/deployment/
 */
import type { V1Deployment, V1DeploymentStatus, V1ReplicaSet } from '@k8sop/builders/k8s/apps/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { StatusError } from '../../rest/reply/status-error.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { claim, controllerOf, controllerOrAdopters } from '../owners.ts';
import { hasEnded } from '../pod-state.ts';
import {
  conditionOf,
  countedStatus,
  deadlineInMs,
  hasDeadline,
  isComplete,
  rolloutStatus,
  withCondition,
} from './deployment-status.ts';
import { isRollingUpdate, desiredReplicas } from './fenceposts.ts';
import {
  desiredBefore,
  findNewSet,
  newSet,
  outdatedSets,
  revisionAnnotation,
  revisionOf,
  withReplicaAnnotations,
  withRevision,
} from './revisions.ts';
import { scaleUpTarget, replicasOf, rescaled, type Scaling, scaleDownOldSets } from './rollout.ts';

/** The ReplicaSets of a Deployment: the one with its template, if there is one, and the others. */
interface Sets {
  readonly current: V1ReplicaSet | undefined;
  readonly old: readonly V1ReplicaSet[];
}

export const deployments: Controller<'deployments.apps'> = {
  name: 'deployment-controller',
  kind: 'deployments.apps',
  watches: { 'replicasets.apps': controllerOrAdopters('deployments.apps', 'Deployment') },
  async reconcile(deployment, cluster) {
    const owned = await claim(cluster, deployment, deployment.spec?.selector, 'replicasets.apps');
    const current = findNewSet(deployment, owned);
    const sets = { current, old: owned.filter((set) => set !== current) };
    if (deployment.metadata.deletionTimestamp !== undefined) {
      await writeStatus(deployment, countedStatus(deployment, sets.current, sets.old, cluster.nowMs()), cluster);
      return undefined;
    }
    if (await syncPausedCondition(deployment, cluster)) return undefined;
    if (current !== undefined && (await syncRevision(deployment, current, sets.old, cluster))) return undefined;
    await takeStep(deployment, sets, cluster);
    const leftMs = deadlineInMs(deployment, cluster.nowMs());
    return leftMs === undefined || leftMs < 0 ? undefined : leftMs + 1;
  },
};

async function takeStep(deployment: V1Deployment, sets: Sets, cluster: Cluster): Promise<void> {
  const { current, old } = sets;
  const isPaused = deployment.spec?.paused === true;
  if (isPaused || isRescaled(deployment, sets)) {
    await scaleAll(deployment, rescaled(deployment, current, old), cluster);
    if (isPaused) await cleanUpOldSets(deployment, old, cluster);
    await writeStatus(deployment, countedStatus(deployment, current, old, cluster.nowMs()), cluster);
    return;
  }
  if (isRollingUpdate(deployment)) await roll(deployment, sets, cluster);
  else await recreate(deployment, sets, cluster);
}

/** Scales up the new ReplicaSet, then scales down the old ones. */
async function roll(deployment: V1Deployment, { current, old }: Sets, cluster: Cluster): Promise<void> {
  if (current === undefined) return await createSet(deployment, old, cluster);
  const replicas = scaleUpTarget(deployment, replicasOf(current), old);
  const scalings =
    replicas === replicasOf(current) ? scaleDownOldSets(deployment, current, old) : [{ set: current, replicas }];
  await scaleAll(deployment, scalings, cluster);
  await finishStep(deployment, { current, old }, scalings.length === 0, cluster);
}

/** Terminates all old pods before creating new ones. */
async function recreate(deployment: V1Deployment, { current, old }: Sets, cluster: Cluster): Promise<void> {
  const running = old.filter((set) => replicasOf(set) > 0);
  await scaleAll(
    deployment,
    running.map((set) => ({ set, replicas: 0 })),
    cluster,
  );
  const isClear = running.length === 0 && !hasPods(deployment, old, cluster);
  if (isClear && current === undefined) return await createSet(deployment, old, cluster);
  const wanted = desiredReplicas(deployment);
  const grows = isClear && current !== undefined && replicasOf(current) !== wanted;
  if (grows) await scaleAll(deployment, [{ set: current, replicas: wanted }], cluster);
  await finishStep(deployment, { current, old }, isClear && !grows, cluster);
}

function hasPods({ metadata }: V1Deployment, old: readonly V1ReplicaSet[], cluster: Cluster): boolean {
  const owners = new Set(old.map((set) => set.metadata.uid));
  return cluster
    .list('pods', metadata.namespace)
    .some((pod) => !hasEnded(pod.status?.phase) && owners.has(controllerOf(pod.metadata)?.uid));
}

async function finishStep(
  deployment: V1Deployment,
  { current, old }: Sets,
  isSettled: boolean,
  cluster: Cluster,
): Promise<void> {
  if (isSettled && isComplete(deployment, deployment.status ?? {})) await cleanUpOldSets(deployment, old, cluster);
  await writeStatus(deployment, rolloutStatus(deployment, current, old, cluster.nowMs()), cluster);
}

/** Whether the number of replicas has changed since the sets were last scaled. */
function isRescaled(deployment: V1Deployment, { current, old }: Sets): boolean {
  return [...(current === undefined ? [] : [current]), ...old]
    .filter((set) => replicasOf(set) > 0)
    .some((set) => (desiredBefore(set) ?? desiredReplicas(deployment)) !== desiredReplicas(deployment));
}

/** Sets the Progressing condition once when a Deployment is paused or resumed. Returns whether it wrote. */
async function syncPausedCondition(deployment: V1Deployment, cluster: Cluster): Promise<boolean> {
  const reason = conditionOf(deployment.status, 'Progressing')?.reason;
  const isPaused = deployment.spec?.paused === true;
  if (!hasDeadline(deployment) || reason === 'ProgressDeadlineExceeded') return false;
  if (isPaused === (reason === 'DeploymentPaused')) return false;
  const update = isPaused
    ? { reason: 'DeploymentPaused', message: 'Deployment is paused' }
    : { reason: 'DeploymentResumed', message: 'Deployment is resumed' };
  const status = withCondition(
    deployment.status ?? {},
    { type: 'Progressing', status: 'Unknown', ...update },
    cluster.nowMs(),
  );
  return await writeStatus(deployment, status, cluster);
}

/** Makes the current set the newest revision, and records it on the Deployment. Returns whether it wrote. */
async function syncRevision(
  deployment: V1Deployment,
  current: V1ReplicaSet,
  old: readonly V1ReplicaSet[],
  cluster: Cluster,
): Promise<boolean> {
  const { minReadySeconds } = deployment.spec ?? {};
  const revised = withRevision(current, deployment, Math.max(0, ...old.map(revisionOf)) + 1);
  const isSlower = (minReadySeconds ?? 0) !== (current.spec?.minReadySeconds ?? 0);
  if (isSlower || !sameJson(revised.metadata.annotations, current.metadata.annotations)) {
    const { minReadySeconds: _, ...spec } = revised.spec ?? { selector: {} };
    const next = { ...revised, spec: { ...spec, ...(minReadySeconds !== undefined && { minReadySeconds }) } };
    await cluster.update('replicasets.apps', next);
    return true;
  }
  const isNew = hasDeadline(deployment) && conditionOf(deployment.status, 'Progressing') === undefined;
  const message = `Found new replica set "${current.metadata.name}"`;
  const update = { type: 'Progressing', status: 'True', reason: 'FoundNewReplicaSet', message } as const;
  const status = isNew ? withCondition(deployment.status ?? {}, update, cluster.nowMs()) : (deployment.status ?? {});
  return await writeStatus(deployment, status, cluster, revisionOf(current));
}

async function createSet(deployment: V1Deployment, old: readonly V1ReplicaSet[], cluster: Cluster): Promise<void> {
  const { status = {} } = deployment;
  const revision = Math.max(0, ...old.map(revisionOf)) + 1;
  const planned = newSet(deployment, revision, status.collisionCount ?? 0);
  const replicas = scaleUpTarget(deployment, 0, old);
  const set = { ...planned, spec: { ...planned.spec, selector: planned.spec?.selector ?? {}, replicas } };
  const name = set.metadata.name ?? '';
  const nowMs = cluster.nowMs();
  try {
    await cluster.create('replicasets.apps', set);
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    if (error.reason === 'AlreadyExists') {
      const next = { ...status, collisionCount: (status.collisionCount ?? 0) + 1 };
      await writeStatus(deployment, next, cluster);
      return;
    }
    const message = `Failed to create new replica set "${name}": ${error.message}`;
    const update = { type: 'Progressing', status: 'False', reason: 'ReplicaSetCreateError', message } as const;
    await writeStatus(deployment, withCondition(status, update, nowMs), cluster);
    await cluster.event(deployment, { type: 'Warning', reason: 'FailedCreate', message });
    throw error;
  }
  if (replicas > 0) await cluster.event(deployment, scalingEvent(name, 0, replicas));
  const message = `Created new replica set "${name}"`;
  const update = { type: 'Progressing', status: 'True', reason: 'NewReplicaSetCreated', message } as const;
  const next = hasDeadline(deployment) ? withCondition(status, update, nowMs) : status;
  await writeStatus(deployment, next, cluster, revision);
}

async function scaleAll(deployment: V1Deployment, scalings: readonly Scaling[], cluster: Cluster): Promise<void> {
  for (const { set, replicas } of scalings) {
    const before = replicasOf(set);
    const next = withReplicaAnnotations(set, deployment);
    if (before === replicas && sameJson(next.metadata.annotations, set.metadata.annotations)) continue;
    const spec = { ...next.spec, selector: next.spec?.selector ?? {}, replicas };
    await cluster.update('replicasets.apps', { ...next, spec });
    if (before !== replicas) await cluster.event(deployment, scalingEvent(set.metadata.name ?? '', before, replicas));
  }
}

function scalingEvent(name: string, from: number, to: number): { reason: string; message: string } {
  const direction = to > from ? 'up' : 'down';
  return { reason: 'ScalingReplicaSet', message: `Scaled ${direction} replica set ${name} from ${from} to ${to}` };
}

/** Deletes the ReplicaSets beyond `revisionHistoryLimit`. */
async function cleanUpOldSets({ spec }: V1Deployment, old: readonly V1ReplicaSet[], cluster: Cluster): Promise<void> {
  for (const set of outdatedSets(old, spec?.revisionHistoryLimit ?? 10)) await cluster.delete('replicasets.apps', set);
}

/** Writes status and revision if they changed. Returns whether they did. */
async function writeStatus(
  deployment: V1Deployment,
  status: V1DeploymentStatus,
  cluster: Cluster,
  revision: number = revisionOf(deployment),
): Promise<boolean> {
  const { metadata } = deployment;
  if (sameJson(status, deployment.status ?? {}) && revision === revisionOf(deployment)) return false;
  const annotations = { ...metadata.annotations, [revisionAnnotation]: String(revision) };
  const revised = revision > 0 ? { ...metadata, annotations } : metadata; // an empty map would be tracked in managedFields too
  await cluster.updateStatus('deployments.apps', { ...deployment, metadata: revised, status });
  return true;
}
