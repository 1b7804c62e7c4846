/**
 * A handler that changes its own object's labels or annotations has built its children from the earlier ones, and its own write triggers
 * no reconcile. So one follow-up does. That causes no third, or a timestamp in an annotation would loop. Pure.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { withCachedAnnotations } from '../../cache/projection.ts';
import { asJson, type KubeObject } from '../../object/kube-object.ts';
import type { Trigger } from '../../queue/trigger.ts';

/** Only their identity tells these from other triggers. */
export const followUp: Trigger = Object.freeze({ reason: 'requeue' });
export const followUpRetry: Trigger = Object.freeze({ reason: 'retry' });

/** Whether a reconcile has no other cause than a follow-up. */
export function isFollowUp(triggers: readonly Trigger[]): boolean {
  return triggers.length > 0 && triggers.every((trigger) => trigger === followUp || trigger === followUpRetry);
}

/** `before`: the object as the handler got it. `written`: the result of its latest write to that object. */
export function needsFollowUp(before: KubeObject, written: KubeObject): boolean {
  const { labels, annotations, generation, deletionTimestamp } = withCachedAnnotations(written).metadata;
  if (deletionTimestamp !== undefined) return false;
  // A new spec triggers a reconcile anyway. An annotation raises a Deployment's generation, and a follow-up would loop with its controller.
  if (generation !== before.metadata.generation || !sameJson(asJson(written)['spec'], asJson(before)['spec']))
    return false;
  return !sameJson(labels, before.metadata.labels) || !sameJson(annotations, before.metadata.annotations);
}
