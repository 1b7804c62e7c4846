/** The next state transitions of one container, and when they are due. */
import type { V1Container, V1ContainerState, V1ContainerStatus } from '@k8sop/builders/k8s/core/v1';
import type { NewEvent } from '../event-recorder.ts';
import type { ResolvedBehaviour } from './container-behaviour.ts';

export interface ContainerStep {
  readonly name: string;
  readonly afterMs: number;
  /** The resulting status at the given time. */
  readonly next: (now: string) => V1ContainerStatus;
  readonly events?: readonly NewEvent[];
}

const imageIdSuffix = '@simulated';
const firstBackOffMs = 10_000;
const longestBackOffMs = 300_000;

/** A container in the Waiting state. */
export function waitingContainer({ name, image = '' }: V1Container, reason: string): V1ContainerStatus {
  const state = { waiting: { reason } };
  return { name, state, lastState: {}, ready: false, restartCount: 0, image, imageID: '', started: false };
}

/** @param restarts Whether a container that exits with this code is restarted. */
export function containerSteps(
  container: V1Container,
  status: V1ContainerStatus,
  behaviour: ResolvedBehaviour,
  restarts: (exitCode: number) => boolean,
): ContainerStep[] {
  const { running, terminated, waiting } = status.state ?? {};
  if (running !== undefined) return runningSteps(container, status, behaviour);
  if (terminated !== undefined) return restarts(terminated.exitCode) ? [restartStep(container, status, behaviour)] : [];
  if (waiting?.reason === 'CrashLoopBackOff') {
    const afterMs = Math.min(firstBackOffMs * 2 ** (status.restartCount - 1), longestBackOffMs);
    return [startStep(container, status, behaviour, afterMs, status.restartCount + 1)];
  }
  if (behaviour.pullFails) return pullSteps(container, status, behaviour);
  const restartCount = status.lastState?.terminated === undefined ? status.restartCount : status.restartCount + 1;
  return [startStep(container, status, behaviour, behaviour.startsAfterMs, restartCount)];
}

/** Whether the container runs, or waits for, another image than that of its spec. */
export function hasOutdatedImage({ image = '' }: V1Container, status: V1ContainerStatus): boolean {
  if (status.state?.waiting !== undefined) return status.image !== image;
  // A status that a test has written may spell the same image differently.
  const isSimulated = status.state?.running !== undefined && status.imageID?.endsWith(imageIdSuffix);
  return isSimulated && status.imageID !== image + imageIdSuffix;
}

/** A kubelet stops the container before it pulls the new image, whatever the restart policy. A back-off does not carry over. */
export function newImageStep({ name, image = '' }: V1Container, status: V1ContainerStatus): ContainerStep {
  const waiting = {
    ...status,
    image,
    state: { waiting: { reason: 'ContainerCreating' } },
    ready: false,
    started: false,
  };
  if (status.state?.running === undefined) return { name: 'new-image', afterMs: 0, next: () => waiting };
  const message = `Container ${name} definition changed, will be restarted`;
  return {
    name: 'new-image',
    afterMs: 0,
    next: (now) => ({ ...waiting, lastState: ended(status, 0, now).state ?? {} }),
    events: [{ reason: 'Killing', message, fieldPath: `spec.containers{${name}}` }],
  };
}

function pullSteps(
  { name, image = '' }: V1Container,
  status: V1ContainerStatus,
  { startsAfterMs }: ResolvedBehaviour,
): ContainerStep[] {
  const fieldPath = `spec.containers{${name}}`;
  const detail = `failed to pull and unpack image "${image}": not found`;
  const state = (reason: string, message: string) => (): V1ContainerStatus => {
    return { ...status, state: { waiting: { reason, message } } };
  };
  if (status.state?.waiting?.reason === 'ImagePullBackOff') return [];
  if (status.state?.waiting?.reason === 'ErrImagePull') {
    const message = `Back-off pulling image "${image}"`;
    const next = state('ImagePullBackOff', `${message}: ErrImagePull: ${detail}`);
    return [{ name: 'back-off', afterMs: 0, next, events: [{ reason: 'BackOff', message, fieldPath }] }];
  }
  const events: NewEvent[] = [
    { reason: 'Pulling', message: `Pulling image "${image}"`, fieldPath },
    { type: 'Warning', reason: 'Failed', message: `Failed to pull image "${image}": ${detail}`, fieldPath },
    { type: 'Warning', reason: 'Failed', message: 'Error: ErrImagePull', fieldPath },
  ];
  return [{ name: 'pull', afterMs: startsAfterMs, next: state('ErrImagePull', detail), events }];
}

function startStep(
  { name, image = '' }: V1Container,
  status: V1ContainerStatus,
  { readyAfterMs }: ResolvedBehaviour,
  afterMs: number,
  restartCount: number,
): ContainerStep {
  const fieldPath = `spec.containers{${name}}`;
  return {
    name: `start-${restartCount}`,
    afterMs,
    next: (startedAt) => ({
      ...status,
      state: { running: { startedAt } },
      ready: readyAfterMs === 0,
      restartCount,
      image,
      imageID: image + imageIdSuffix,
      containerID: `simulated://${name}-${restartCount}`,
      started: true,
    }),
    events: [
      { reason: 'Pulled', message: `Container image "${image}" already present on machine`, fieldPath },
      { reason: 'Created', message: `Created container: ${name}`, fieldPath },
      { reason: 'Started', message: `Started container ${name}`, fieldPath },
    ],
  };
}

function runningSteps(
  { name }: V1Container,
  status: V1ContainerStatus,
  { readyAfterMs, runsForMs, exitCode }: ResolvedBehaviour,
): ContainerStep[] {
  const steps: ContainerStep[] = [];
  if (readyAfterMs === undefined) {
    if (status.ready) steps.push({ name: 'unready', afterMs: 0, next: () => ({ ...status, ready: false }) });
  } else if (!status.ready) {
    steps.push({ name: 'ready', afterMs: readyAfterMs, next: () => ({ ...status, ready: true }) });
  }
  if (runsForMs !== undefined) {
    const next = (now: string): V1ContainerStatus => ended(status, exitCode, now);
    steps.push({ name: `end-${name}`, afterMs: runsForMs, next });
  }
  return steps;
}

/** The status of a terminated container. */
export function ended(status: V1ContainerStatus, exitCode: number, finishedAt: string): V1ContainerStatus {
  const { containerID } = status;
  const terminated = {
    exitCode,
    reason: exitCode === 0 ? 'Completed' : 'Error',
    startedAt: status.state?.running?.startedAt ?? finishedAt,
    finishedAt,
    ...(containerID !== undefined && { containerID }),
  };
  return { ...status, state: { terminated }, ready: false, started: false };
}

/** The first restart is immediate, later ones back off exponentially. */
function restartStep(container: V1Container, status: V1ContainerStatus, behaviour: ResolvedBehaviour): ContainerStep {
  const lastState: V1ContainerState = status.state ?? {};
  if (status.restartCount === 0) return startStep(container, { ...status, lastState }, behaviour, 0, 1);
  const message = `back-off restarting failed container ${container.name}`;
  const next = (): V1ContainerStatus => ({
    ...status,
    lastState,
    state: { waiting: { reason: 'CrashLoopBackOff', message } },
  });
  const fieldPath = `spec.containers{${container.name}}`;
  const event = {
    type: 'Warning',
    reason: 'BackOff',
    message: `Back-off restarting failed container ${container.name}`,
  };
  return { name: 'crash-loop', afterMs: 0, next, events: [{ ...event, type: 'Warning', fieldPath }] };
}
