/**
 * Invariant `kept-or-rejected`: edits run after all typed calls, which equals the order of the chain unless an edit undoes a later call.
 *
 * `earlier` is what the typed calls had set when the edit was recorded, and `typed` is what all of them set. `before` and `after` are
 * the draft on both sides of the edit.
 */
import { hasMethod } from '../has-method.ts';
import { isObject } from '../is-object.ts';
import { isReplaced, overlaid } from '../overlay.ts';
import { ownField, setField } from '../own-field.ts';
import { canonical } from '../render/canonical.ts';
import { sameJson } from '../syntax/same-json.ts';

export interface Versions {
  readonly earlier: unknown;
  readonly typed: unknown;
  readonly before: unknown;
  readonly after: unknown;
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

/** The keys that lead to a value of a later call that the edit has lost. The edit may add to such a value, unless the call replaces it whole. */
export function undoneCall(versions: Versions): readonly string[] | undefined {
  const { earlier, typed, before, after } = versions;
  if (typed === earlier || sameJson(before, after)) return undefined;
  if (Array.isArray(typed) && isReplaced(earlier, typed)) return [];
  if (!isObject(typed) || Object.keys(typed).length === 0) {
    const added = Array.isArray(typed) && Array.isArray(earlier) ? addedItems(earlier, typed) : typed;
    return contains(before, added) && !contains(after, added) ? [] : undefined;
  }
  const wholes = overlaid(earlier, typed)?.wholes ?? [];
  for (const key of Object.keys(typed)) {
    const field = versionsOf(versions, key);
    if (wholes.includes(key) && !sameJson(field.before, field.after)) return [key];
    const keys = undoneCall(field);
    if (keys !== undefined) return [key, ...keys];
  }
  return undefined;
}

/** A call that has added no value to a set has repeated one, and nothing tells which. */
function addedItems(earlier: readonly unknown[], typed: readonly unknown[]): readonly unknown[] {
  const added = typed.filter((item) => !earlier.includes(item));
  return added.length > 0 || typed.some(isObject) ? added : typed;
}

function contains(whole: unknown, part: unknown): boolean {
  if (Array.isArray(part))
    return Array.isArray(whole) && part.every((item) => whole.some((one) => contains(one, item)));
  if (isObject(part))
    return isObject(whole) && Object.keys(part).every((key) => contains(fieldOf(whole, key), part[key]));
  return part === undefined || whole === part;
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
