/** Names what keeps a deleted object in Terminating once this controller has done its part. */
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyOf } from '../../object/object-key.ts';
import type { Action } from '../loop/action.ts';
import { controllerName, type ControllerSpec } from '../controller-spec.ts';
import { defaultFinalizer } from './finalizer.ts';
import type { ContextEnvironment } from '../context/reconcile-context.ts';
import type { ReconcileFacts } from '../context/reconcile-facts.ts';

/** Other controllers and garbage collection have this long before they are named. */
const PATIENCE_MS = 60_000;
/** A deletion that goes on hanging is named this often. */
const REPEAT_MS = 600_000;

/** When to look again; `gone` when nothing of this kind keeps the object. */
export function logBlockingFinalizers(
  environment: ContextEnvironment,
  { active, leadership }: Pick<ReconcileFacts, 'active' | 'leadership'>,
  object: KubeObject,
): Action | 'gone' {
  const { spec, clock, logger, recorder } = environment;
  const { finalizers = [], deletionTimestamp = '' } = object.metadata;
  if (finalizers.length === 0) return 'gone';
  const waitMs = isLeftOver(spec, finalizers) ? 0 : Date.parse(deletionTimestamp) + PATIENCE_MS - clock.wallMs();
  if (waitMs > 0) return { type: 'requeue', afterMs: Math.min(waitMs, PATIENCE_MS), exact: true };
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
  return { type: 'requeue', afterMs: REPEAT_MS, exact: false };
}

/** A controller without a name knows its default finalizer for its own, although it holds another one now, or none. */
function isLeftOver(spec: ControllerSpec, finalizers: readonly string[]): boolean {
  const { kind, name } = spec;
  return name === controllerName(kind) && finalizers.includes(defaultFinalizer(kind));
}
