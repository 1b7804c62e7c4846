/**
 * Counts the reconciles of one object that keep changing one field. Pure. A loop through a child stops a deploy, so a reconcile does not
 * count where the change may have a cause outside the loop.
 *
 * | The reconcile                                   | The count                             | Because                               |
 * |-------------------------------------------------|---------------------------------------|---------------------------------------|
 * | was also triggered by a watched pod             | rises only for an order or for times  | the value may be a hash of the pods   |
 * | was also triggered by a timer                   | stays                                 | the value may change once per requeue |
 * | was also triggered by any other object          | stays, unless it writes that object   | the value may mirror that object      |
 * | leaves the field unchanged                      | starts again, apart from `pauseMsOf`  | the steps of an upgrade pause too     |
 * | changes a number                                | does not begin                        | a partition may count down            |
 * | comes five minutes after the last that counted  | starts again                          | a loop does not wait                  |
 */
import { type FieldChange, fieldName } from '../../object/field-changes.ts';
import type { Trigger } from '../../queue/trigger.ts';
import { fitPhrase, type ReportedLoop, titleOf } from './reconcile-report.ts';
import type { WrittenObject } from '../reconcile-state/write-log.ts';

const childRounds = 10;
const childExpiryMs = 300_000;
/** Bounds the memory per object. */
const maxStreaks = 64;
/** A number this close to the present is taken for a Unix time. */
const yearMs = 31_536_000_000;

/** A field that reconciles keep changing. */
export interface Streak {
  /** The title of the written object. */
  readonly subject: string;
  readonly path: string;
  /** How many of those reconciles have counted. */
  readonly count: number;
  readonly expiresAtMs: number;
  /** A reconcile that begins before this time may leave the field unchanged, and still be a round of its loop. */
  readonly mayPauseUntilMs: number;
}

export interface Reconcile {
  readonly key: string;
  readonly triggers: readonly Trigger[];
  readonly written: readonly WrittenObject[];
  readonly startedMs: number;
  readonly nowMs: number;
  readonly wallMs: number;
}

interface ChangedField extends FieldChange {
  readonly subject: string;
  /** Only times have changed in the object. A time that changes along with something else records that change. */
  readonly isStamp: boolean;
}

/**
 * The streaks of children's fields after a reconcile. Numbers are exempt, because a partition may count down. Any other streak ends
 * when its field stays the same for longer than `pauseMsOf` allows: the steps of an upgrade and mirrored values pause, and a random value does not.
 */
export function nextChildStreaks(streaks: readonly Streak[], reconcile: Reconcile): readonly Streak[] {
  const { key, written, nowMs, wallMs } = reconcile;
  const counted = countedChildren(reconcile);
  if (streaks.length === 0 && counted.length === 0) return streaks;
  const live = streaks.filter(({ expiresAtMs }) => nowMs < expiresAtMs);
  const changed = changedFields(reconcile).filter((field) => !isNumber(field));
  // An apply that races with the child's own controller has an unknown effect.
  const unknown = written.filter(({ action }) => action === 'unknown').map((object) => titleOf(object, key));
  const lasts = (streak: Streak): boolean =>
    reconcile.startedMs < streak.mayPauseUntilMs ||
    unknown.includes(streak.subject) ||
    changed.some((field) => isSameField(field, streak));
  const further = reconcile.triggers.filter((trigger) => !counted.includes(titleOf(trigger, key)));
  const grown = changed
    .filter((field) => counted.includes(field.subject) && !mayMirror(field, further))
    .map((field) => ({
      ...grow(live, field),
      expiresAtMs: nowMs + childExpiryMs,
      mayPauseUntilMs: nowMs + pauseMsOf(field, wallMs),
    }));
  return longestFirst(grown, live.filter(lasts));
}

export function childLoopOf([longest]: readonly Streak[]): ReportedLoop | undefined {
  if (longest === undefined || longest.count < childRounds) return undefined;
  return { child: longest.subject, field: fitPhrase(fieldName(longest.path)) };
}

/**
 * The titles of the children that have triggered the reconcile, and that it has written. None counts if a timer is among the triggers, or a
 * child that it has not written: the value may change once per requeue, or mirror that child.
 */
function countedChildren({ key, triggers, written }: Reconcile): readonly string[] {
  if (!triggers.some(isOfOtherObject) || triggers.some(isTimer)) return [];
  const titles = new Set(written.map((object) => titleOf(object, key)));
  const isWritten = (trigger: Trigger): boolean => titles.has(titleOf(trigger, key));
  if (triggers.some((trigger) => trigger.reason === 'owned' && !isWritten(trigger))) return [];
  return triggers.filter((trigger) => isOfOtherObject(trigger) && isWritten(trigger)).map((one) => titleOf(one, key));
}

/**
 * Whether the value may come from a trigger other than the child. A hash of watched objects looks like a random value, and a time that is
 * copied from them like the clock. Only pods are known to change because a child has changed.
 */
function mayMirror(field: ChangedField, further: readonly Trigger[]): boolean {
  if (further.length === 0) return false;
  return further.some(({ kind }) => kind !== 'Pod') || !(field.isStamp || changesOnlyOrder(field));
}

function changedFields({ key, written, wallMs }: Reconcile): readonly ChangedField[] {
  return written.flatMap((object) => {
    const isStamp = object.fields.every((field) => changesTime(field, wallMs));
    return object.fields.map((field) => ({ ...field, subject: titleOf(object, key), isStamp }));
  });
}

/** The streak of `field`, one longer. It holds no value. */
function grow(streaks: readonly Streak[], field: ChangedField): Pick<Streak, 'subject' | 'path' | 'count'> {
  const streak = streaks.find((one) => isSameField(one, field));
  return { ...streak, subject: field.subject, path: field.path, count: (streak?.count ?? 0) + 1 };
}

function longestFirst(grown: readonly Streak[], earlier: readonly Streak[]): readonly Streak[] {
  const others = earlier.filter((streak) => !grown.some((one) => isSameField(one, streak)));
  return [...grown, ...others].sort((a, b) => b.count - a.count).slice(0, maxStreaks);
}

function isSameField(a: Pick<Streak, 'subject' | 'path'>, b: Pick<Streak, 'subject' | 'path'>): boolean {
  return a.subject === b.subject && a.path === b.path;
}

function isOfOtherObject({ reason, kind }: Trigger): boolean {
  return kind !== undefined && (reason === 'owned' || reason === 'watched');
}

function isTimer({ reason }: Trigger): boolean {
  return reason === 'requeue' || reason === 'retry' || reason === 'resync';
}

function isNumber({ before, after }: FieldChange): boolean {
  return typeof before === 'number' || typeof after === 'number';
}

/**
 * For how long a field in a loop can stay the same. An unstable order can repeat at any time, and the current time in whole seconds only
 * within its second. A time that stays longer records an event, such as the last step of an upgrade.
 */
function pauseMsOf(field: ChangedField, wallMs: number): number {
  if (changesOnlyOrder(field)) return Number.POSITIVE_INFINITY;
  const hasFraction = /\.\d*[1-9]|\b\d{10}(?!000)\d{3}\b/.test(timesIn(field.after, wallMs));
  return field.isStamp && !hasFraction ? 1_000 : Number.NEGATIVE_INFINITY;
}

function changesTime({ before, after }: FieldChange, wallMs: number): boolean {
  const [earlier, later] = [timesIn(before, wallMs), timesIn(after, wallMs)];
  return earlier !== '' && later !== '' && earlier !== later;
}

/** The times of day in a value, such as `10:15:00.123`, and its Unix times in seconds or milliseconds. */
function timesIn(value: unknown, wallMs: number): string {
  const candidates = JSON.stringify(value)?.match(/\d\d:\d\d:\d\d(?:\.\d+)?|\b\d{10}(?:\d{3})?\b/g) ?? [];
  const isRecent = (digits: string): boolean => Math.abs(Number(digits.padEnd(13, '0')) - wallMs) < yearMs;
  return candidates.filter((one) => one.includes(':') || isRecent(one)).join();
}

function changesOnlyOrder({ before, after }: FieldChange): boolean {
  const sorted = (list: readonly unknown[]): string => JSON.stringify(list.map((item) => JSON.stringify(item)).sort());
  return Array.isArray(before) && Array.isArray(after) && sorted(before) === sorted(after);
}
