/**
 * The ways in which a reconcile can end. This file only classifies; `workers.ts` shows what each outcome does to the queue.
 */

import * as serverTexts from '../../client/server-texts.ts';
import { isDenied, isStatusError } from '../../client/status-error.ts';
import { isRuntimeError, RuntimeError, type RuntimeErrorCode } from '../../errors.ts';
import type { Action } from '../contract/action.ts';
import { RequeueError, TerminalError } from '../contract/author-errors.ts';
import { failuresIn } from './apply-all-error.ts';

const interruptions: ReadonlySet<RuntimeErrorCode> = new Set(['LEADERSHIP_LOST', 'SHUTTING_DOWN', 'OBJECT_DELETED']);

/** The outcome of a reconcile that returned. */
export type Success =
  | Action
  | { readonly type: 'returned' } // the handler returned nothing
  | { readonly type: 'skipped' } // the object is paused or cannot be converted
  | { readonly type: 'gone' }; // the object is deleted or no longer selected

/** The outcome of a reconcile that threw. */
export type Failure =
  | { readonly type: 'requeueError'; readonly error: RequeueError }
  | {
      readonly type:
        | 'failed' // any error not listed below
        | 'terminal' // a TerminalError
        | 'invalid' // a builder or the API server rejected a manifest as invalid
        | 'namespaceTerminating' // the object's own namespace accepts no new objects
        | 'interrupted'; // by lost leadership, shutdown, or the deletion of the object
      readonly error: Error;
    };

export type ReconcileOutcome = Success | Failure;

/** The label `result` of `controller_runtime_reconcile_total`. */
export type ReconcileResult = 'success' | 'error' | 'requeue' | 'requeue_after';

/** How metrics count `outcome`. */
export function resultOf(outcome: ReconcileOutcome): ReconcileResult {
  switch (outcome.type) {
    case 'returned':
    case 'awaitChange':
    case 'skipped':
    case 'gone':
      return 'success';
    case 'requeue':
      return outcome.afterMs === 0 ? 'requeue' : 'requeue_after';
    case 'requeueError':
      return 'requeue_after';
    case 'interrupted':
      return 'requeue';
    case 'failed':
    case 'terminal':
    case 'invalid':
    case 'namespaceTerminating':
      return 'error';
  }
}

/**
 * The outcome of a reconcile that returned `action`.
 * @throws RuntimeError `OPTION_INVALID` for any other value, which a handler in JavaScript may return.
 */
export function outcomeOfAction(action: Action | void): Success {
  checkAction(action);
  return action ?? { type: 'returned' };
}

/** @throws RuntimeError `OPTION_INVALID` for what is neither an `Action` nor nothing. */
export function checkAction(action: Action | void): void {
  if (action === undefined) return;
  const { type, afterMs, atMs = 0 } = Object(action) as Readonly<Record<string, unknown>>;
  const isDelay = typeof afterMs === 'number' && Number.isFinite(afterMs) && afterMs >= 0 && Number.isFinite(atMs);
  if (type === 'awaitChange' || (type === 'requeue' && isDelay)) return;
  const other =
    action === null ? 'null' : typeof action === 'object' ? 'an object that is not an Action' : `a ${typeof action}`;
  const shown = type === 'requeue' ? `an Action with a delay of ${String(afterMs)} ms` : other;
  throw new RuntimeError(
    'OPTION_INVALID',
    `the handler returned ${shown}; return Action.requeue('5m'), Action.awaitChange() or nothing`,
  );
}

/** The outcome of a reconcile that threw `error`, for an object in `namespace`. */
export function outcomeOfError(error: Error, namespace: string | undefined): Failure {
  if (error instanceof TerminalError) return { type: 'terminal', error };
  if (error instanceof RequeueError) return { type: 'requeueError', error };
  if (isRuntimeError(error) && interruptions.has(error.code)) return { type: 'interrupted', error };
  // One failure that a retry can end is enough to retry them all.
  const failures = failuresIn(error);
  if (failures.every((one) => isOwnNamespaceTerminating(one, namespace)))
    return { type: 'namespaceTerminating', error };
  return { type: failures.every(isPermanentlyInvalid) ? 'invalid' : 'failed', error };
}

/** A namespace is being deleted: nothing can be created in it any more. */
export function isNamespaceTerminating(error: unknown): boolean {
  return (
    isStatusError(error, 403) && error.details.causes?.some(({ reason }) => reason === 'NamespaceTerminating') === true
  );
}

/**
 * The namespace of the object itself is being deleted, and the object with it. Children in another namespace can be
 * recreated later.
 */
function isOwnNamespaceTerminating(error: unknown, namespace: string | undefined): boolean {
  return (
    isStatusError(error) &&
    isNamespaceTerminating(error) &&
    serverTexts.terminatingNamespace.exec(error.message)?.[1] === namespace
  );
}

/**
 * The manifest is invalid, and will be rejected again until the handler, the owner's spec or the CRD changes.
 * A builder rejects it before it is sent. Admission webhooks and policies may decide otherwise next time.
 */
export function isPermanentlyInvalid(error: unknown): boolean {
  if (error instanceof Error && 'code' in error && error.code === 'BUILDER_INVALID') return true;
  if (isDenied(error)) return false;
  if (isStatusError(error, 422)) return error.reason === 'Invalid' && (error.details.causes ?? []).length > 0;
  return isStatusError(error) && serverTexts.undecodable.test(error.message);
}

/** A programming error rather than an operational one. */
export function isPanic(error: unknown): boolean {
  return (
    !(error instanceof Error) ||
    error instanceof TypeError ||
    error instanceof ReferenceError ||
    error instanceof RangeError
  );
}
