/** Applies a typed call again to a draft in which an edit has undone it. */
import { isObject } from '../is-object.ts';
import { ownField, setField } from '../own-field.ts';
import { canonical } from '../render/canonical.ts';
import { sameJson } from '../syntax/same-json.ts';
import { readAt, writeAt } from './field-path.ts';
import { contains, type UndoneCall } from './later-calls.ts';
import type { JsonValue, MergeNode } from './merge-node.ts';
import { identityIn, memberOf } from './strategic-merge.ts';
import { keepingReferences } from './variable-order.ts';

/** The field that holds a list. */
interface Place {
  readonly name: string;
  readonly node: MergeNode | undefined;
}

/** The API's definitions give these lists no key, although the server rejects two items with the same value at this path. */
const unlistedKeys: ReadonlyMap<string, readonly string[]> = new Map([
  ['limits', ['type']],
  ['resizePolicy', ['resourceName']],
  ['sysctls', ['name']],
  ['volumeClaimTemplates', ['metadata', 'name']],
]);

/** An item of these lists has one source, so it cannot be merged with another item of its name. */
const listsOfSources: ReadonlySet<string> = new Set(['env', 'volumes']);

export function repeatCall({ path, value, items }: UndoneCall, draft: object, root: MergeNode): void {
  const place = placeAt(path, root);
  // `.ipFamilies()` replaces its list, but lets an edit add to it.
  if (items === undefined || place.name === 'ipFamilies') return writeAt(draft, path, canonical(value));
  writeAt(draft, path, withItems(listOf(readAt(draft, path)), items, listOf(value), place));
}

/** Removes those of the call's items from `draft` of which `edited` has no version. */
export function withholdLostItems(
  { path, items = [] }: UndoneCall,
  draft: object,
  edited: object,
  root: MergeNode,
): void {
  const [list, left] = [listOf(readAt(draft, path)), listOf(readAt(edited, path))];
  const place = placeAt(path, root);
  for (const item of items) {
    if (left.some((one) => contains(one, item)) || indexOfKey(left, item, place) >= 0) continue;
    const index = indexOfItem(list, item);
    if (index >= 0) list.splice(index, 1);
  }
}

/** `before` is the list before the edit, in which the items also have their derived values. */
function withItems(edited: unknown[], items: readonly unknown[], before: readonly unknown[], place: Place): unknown[] {
  const list = [...edited];
  for (const item of items) {
    if (list.some((one) => contains(one, item))) continue;
    const index = indexOfKey(list, item, place);
    if (index < 0) list.push(canonical(before[indexOfItem(before, item)] ?? item));
    else if (listsOfSources.has(place.name)) list[index] = canonical(item);
    else list[index] = overwritten(list[index], item, { name: '', node: place.node?.items });
  }
  return place.name === 'env' ? keepingReferences(list, before) : list;
}

/** `edited` with each value of `typed`. Its other fields stay. */
function overwritten(edited: unknown, typed: unknown, place: Place): unknown {
  if (contains(edited, typed)) return edited;
  if (Array.isArray(typed) && keyIn(place) !== undefined) return withItems(listOf(edited), typed, typed, place);
  if (!isObject(edited) || !isObject(typed)) return canonical(typed);
  const copy = { ...edited };
  for (const [name, value] of Object.entries(typed))
    setField(copy, name, overwritten(ownField(edited, name), value, { name, node: memberOf(place.node, name) }));
  return copy;
}

function keyIn({ name, node }: Place): ((item: unknown) => unknown) | undefined {
  if (node?.listMapKeys.length) return (item) => identityIn(node)(item as JsonValue);
  const path = unlistedKeys.get(name);
  return path && ((item) => readAt(item as object, path));
}

function indexOfKey(list: readonly unknown[], item: unknown, place: Place): number {
  const keyOf = keyIn(place);
  return keyOf === undefined ? -1 : list.findIndex((one) => sameJson(keyOf(one), keyOf(item)));
}

function indexOfItem(list: readonly unknown[], item: unknown): number {
  const equal = list.findLastIndex((one) => sameJson(one, item));
  return equal >= 0 ? equal : list.findLastIndex((one) => contains(one, item));
}

function placeAt(path: readonly string[], root: MergeNode): Place {
  return { name: path.at(-1) ?? '', node: path.reduce<MergeNode | undefined>(memberOf, root) };
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}
