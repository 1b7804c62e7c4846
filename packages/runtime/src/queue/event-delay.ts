/**
 * How long changes of children and watched objects are delayed before they trigger a reconcile of a key; updates of its
 * own object are delayed only by a loop through that object.
 *
 * A reconcile may request such a delay. And when another client keeps undoing what reconciles write, the delay of that object's
 * events doubles each round, so that the two do not write as fast as they can. The events of all other objects wait 2 s at most: one of them
 * may call for a failover. `loop-detector.ts` lists all loops.
 */
import { formatKey } from '../object/object-key.ts';
import { baseBackoffMs } from './backoff.ts';
import type { Trigger } from './trigger.ts';

/** A repeat within this time after a delay counts as the next round of the same loop. */
const nextRoundMs = 10_000;
/** The longest delay of an event that is not known to be part of a loop. */
export const briefDelayMs = 2_000;

interface Loop {
  readonly untilMs: number;
  /** How many times in a row the object had to be written again. One edit is not a loop. */
  readonly rounds: number;
}

export interface EventDelay {
  /** For the events of any child or watched object. */
  readonly othersUntilMs: number;
  /** For the updates of the key's own object. */
  readonly ownUntilMs: number;
  /** By `loopId`: the objects that reconciles have recently had to write again. */
  readonly loops: ReadonlyMap<string, Loop>;
}

/** The objects that one reconcile has had to write again. */
export interface LoopRound {
  /** The `loopId` of each object. */
  readonly objects: readonly string[];
  /** The key's own object, if it is among them and its updates drive the loop. */
  readonly own?: string | undefined;
  /** The longest delay, if that is shorter than the longest backoff. */
  readonly capMs?: number;
}

export function loopId(kind: string, key: string): string {
  return `${kind} ${key}`;
}

/** A delay that a reconcile requests. */
export function delayUntil(untilMs: number): EventDelay {
  return { othersUntilMs: untilMs, ownUntilMs: 0, loops: new Map() };
}

/** The state after a round. `longest`: the object whose loop has got the longest new delay, if any. */
export function afterRound(
  before: EventDelay | undefined,
  { objects, own }: LoopRound,
  { nowMs, capMs }: { readonly nowMs: number; readonly capMs: number },
): { readonly eventDelay: EventDelay; readonly longest: LongestLoop | undefined } {
  const loops = new Map([...(before?.loops ?? [])].filter(([, { untilMs }]) => nowMs < untilMs + nextRoundMs));
  let longest: LongestLoop | undefined;
  let ownUntilMs = 0;
  let othersUntilMs = nowMs;
  for (const object of new Set(objects)) {
    const last = loops.get(object);
    // Another object's event has started this reconcile, so it is not a new round.
    const isEarly = last !== undefined && last.rounds > 0 && nowMs < last.untilMs;
    const rounds = (last?.rounds ?? -1) + 1;
    const delayMs = Math.min(capMs, baseBackoffMs * 2 ** Math.min(rounds, 40));
    const loop = isEarly ? last : { untilMs: nowMs + delayMs, rounds };
    loops.set(object, loop);
    othersUntilMs = Math.max(othersUntilMs, Math.min(loop.untilMs, nowMs + briefDelayMs));
    if (rounds > 0 && object === own) ownUntilMs = loop.untilMs;
    if (rounds > 0 && !isEarly && delayMs >= (longest?.delayMs ?? 0)) longest = { object, delayMs };
  }
  return { eventDelay: { othersUntilMs, ownUntilMs, loops }, longest };
}

export interface LongestLoop {
  readonly object: string;
  readonly delayMs: number;
}

/** Whether all loops are over, so that a later repeat starts a new one. */
export function isOver(eventDelay: EventDelay | undefined, nowMs: number): boolean {
  if (eventDelay === undefined) return true;
  return Math.max(eventDelay.othersUntilMs, loopDelayUntilMs(eventDelay)) + nextRoundMs <= nowMs;
}

/** Whether an object other than that of the key changed. */
export function isOfOthers({ reason }: Trigger): boolean {
  return reason === 'owned' || reason === 'watched';
}

/** Until when `trigger` may not start a reconcile. */
export function delayedUntilMs(eventDelay: EventDelay | undefined, trigger: Trigger): number {
  if (eventDelay === undefined) return 0;
  if (!isOfOthers(trigger)) return trigger.reason === 'updated' ? eventDelay.ownUntilMs : 0;
  const { kind = '', name = '' } = trigger;
  const loop = eventDelay.loops.get(loopId(kind, formatKey({ ...trigger, name })));
  return Math.max(eventDelay.othersUntilMs, loop?.untilMs ?? 0);
}

/** A loop with another client also delays the requeues that the handler returns. */
export function loopDelayUntilMs(eventDelay: EventDelay | undefined): number {
  if (eventDelay === undefined) return 0;
  const repeated = [...eventDelay.loops.values()].filter(({ rounds }) => rounds > 0);
  return repeated.reduce((latestMs, { untilMs }) => Math.max(latestMs, untilMs), 0);
}
