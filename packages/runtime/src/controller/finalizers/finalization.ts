/**
 * What happens to an object that is being deleted: the author's `onDelete`, then the children that garbage collection does not
 * know, and last our finalizer, which allows the API server to remove the object.
 */

import type { Informer } from '../../cache/informer.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyOf } from '../../object/object-key.ts';
import type { Action } from '../loop/action.ts';
import { releaseFinalizers } from './finalizer.ts';
import { deleteLabelledChildren } from '../children/labelled-children.ts';
import { callHandler, type ContextEnvironment, writeOptions } from '../context/reconcile-context.ts';
import type { ReconcileFacts } from '../context/reconcile-facts.ts';
import { checkAction } from '../loop/reconcile-outcome.ts';

/** How often a deleted object looks after children that finalizers keep. */
const CHILD_CHECK_MS = 60_000;

/** Either the action of an `onDelete` that wants to be called again, or what is left of the object without our finalizers. */
export type Finalized = { readonly action: Action } | { readonly left: KubeObject | undefined };

/** `finalizers`: those of the object that are ours. Without any, nothing is done. */
export async function finalizeObject(
  environment: ContextEnvironment,
  facts: ReconcileFacts,
  owned: readonly Informer<KubeObject>[],
  finalizers: readonly string[],
): Promise<Finalized> {
  const { spec } = environment;
  const { object } = facts;
  if (finalizers.length === 0) return { left: object };
  const { uid = '' } = object.metadata;
  if (!environment.cleanedUp.has(uid)) {
    const action = spec.onDelete === undefined ? undefined : await callHandler(environment, facts, spec.onDelete);
    checkAction(action); // before the finalizer is removed
    if (action?.type === 'requeue') return { action };
    facts.active.signal.throwIfAborted();
  }
  const write = writeOptions(spec, facts);
  const remaining = await deleteLabelledChildren(environment, owned, uid, write);
  if (remaining.length > 0) {
    environment.cleanedUp.add(uid);
    const children = remaining.map((child) => `${child.kind} ${formatKey(keyOf(child))}`);
    environment.logger.info('deleted object waits for its children', { key: formatKey(keyOf(object)), children });
    return { action: { type: 'requeue', afterMs: CHILD_CHECK_MS, exact: false } }; // the end of a child runs its owner earlier
  }
  environment.cleanedUp.delete(uid);
  return { left: await releaseFinalizers(environment, spec.kind, object, finalizers, write) };
}
