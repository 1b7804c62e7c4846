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

/** The fields of an item of these lists only make sense together, so a call replaces the item of its key. */
const listsOfWholes: ReadonlySet<string> = new Set(['env', 'volumeMounts', 'volumes']);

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
    const index = indexOfItem(list, item);
    if (index >= 0 && indexOfKey(left, list[index], place) < 0) list.splice(index, 1);
  }
}

/** `before` is the list before the edit, in which the items also have their derived values. */
function withItems(edited: unknown[], items: readonly unknown[], before: readonly unknown[], place: Place): unknown[] {
  const list = [...edited];
  for (const item of items) {
    const derived = canonical(before[indexOfItem(before, item)] ?? item);
    const index = indexOfKey(list, derived, place);
    // The default selector of a spread constraint is part of its call.
    const written = place.name === 'topologySpreadConstraints' ? derived : item;
    if (index < 0) list.push(derived);
    else list[index] = listsOfWholes.has(place.name) ? derived : overwritten(list[index], written, place.node?.items);
  }
  return place.name === 'env' ? keepingReferences(list, before) : list;
}

/** `edited` with each field of `typed`, as its setter writes it: it adds to a list of objects, and replaces any other value whole. */
function overwritten(edited: unknown, typed: unknown, node: MergeNode | undefined): unknown {
  if (!isObject(edited) || !isObject(typed)) return canonical(typed);
  const copy = { ...edited };
  for (const [name, value] of Object.entries(typed)) {
    if (value === undefined) continue;
    const adds = Array.isArray(value) && value.some(isObject);
    const place = { name, node: memberOf(node, name) };
    setField(copy, name, adds ? withItems(listOf(ownField(edited, name)), value, value, place) : canonical(value));
  }
  return copy;
}

/** An item of a list without a key is its own key. */
function keyOf(item: unknown, { name, node }: Place): unknown {
  if (node?.listMapKeys.length) return identityIn(node)(item as JsonValue);
  const path = unlistedKeys.get(name);
  return path === undefined ? item : readAt(item as object, path);
}

function indexOfKey(list: readonly unknown[], item: unknown, place: Place): number {
  return list.findIndex((one) => sameJson(keyOf(one, place), keyOf(item, place)));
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
