/** The tracing channel `k8sop:reconcile`. Its subscribers get the result or error of the reconcile, and its report. */
import { tracingChannel } from 'node:diagnostics_channel';
import type { ReconcileScope } from '../context/reconcile-scope.ts';
import type { ReconcileReport } from '../report/reconcile-report.ts';
import type { ReconcileOutcome } from './reconcile-outcome.ts';
import type { Reconciler } from './reconciler.ts';

/** What the reconciler returned or threw. */
export type Settled = { readonly result: Awaited<ReturnType<Reconciler['reconcile']>> } | { readonly error: unknown };

export interface EndedReconcile {
  readonly settled: Settled;
  readonly outcome: ReconcileOutcome;
  readonly report: ReconcileReport;
}

const channel = tracingChannel('k8sop:reconcile');

/** Calls `reconcile`, which never rejects. */
export function traceReconcile(
  scope: ReconcileScope,
  attempt: number,
  reconcile: () => Promise<EndedReconcile>,
): Promise<EndedReconcile> {
  if (!channel.hasSubscribers) return reconcile();
  const fields = { ...scope, attempt };
  let ending: Promise<EndedReconcile>;
  const traced = async (): Promise<unknown> => {
    ending = reconcile();
    const { settled, report } = await ending;
    Object.assign(fields, { report });
    if ('error' in settled) throw settled.error;
    return settled.result;
  };
  const ended = (): Promise<EndedReconcile> => ending;
  return channel.tracePromise(traced, fields).then(ended, ended);
}
