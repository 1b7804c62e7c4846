/**
 * A user deletes the Backup `nightly` and creates it again, and the garbage collector has not removed the first Backup's finished Job yet.
 * If the new Backup reclaimed that Job, it would report the old result without running anything. So its apply waits until the Job is gone.
 * The same holds for a finished pod.
 *
 * The rule is narrow. A reconcile that waits does not reclaim its later children, and after a restore the garbage collector would delete
 * those. So a restored Job is reclaimed, and does not run again, as long as another restored child has yet to be reclaimed. An operator
 * whose children may be in no cache cannot know that, and always reclaims it.
 */
import type { V1Job } from '@k8sop/builders/k8s/batch/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import type { Clock } from '../../clock.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyTextOf } from '../../object/object-key.ts';
import { findControllerRef, isKept } from '../../object/owner-ref.ts';
import { derivedManager, type FieldSet } from '../../write/field-set.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import { RequeueError } from '../contract/author-errors.ts';
import type { Parent } from '../children/parent.ts';
import type { Actor } from '../ownership/object-access.ts';

export interface LeftoverJobPorts {
  readonly clock: Clock;
  readonly recorder: EventRecorder;
}

/** The garbage collector needs up to 30 s to discover a new CRD. */
const maxQuietWaitMs = 60_000;
/** The API server sets the time in `managedFields` before admission, and `creationTimestamp` after it. It ends a write after 34 s. */
const admissionMs = 35_000;

export function isLeftoverJob(present: KubeObject, { owner, goneOwners, keeps }: Omit<Actor, 'spec'>): boolean {
  const controller = findControllerRef(present);
  if (controller === undefined || goneOwners?.has(controller.uid) !== true) return false;
  // Only an apply saves a kept child from the garbage collector.
  if (keeps === true || isKept(present)) return false;
  const finishedMs = finishedAtMs(present);
  if (finishedMs === undefined) return false;
  const isRestoredWithStatus = finishedMs < createdAtMs(present);
  // Timestamps have whole seconds, and a script recreates an owner within one.
  return !isRestoredWithStatus && finishedMs <= createdAtMs(owner);
}

/**
 * Whether the controller has written `job` in this cluster. A restored object has no `managedFields`, or has entries older than itself. A
 * Job that is restored with its `managedFields` within `admissionMs` of its first creation therefore does not count as restored.
 */
export function wasWrittenInThisCluster(job: KubeObject, fieldManager: string): boolean {
  const earliestMs = createdAtMs(job) - admissionMs;
  const entries = job.metadata.managedFields ?? [];
  return entries.some(({ manager, time = '' }) => manager === fieldManager && Date.parse(time) >= earliestMs);
}

/** Whether `job` is terminating, with a finalizer that this controller has set. A handler that waited for it could never remove that. */
export function awaitsOwnFinalizer({ metadata }: KubeObject, fieldManager: string): boolean {
  if (metadata.deletionTimestamp === undefined) return false;
  const managers: readonly unknown[] = [fieldManager, derivedManager(fieldManager, 'patch')];
  const own = metadata.managedFields?.filter(({ manager }) => managers.includes(manager)) ?? [];
  return own.some(({ fieldsV1 }) => (fieldsV1 as FieldSet | undefined)?.['f:metadata']?.['f:finalizers'] !== undefined);
}

/** @throws RequeueError always, after an event if the wait has lasted. */
export function waitForCollection(ports: LeftoverJobPorts, job: KubeObject, { owner, write }: Parent): never {
  const problem = `${job.kind} ${keyTextOf(job)} finished for a deleted ${owner.kind}, and is created again once the garbage collector has removed it`;
  if (ports.clock.wallMs() - createdAtMs(owner) <= maxQuietWaitMs) throw new RequeueError(problem, { after: '1s' });
  const message = `${problem}; ${remedyFor(job)}`;
  void ports.recorder.record(owner, { type: 'Warning', reason: 'WaitingForGarbageCollection', message }, write);
  throw new RequeueError(message, { after: '10s' });
}

function remedyFor({ kind, metadata: { deletionTimestamp, finalizers = [] } }: KubeObject): string {
  if (deletionTimestamp === undefined || finalizers.length === 0)
    return `check kube-controller-manager, or delete the ${kind} yourself`;
  return `it is terminating, so check the controllers of its finalizers: ${finalizers.join(', ')}`;
}

/** Undefined unless `object` runs to completion and has finished. Without any time in its status, its creation counts. */
function finishedAtMs(object: KubeObject): number | undefined {
  const times = finishTimes(object)?.filter((time) => typeof time === 'string');
  if (times === undefined) return undefined;
  return times.length === 0 ? createdAtMs(object) : Math.max(...times.map(Date.parse));
}

type Times = readonly (string | undefined)[];

function finishTimes(object: KubeObject): Times | undefined {
  if (object.apiVersion === 'batch/v1' && object.kind === 'Job') return finishTimesOfJob(object as V1Job);
  if (object.apiVersion === 'v1' && object.kind === 'Pod') return finishTimesOfPod(object as V1Pod);
  return undefined;
}

function finishTimesOfJob({ status }: V1Job): Times | undefined {
  const result = status?.conditions?.find((one) => ['Complete', 'Failed'].includes(one.type) && one.status === 'True');
  return result && [status?.completionTime ?? result.lastTransitionTime];
}

function finishTimesOfPod({ spec, status }: V1Pod): Times | undefined {
  if ((spec?.restartPolicy ?? 'Always') === 'Always') return undefined;
  if (status?.phase !== 'Succeeded' && status?.phase !== 'Failed') return undefined;
  const { initContainerStatuses = [], containerStatuses = [] } = status;
  return [...initContainerStatuses, ...containerStatuses].map(({ state }) => state?.terminated?.finishedAt);
}

function createdAtMs({ metadata }: KubeObject): number {
  return Date.parse(metadata.creationTimestamp ?? '');
}
