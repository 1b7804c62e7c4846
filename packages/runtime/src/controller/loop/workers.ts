/**
 * From the queue to runs: workers take keys, run them one at a time per key, and tell the queue how each run ended.
 *
 * Guarantees: never two runs of one key at once, not even when a run ignores its abort signal (its key stays blocked, its worker
 * goes on with other keys); what a run throws stays within its key.
 */

import { randomUUID } from 'node:crypto';
import { tracingChannel } from 'node:diagnostics_channel';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../clock.ts';
import type { RuntimeError } from '../../errors.ts';
import type { Leadership } from '../../leadership-gate.ts';
import type { Logger } from '../../logger.ts';
import { parseKey } from '../../object/object-key.ts';
import type { QueueItem, WorkQueue } from '../../queue/work-queue.ts';
import type { Random } from '../../random.ts';
import { TurnBudget } from '../../turn-budget.ts';
import { ActiveReconcile, type Restored } from './active-reconcile.ts';
import type { ControllerMetrics } from '../diagnostics/controller-metrics.ts';
import type { ControllerSpec } from '../controller-spec.ts';
import type { FailureReport } from '../diagnostics/failure-report.ts';
import type { Reconciler } from './reconciler.ts';
import { runInScope } from '../context/reconcile-scope.ts';
import { objectDeleted } from '../context/object-existence.ts';
import { outcomeOfAction, outcomeOfError, type RunOutcome } from './reconcile-outcome.ts';
import { asError } from './thrown-value.ts';

export interface WorkersOptions {
  readonly spec: ControllerSpec;
  readonly queue: WorkQueue;
  readonly reconciler: Reconciler;
  readonly failures: FailureReport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: ControllerMetrics;
}

/** Workers let timers and sockets have a turn after this much work without waiting. */
const TURN_BUDGET_MS = 1;
const SAME_NAME =
  'another process writes under the same name; give each controller of the kind one of its own with .named()';
const reconcileChannel = tracingChannel('k8sop:reconcile');

export class Workers {
  readonly #options: WorkersOptions;
  readonly #turn: TurnBudget;
  /** A list, because the table of a `Set` keeps deleted entries, and so the memory of ended runs, until it is rebuilt. */
  readonly #active: ActiveReconcile[] = [];
  readonly #stuck: Set<string> = new Set();
  readonly #idleWaiters: (() => void)[] = [];

  constructor(options: WorkersOptions) {
    this.#options = options;
    this.#turn = new TurnBudget(options.clock, TURN_BUDGET_MS);
  }

  /** Keys whose run ignores its abort signal. */
  get stuckKeys(): readonly string[] {
    return [...this.#stuck];
  }

  get activeRuns(): number {
    return this.#active.length;
  }

  /** Takes keys until `stop` aborts or the queue closes; resolves when each run has settled or is stuck. */
  async run(leadership: Leadership, stop: AbortSignal): Promise<void> {
    this.#options.metrics.activeWorkers(this.#active.length); // the series is there from the start, not from the first run
    await this.#startWorkers(this.#options.spec.concurrency, leadership, stop);
  }

  /** Aborts the signals of all runs under way. */
  abortRuns(reason: RuntimeError): void {
    for (const run of this.#active) run.abort(reason);
  }

  /** The object of `key` is gone: aborts the signal of its run, if that handles the object. */
  endWithObject(key: string): void {
    const run = this.#active.find((one) => one.key === key);
    if (run?.handlesObject === true) run.endWithObject(objectDeleted(this.#options.spec.kind, key));
  }

  /** Resolves when no run is under way. Stuck runs do not count: they may never end, and a successor waits. */
  whenIdle(): Promise<void> {
    return new Promise((resolve) => {
      this.#idleWaiters.push(resolve);
      this.#noteIdle();
    });
  }

  /**
   * One at a time, two turns of the event loop apart: an idle socket is used a turn after it was asked for, and a new leader's
   * first write leaves before the other workers take the processor.
   */
  async #startWorkers(count: number, leadership: Leadership, stop: AbortSignal): Promise<void> {
    const others = async (): Promise<void> => {
      if (count === 1) return;
      await nextTurn();
      await nextTurn();
      await this.#startWorkers(count - 1, leadership, stop);
    };
    await Promise.all([this.#work(leadership, stop), others()]);
  }

  async #work(leadership: Leadership, stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      const item = await this.#options.queue.take({ signal: stop }).catch(() => undefined);
      if (item === undefined) return;
      await this.#process(item, leadership);
      // Handlers that never wait would otherwise keep the event loop busy for ever.
      if (this.#turn.spent) await this.#turn.giveWay();
    }
  }

  /** Resolves when the run has settled or is stuck. */
  #process(item: QueueItem, leadership: Leadership): Promise<void> {
    const { clock, spec, metrics } = this.#options;
    return new Promise((resolve) => {
      const run = new ActiveReconcile({
        key: item.key,
        clock,
        timeoutMs: spec.timeoutMs,
        onStuck: () => {
          this.#markStuck(item.key);
          resolve();
        },
      });
      this.#active.push(run);
      metrics.activeWorkers(this.#active.length);
      void this.#settleRun(item, run, leadership).then(resolve);
    });
  }

  async #settleRun(item: QueueItem, run: ActiveReconcile, leadership: Leadership): Promise<void> {
    const { queue, metrics } = this.#options;
    const outcome = await this.#outcome(item, run, leadership);
    const tookMs = run.ageMs;
    run.settle();
    this.#active.splice(this.#active.indexOf(run), 1);
    metrics.activeWorkers(this.#active.length);
    this.#clearStuck(item.key);
    metrics.reconciled(outcome.result, tookMs / 1000);
    if (run.restored !== undefined) this.#reportDispute(item.key, run.restored);
    queue.done(item.key, outcome.queue);
    this.#noteIdle();
  }

  #noteIdle(): void {
    if (this.#active.length > this.#stuck.size) return;
    for (const resolve of this.#idleWaiters.splice(0)) resolve();
  }

  async #outcome(item: QueueItem, run: ActiveReconcile, leadership: Leadership): Promise<RunOutcome> {
    const { spec, random, reconciler, failures } = this.#options;
    const { key, attempt, triggers } = item;
    const reconcileId = randomUUID();
    try {
      const action = await runInScope({ controller: spec.name, key, reconcileId }, () =>
        this.#traced(item, reconcileId, () =>
          reconciler.reconcile(key, { attempt, triggers, run, leadership, reconcileId }),
        ),
      );
      const { abortReason } = run;
      if (abortReason?.code === 'RECONCILE_TIMEOUT' || abortReason?.code === 'OBJECT_DELETED') throw abortReason;
      failures.forget(key);
      if (action === 'gone') return { result: 'success', queue: { type: 'settled' } };
      return outcomeOfAction(action, { random, requeueAfterMs: spec.requeueAfterMs });
    } catch (error) {
      // After an abort the handler's own error is a consequence; the reason of the abort is the cause.
      const cause = run.abortReason ?? asError(error);
      const outcome = outcomeOfError(cause, parseKey(key).namespace);
      failures.tell({ item, reconcileId, leadership }, cause, outcome);
      return outcome;
    }
  }

  #traced<T>({ key, attempt }: QueueItem, reconcileId: string, fn: () => Promise<T>): Promise<T> {
    if (!reconcileChannel.hasSubscribers) return fn();
    return reconcileChannel.tracePromise(fn, { controller: this.#options.spec.name, key, reconcileId, attempt });
  }

  #reportDispute(key: string, { kind, object, manager }: Restored): void {
    const delayMs = this.#options.queue.restored(key, `${kind} ${object}`);
    if (delayMs === undefined) return;
    const fields = {
      key,
      kind,
      object,
      manager: manager || 'a client that deletes it',
      delayMs: Math.round(delayMs),
      ...(manager === this.#options.spec.fieldManager ? { remedy: SAME_NAME } : {}),
    };
    this.#options.logger.warn('another client undoes what this controller writes; the next run waits', fields);
  }

  #markStuck(key: string): void {
    this.#stuck.add(key);
    this.#options.metrics.stuck(this.#stuck.size);
    this.#options.logger.error('run ignores its abort signal; its key stays blocked', { key });
    this.#noteIdle();
  }

  #clearStuck(key: string): void {
    if (!this.#stuck.delete(key)) return;
    this.#options.metrics.stuck(this.#stuck.size);
    this.#options.logger.warn('stuck run has settled', { key });
  }
}
