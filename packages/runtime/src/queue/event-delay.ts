/**
 * How long changes of children and watched objects are delayed before they trigger a reconcile of a key; updates of its
 * own object are delayed only by a fight over that object.
 *
 * A reconcile may request such a delay. And when another client keeps reverting what reconciles restore, the delay of that object's
 * events doubles each round, so that the two do not fight in a hot loop. The events of all other objects wait 2 s at most: one of them
 * may call for a failover.
 */
import { formatKey } from '../object/object-key.ts';
import { baseBackoffMs } from './backoff.ts';
import type { Trigger } from './trigger.ts';

/** A revert within this time after a delay counts as the next round of the same fight. */
const undoneSoonMs = 10_000;
/** The longest delay of an event that is not known to be part of a fight. */
export const briefDelayMs = 2_000;

interface Fight {
  readonly untilMs: number;
  /** How many times in a row the object had to be restored again. One edit is not a fight. */
  readonly rounds: number;
}

export interface EventDelay {
  /** For the events of any child or watched object. */
  readonly othersUntilMs: number;
  /** For the updates of the key's own object. */
  readonly ownUntilMs: number;
  /** By `fightId`: the objects that reconciles have restored recently. */
  readonly fights: ReadonlyMap<string, Fight>;
}

/** What one reconcile has restored. */
export interface Restoration {
  /** The `fightId` of each object. */
  readonly objects: readonly string[];
  /** The key's own object, if it is among them and its updates drive the fight. */
  readonly own?: string | undefined;
  /** The longest delay, if that is shorter than the longest backoff. */
  readonly capMs?: number;
}

export function fightId(kind: string, key: string): string {
  return `${kind} ${key}`;
}

/** A delay that a reconcile requests. */
export function delayUntil(untilMs: number): EventDelay {
  return { othersUntilMs: untilMs, ownUntilMs: 0, fights: new Map() };
}

/** The state after a restoration. `longest`: the object whose fight has got the longest new delay, if any. */
export function afterRestoring(
  before: EventDelay | undefined,
  { objects, own }: Restoration,
  { nowMs, capMs }: { readonly nowMs: number; readonly capMs: number },
): { readonly eventDelay: EventDelay; readonly longest: LongestFight | undefined } {
  const fights = new Map([...(before?.fights ?? [])].filter(([, { untilMs }]) => nowMs < untilMs + undoneSoonMs));
  let longest: LongestFight | undefined;
  let ownUntilMs = 0;
  let othersUntilMs = nowMs;
  for (const object of new Set(objects)) {
    const last = fights.get(object);
    // Another object's event has started this reconcile, so it is no new round.
    const isEarly = last !== undefined && last.rounds > 0 && nowMs < last.untilMs;
    const rounds = (last?.rounds ?? -1) + 1;
    const delayMs = Math.min(capMs, baseBackoffMs * 2 ** Math.min(rounds, 40));
    const fight = isEarly ? last : { untilMs: nowMs + delayMs, rounds };
    fights.set(object, fight);
    othersUntilMs = Math.max(othersUntilMs, Math.min(fight.untilMs, nowMs + briefDelayMs));
    if (rounds > 0 && object === own) ownUntilMs = fight.untilMs;
    if (rounds > 0 && !isEarly && delayMs >= (longest?.delayMs ?? 0)) longest = { object, delayMs };
  }
  return { eventDelay: { othersUntilMs, ownUntilMs, fights }, longest };
}

export interface LongestFight {
  readonly object: string;
  readonly delayMs: number;
}

/** Whether all fights are over, so that a later revert starts a new one. */
export function isOver(eventDelay: EventDelay | undefined, nowMs: number): boolean {
  if (eventDelay === undefined) return true;
  return Math.max(eventDelay.othersUntilMs, fightDelayUntilMs(eventDelay)) + undoneSoonMs <= nowMs;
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
  const fight = eventDelay.fights.get(fightId(kind, formatKey({ ...trigger, name })));
  return Math.max(eventDelay.othersUntilMs, fight?.untilMs ?? 0);
}

/** A fight with another client also delays the requeues that the handler returns. */
export function fightDelayUntilMs(eventDelay: EventDelay | undefined): number {
  if (eventDelay === undefined) return 0;
  const repeated = [...eventDelay.fights.values()].filter(({ rounds }) => rounds > 0);
  return repeated.reduce((latestMs, { untilMs }) => Math.max(latestMs, untilMs), 0);
}
