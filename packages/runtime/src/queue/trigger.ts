/**
 * Why a key is in the queue. Passed to the author as `ctx.triggers`, so that a log line can show what triggered a
 * reconcile.
 */
import type { KubeObject } from '../object/kube-object.ts';

/** What put the key into the queue. */
export type TriggerReason =
  | 'initial' // the object was there when the controller started or became leader
  | 'created'
  | 'updated'
  | 'deleted' // the object carries a deletion timestamp, or is gone
  | 'owned' // a child changed or was deleted
  | 'watched' // an object of a `watches` kind changed, or, without a `kind`, a `.source()` enqueued the object
  | 'requeue' // the last reconcile asked for it, or `requeueAfter` passed
  | 'retry' // the last reconcile failed
  | 'resync'; // the periodic resync behind `Action.awaitChange()`

/** One cause of a reconcile. `kind` and `name` identify the object that changed, when an object did. */
export interface Trigger {
  readonly reason: TriggerReason;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name?: string;
  /** Present if an owned or watched object is terminating or gone. A watch with a selector also reports a deselected object as gone. */
  readonly removal?: 'deleted' | 'deletedOrDeselected';
}

/** At most this many causes are kept per reconcile: a burst of child events must not grow memory. */
export const maxTriggers = 16;

/** Appends `added` unless an equal cause is present or the list is full. The removal of an object replaces its earlier change. */
export function mergeTriggers(present: readonly Trigger[], added: readonly Trigger[]): readonly Trigger[] {
  if (present.length === 0 && added.length === 1) return added;
  let merged = present;
  for (const trigger of added) {
    if (trigger.removal !== undefined) merged = merged.map((other) => (sameTrigger(other, trigger) ? trigger : other));
    if (merged.length >= maxTriggers) continue;
    if (!merged.some((other) => sameTrigger(other, trigger))) merged = merged.concat(trigger); // as long as needed, unlike a spread: each object in the queue holds one
  }
  return merged;
}

/** Whether a change of this object is the trigger. */
export function isEventOf(trigger: Trigger, { kind, metadata }: KubeObject): boolean {
  return trigger.kind === kind && trigger.name === metadata.name && trigger.namespace === metadata.namespace;
}

function sameTrigger(a: Trigger, b: Trigger): boolean {
  return a.reason === b.reason && a.kind === b.kind && a.namespace === b.namespace && a.name === b.name;
}
