/**
 * Observes all reconciles of a plan: which are in progress, which failed, and which repeat without time passing. It also stops the
 * reconciles that would keep a plan from ending. The runtime's `loop-detector.ts` lists all loops.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { tracingChannel } from 'node:diagnostics_channel';
import {
  type AnyKind,
  type Handler,
  isRuntimeError,
  type ReconcileReport,
  type ReportedLoop,
  RequeueError,
  TerminalError,
} from '@k8sop/runtime';
import { currentReconcile, pauseReason, type ReconcileScope } from '@k8sop/runtime/internal';
import { replicatedReason, scopeId, type Unknowns } from './unknowns.ts';

/** A few reconciles of one object at the same instant are normal: one for each step, and for each child that changes. */
const normalReconciles = 3;
/** This many more are a loop, if no other object has had a normal reconcile in the meantime. */
const maxRepeatsPerInstant = 20;

export interface ObjectRecord {
  /** What the last reconcile threw. */
  error: unknown;
  hasWritten: boolean;
  /** The handler was called for the object although it has the annotation of a pause. */
  ignoresPause: boolean;
  /** `loops`: it repeats its writes. `hangs`: a reconcile did not return. Either way, its handler is not called again. */
  stopped: 'loops' | 'hangs' | undefined;
  /** The loop that the runtime has noticed. It passes through a child, so time passes, and the horizon ends it. The handler keeps running, because it may finish. */
  loop: ReportedLoop | undefined;
  /** The simulated instant that `reconciles` counts. */
  instant: number;
  reconciles: number;
  /** The value of the monitor's progress counter that `repeats` and `repeatedWrites` count from. */
  progress: number;
  repeats: number;
  repeatedWrites: number;
}

type Trace = ReconcileScope & { readonly error?: unknown; readonly report?: ReconcileReport };

const channel = tracingChannel<unknown, Trace>('k8sop:reconcile');
/** The channel is shared by the whole process, in which a test may run other operators. */
const monitored = new AsyncLocalStorage<ReconcileMonitor>();

export class ReconcileMonitor {
  readonly records: Map<string, ObjectRecord> = new Map();
  /** Reconciles in progress. */
  active = 0;
  /** Reconciles that have started. */
  total = 0;
  /** Requests to the operator's webhooks. A watch event may be waiting for its conversion. */
  webhookCalls = 0;
  readonly #unknowns: Unknowns;
  readonly #abandon = new Map<string, (reason: Error) => void>();
  #instant = 0;
  #progress = 0;

  constructor(unknowns: Unknowns) {
    this.#unknowns = unknowns;
  }

  /** Observes the controllers that `run` starts, until it settles. `onStart` is called for each reconcile. */
  async observe(run: () => Promise<void>, onStart: () => void): Promise<void> {
    const ours = (handle: (id: string, trace: Trace) => void) => (trace: Trace) => {
      if (monitored.getStore() === this) handle(scopeId(trace), trace);
    };
    const ignore = (): void => {};
    const subscriber = {
      start: ours((id) => {
        this.#start(id);
        onStart();
      }),
      asyncEnd: ours((id, trace) => this.#end(id, trace)),
      end: ignore,
      asyncStart: ignore,
      error: ignore,
    };
    channel.subscribe(subscriber);
    try {
      await monitored.run(this, run);
    } finally {
      channel.unsubscribe(subscriber);
    }
  }

  /** Lets the monitor stop `handler`. It throws then, because an `onDelete` that returns would release its object. */
  guard(handler: Handler<AnyKind>): Handler<AnyKind> {
    return async (ctx) => {
      const id = scopeId(currentReconcile());
      const record = this.#recordOf(id);
      const isDeleted = ctx.resource.metadata.deletionTimestamp !== undefined; // no pause stops a deletion
      record.ignoresPause ||= !isDeleted && pauseReason(ctx.resource) !== undefined;
      if (record.repeats > maxRepeatsPerInstant) {
        // Polling without a delay is wasteful, but ends once time passes.
        if (record.repeatedWrites < maxRepeatsPerInstant / 2)
          throw new RequeueError('polls without a delay', { after: '1s' });
        record.stopped = 'loops';
      }
      if (record.stopped !== undefined) throw new TerminalError('stopped by the plan');
      const abandoned = Promise.withResolvers<never>();
      this.#abandon.set(id, abandoned.reject);
      try {
        return await Promise.race([handler(ctx), abandoned.promise]);
      } finally {
        this.#abandon.delete(id);
      }
    };
  }

  /** The reconcile around the caller has sent a write. */
  noteWrite(): void {
    const record = this.records.get(scopeId(currentReconcile()));
    if (record === undefined) return;
    record.hasWritten = true;
    record.repeatedWrites++;
  }

  timePassed(): void {
    this.#instant++;
  }

  /** Gives up on all handlers in progress. */
  abandonAll(reason: string): void {
    for (const [id, abandon] of this.#abandon) {
      this.#recordOf(id).stopped = 'hangs';
      this.#unknowns.add(reason, id);
      abandon(new TerminalError(reason));
    }
  }

  #start(id: string): void {
    this.active++;
    this.total++;
    const record = this.#recordOf(id);
    record.reconciles = record.instant === this.#instant ? record.reconciles + 1 : 1;
    record.instant = this.#instant;
    if (record.reconciles <= normalReconciles) this.#progress++;
    if (record.progress === this.#progress) record.repeats++;
    else Object.assign(record, { progress: this.#progress, repeats: 0, repeatedWrites: 0 });
  }

  #end(id: string, { error, report }: Trace): void {
    this.active--;
    if (report?.loop !== undefined) this.#recordOf(id).loop = report.loop;
    if (isRuntimeError(error, 'SHUTTING_DOWN')) return;
    if (isRuntimeError(error, 'REPLICATION_UNAVAILABLE')) this.#unknowns.add(replicatedReason, id);
    // Node 22 reports a denied permission only by this error.
    const { code, permission } = Object(error) as { readonly code?: unknown; readonly permission?: unknown };
    if (code === 'ERR_ACCESS_DENIED' && !this.#unknowns.has(id))
      this.#unknowns.add(`blocked: ${String(permission)}`, id);
    this.#recordOf(id).error = isRuntimeError(error, 'OBJECT_DELETED') ? undefined : error;
  }

  #recordOf(id: string): ObjectRecord {
    const record = this.records.get(id) ?? {
      error: undefined,
      hasWritten: false,
      ignoresPause: false,
      stopped: undefined,
      loop: undefined,
      instant: -1,
      reconciles: 0,
      progress: -1,
      repeats: 0,
      repeatedWrites: 0,
    };
    this.records.set(id, record);
    return record;
  }
}
