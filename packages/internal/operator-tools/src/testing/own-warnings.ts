/** This package's warnings to authors, from which `npm run fix` writes their reference. Names are API, and messages are not. */
import { emitWarning, emitWarningOnce } from '@k8sop/builders/internal';

export type WarningName =
  // Tests
  | 'K8SOP_HANDLER_CRASHED' // a handler threw a programming error, such as a `TypeError`: correct the line that the message names
  | 'K8SOP_NOT_STARTED' // `t.idle()` or `t.advance()` returned, and a controller had not started: correct the cause in the log lines that the message quotes, or raise `within`
  | 'K8SOP_CLEANUP_SKIPPED' // an object was deleted before it had the finalizer, so `.onDelete()` never ran: call `await t.idle()` before `t.delete()`
  | 'K8SOP_MISSING_RBAC' // the operator needed a permission that its manifests lack: add the call that the message names
  | 'K8SOP_REPEATED_JOB' // after a fault, a Job ran again: keep the Job until the status has its result, or pass `{ ignore: ['Job history'] }`
  | 'K8SOP_NOTHING_RECONCILED' // `checkRecovery` or `checkSpecs` saw no reconcile, so it checked nothing: use a namespace and labels that the operator selects
  | 'K8SOP_SAMPLED_FAULTS' // `checkRecovery` injected only a sample of the faults: pass `budget`
  | 'K8SOP_SAMPLED_CHANGES' // `checkSpecs` tried only a sample of the changes: pass `budget`
  | 'K8SOP_ALL_RECONCILES_FAIL' // all objects of a controller fail at the end of a scenario, without any fault: also leave an object that succeeds
  | 'K8SOP_UNREADABLE_RESULT'; // a check cannot compare an object without public fields: return its data

/** Correct, ordinary programs meet these cases, or the machine's speed decides whether they arise. */
export const failsNoTest: readonly WarningName[] = [
  'K8SOP_CLEANUP_SKIPPED', // a race between the test and the operator
  'K8SOP_NOT_STARTED', // a slow machine, or a test of missing permissions
  'K8SOP_REPEATED_JOB', // the Job may be idempotent
  'K8SOP_SAMPLED_CHANGES', // any large CRD
  'K8SOP_SAMPLED_FAULTS', // any large scenario
];

export function warn(name: WarningName, message: string): void {
  emitWarning(name, message, failsNoTest);
}

export function warnOnce(name: WarningName, topic: string, message: string): void {
  emitWarningOnce(name, topic, message, failsNoTest);
}
