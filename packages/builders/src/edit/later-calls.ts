/**
 * Edits such as `.set()` run after all typed calls such as `.replicas()`, but a typed call that is written after an edit must win over it.
 * This file finds the fields that the typed calls after an edit have set, and detects which of them an edit has overwritten or removed.
 */
import { hasMethod } from '../has-method.ts';
import { isObject } from '../is-object.ts';
import { isReplaced, overlaid, unitedSince } from '../overlay.ts';
import { ownField, setField } from '../own-field.ts';
import { canonical } from '../render/canonical.ts';
import { sameJson } from '../syntax/same-json.ts';
import { hasTwoSources } from './two-sources.ts';

/** Four versions of one field. */
export interface Versions {
  /** The value as the builder calls before the edit have set it. */
  readonly earlier: unknown;
  /** The value as all builder calls have set it, including those after the edit. */
  readonly typed: unknown;
  /** In the draft before the edit runs. */
  readonly before: unknown;
  /** In the draft after the edit has run. */
  readonly after: unknown;
}

/** A later typed call whose effect an edit has undone. */
export interface UndoneCall {
  readonly path: readonly string[];
  /** The value at `path` before the edit. */
  readonly value: unknown;
  /** The items that the call has added, if `path` is a list. */
  readonly items?: readonly unknown[];
  /** True if the edit has kept the items, but has given one of them a second source, such as `valueFrom` beside `value`. */
  readonly isContested?: boolean;
}

/** Copies only the fields of `draft` that the builder calls after an edit have set. Copying the whole draft would double the cost of a build. */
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

/**
 * Writes the scalar values of the builder calls that follow an edit back into the edited draft. A parent object that the edit has removed is
 * not recreated.
 */
export function restoreLaterValues(versions: Versions): void {
  const { earlier, typed, before, after } = versions;
  if (typed === earlier || !isObject(typed) || !isObject(after)) return;
  for (const key of overlaid(earlier, typed)?.names ?? []) {
    const value = ownField(typed, key);
    if (typeof value === 'object') restoreLaterValues(versionsOf(versions, key));
    else if (value !== undefined && fieldOf(before, key) === value) setField(after, key, value);
  }
}

/**
 * Finds the builder calls that are written after an edit, and whose value that edit has overwritten or removed. An edit may add fields or
 * items to a call's value, unless that call replaces the value whole.
 */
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

/** The list items that were passed to the builder calls after the edit, including any that the list already had. */
function namedItems(earlier: readonly unknown[], typed: readonly unknown[]): readonly unknown[] {
  return (
    unitedSince(earlier, typed) ?? (typed.some(isObject) ? addedItems(earlier, typed) : typed.slice(earlier.length))
  );
}

/**
 * The list items that the builder calls after an edit have added, which the edit must therefore keep. If such a call only added a value that a
 * set already had, we cannot tell which value, so the edit must keep all of them.
 */
function addedItems(earlier: readonly unknown[], typed: readonly unknown[]): readonly unknown[] {
  const added = typed.filter((item) => !earlier.includes(item));
  return added.length > 0 || typed.some(isObject) ? added : typed;
}

/** Whether `part` is a deep subset of `whole`. */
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
