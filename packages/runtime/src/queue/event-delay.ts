/**
 * How long changes of children and watched objects are delayed before they trigger a reconcile of a key; updates of its
 * own object are delayed only by a fight over that object.
 *
 * A reconcile may request such a delay. And when another client keeps reverting what reconciles restore, the delay
 * doubles each round, so that the two do not fight in a hot loop.
 */
import { baseBackoffMs } from './backoff.ts';
import type { Trigger } from './trigger.ts';

/** A revert within this time after a delay counts as the next round of the same fight. */
const undoneSoonMs = 10_000;

export interface EventDelay {
  readonly untilMs: number;
  /** How many times in a row another client has quickly reverted what a reconcile restored. */
  readonly undone: number;
  /** The objects that reconciles restored recently. One edit of each is not a fight. */
  readonly restored: ReadonlySet<string>;
  /** Whether the fight is over the key's own object, and its updates drive the fight. */
  readonly isOverOwn?: boolean;
}

const none: ReadonlySet<string> = new Set();

/** A delay that a reconcile requests. */
export function delayUntil(untilMs: number): EventDelay {
  return { untilMs, undone: 0, restored: none };
}

/**
 * The state after a reconcile has restored `object`, which another client had changed. `delayMs`: the new delay,
 * undefined for the first time.
 */
export function afterRestoring(
  eventDelay: EventDelay | undefined,
  object: string,
  { nowMs, capMs, isOverOwn }: { readonly nowMs: number; readonly capMs: number; readonly isOverOwn: boolean },
): { readonly eventDelay: EventDelay; readonly delayMs: number | undefined } {
  const recent = isOver(eventDelay, nowMs) ? undefined : eventDelay;
  const { undone: before = 0, restored = none } = recent ?? {};
  const isRepeated = restored.has(object);
  const undone = isRepeated ? before + 1 : before;
  const delayMs = Math.min(capMs, baseBackoffMs * 2 ** Math.min(undone, 40));
  return {
    eventDelay: {
      untilMs: nowMs + delayMs,
      undone,
      restored: isRepeated ? restored : new Set([...restored, object]),
      isOverOwn: isOverOwn && isRepeated,
    },
    delayMs: isRepeated ? delayMs : undefined,
  };
}

/** Whether the fight is over, so that a later revert starts a new one. */
export function isOver(eventDelay: EventDelay | undefined, nowMs: number): boolean {
  return eventDelay === undefined || eventDelay.untilMs + undoneSoonMs <= nowMs;
}

/** Whether an object other than that of the key changed. */
export function isOfOthers({ reason }: Trigger): boolean {
  return reason === 'owned' || reason === 'watched';
}

/** Whether the delay applies to this trigger. */
export function isDelayed({ isOverOwn }: EventDelay, trigger: Trigger): boolean {
  return isOfOthers(trigger) || (isOverOwn === true && trigger.reason === 'updated');
}

/** When an event that could trigger a reconcile at `readyAtMs` may do so. */
export function allowedAtMs(eventDelay: EventDelay | undefined, trigger: Trigger, readyAtMs: number): number {
  return eventDelay === undefined || !isDelayed(eventDelay, trigger)
    ? readyAtMs
    : Math.max(readyAtMs, eventDelay.untilMs);
}

/** A fight with another client also delays the requeues that the handler returns. */
export function fightDelayUntilMs(eventDelay: EventDelay | undefined): number {
  return eventDelay !== undefined && eventDelay.undone > 0 ? eventDelay.untilMs : 0;
}
