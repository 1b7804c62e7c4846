/**
 * Finds what the typed calls after an edit have set, and which of those calls the edit undoes.
 *
 * `earlier` is what the typed calls had set when the edit was recorded, and `typed` is what all of them set. `before` and `after` are
 * the draft on both sides of the edit.
 */
import { hasMethod } from '../has-method.ts';
import { isObject } from '../is-object.ts';
import { isReplaced, overlaid, unitedSince } from '../overlay.ts';
import { ownField, setField } from '../own-field.ts';
import { canonical } from '../render/canonical.ts';
import { sameJson } from '../syntax/same-json.ts';
import { hasTwoSources } from './two-sources.ts';

export interface Versions {
  readonly earlier: unknown;
  readonly typed: unknown;
  readonly before: unknown;
  readonly after: unknown;
}

export interface UndoneCall {
  readonly path: readonly string[];
  /** The value at `path` before the edit. */
  readonly value: unknown;
  /** The items, if the calls add to a list. */
  readonly items?: readonly unknown[];
  /** The edit has kept the items, but has given one of them a second source. */
  readonly isContested?: boolean;
}

/** A copy of the parts of `draft` that later calls have set. A copy of the whole draft would double the cost of building it. */
export function laterParts(earlier: unknown, typed: unknown, draft: unknown): unknown {
  if (!isObject(typed) || !isObject(draft) || hasMethod<{ toJSON(): unknown }>(draft, 'toJSON'))
    return canonical(draft);
  const written = overlaid(earlier, typed);
  if (written === undefined) return canonical(draft);
  const parts = {};
  for (const key of written.names) {
    const field = fieldOf(draft, key);
    const isWhole = written.wholes.includes(key);
    setField(parts, key, isWhole ? canonical(field) : laterParts(fieldOf(earlier, key), ownField(typed, key), field));
  }
  return parts;
}

/** Sets each single value of a later call again, in `after`. It creates no parent. */
export function restoreLaterValues(versions: Versions): void {
  const { earlier, typed, before, after } = versions;
  if (typed === earlier || !isObject(typed) || !isObject(after)) return;
  for (const key of overlaid(earlier, typed)?.names ?? []) {
    const value = ownField(typed, key);
    if (typeof value === 'object') restoreLaterValues(versionsOf(versions, key));
    else if (value !== undefined && fieldOf(before, key) === value) setField(after, key, value);
  }
}

/** The later calls whose value the edit has lost. The edit may add to such a value, unless the call replaces it whole. */
export function undoneCalls(versions: Versions, path: readonly string[] = []): UndoneCall[] {
  const { earlier, typed, before, after } = versions;
  if (typed === earlier || sameJson(before, after)) return [];
  const loses = (value: unknown): boolean => contains(before, value) && !contains(after, value);
  if (Array.isArray(typed)) {
    if (isReplaced(earlier, typed)) return [{ path, value: before }];
    const former: readonly unknown[] = Array.isArray(earlier) ? earlier : [];
    const added = addedItems(former, typed);
    const isLost = loses(added);
    if (!isLost && !added.some((item) => hasSecondSource(after, item))) return [];
    return [{ path, value: before, items: namedItems(former, typed), isContested: !isLost }];
  }
  if (!isObject(typed) || Object.keys(typed).length === 0) return loses(typed) ? [{ path, value: before }] : [];
  const wholes = overlaid(earlier, typed)?.wholes ?? [];
  return Object.keys(typed).flatMap((key) => {
    const field = versionsOf(versions, key);
    const isWhole = wholes.includes(key) && !sameJson(field.before, field.after);
    return isWhole ? [{ path: [...path, key], value: field.before }] : undoneCalls(field, [...path, key]);
  });
}

function hasSecondSource(list: unknown, item: unknown): boolean {
  return Array.isArray(list) && list.some((one) => contains(one, item) && hasTwoSources(one)) && !hasTwoSources(item);
}

/** The items that the calls have named, also those that the list had already. */
function namedItems(earlier: readonly unknown[], typed: readonly unknown[]): readonly unknown[] {
  return (
    unitedSince(earlier, typed) ?? (typed.some(isObject) ? addedItems(earlier, typed) : typed.slice(earlier.length))
  );
}

/** A call that has added no value to a set has repeated one, so the edit must keep them all. */
function addedItems(earlier: readonly unknown[], typed: readonly unknown[]): readonly unknown[] {
  const added = typed.filter((item) => !earlier.includes(item));
  return added.length > 0 || typed.some(isObject) ? added : typed;
}

/** Whether `whole` has each value of `part`. */
export function contains(whole: unknown, part: unknown): boolean {
  if (Array.isArray(part))
    return Array.isArray(whole) && part.every((item) => whole.some((one) => contains(one, item)));
  if (!isObject(part)) return part === undefined || whole === part;
  return isObject(whole) && Object.keys(part).every((key) => contains(fieldOf(whole, key), part[key]));
}

function versionsOf({ earlier, typed, before, after }: Versions, key: string): Versions {
  return {
    earlier: fieldOf(earlier, key),
    typed: fieldOf(typed, key),
    before: fieldOf(before, key),
    after: fieldOf(after, key),
  };
}

function fieldOf(value: unknown, key: string): unknown {
  return isObject(value) ? ownField(value, key) : undefined;
}
