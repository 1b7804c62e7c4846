/**
 * The next state transitions of a pod on a simulated node. Pure: from a pod and the behaviour of its containers to
 * steps, each with the time until it is due.
 */
import type { V1Container, V1ContainerStatus, V1Pod, V1PodStatus } from '@k8sop/builders/k8s/core/v1';
import type { NewEvent } from '../event-recorder.ts';
import { hasEnded } from '../pod-state.ts';
import type { ResolvedBehaviour } from './container-behaviour.ts';
import { containerSteps, ended, hasOutdatedImage, newImageStep, waitingContainer } from './container-steps.ts';
import { isInitialized, isRestarted, isSidecar, summarised } from './pod-conditions.ts';

export interface PodStep {
  /** Stable for the same step of the same pod, so that an update of the pod doesn't restart its delay. */
  readonly id: string;
  readonly afterMs: number;
  /** The resulting status at the given time; `remove`: the pod is deleted. */
  readonly next: ((status: V1PodStatus, now: string) => V1PodStatus) | 'remove';
  readonly events: readonly NewEvent[];
}

type BehaviourOf = (container: V1Container) => ResolvedBehaviour;
type StatusList = 'containerStatuses' | 'initContainerStatuses';

/** The addresses that the node assigns to a pod. */
export interface PodAddresses {
  readonly hostIP: string;
  readonly podIP: string;
}

export function podSteps(pod: V1Pod, behaviourOf: BehaviourOf): PodStep[] {
  const { status, metadata } = pod;
  if (metadata.deletionTimestamp !== undefined) return endingSteps(pod, behaviourOf);
  if (status?.startTime === undefined || hasEnded(status.phase)) return [];
  const { spec } = pod;
  const started = (status.initContainerStatuses ?? []).filter((one) => isInitialized(pod, one)).length;
  const init = spec?.initContainers ?? [];
  const steps = init
    .slice(0, started + 1) // those that have started, and the next one
    .flatMap((container) => stepsOf(pod, container, 'initContainerStatuses', behaviourOf));
  if (spec?.activeDeadlineSeconds !== undefined) steps.push(deadlineStep(pod, spec.activeDeadlineSeconds));
  if (started < init.length) return steps;
  const main = (spec?.containers ?? []).flatMap((container) => {
    return stepsOf(pod, container, 'containerStatuses', behaviourOf);
  });
  return [...steps, ...main];
}

/** The status of a pod that its node has just admitted. */
export function acceptedStatus(pod: V1Pod, { hostIP, podIP }: PodAddresses, now: string): V1PodStatus {
  const { initContainers = [], containers = [] } = pod.spec ?? {};
  const reason = initContainers.length > 0 ? 'PodInitializing' : 'ContainerCreating';
  const status: V1PodStatus = {
    ...pod.status,
    hostIP,
    hostIPs: [{ ip: hostIP }],
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: now,
    ...(initContainers.length > 0 && {
      initContainerStatuses: initContainers.map((container) => waitingContainer(container, reason)),
    }),
    containerStatuses: containers.map((container) => waitingContainer(container, reason)),
  };
  return summarised(pod, status, now);
}

function stepsOf(pod: V1Pod, container: V1Container, list: StatusList, behaviourOf: BehaviourOf): PodStep[] {
  const { name } = container;
  const status =
    pod.status?.[list]?.find((one) => one.name === name) ?? waitingContainer(container, 'ContainerCreating');
  const restarts = (code: number): boolean => isRestarted(pod, name, code);
  const isRunningInit =
    list === 'initContainerStatuses' && !isSidecar(pod, name) && status.state?.running !== undefined;
  const steps =
    hasOutdatedImage(container, status) && !isRunningInit
      ? [newImageStep(container, status)]
      : containerSteps(container, status, behaviourOf(container), restarts);
  return steps.map((step) => ({
    id: `${name}/${step.name}`,
    afterMs: step.afterMs,
    events: step.events ?? [],
    next: (before, now) => summarised(pod, withContainer(before, list, step.next(now)), now),
  }));
}

function withContainer(status: V1PodStatus, list: StatusList, changed: V1ContainerStatus): V1PodStatus {
  const others = status[list] ?? [];
  return { ...status, [list]: others.map((one) => (one.name === changed.name ? changed : one)) };
}

/** The exit code after SIGTERM. */
const stoppedCode = 143;

/** The status after the kubelet has stopped all containers that were running or waiting. */
function stopped(pod: V1Pod, status: V1PodStatus, exitCode: number, now: string): V1PodStatus {
  const { initContainerStatuses, containerStatuses = [] } = status;
  const stop = (one: V1ContainerStatus): V1ContainerStatus =>
    one.state?.terminated === undefined ? ended(one, exitCode, now) : one;
  const init = initContainerStatuses?.map((one) => (isInitialized(pod, one) ? one : stop(one)));
  const containers = {
    ...(init !== undefined && { initContainerStatuses: init }),
    containerStatuses: containerStatuses.map(stop),
  };
  return summarised(pod, { ...status, ...containers }, now);
}

/** A pod that exceeds `activeDeadlineSeconds` fails, whatever its containers do. */
function deadlineStep(pod: V1Pod, seconds: number): PodStep {
  const reason = 'DeadlineExceeded';
  const message = 'Pod was active on the node longer than the specified deadline';
  return {
    id: 'deadline',
    afterMs: seconds * 1000,
    events: [{ reason, message }],
    next: (before, now) => ({ ...stopped(pod, before, stoppedCode, now), phase: 'Failed', reason, message }),
  };
}

/** A deleted pod: its containers stop within the grace period, then it is removed. */
function endingSteps(pod: V1Pod, behaviourOf: BehaviourOf): PodStep[] {
  const { metadata, status, spec } = pod;
  const { deletionGracePeriodSeconds: grace = 0 } = metadata;
  if (grace === 0) return [];
  if (hasEnded(status?.phase)) return [{ id: 'remove', afterMs: 0, next: 'remove', events: [] }];
  const needed = Math.max(0, ...(spec?.containers ?? []).map((container) => behaviourOf(container).stopsAfterMs));
  const code = spec?.restartPolicy === 'Always' ? 0 : stoppedCode;
  return [
    {
      id: 'stop',
      afterMs: Math.min(needed, grace * 1000),
      next: (before, now) => stopped(pod, before, code, now),
      events: (spec?.containers ?? []).map(({ name }) => ({
        reason: 'Killing',
        message: `Stopping container ${name}`,
        fieldPath: `spec.containers{${name}}`,
      })),
    },
  ];
}
