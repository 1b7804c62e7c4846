/**
 * Which ordinals the StatefulSet wants. A narrower range counts only after it was read twice, ten seconds apart: scaling down or
 * raising `ordinals.start` removes members, and a mistake that is corrected in time should not. `membership-plan.ts` has the one exception.
 */
import { type Clock, isStatusError, type KubeClient, type KubeObject, type ResourceKind, sleep } from '@k8sop/runtime';
import type { OrdinalRange, WantedReplicas } from './membership-plan.ts';
import { denialGraceMs } from '../../lasting-denial.ts';
import { isServerUnavailable, withinLimit } from '../../within-limit.ts';

const intervalMs = 5_000;
/** While pods have yet to be created, a pod without a leader reports ready. That must end within `startHoldMs`. */
const creatingIntervalMs = 1_000;
const limitMs = 4_000;
const confirmAfterMs = 10_000;

interface StatefulSet extends KubeObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly ordinals?: { readonly start?: number };
    readonly podManagementPolicy?: string;
    readonly minReadySeconds?: number;
  };
  readonly status?: { readonly replicas?: number; readonly observedGeneration?: number };
}

const statefulSets = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  plural: 'statefulsets',
  namespaced: true,
} as ResourceKind<StatefulSet>;

/** A StatefulSet as it is now. */
export interface StatefulSetState {
  readonly uid: string;
  /** Its `creationTimestamp`. */
  readonly createdAt: string;
  /** Ordinal of its first pod. */
  readonly start: number;
  readonly replicas: number;
  /** No other pods exist: those that were scaled away have terminated. */
  readonly trimmed: boolean;
  /** Its status counts more pods than it wants. */
  readonly hasSurplus: boolean;
  /** Its spec has not changed since it was created. */
  readonly isNew: boolean;
  /** Some pods do not exist, and are created only once those before them are ready. */
  readonly waits: boolean;
  /** How long a pod must be ready before the set deletes another one. Infinity while no controller has observed the set. */
  readonly minReadyMs: number;
}

/** Whether the set wants the pod of this ordinal. */
export function wants({ start, replicas }: StatefulSetState, ordinal: number): boolean {
  return ordinal >= start && ordinal < start + replicas;
}

/** `none`: there is no such StatefulSet. `denied`: RBAC forbids reading it. */
export type ReplicaReading = StatefulSetState | 'none' | 'denied';

/** @throws when the API server does not respond, or responds with an error other than 403. */
export async function readReplicas(
  client: Pick<KubeClient, 'get'>,
  { namespace, set }: { readonly namespace: string; readonly set: string },
  signal: AbortSignal,
): Promise<ReplicaReading> {
  try {
    const object = await client.get(statefulSets, { namespace, name: set }, { signal });
    const { creationTimestamp, uid = '', generation = 0 } = object?.metadata ?? {};
    if (creationTimestamp === undefined) return 'none';
    const { replicas = 1, ordinals, podManagementPolicy = 'OrderedReady', minReadySeconds = 0 } = object?.spec ?? {};
    const { replicas: pods = Number.POSITIVE_INFINITY, observedGeneration = -1 } = object?.status ?? {};
    const isObserved = observedGeneration >= generation;
    return {
      uid,
      createdAt: creationTimestamp,
      start: ordinals?.start ?? 0,
      replicas,
      trimmed: isObserved && pods <= replicas,
      hasSurplus: Number.isFinite(pods) && pods > replicas,
      isNew: generation === 1,
      waits: isObserved && pods < replicas && podManagementPolicy === 'OrderedReady',
      minReadyMs: observedGeneration < 0 ? Number.POSITIVE_INFINITY : minReadySeconds * 1_000,
    };
  } catch (error) {
    if (isStatusError(error) && error.code === 403) return 'denied';
    throw error;
  }
}

/**
 * The ordinals that the set wants now; none if it does not exist. Undefined: the API server rejects the read, as during an uninstall.
 * @throws while the API server is unreachable or overloaded.
 */
export async function readWantedOrdinals(
  client: Pick<KubeClient, 'get'>,
  target: { readonly namespace: string; readonly set: string },
  signal: AbortSignal,
): Promise<OrdinalRange | undefined> {
  const reading = await readReplicas(client, target, signal).catch((error: unknown) => {
    if (isServerUnavailable(error)) throw error;
    return 'denied' as const;
  });
  if (reading === 'denied') return undefined;
  return reading === 'none' ? { start: 0, end: 0 } : { start: reading.start, end: reading.start + reading.replicas };
}

/**
 * Turns readings into wanted replicas. Pure. Members are admitted immediately, and removed only after a second reading. Scaling to
 * zero removes no member, however slowly the pods stop: the cluster comes back from all of their disks.
 */
export class ReplicaTracker {
  #end = new ConfirmedLimit();
  /** Negated: raising the start narrows the range, as lowering the end does. */
  #start = new ConfirmedLimit();

  read(admitted: OrdinalRange, nowMs: number): WantedReplicas {
    if (admitted.end === admitted.start) {
      this.#end = new ConfirmedLimit();
      this.#start = new ConfirmedLimit();
      return { admitted, kept: undefined };
    }
    const kept = { start: -this.#start.read(-admitted.start, nowMs), end: this.#end.read(admitted.end, nowMs) };
    return { admitted, kept: Number.isFinite(kept.end) ? kept : undefined };
  }
}

/**
 * An upper limit that rises immediately, and falls only when readings have been lower for ten seconds. It starts at infinity,
 * because a new process knows no earlier reading.
 */
class ConfirmedLimit {
  #limit = Number.POSITIVE_INFINITY;
  #lower: { value: number; sinceMs: number } | undefined;

  read(value: number, nowMs: number): number {
    if (value >= this.#limit) {
      this.#limit = value;
      this.#lower = undefined;
    } else if (this.#lower === undefined || value > this.#lower.value) {
      this.#lower = { value, sinceMs: nowMs };
    } else if (nowMs - this.#lower.sinceMs >= confirmAfterMs) {
      this.#limit = this.#lower.value; // the highest that was read since
      this.#lower = value < this.#limit ? { value, sinceMs: nowMs } : undefined;
    }
    return this.#limit;
  }
}

export interface ReplicaWatch {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly found: (replicas: WantedReplicas) => void;
  /** Called with each reading, or with the error that prevented it. */
  readonly read: (reading: ReplicaReading | Error) => void;
  /** Called when reads have been forbidden for 10 s: a restarting API server forbids all of them for a moment. */
  readonly denied: () => void;
}

/** Reads every few seconds until the signal aborts. Failures change nothing: the last number stays. */
export async function watchReplicas(
  client: Pick<KubeClient, 'get'>,
  target: { readonly namespace: string; readonly set: string },
  { clock, signal, found, read, denied }: ReplicaWatch,
): Promise<void> {
  const tracker = new ReplicaTracker();
  let denials = 0;
  while (!signal.aborted) {
    const startedMs = clock.nowMs();
    const reading = await withinLimit({ clock, limitMs }, (limit) =>
      readReplicas(client, target, AbortSignal.any([signal, limit])),
    ).catch((error: unknown) => error as Error);
    if (signal.aborted) return;
    read(reading);
    denials = reading === 'denied' ? denials + 1 : 0;
    if (denials === 1 + Math.ceil(denialGraceMs / intervalMs)) denied();
    const set = typeof reading === 'object' && !(reading instanceof Error) ? reading : undefined;
    if (set !== undefined) found(tracker.read({ start: set.start, end: set.start + set.replicas }, clock.nowMs()));
    // The time that a read took counts as waiting. Failures stay one interval apart, which `ApiSilence` needs.
    const dueMs = startedMs + (set?.waits ? creatingIntervalMs : intervalMs);
    await sleep(clock, Math.max(0, dueMs - clock.nowMs()), { signal }).catch(() => {}); // aborted: the loop ends
  }
}
