/** Reports the finalizers that keep a deleted object in Terminating after this controller has done its part. */
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyOf } from '../../object/object-key.ts';
import type { Action } from '../contract/action.ts';
import { controllerName, type ControllerSpec } from '../contract/controller-spec.ts';
import { defaultFinalizer } from '../finalizers/finalizer-writes.ts';
import type { ContextEnvironment } from '../context/context-environment.ts';
import type { ReconcileFacts } from '../reconcile-state/reconcile-facts.ts';

/** Other controllers and garbage collection have this long before they are reported. */
const gracePeriodMs = 60_000;
/** A deletion that stays blocked is reported at this interval. */
const reportIntervalMs = 600_000;

/** When to check again; `gone` if no finalizer blocks the object. */
export function logBlockingFinalizers(
  environment: ContextEnvironment,
  { active, leadership }: Pick<ReconcileFacts, 'active' | 'leadership'>,
  object: KubeObject,
): Action | 'gone' {
  const { spec, clock, logger, recorder } = environment;
  const { finalizers = [], deletionTimestamp = '' } = object.metadata;
  if (finalizers.length === 0) return 'gone';
  const waitMs = isLeftOver(spec, finalizers) ? 0 : Date.parse(deletionTimestamp) + gracePeriodMs - clock.wallMs();
  if (waitMs > 0) return { type: 'requeue', afterMs: Math.min(waitMs, gracePeriodMs), exact: true };
  const names = finalizers.join(', ');
  const selector = finalizers.includes(spec.finalizer ?? '')
    ? object.metadata.annotations?.[spec.finalizer ?? '']
    : undefined;
  const remedy =
    selector === undefined
      ? 'if an earlier version of this operator set one, name it in .adoptFrom({ finalizers })'
      : `if an earlier version of this operator had the selector, add .adoptFrom({ selectors: [${JSON.stringify(selector)}] })`;
  logger.warn('deleted object is blocked by finalizers', { key: formatKey(keyOf(object)), finalizers, remedy });
  const message = `deletion is blocked by the finalizers ${names}; ${remedy}`;
  void recorder.record(
    object,
    { type: 'Warning', reason: 'DeletionHeldBack', message },
    { signal: active.signal, fence: leadership },
  );
  return { type: 'requeue', afterMs: reportIntervalMs, exact: false };
}

/** An unnamed controller recognizes its default finalizer, even if it now holds another one, or none. */
function isLeftOver(spec: ControllerSpec, finalizers: readonly string[]): boolean {
  const { kind, name } = spec;
  return name === controllerName(kind) && finalizers.includes(defaultFinalizer(kind));
}
