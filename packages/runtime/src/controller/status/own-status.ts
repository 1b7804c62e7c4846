/** The part of a stored status that a field manager has set, as `managedFields` records it, without the server's defaults. Pure. */
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { candidatesIn } from '../../object/candidates.ts';
import {
  asJson,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type KubeObject,
  type ManagedFieldsEntry,
} from '../../object/kube-object.ts';
import {
  applyEntry,
  type FieldSet,
  fitsVersion,
  foreignEntries,
  hasKeys,
  isLeaf,
  keyedItems,
  nodesAt,
  otherManagersFields,
  ownFields,
  setItems,
} from '../../write/field-set.ts';
import type { Schema } from './status-schema.ts';

/** What `managedFields` and the CRD have for one value. */
interface Place {
  readonly applied: FieldSet | undefined;
  /** `applied`, and what a content patch owns. */
  readonly ours: FieldSet | undefined;
  readonly theirs: readonly FieldSet[];
  /** Undefined if the kind does not carry its CRD. */
  readonly schema: Schema | undefined;
  /** Whether the fields without an owner count as ours. */
  readonly isConverted: boolean;
}

export function ownStatus(object: KubeObject, fieldManager: string, schema: Schema | undefined): JsonObject {
  const by = { fieldManager, subresource: 'status' };
  const entry = applyEntry(object, by);
  const root = {
    applied: entry?.fieldsV1 as FieldSet | undefined,
    ours: ownFields(object, by),
    theirs: otherManagersFields(object, by),
    schema: undefined,
    isConverted: entry !== undefined && ownsRenamedFields(object, entry, foreignEntries(object, by)),
  };
  return (ownPart(asJson(object)['status'], below(root, 'f:status', schema)) ?? {}) as JsonObject;
}

/**
 * `managedFields` names a field as the API version of its last write did, so a renamed field seems to have no owner. If another manager
 * has also written in another version, it may be theirs. Then we take it only if one of ours is missing, and would otherwise be lost.
 */
function ownsRenamedFields(
  object: KubeObject,
  own: ManagedFieldsEntry,
  others: readonly ManagedFieldsEntry[],
): boolean {
  if (own.apiVersion === object.apiVersion) return false;
  const mayBeTheirs = others.some(
    ({ subresource, apiVersion }) => subresource === 'status' && apiVersion !== object.apiVersion,
  );
  return !mayBeTheirs || !fitsVersion(own, object);
}

function ownPart(value: JsonValue | undefined, place: Place): JsonValue | undefined {
  const { applied, ours, schema } = place;
  if (value === undefined) return undefined;
  // A content patch owns the defaults that the server has added to it.
  if (applied === undefined && isDefault(value, schema)) return undefined;
  if (ours === undefined) return place.isConverted ? unownedPart(value, place) : undefined;
  if (isLeaf(ours)) return isObject(value) && wasAppliedEmpty(value, place) ? {} : value;
  if (Array.isArray(value)) return ownItems(value as JsonArray, ours, place);
  return isObject(value) ? ownEntries(value, place) : value;
}

function unownedPart(value: JsonValue, place: Place): JsonValue | undefined {
  if (place.theirs.length === 0) return value;
  if (!isObject(value) || place.theirs.every(isLeaf)) return undefined;
  const entries = ownEntries(value, place);
  return Object.keys(entries).length === 0 ? undefined : entries;
}

/**
 * A leaf owns an atomic map with all its entries, or another map without any. The installed CRD may call a map atomic although the
 * kind's schema does not, so only entries that are known not to be ours are left out.
 */
function wasAppliedEmpty(map: JsonObject, { theirs, schema }: Place): boolean {
  if (!theirs.every(isLeaf)) return true;
  if (schema === undefined || schema['x-kubernetes-map-type'] === 'atomic') return false;
  return hasOnlyDefaults(map, schema);
}

function hasOnlyDefaults(map: JsonObject, { properties }: Schema): boolean {
  return Object.keys(map).every((name) => isDefault(map[name], properties?.[name]));
}

/** A default of `{}` gets the defaults of its fields. */
function isDefault(value: JsonValue | undefined, schema: Schema | undefined): boolean {
  if (schema?.default === undefined) return false;
  if (sameJson(value, schema.default)) return true;
  return sameJson(schema.default, {}) && isObject(value) && hasOnlyDefaults(value, schema);
}

function ownEntries(map: JsonObject, place: Place): JsonObject {
  const { properties, additionalProperties } = place.schema ?? {};
  const entries: [string, JsonValue][] = [];
  for (const name of Object.keys(map)) {
    const part = ownPart(map[name], below(place, `f:${name}`, properties?.[name] ?? additionalProperties));
    if (part !== undefined) entries.push([name, part]);
  }
  return Object.fromEntries(entries);
}

function ownItems(list: JsonArray, ours: FieldSet, place: Place): JsonArray {
  const keyed = candidatesIn(keyedItems(ours), ({ keys }) => keys);
  const isOurs = ownershipIn(ours);
  const theirs = place.isConverted ? place.theirs.map(ownershipIn) : [];
  return list.flatMap((item) => {
    const entry = keyed(item).find(({ keys }) => hasKeys(item, keys));
    if (entry === undefined) {
      const isRenamed = place.isConverted && !theirs.some((owns) => owns(item));
      return isRenamed || isOurs(item) ? [item] : [];
    }
    const itemPlace = below(place, entry.name, place.schema?.items);
    const part = ownPart(item, itemPlace) as JsonObject;
    // In an item that we have added, a key that we do not own is a default.
    return [itemPlace.applied?.['.'] === undefined ? { ...part, ...entry.keys } : part];
  });
}

/** Returns whether the node of a list owns an item. A leaf owns all items. */
function ownershipIn(list: FieldSet): (item: JsonValue) => boolean {
  if (isLeaf(list)) return () => true;
  const keyed = candidatesIn(keyedItems(list), ({ keys }) => keys);
  const members = candidatesIn(setItems(list));
  return (item) =>
    keyed(item).some(({ keys }) => hasKeys(item, keys)) || members(item).some((member) => sameJson(member, item));
}

function below({ applied, ours, theirs, isConverted }: Place, node: string, schema: Schema | undefined): Place {
  return { applied: applied?.[node], ours: ours?.[node], theirs: nodesAt(theirs, node), schema, isConverted };
}
