/** In the operator's process under `k8sop dev`: passes the runtime's reports and the webhooks' verdicts on as JSON. */
import { subscribe } from 'node:diagnostics_channel';
import type { AdmissionReport } from '@k8sop/operator/internal/plan';
import { type ReconcileReport, redactError } from '@k8sop/runtime';
import { devChannelName, type ReportWithValues } from '@k8sop/runtime/internal';

/** A report with the values of its fields, which are not masked yet. */
export interface DevReconcile
  extends ReconcileReport,
    Pick<ReportWithValues, 'written' | 'generation' | 'creationTriggers'> {
  readonly time: string;
  readonly err?: { readonly type: string; readonly message: string; readonly stack: string | undefined };
}

export interface DevAdmission {
  readonly time: string;
  readonly admission: AdmissionReport;
}

/** Calls `send` at the end of each reconcile in this process, before the runtime logs it, and after each admission. */
export function traceOperator(send: (message: DevReconcile | DevAdmission) => void): void {
  subscribe(devChannelName, (published) => {
    const message = published as ReportWithValues | Pick<DevAdmission, 'admission'>;
    const time = new Date().toISOString();
    if ('admission' in message) return send({ time, ...message });
    const { report, error: thrown, ...values } = message;
    const error = thrown && redactError(thrown);
    const err = error && { type: error.name, message: error.message, stack: error.stack };
    send({ ...report, ...values, time, ...(err && { err }) });
  });
}
