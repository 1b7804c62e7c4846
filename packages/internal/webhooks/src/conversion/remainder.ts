/**
 * The remainder of a conversion: the difference between an object and what converting it there and back yields. Restoring it is a
 * three-way merge, in which an edit made in the other version wins over the remainder.
 */
import { hash } from 'node:crypto';
import type { StructuralSchema } from '@k8sop/builders/crd';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { stringify } from 'safe-stable-stringify';
import { copyOf, memberOf, objectFrom } from '../json-object.ts';

/** Stored in clusters, and read by earlier and later releases. Earlier releases ignore the members that begin with `~`. */
export type Remainder =
  | { readonly fields: Readonly<Record<string, Remainder | undefined>> }
  | { readonly items: readonly ItemRemainder[] }
  /**
   * `value` replaces the value with the digest `base`. A missing member stands for a missing field. `~order` is for a list that comes
   * back in another order, and `~shown` for one that comes back without some items. Both apply once the list has been edited.
   */
  | {
      readonly base?: string;
      readonly value?: unknown;
      readonly '~order'?: readonly ItemRemainder[];
      readonly '~shown'?: readonly ItemRemainder[];
    };

interface ItemRemainder {
  readonly base: string;
  /** Digest of the item's list-map keys, or of its `name`. */
  readonly key?: string;
  /** Digests of the fields of an item without a key. */
  readonly '~parts'?: string;
  /** The index in the original list, if the order differs. */
  readonly at?: number;
  readonly rest?: Remainder | undefined;
}

/** Comparing edited items by their fields takes quadratic time. */
const maxComparedItems = 200;

type Schema = StructuralSchema | undefined;

/** The remainder that turns `back` into `original`; undefined if they are equal. The order of their keys does not affect its JSON. */
export function remainderOf(original: unknown, back: unknown, schema: Schema): Remainder | undefined {
  if (sameJson(original, back)) return undefined;
  if (isObject(original) && isObject(back)) {
    const names = Object.keys(original);
    for (const name of Object.keys(back)) if (!Object.hasOwn(original, name)) names.push(name);
    const fields = objectFrom(names.sort(), (name) =>
      remainderOf(memberOf(original, name), memberOf(back, name), fieldSchema(schema, name)),
    );
    return { fields: fields as Record<string, Remainder> };
  }
  if (back === undefined) return { value: copyOf(original) };
  const whole = (): Remainder => ({ base: digest(back), value: copyOf(original) });
  if (!Array.isArray(original) || !Array.isArray(back)) return whole();
  if (original.length === back.length) {
    const items = itemRemainders(original, back, schema);
    return items.some(({ at }) => at !== undefined) ? { ...whole(), '~order': items } : { items };
  }
  const keys = new Set(back.map((item) => keyOf(item, schema)));
  const shown = original.filter((item) => keys.has(keyOf(item, schema)));
  const hidesItems = shown.length === back.length && haveKeys(original, schema);
  return hidesItems ? { ...whole(), '~shown': itemRemainders(shown, back, schema) } : whole();
}

/** For two lists of the same length. */
function itemRemainders(original: readonly unknown[], back: readonly unknown[], schema: Schema): ItemRemainder[] {
  const known = back.map((item) => identityOf(item, schema));
  const matches = back.length > 1 ? matchItems(original, known, schema) : known;
  const indexes = new Map(matches.map((match, index) => [match, index]));
  const isReordered = !indexes.has(undefined) && matches.some((match, index) => match !== known[index]);
  return known.map((item, index) => {
    const at = isReordered ? (indexes.get(item) ?? index) : index;
    return { ...item, ...(isReordered && { at }), rest: remainderOf(original[at], back[index], schema?.items) };
  });
}

/** A part of a remainder with list items that the other version did not show. */
export interface HiddenList {
  readonly part: { readonly value?: unknown };
  /** Whether the other version has changed the list itself. */
  readonly isEdited: boolean;
  /** Whether a written item has the key of a hidden one. */
  readonly hasCollision: boolean;
  /** Whether an item with hidden fields has given way to an item that does not resemble it. */
  readonly hasReplacedItem?: boolean;
}

/** Decides whether the items of a list are restored. */
export type Restores = (list: HiddenList) => boolean;

/** `current` with every part of the remainder whose place was not edited. @throws TypeError for a malformed remainder. */
export function restore(
  current: unknown,
  remainder: Remainder | undefined,
  schema: Schema,
  restores: Restores,
): unknown {
  if (remainder === undefined) return current;
  if ('fields' in remainder) {
    if (!isObject(current)) return current;
    return objectFrom([...Object.keys(current), ...Object.keys(remainder.fields)], (name) =>
      restore(
        memberOf(current, name),
        memberOf(remainder.fields, name) as Remainder,
        fieldSchema(schema, name),
        restores,
      ),
    );
  }
  if ('items' in remainder) return restoreItems(current, remainder.items, schema, restores);
  const { base, value, '~order': order, '~shown': shown } = remainder;
  if (base === (current === undefined ? undefined : digest(current)))
    return !hasList(value) || restores({ part: remainder, isEdited: false, hasCollision: false }) ? value : current;
  if (base !== undefined && order !== undefined) return restoreItems(current, order, schema, restores);
  if (base !== undefined && shown === undefined) {
    // Without keys, the hidden items have no place in the edited list.
    if (Array.isArray(value) && value.length > 0) restores({ part: remainder, isEdited: true, hasCollision: true });
    return current;
  }
  const written = shown === undefined ? withDefaults(current, value) : restoreItems(current, shown, schema, restores);
  if (!haveKeys(value, schema)) return written;
  const hidden = new Set(value.map((item) => keyOf(item, schema)));
  for (const { key } of shown ?? []) hidden.delete(key);
  const hasCollision = Array.isArray(written) && written.some((item) => hidden.has(keyOf(item, schema)));
  const isRestored = restores({ part: remainder, isEdited: true, hasCollision });
  return isRestored ? withHiddenItems(written, value, shown ?? [], schema) : written;
}

function hasList(value: unknown): boolean {
  return Array.isArray(value) || (isObject(value) && Object.values(value).some(hasList));
}

/**
 * `current` with the items of `original` that the other version did not show. Each follows its predecessor; if that was removed or
 * renamed, it precedes its successors. A written item replaces a hidden one with the same key.
 */
function withHiddenItems(
  current: unknown,
  original: readonly unknown[],
  shown: readonly ItemRemainder[],
  schema: Schema,
): unknown {
  const items = current ?? [];
  if (!Array.isArray(items)) return current;
  const keys = original.map((item) => keyOf(item, schema));
  const indexes = new Map(keys.map((key, index) => [key, index]));
  const result = items.map((item: unknown) => ({ item, key: keyOf(item, schema) }));
  const visible = new Set([...shown, ...result].map(({ key }) => key));
  for (const [index, key] of keys.entries()) {
    if (visible.has(key)) continue;
    const previous = index === 0 ? -1 : result.findLastIndex((other) => other.key === keys[index - 1]);
    const isAnchored = index === 0 || previous >= 0;
    const at = isAnchored ? previous + 1 : result.findIndex((other) => (indexes.get(other.key) ?? -1) > index);
    result.splice(at < 0 ? result.length : at, 0, { item: original[index], key });
  }
  return result.map(({ item }) => item);
}

function haveKeys(list: unknown, schema: Schema): list is readonly unknown[] {
  return Array.isArray(list) && list.every((item) => keyOf(item, schema) !== undefined);
}

/** If the order is restored, new items come last. */
function restoreItems(current: unknown, known: readonly ItemRemainder[], schema: Schema, restores: Restores): unknown {
  if (!Array.isArray(current)) return current;
  const matches = matchItems(current, known, schema);
  if (replacesHiddenFields(current, matches, known, schema))
    restores({ part: { value: known }, isEdited: true, hasCollision: true, hasReplacedItem: true });
  return current
    .map((item: unknown, index) => ({ item, match: matches[index] }))
    .sort((a, b) => (a.match?.at ?? known.length) - (b.match?.at ?? known.length))
    .map(({ item, match }) => restore(item, match?.rest, schema?.items, restores));
}

/** Without a key, an item that resembles none may be an edited one or a new one. That matters if an item with hidden fields is gone. */
function replacesHiddenFields(
  current: readonly unknown[],
  matches: readonly (ItemRemainder | undefined)[],
  known: readonly ItemRemainder[],
  schema: Schema,
): boolean {
  const isRecognised = (item: unknown, match: ItemRemainder): boolean =>
    match.key !== undefined || match.base === digest(item) || similarity(partsOf(item), match) >= 0.5;
  const recognised = matches.filter((match, index) => match !== undefined && isRecognised(current[index], match));
  if (recognised.length === current.length) return false;
  const found = new Set(recognised);
  return known.some((item) => item.key === undefined && !found.has(item) && !hasOnlyDefaults(item.rest, schema?.items));
}

function hasOnlyDefaults(rest: Remainder | undefined, schema: Schema): boolean {
  if (rest === undefined) return true;
  if (!('fields' in rest)) return 'value' in rest && sameJson(rest.value, schema?.default);
  return Object.entries(rest.fields).every(([name, field]) => hasOnlyDefaults(field, fieldSchema(schema, name)));
}

/** `value` with the fields of `defaults` that it lacks, at any depth. */
export function withDefaults(value: unknown, defaults: unknown): unknown {
  if (!isObject(value) || !isObject(defaults)) return value === undefined ? defaults : value;
  return objectFrom([...Object.keys(value), ...Object.keys(defaults)], (name) =>
    withDefaults(memberOf(value, name), memberOf(defaults, name)),
  );
}

export function fieldSchema(schema: Schema, name: string): Schema {
  return (memberOf(schema?.properties, name) as Schema) ?? schema?.additionalProperties;
}

/** Finds each item again: unchanged in place, moved, or by its key. An edited item without a key is found by its other fields, else by position. */
function matchItems(
  current: readonly unknown[],
  known: readonly ItemRemainder[],
  schema: Schema,
): readonly (ItemRemainder | undefined)[] {
  const unmatched = new Set(known);
  const matches = current.map((): ItemRemainder | undefined => undefined);
  const match = (
    idOfKnown: (item: ItemRemainder) => unknown,
    idOfCurrent: (item: unknown, index: number) => unknown,
  ): void => {
    const candidates = Map.groupBy([...unmatched].toReversed(), idOfKnown);
    current.forEach((item, index) => {
      const id = matches[index] === undefined ? idOfCurrent(item, index) : undefined;
      const found = id === undefined ? undefined : candidates.get(id)?.pop();
      if (found === undefined) return;
      matches[index] = found;
      unmatched.delete(found);
    });
  };
  const digests = current.map(digest);
  match(
    (item) => item,
    (_, index) => (known[index]?.base === digests[index] ? known[index] : undefined),
  );
  match(
    ({ base }) => base,
    (_, index) => digests[index],
  );
  match(
    ({ key }) => key,
    (item) => keyOf(item, schema),
  );
  const pairs = unmatched.size > maxComparedItems ? [] : [...current.entries()].filter(([index]) => !matches[index]);
  const similar = pairs.slice(0, maxComparedItems).flatMap(([index, item]) => {
    const parts = keyOf(item, schema) === undefined ? partsOf(item) : [];
    return [...unmatched].map((other) => ({
      index,
      other,
      score: similarity(parts, other),
      isInPlace: other === known[index],
    }));
  });
  const best = similar.filter(({ score }) => score >= 0.5);
  for (const { index, other } of best.sort((a, b) => b.score - a.score || Number(b.isInPlace) - Number(a.isInPlace))) {
    if (matches[index] === undefined && unmatched.delete(other)) matches[index] = other;
  }
  match(
    (item) => (item.key === undefined && (item.at === undefined || item.rest !== undefined) ? item : undefined),
    (_, index) => known[index],
  );
  return matches;
}

function identityOf(item: unknown, list: Schema): ItemRemainder {
  const [base, key] = [digest(item), keyOf(item, list)];
  if (key !== undefined) return { base, key };
  return isObject(item) ? { base, '~parts': partsOf(item).join(' ') } : { base };
}

/** A string counts twice, because it identifies an item better than a number or a boolean does. */
function partsOf(item: unknown): readonly string[] {
  return Object.entries(isObject(item) ? (copyOf(item) as object) : {}).flatMap((field) => {
    const part = digest(field).slice(0, 4);
    return typeof field[1] === 'string' ? [part, part] : [part];
  });
}

/** The share of the known item's fields that are unchanged. */
function similarity(parts: readonly string[], known: ItemRemainder): number {
  const before = known['~parts']?.split(' ') ?? [];
  return before.filter((part) => parts.includes(part)).length / Math.max(1, before.length);
}

function keyOf(item: unknown, list: Schema): string | undefined {
  const key = (list?.['x-kubernetes-list-map-keys'] ?? ['name']).map((name) => memberOf(item, name));
  return key.every((part) => part === undefined) ? undefined : digest(key);
}

function digest(value: unknown): string {
  return hash('sha256', stringify(value) ?? '', 'base64url').slice(0, 11);
}
