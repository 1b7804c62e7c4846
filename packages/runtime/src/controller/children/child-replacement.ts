/**
 * Replaces children that cannot be changed into what is wanted: the template of a Job, the claim templates of a StatefulSet, a selector.
 *
 * Guarantees: the old child is deleted only when the server would accept the new one, and the new one is created only when the old one
 * is gone, with its finalizers and what it owned. The reconcile does not wait for that: it ends, and the deletion of the child requeues the
 * owner. A child that differs again right after it was replaced, while its owner stays the same, is replaced more and more rarely.
 */
import type { KubeClient } from '../../client/kube-client.ts';
import { isServerStatus } from '../../client/status-error.ts';
import type { Clock } from '../../clock.ts';
import { asJson, type KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyOf, objectId } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { replicasOf } from '../../write/kept-replicas.ts';
import type { ObjectWriter, WriteOptions } from '../../write/object-writer.ts';
import { RequeueError } from '../loop/author-errors.ts';
import { deleteIf } from './child-deletion.ts';
import { accessTo, type Actor } from './object-access.ts';
import type { OnImmutable } from '../context/context.ts';

/** How long a child is left alone after its first replacement; each further one in a row doubles it. */
const FIRST_PAUSE_MS = 10_000;
/** The deletion of a child of an owned kind is an event; this is for all others. */
const LOOK_EVERY = '10s';
/** Children remembered. */
const LIMIT = 10_000;

/** As Kubernetes words it for Jobs, pods, storage classes, role bindings, and priority classes. */
const immutability = /immutable|may not change|updates to .* are forbidden|cannot change|may not be changed/;

/** Whether the server says so in so many words, which decides about advice only. */
export function isImmutable(refusal: unknown): boolean {
  return isServerStatus(refusal, 422) && immutability.test(refusal.message);
}

export interface ChildReplacementPorts {
  readonly client: Pick<KubeClient, 'create' | 'get'>;
  readonly writer: Pick<ObjectWriter, 'delete'>;
  readonly clock: Clock;
}

export interface RefusedChange {
  readonly kind: ResourceKind;
  readonly desired: KubeObject;
  /** The child as it is; undefined when that is not known. */
  readonly present: KubeObject | undefined;
  readonly actor: Actor;
  readonly onImmutable: Exclude<OnImmutable, 'fail'>;
  /** The server's answer to the change. */
  readonly refusal: unknown;
}

interface Replacement {
  readonly atMs: number;
  readonly pauseMs: number;
  /** Generation of the owner for which it was. */
  readonly generation: number | undefined;
}

export class ChildReplacement {
  readonly #ports: ChildReplacementPorts;
  /** By child; the one replaced longest ago comes first. */
  readonly #last: Map<string, Replacement> = new Map();
  /** How many replicas a deleted workload had, until there is a new one. */
  readonly #replicas: Map<string, number> = new Map();

  constructor(ports: ChildReplacementPorts) {
    this.#ports = ports;
  }

  /** @throws RequeueError while the child is being deleted: what is written to it now would go with it. */
  assertNotEnding(present: KubeObject | undefined): void {
    if (present?.metadata.deletionTimestamp === undefined) return;
    this.#noteReplicas(present); // an earlier process may have begun the replacement
    const child = `${present.kind} ${formatKey(keyOf(present))}`;
    throw new RequeueError(`${child} is being deleted; it is recreated once it is gone`, { after: LOOK_EVERY });
  }

  /** `desired` as large as its predecessor, unless it says otherwise itself. */
  scaled<T extends KubeObject>(desired: T): T {
    const replicas = this.#replicas.get(objectId(desired));
    if (replicas === undefined || replicasOf(desired) !== undefined) return desired;
    return { ...desired, spec: { ...Object(asJson(desired)['spec']), replicas } };
  }

  /** The child exists. */
  created(child: KubeObject): void {
    this.#replicas.delete(objectId(child));
  }

  /**
   * Deletes the child, so that a later reconcile recreates it.
   * @throws RequeueError once that has begun, or while it has to wait; the refusal where a new child would not help.
   */
  async replace(change: RefusedChange, write: WriteOptions): Promise<never> {
    const { kind, desired, present, actor, onImmutable, refusal } = change;
    const { owner } = actor;
    const isOurs = (object: KubeObject): boolean => accessTo(object, actor).claim === 'owned';
    if (
      !isServerStatus(refusal, 422) ||
      present === undefined ||
      !isOurs(present) ||
      !(await this.#isAcceptedAsNew(kind, desired, write))
    )
      throw refusal;
    const key = keyOf(desired);
    const child = `${kind.kind} ${formatKey(key)}`;
    const pauseMs = this.#pauseMs(objectId(desired), owner.metadata.generation);
    if (pauseMs > 0) {
      const message = `${child} was just replaced and would have to be replaced again, although ${owner.kind} ${owner.metadata.name} has not changed; apply the same child for the same spec`;
      throw new RequeueError(message, { after: `${Math.ceil(pauseMs)}ms`, cause: refusal });
    }
    this.#noteReplicas(present);
    const propagationPolicy = onImmutable === 'orphan' ? 'Orphan' : 'Foreground';
    await deleteIf(this.#ports, { kind, seen: present }, isOurs, { ...write, propagationPolicy });
    throw new RequeueError(`${child} is being replaced, because an immutable field changed`, {
      after: LOOK_EVERY,
      cause: refusal,
    });
  }

  /** The server looks at an object before it finds its name taken. */
  async #isAcceptedAsNew(kind: ResourceKind, desired: KubeObject, write: WriteOptions): Promise<boolean> {
    try {
      await this.#ports.client.create(kind, desired, { ...write, dryRun: true });
      return true;
    } catch (error) {
      if (isServerStatus(error, 409)) return true;
      if (isServerStatus(error, 422)) return false;
      throw error;
    }
  }

  #noteReplicas(child: KubeObject): void {
    const replicas = replicasOf(child);
    if (replicas === undefined) return;
    this.#replicas.set(objectId(child), replicas);
    forgetOldest(this.#replicas);
  }

  /** How long the child has to be left alone; 0 when it may be replaced now, which is noted. */
  #pauseMs(child: string, generation: number | undefined): number {
    const nowMs = this.#ports.clock.nowMs();
    const last = this.#last.get(child);
    const isNews = last === undefined || last.generation !== generation;
    const ageMs = isNews ? Number.POSITIVE_INFINITY : nowMs - last.atMs;
    const neededMs = last?.pauseMs ?? FIRST_PAUSE_MS;
    if (ageMs < neededMs) return neededMs - ageMs;
    this.#last.delete(child);
    this.#last.set(child, { atMs: nowMs, generation, pauseMs: ageMs < 2 * neededMs ? 2 * neededMs : FIRST_PAUSE_MS });
    forgetOldest(this.#last);
    return 0;
  }
}

/** A child that was forgotten may be replaced sooner, or get the size that its definition gives. */
function forgetOldest(children: Map<string, unknown>): void {
  if (children.size > LIMIT) children.delete(children.keys().next().value as string);
}
