/** Phase and conditions of a pod, from the states of its containers, as a kubelet writes them. */
import type { V1ContainerStatus, V1Pod, V1PodCondition, V1PodStatus } from '@k8sop/builders/k8s/core/v1';
import { shouldRestart } from '../../schema/builtin/pod/pod-facts.ts';
import type { JsonObject } from '../../store/kube-object.ts';

type ConditionUpdate = Omit<V1PodCondition, 'lastProbeTime' | 'lastTransitionTime' | 'observedGeneration'>;

/** The status with the phase and conditions derived from its containers. */
export function summarised(pod: V1Pod, status: V1PodStatus, now: string): V1PodStatus {
  const phase = phaseOf(pod, status);
  const known = status.conditions ?? [];
  const conditions = conditionsOf(pod, status, phase).map((update): V1PodCondition => {
    const before = known.find(({ type }) => type === update.type);
    const since = before?.status === update.status ? (before.lastTransitionTime ?? now) : now;
    const { type, ...rest } = update;
    return { type, ...observed(pod), ...rest, lastTransitionTime: since };
  });
  const others = known.filter(({ type }) => !conditions.some((condition) => condition.type === type));
  return { ...status, ...observed(pod), phase, conditions: [...conditions, ...others] };
}

function observed({ metadata }: V1Pod): { observedGeneration?: number } {
  return metadata.generation === undefined ? {} : { observedGeneration: metadata.generation };
}

/** Whether that init container is a sidecar. */
export function isSidecar({ spec }: V1Pod, name: string): boolean {
  return spec?.initContainers?.find((container) => container.name === name)?.restartPolicy === 'Always';
}

/** An init container that has completed, or a sidecar that has started. */
export function isInitialized(pod: V1Pod, status: V1ContainerStatus): boolean {
  return status.state?.terminated?.exitCode === 0 || (isSidecar(pod, status.name) && status.started === true);
}

/** Whether a container that exits with this code is restarted. */
export function isRestarted(pod: V1Pod, name: string, exitCode: number): boolean {
  const isInit = pod.spec?.initContainers?.some((container) => container.name === name) === true;
  const isDone = exitCode === 0 && isInit && !isSidecar(pod, name);
  if (isDone || pod.metadata.deletionTimestamp !== undefined) return false;
  return shouldRestart((pod.spec ?? {}) as unknown as JsonObject, name, exitCode);
}

function phaseOf(pod: V1Pod, { initContainerStatuses = [], containerStatuses = [] }: V1PodStatus): string {
  const isOver = ({ name, state }: V1ContainerStatus): boolean =>
    state?.terminated !== undefined && !isRestarted(pod, name, state.terminated.exitCode);
  const waiting = initContainerStatuses.filter((one) => !isInitialized(pod, one));
  if (waiting.length > 0) return waiting.some(isOver) ? 'Failed' : 'Pending';
  if (containerStatuses.every(isOver)) {
    return containerStatuses.every(({ state }) => state?.terminated?.exitCode === 0) ? 'Succeeded' : 'Failed';
  }
  const hasStarted = containerStatuses.some(
    ({ state, lastState, restartCount }) => !state?.waiting || restartCount > 0 || lastState?.terminated !== undefined,
  );
  return hasStarted ? 'Running' : 'Pending';
}

function conditionsOf(pod: V1Pod, status: V1PodStatus, phase: string): ConditionUpdate[] {
  const { initContainerStatuses = [], containerStatuses = [] } = status;
  const waiting = initContainerStatuses.filter((one) => !isInitialized(pod, one)).map(({ name }) => name);
  const unready = containerStatuses.filter(({ ready }) => !ready).map(({ name }) => name);
  const hasEnded = phase === 'Succeeded' || phase === 'Failed';
  const because = (reason: string, what: string, names: readonly string[]): Partial<ConditionUpdate> =>
    phase === 'Succeeded'
      ? { reason: 'PodCompleted' }
      : { reason, message: `containers with ${what} status: [${names.join(' ')}]` };
  const containersReady: ConditionUpdate =
    unready.length === 0
      ? { type: 'ContainersReady', status: 'True' }
      : { type: 'ContainersReady', status: 'False', ...because('ContainersNotReady', 'unready', unready) };
  const initialized: ConditionUpdate =
    waiting.length === 0
      ? { type: 'Initialized', status: 'True', ...(phase === 'Succeeded' && { reason: 'PodCompleted' }) }
      : { type: 'Initialized', status: 'False', ...because('ContainersNotInitialized', 'incomplete', waiting) };
  const hasSandbox = status.podIP !== undefined && !hasEnded;
  return [
    { type: 'PodReadyToStartContainers', status: hasSandbox ? 'True' : 'False' },
    initialized,
    readiness(pod, status, containersReady),
    containersReady,
    { type: 'PodScheduled', status: 'True' },
  ];
}

/** A pod is ready when its containers are and its readiness gates are True. */
function readiness(
  { spec }: V1Pod,
  { conditions = [] }: V1PodStatus,
  containersReady: ConditionUpdate,
): ConditionUpdate {
  if (containersReady.status !== 'True') return { ...containersReady, type: 'Ready' };
  const messages = (spec?.readinessGates ?? []).flatMap(({ conditionType: gate }) => {
    const status = conditions.find(({ type }) => type === gate)?.status;
    if (status === undefined) return [`corresponding condition of pod readiness gate "${gate}" does not exist.`];
    return status === 'True' ? [] : [`the status of pod readiness gate "${gate}" is not "True", but ${status}`];
  });
  if (messages.length === 0) return { type: 'Ready', status: 'True' };
  return { type: 'Ready', status: 'False', reason: 'ReadinessGatesNotReady', message: messages.join(', ') };
}
