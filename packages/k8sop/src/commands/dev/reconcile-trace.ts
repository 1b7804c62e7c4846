/** In the operator's process under `k8sop dev`: builds one report per reconcile from the runtime's tracing channels. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { channel, subscribe } from 'node:diagnostics_channel';
import { inspect } from 'node:util';

export interface ReconcileReport {
  readonly controller: string;
  readonly key: string;
  readonly reconcileId: string;
  readonly time: string;
  readonly tookMs: number;
  /** How many objects had each effect, such as `{ 'Deployment changed': 1 }`. */
  readonly effects: Readonly<Record<string, number>>;
  readonly isStatusChanged: boolean;
  /** `waiting`: the handler threw a `RequeueError`, or the runtime interrupted it. */
  readonly outcome: 'reconciled' | 'gone' | 'waiting' | 'failed';
  readonly err?: { readonly type: string; readonly message: string; readonly stack: string | undefined };
}

type Reconcile = Pick<ReconcileReport, 'controller' | 'key' | 'reconcileId'> & { result?: unknown; error?: unknown };

interface Write {
  readonly kind: string;
  readonly subresource?: string;
  readonly result?: { readonly outcome: string };
}

interface Tally {
  readonly startedMs: number;
  readonly effects: Record<string, number>;
  isStatusChanged: boolean;
}

/** By the outcome of an apply or a delete. Deleting an absent object has no effect. */
const effectOf: Readonly<Record<string, string>> = {
  created: 'created',
  updated: 'changed',
  skipped: 'unchanged',
  noop: 'unchanged',
  deleted: 'deleted',
  terminating: 'deleted',
};
const interruptions: readonly unknown[] = ['LEADERSHIP_LOST', 'SHUTTING_DOWN', 'OBJECT_DELETED'];

/** Calls `report` at the end of each reconcile in this process, before the runtime logs a failure. */
export function traceReconciles(report: (report: ReconcileReport) => void): void {
  const current = new AsyncLocalStorage<Tally>();
  const tallies = new WeakMap<object, Tally>();
  channel('tracing:k8sop:reconcile:start').bindStore(current, (reconcile) => {
    const tally = { startedMs: performance.now(), effects: {}, isStatusChanged: false };
    tallies.set(reconcile as Reconcile, tally);
    return tally;
  });
  const onWrite = (message: unknown): void => {
    const { kind, subresource, result } = message as Write;
    const tally = current.getStore();
    const effect = effectOf[result?.outcome ?? ''];
    if (tally === undefined || effect === undefined) return;
    if (subresource === 'status') tally.isStatusChanged ||= effect === 'changed';
    else tally.effects[`${kind} ${effect}`] = (tally.effects[`${kind} ${effect}`] ?? 0) + 1;
  };
  subscribe('tracing:k8sop:apply:asyncStart', onWrite);
  subscribe('tracing:k8sop:delete:asyncStart', onWrite);
  subscribe('tracing:k8sop:reconcile:asyncStart', (message) => {
    const reconcile = message as Reconcile;
    const tally = tallies.get(reconcile);
    if (tally === undefined) return;
    const { controller, key, reconcileId } = reconcile;
    const { startedMs, ...writes } = tally;
    const when = { time: new Date().toISOString(), tookMs: Math.round(performance.now() - startedMs) };
    report({ controller, key, reconcileId, ...when, ...writes, ...outcomeOf(reconcile) });
  });
}

function outcomeOf(reconcile: Reconcile): Pick<ReconcileReport, 'outcome' | 'err'> {
  if (!('error' in reconcile)) return { outcome: reconcile.result === 'gone' ? 'gone' : 'reconciled' };
  const { error } = reconcile;
  if (!(error instanceof Error))
    return { outcome: 'failed', err: { type: 'Thrown', message: inspect(error), stack: '' } };
  const isWaiting = error.name === 'RequeueError' || ('code' in error && interruptions.includes(error.code));
  return {
    outcome: isWaiting ? 'waiting' : 'failed',
    err: { type: error.name, message: error.message, stack: error.stack },
  };
}
