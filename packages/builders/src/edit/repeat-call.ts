/**
 * In `.set('spec.replicas', 1).replicas(5)`, the edit `.set()` runs last and overwrites the 5. This file then repeats the builder call
 * `.replicas(5)`, so that the call which is written later wins.
 *
 * A call that sets a field writes its value again. A call that adds list items merges them into the edited list by their keys. The tables
 * below name the lists whose API schema does not say how to merge their items.
 */
import { isObject } from '../is-object.ts';
import { ownField, setField } from '../own-field.ts';
import { canonical } from '../render/canonical.ts';
import { sameJson } from '../syntax/same-json.ts';
import { readAt, writeAt } from './field-path.ts';
import { contains, type UndoneCall } from './later-calls.ts';
import type { JsonValue, MergeNode } from './merge-node.ts';
import { identityIn, memberOf } from './strategic-merge.ts';
import { keepingReferences } from './variable-order.ts';

/** The name and the schema of a list field. */
interface ListField {
  readonly name: string;
  readonly node: MergeNode | undefined;
}

/** The key paths of lists that have no merge key in the API schema, although the API server rejects duplicates in them. */
const implicitKeys: ReadonlyMap<string, readonly string[]> = new Map([
  ['limits', ['type']],
  ['resizePolicy', ['resourceName']],
  ['sysctls', ['name']],
  ['volumeClaimTemplates', ['metadata', 'name']],
]);

/** In these lists, a call replaces the item with the same key instead of merging into it, because an item's fields depend on each other. */
const listsWithAtomicItems: ReadonlySet<string> = new Set(['env', 'volumeMounts', 'volumes']);

/** A repeated call replaces these lists whole, although `later-calls.ts` compares them item by item so that an edit may add items. */
const replacedLists: ReadonlySet<string> = new Set(['ipFamilies']);

/**
 * In these lists, a repeated call also restores the values that the builder has filled in, such as the default selector of a spread
 * constraint.
 */
const listsWithDerivedFields: ReadonlySet<string> = new Set(['topologySpreadConstraints']);

/** Writes the value or the list items of a builder call into `draft` again, after an edit has overwritten them. */
export function repeatCall({ path, value, items }: UndoneCall, draft: object, root: MergeNode): void {
  const field = listFieldAt(path, root);
  if (items === undefined || replacedLists.has(field.name)) return writeAt(draft, path, canonical(value));
  writeAt(draft, path, mergeItems(listOf(readAt(draft, path)), items, listOf(value), field));
}

/**
 * If a user's edit removes a list item that a later builder call has added, removes that item from `draft` too. `edited` is the result of
 * running the user's edit on a copy of the draft.
 */
export function removeDroppedItems(
  { path, items = [] }: UndoneCall,
  draft: object,
  edited: object,
  root: MergeNode,
): void {
  const [list, editedList] = [listOf(readAt(draft, path)), listOf(readAt(edited, path))];
  const field = listFieldAt(path, root);
  for (const item of items) {
    const index = indexOfItem(list, item);
    if (index >= 0 && indexOfKey(editedList, list[index], field) < 0) list.splice(index, 1);
  }
}

/**
 * Merges the `items` that a builder call has added into the list that a user's edit has produced; the builder call wins a conflict. `before`
 * is the same list before the user's edit, and supplies the fields that the builder has filled in for each item, such as a default selector.
 */
function mergeItems(
  edited: unknown[],
  items: readonly unknown[],
  before: readonly unknown[],
  field: ListField,
): unknown[] {
  const list = [...edited];
  for (const item of items) {
    const complete = canonical(before[indexOfItem(before, item)] ?? item);
    const index = indexOfKey(list, complete, field);
    const written = listsWithDerivedFields.has(field.name) ? complete : item;
    if (index < 0) list.push(complete);
    else
      list[index] = listsWithAtomicItems.has(field.name)
        ? complete
        : mergeFields(list[index], written, field.node?.items);
  }
  return field.name === 'env' ? keepingReferences(list, before) : list;
}

/** Writes each field of `typed` over `edited`, as that field's setter would: a list of objects is merged, and any other value is replaced. */
function mergeFields(edited: unknown, typed: unknown, node: MergeNode | undefined): unknown {
  if (!isObject(edited) || !isObject(typed)) return canonical(typed);
  const copy = { ...edited };
  for (const [name, value] of Object.entries(typed)) {
    if (value === undefined) continue;
    const adds = Array.isArray(value) && value.some(isObject);
    const field = { name, node: memberOf(node, name) };
    setField(copy, name, adds ? mergeItems(listOf(ownField(edited, name)), value, value, field) : canonical(value));
  }
  return copy;
}

/** The merge key of an item. In a list without a merge key, the whole item is the key. */
function keyOf(item: unknown, { name, node }: ListField): unknown {
  if (node?.listMapKeys.length) return identityIn(node)(item as JsonValue);
  const path = implicitKeys.get(name);
  return path === undefined ? item : readAt(item as object, path);
}

function indexOfKey(list: readonly unknown[], item: unknown, field: ListField): number {
  return list.findIndex((one) => sameJson(keyOf(one, field), keyOf(item, field)));
}

/** Finds `item` in `list`, although the builder may have filled in more of its fields there. An exact match wins. */
function indexOfItem(list: readonly unknown[], item: unknown): number {
  const equal = list.findLastIndex((one) => sameJson(one, item));
  return equal >= 0 ? equal : list.findLastIndex((one) => contains(one, item));
}

function listFieldAt(path: readonly string[], root: MergeNode): ListField {
  return { name: path.at(-1) ?? '', node: path.reduce<MergeNode | undefined>(memberOf, root) };
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}
