/** How the last reconcile of each object ended. */
import { type KubeObject, RequeueError } from '@k8sop/runtime';
import { controllerDefaults, currentReconcile } from '@k8sop/runtime/internal';
import type { HandlerResult } from '../operator-client.ts';
import type { ClusterHistory } from './cluster-history.ts';
import { type HandlerFailure, isDeliberate } from './handler-errors.ts';

interface Entry {
  readonly id: string;
  readonly uid: string | undefined;
  readonly result: HandlerResult;
  readonly atMs: number;
  readonly controller: string | undefined;
  /** The result of a reconcile that returned, or else of the last one. `onDelete` does not count. */
  readonly best: HandlerResult | undefined;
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
    const { uid, deletionTimestamp } = object.metadata;
    const controller = currentReconcile()?.controller;
    const key = `${controller} ${uid}`;
    const earlier = this.#last.get(key)?.best;
    const hasReturned = earlier !== undefined && 'action' in earlier;
    const best = hasReturned || deletionTimestamp !== undefined ? earlier : result;
    this.#last.set(key, { id: this.#history.idOf(object), uid, result, atMs, controller, best });
  }

  get hasRun(): boolean {
    return this.#last.size > 0;
  }

  get failures(): readonly HandlerFailure[] {
    return this.#current.flatMap(({ id, result }) => ('error' in result ? [{ id, error: result.error }] : []));
  }

  /** One failure of each controller whose objects all end in an ordinary error. A deleted object counts if no reconcile of it returned. */
  get controllerFailures(): readonly HandlerFailure[] {
    const current = new Set(this.#current);
    const failureOf = (entry: Entry): HandlerFailure | undefined => {
      const result = current.has(entry) ? entry.result : (entry.best ?? entry.result);
      return 'error' in result && !isDeliberate(result.error) ? { id: entry.id, error: result.error } : undefined;
    };
    const byController = Map.groupBy(this.#last.values(), ({ controller }) => controller);
    return [...byController.values()].flatMap((entries) => {
      const failures = entries.map(failureOf);
      return failures.every((failure) => failure !== undefined) ? failures.slice(0, 1) : [];
    });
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
    action?.type === 'requeue' && action.atMs === undefined && action.afterMs !== controllerDefaults.requeueAfterMs;
  return isPoll ? action.afterMs : Infinity;
}
