/**
 * The remainder of a conversion: the difference between an object and what converting it there and back yields. Restoring it is a
 * three-way merge, in which an edit made in the other version wins over the remainder.
 */
import { hash } from 'node:crypto';
import type { StructuralSchema } from '@k8sop/builders/crd';
import { sameJson } from '@k8sop/builders/syntax';
import { stringify } from 'safe-stable-stringify';
import { isJsonObject, memberOf, objectFrom } from './json-object.ts';

/** Stored in clusters: later releases must read this format. */
export type Remainder =
  | { readonly fields: Readonly<Record<string, Remainder>> }
  | { readonly items: readonly ItemRemainder[] }
  /** `value` replaces the value with the digest `base`. A missing member stands for a missing field. */
  | { readonly base?: string; readonly value?: unknown };

interface ItemRemainder {
  readonly base: string;
  /** Digest of the item's list-map keys, or of its `name`. */
  readonly key?: string;
  readonly rest?: Remainder;
}

type Schema = StructuralSchema | undefined;

/** The remainder that turns `back` into `original`; undefined if they are equal. */
export function remainderOf(original: unknown, back: unknown, schema: Schema): Remainder | undefined {
  if (sameJson(original, back)) return undefined;
  if (isJsonObject(original) && isJsonObject(back)) {
    const fields = objectFrom([...Object.keys(original), ...Object.keys(back)].sort(), (name) =>
      remainderOf(memberOf(original, name), memberOf(back, name), fieldSchema(schema, name)),
    );
    return { fields: fields as Record<string, Remainder> };
  }
  if (Array.isArray(original) && Array.isArray(back) && original.length === back.length) {
    const items = back.map((item: unknown, index): ItemRemainder => {
      const key = keyOf(item, schema);
      const rest = remainderOf(original[index], item, schema?.items);
      return { base: digest(item), ...(key === undefined ? {} : { key }), ...(rest === undefined ? {} : { rest }) };
    });
    return { items };
  }
  return { ...(back === undefined ? {} : { base: digest(back) }), value: original };
}

/** `current` with every part of the remainder whose place was not edited. @throws TypeError for a malformed remainder. */
export function restore(current: unknown, remainder: Remainder | undefined, schema: Schema): unknown {
  if (remainder === undefined) return current;
  if ('fields' in remainder) {
    if (!isJsonObject(current)) return current;
    return objectFrom([...Object.keys(current), ...Object.keys(remainder.fields)], (name) =>
      restore(memberOf(current, name), memberOf(remainder.fields, name) as Remainder, fieldSchema(schema, name)),
    );
  }
  if ('items' in remainder) {
    if (!Array.isArray(current)) return current;
    const matches = matchItems(current, remainder.items, schema);
    return current.map((item: unknown, index) => restore(item, matches[index]?.rest, schema?.items));
  }
  if (remainder.base === undefined) return withDefaults(current, remainder.value);
  return current !== undefined && digest(current) === remainder.base ? remainder.value : current;
}

/** `value` with the fields of `defaults` that it lacks, at any depth. */
export function withDefaults(value: unknown, defaults: unknown): unknown {
  if (!isJsonObject(value) || !isJsonObject(defaults)) return value === undefined ? defaults : value;
  return objectFrom([...Object.keys(value), ...Object.keys(defaults)], (name) =>
    withDefaults(memberOf(value, name), memberOf(defaults, name)),
  );
}

export function fieldSchema(schema: Schema, name: string): Schema {
  return (memberOf(schema?.properties, name) as Schema) ?? schema?.additionalProperties;
}

/** Finds each item again: unchanged in place, moved, or by its key. An edited item without a key is found by position, if the length is the same. */
function matchItems(
  current: readonly unknown[],
  known: readonly ItemRemainder[],
  schema: Schema,
): readonly (ItemRemainder | undefined)[] {
  const unmatched = new Set(known);
  const matches: (ItemRemainder | undefined)[] = [];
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
  if (current.length !== known.length) return matches;
  match(
    (item) => (item.key === undefined ? item : undefined),
    (_, index) => known[index],
  );
  return matches;
}

function keyOf(item: unknown, list: Schema): string | undefined {
  const key = (list?.['x-kubernetes-list-map-keys'] ?? ['name']).map((name) => memberOf(item, name));
  return key.every((part) => part === undefined) ? undefined : digest(key);
}

function digest(value: unknown): string {
  return hash('sha256', stringify(value) ?? '', 'base64url').slice(0, 11);
}
