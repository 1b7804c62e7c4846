/** How the last reconcile of each object ended. */
import { CONTROLLER_DEFAULTS, currentReconcile, type KubeObject, RequeueError } from '@k8sop/runtime';
import type { HandlerResult } from '../operator-client.ts';
import type { ClusterHistory } from './cluster-history.ts';
import type { HandlerFailure } from './handler-errors.ts';

interface Entry {
  readonly id: string;
  readonly uid: string | undefined;
  readonly result: HandlerResult;
  readonly atMs: number;
}

/** A requeue may come this much later than it was asked for. */
const maxJitter = 1.1;

export class HandlerResults {
  /** Whether a handler has ever returned. */
  hasSucceeded = false;
  readonly #history: ClusterHistory;
  /** By controller and UID. */
  readonly #last = new Map<string, Entry>();

  constructor(history: ClusterHistory) {
    this.#history = history;
  }

  record(object: KubeObject, result: HandlerResult, atMs: number): void {
    this.hasSucceeded ||= 'action' in result;
    const { uid } = object.metadata;
    this.#last.set(`${currentReconcile()?.controller} ${uid}`, { id: this.#history.idOf(object), uid, result, atMs });
  }

  get hasRun(): boolean {
    return this.#last.size > 0;
  }

  get failures(): readonly HandlerFailure[] {
    return this.#current.flatMap(({ id, result }) => ('error' in result ? [{ id, error: result.error }] : []));
  }

  /** The time at which the next requeue after `nowMs` has happened. Resyncs and the times of a schedule do not count. */
  nextRequeueMs(nowMs: number): number {
    const dueMs = this.#current.map(({ result, atMs }) => atMs + delayOf(result) * maxJitter);
    return Math.min(...dueMs.filter((ms) => ms > nowMs));
  }

  get #current(): readonly Entry[] {
    return [...this.#last.values()].filter(({ id, uid }) => this.#history.stored.get(id)?.metadata.uid === uid);
  }
}

function delayOf(result: HandlerResult): number {
  if ('error' in result) return result.error instanceof RequeueError ? result.error.afterMs : Infinity;
  const { action } = result;
  const isPoll =
    action?.type === 'requeue' && action.atMs === undefined && action.afterMs !== CONTROLLER_DEFAULTS.requeueAfterMs;
  return isPoll ? action.afterMs : Infinity;
}
