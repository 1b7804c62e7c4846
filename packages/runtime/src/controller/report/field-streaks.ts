/**
 * Notices that the reconciles of one object keep triggering themselves: ten in a row, each triggered by a child, change the same field of
 * that child. Numbers are exempt, because a partition may count down.
 */
import { type FieldChange, fieldName } from '../../object/field-changes.ts';
import type { Trigger } from '../../queue/trigger.ts';
import { fitPhrase, type ReportedLoop, titleOf } from './reconcile-report.ts';
import type { WrittenObject } from './write-log.ts';

const loopReconciles = 10;
/** Bounds the memory per object. */
const maxStreaks = 64;

/** A field that each of the last reconciles has changed. */
export interface Streak {
  /** The title of the child. */
  readonly child: string;
  readonly path: string;
  /** How many of those reconciles the child has triggered. */
  readonly count: number;
}

interface Reconcile {
  readonly key: string;
  readonly triggers: readonly Trigger[];
  readonly written: readonly WrittenObject[];
}

/**
 * The streaks after a reconcile. A streak ends when its field stays the same. It grows only if nothing but the changed children has
 * triggered the reconcile: a value that mirrors another object, or the time of a requeue, has a cause outside the loop.
 */
export function nextStreaks(streaks: readonly Streak[], { key, triggers, written }: Reconcile): readonly Streak[] {
  if (written.length === 0 || (streaks.length === 0 && !triggers.every(isOfOtherObject))) return [];
  const byChild = Map.groupBy(written, (object) => titleOf(object, key));
  const triggering = triggers.map((trigger) => (isOfOtherObject(trigger) ? titleOf(trigger, key) : ''));
  const isSelfTriggered = triggering.every((child) => byChild.has(child));
  const counted = new Set(isSelfTriggered ? triggering : []);
  const children = new Set([...streaks.map(({ child }) => child), ...counted]);
  return [...children]
    .flatMap((child) => {
      const own = streaks.filter((streak) => streak.child === child);
      return streaksOfChild(child, own, byChild.get(child) ?? [], Number(counted.has(child)));
    })
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
    .slice(0, maxStreaks);
}

function streaksOfChild(
  child: string,
  streaks: readonly Streak[],
  writes: readonly WrittenObject[],
  increment: number,
): readonly Streak[] {
  const paths = writes.flatMap(({ fields }) => fields.filter((field) => !isNumber(field)).map(({ path }) => path));
  // A patch that races with the child's own controller has an unknown effect.
  if (paths.length === 0 && writes.some(({ action }) => action === 'unknown')) return streaks;
  const counts = new Map(streaks.map(({ path, count }) => [path, count]));
  return paths.map((path) => ({ child, path, count: (counts.get(path) ?? 0) + increment }));
}

export function loopOf([longest]: readonly Streak[]): ReportedLoop | undefined {
  if (longest === undefined || longest.count < loopReconciles) return undefined;
  return { child: longest.child, field: fitPhrase(fieldName(longest.path)) };
}

function isOfOtherObject({ reason, kind }: Trigger): boolean {
  return kind !== undefined && (reason === 'owned' || reason === 'watched');
}

function isNumber({ before, after }: FieldChange): boolean {
  return typeof before === 'number' || typeof after === 'number';
}
