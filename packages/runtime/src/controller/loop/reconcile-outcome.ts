/**
 * From how a run ended to what the queue does next. Pure apart from jitter.
 */

import { isDenied, isStatusError } from '../../client/status-error.ts';
import { isRuntimeError, RuntimeError, type RuntimeErrorCode } from '../../errors.ts';
import type { QueueOutcome } from '../../queue/work-queue.ts';
import { jitter, type Random } from '../../random.ts';
import type { Action } from './action.ts';
import { RequeueError, TerminalError } from './author-errors.ts';

/** The safety net behind `Action.awaitChange()`. */
export const RESYNC_MS = 36_000_000;
/** For initial lists and resyncs, which events overtake. */
export const BACKGROUND_PRIORITY = -100;
/** Delay after the server refused an object as invalid: its definition may change without an event that runs the object. */
const REFUSED_RETRY_MS = 300_000;
const JITTER = 0.1;
const INTERRUPTIONS: ReadonlySet<RuntimeErrorCode> = new Set(['LEADERSHIP_LOST', 'SHUTTING_DOWN', 'OBJECT_DELETED']);

/** The label `result` of `controller_runtime_reconcile_total`. */
export type ReconcileResult = 'success' | 'error' | 'requeue' | 'requeue_after';

export interface RunOutcome {
  readonly queue: QueueOutcome;
  readonly result: ReconcileResult;
}

export interface OutcomeOptions {
  readonly random: Random;
  /** Delay after a handler that returned nothing. */
  readonly requeueAfterMs: number;
}

/**
 * The outcome of a handler that returned.
 * @throws RuntimeError `OPTION_INVALID` for any other value, which a handler in JavaScript may return.
 */
export function outcomeOfAction(action: Action | void, { random, requeueAfterMs }: OutcomeOptions): RunOutcome {
  if (action === undefined) {
    const afterMs = jitter(random, requeueAfterMs, JITTER);
    const trigger = { reason: 'requeue' } as const;
    return { result: 'success', queue: { type: 'again', afterMs, trigger, priority: BACKGROUND_PRIORITY } };
  }
  checkAction(action);
  switch (action.type) {
    case 'requeue': {
      const afterMs = action.exact ? action.afterMs : jitter(random, action.afterMs, JITTER);
      return {
        result: action.afterMs === 0 ? 'requeue' : 'requeue_after',
        queue: { type: 'again', afterMs, trigger: { reason: 'requeue' } },
      };
    }
    case 'awaitChange': {
      const afterMs = jitter(random, RESYNC_MS, JITTER);
      const trigger = { reason: 'resync' } as const;
      return { result: 'success', queue: { type: 'again', afterMs, trigger, priority: BACKGROUND_PRIORITY } };
    }
  }
}

/** @throws RuntimeError `OPTION_INVALID` for what is neither an `Action` nor nothing. */
export function checkAction(action: Action | void): void {
  if (action === undefined) return;
  const { type, afterMs } = Object(action) as { readonly type?: unknown; readonly afterMs?: unknown };
  const isDelay = typeof afterMs === 'number' && Number.isFinite(afterMs) && afterMs >= 0;
  if (type === 'awaitChange' || (type === 'requeue' && isDelay)) return;
  const other =
    action === null ? 'null' : typeof action === 'object' ? 'an object that is not an Action' : `a ${typeof action}`;
  const shown = type === 'requeue' ? `an Action with a delay of ${String(afterMs)} ms` : other;
  throw new RuntimeError(
    'OPTION_INVALID',
    `the handler returned ${shown}; return Action.requeue('5m'), Action.awaitChange() or nothing`,
  );
}

/** The outcome of a run that threw, of an object in `namespace`. */
export function outcomeOfError(error: unknown, namespace: string | undefined): RunOutcome {
  if (error instanceof TerminalError) return { result: 'error', queue: { type: 'settled' } };
  if (error instanceof RequeueError) {
    const { afterMs } = error;
    return {
      result: 'requeue_after',
      queue: { type: 'again', afterMs, trigger: { reason: 'requeue' }, keepFailures: true },
    };
  }
  if (isInterruption(error)) {
    return {
      result: 'requeue',
      queue: { type: 'again', afterMs: 0, trigger: { reason: 'retry' }, keepFailures: true },
    };
  }
  if (isOwnNamespaceEnding(error, namespace)) {
    const trigger = { reason: 'retry' } as const;
    const again = { type: 'again', afterMs: RESYNC_MS, trigger, priority: BACKGROUND_PRIORITY } as const;
    return { result: 'error', queue: { ...again, ignoresOthers: true } };
  }
  if (isRefusedForGood(error)) {
    const again = {
      type: 'again',
      afterMs: REFUSED_RETRY_MS,
      trigger: { reason: 'retry' },
      keepFailures: true,
    } as const;
    return { result: 'error', queue: again };
  }
  return { result: 'error', queue: { type: 'failed' } };
}

/** A namespace is being deleted: nothing can be created in it any more. */
export function isNamespaceEnding(error: unknown): boolean {
  return (
    isStatusError(error, 403) && error.details.causes?.some(({ reason }) => reason === 'NamespaceTerminating') === true
  );
}

/** The namespace of the object itself is being deleted, and the object will go. Children in another one can come back after it. */
export function isOwnNamespaceEnding(error: unknown, namespace: string | undefined): boolean {
  return (
    isStatusError(error) && isNamespaceEnding(error) && error.message.includes(` in namespace ${namespace} because `)
  );
}

/**
 * The object is invalid, and the same one will be refused again until its author, the owner's spec or the definition of its kind changes.
 * A builder refuses it before it is sent. Admission webhooks and policies may change their mind.
 */
export function isRefusedForGood(error: unknown): boolean {
  if (error instanceof Error && 'code' in error && error.code === 'BUILDER_INVALID') return true;
  if (isDenied(error)) return false;
  if (isStatusError(error, 422)) return error.reason === 'Invalid' && (error.details.causes ?? []).length > 0;
  // Fields that the definition does not have. Servers say so with the codes 400 and 500.
  return (
    isStatusError(error) &&
    /strict decoding error|failed to create typed patch|failed to convert new object/.test(error.message)
  );
}

/** Nothing failed: another replica, the next process or the object's deletion goes on. */
export function isInterruption(error: unknown): error is RuntimeError {
  return isRuntimeError(error) && INTERRUPTIONS.has(error.code);
}

/** A mistake in the program rather than a state of the world. */
export function isPanic(error: unknown): boolean {
  return (
    !(error instanceof Error) ||
    error instanceof TypeError ||
    error instanceof ReferenceError ||
    error instanceof RangeError
  );
}
