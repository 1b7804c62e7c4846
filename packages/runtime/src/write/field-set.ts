/**
 * `fieldsV1`, the server's record of who set which field. Names: `f:name` a field, `k:{…}` a list item
 * by its key fields, `v:…` an item of a set, `.` the item itself. An empty node is a leaf: a scalar or
 * a value replaced as a whole. The node of a list therefore shows how the server merges that list.
 */
import { valueAt } from '../object/json-pointer.ts';
import {
  asJson,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type KubeObject,
  type ManagedFieldsEntry,
} from '../object/kube-object.ts';

export interface FieldSet {
  readonly [name: string]: FieldSet;
}

interface Applier {
  readonly fieldManager: string;
  readonly subresource?: string | undefined;
}

/** The fields of both. */
export function unionOf(a: FieldSet = {}, b: FieldSet = {}): FieldSet {
  const names = new Set([...Object.keys(a), ...Object.keys(b)]);
  return Object.fromEntries([...names].map((name) => [name, unionOf(a[name], b[name])]));
}

/** The server's record of what a manager applied, at whatever version; `undefined` when it never applied anything. */
export function applyEntry(object: KubeObject, by: Applier): ManagedFieldsEntry | undefined {
  return object.metadata.managedFields?.find((candidate) => isApplyOf(candidate, by));
}

/** Fields a manager applied, at this version and subresource; `undefined` when it never applied any. */
export function appliedFields(
  object: KubeObject,
  by: { readonly fieldManager: string; readonly apiVersion: string; readonly subresource: string | undefined },
): FieldSet | undefined {
  const entry = applyEntry(object, by);
  return entry?.apiVersion === by.apiVersion ? (entry.fieldsV1 as FieldSet | undefined) : undefined;
}

/** The field manager of a controller's patches: `patch` for `ctx.patch`, `apply` for the patch that repairs an apply. At most 128 characters. */
export function derivedManager(fieldManager: string, use: 'patch' | 'apply'): string {
  return `${fieldManager.slice(0, 127 - use.length)}/${use}`;
}

/** The entries that `repairs/content-patch.ts` has left, one for each API version in which it has written. */
export function patchEntries(object: KubeObject, by: Applier): ManagedFieldsEntry[] {
  return (object.metadata.managedFields ?? []).filter((entry) => isContentPatchOf(entry, by));
}

/** The fields of `applyEntry` and `patchEntries`. */
export function ownFields(object: KubeObject, by: Applier): FieldSet | undefined {
  const applied = applyEntry(object, by)?.fieldsV1 as FieldSet | undefined;
  return patchEntries(object, by).reduce((all, { fieldsV1 }) => unionOf(all, fieldsV1 as FieldSet), applied);
}

export function foreignEntries(object: KubeObject, own: Applier): ManagedFieldsEntry[] {
  return (object.metadata.managedFields ?? []).filter(
    (entry) => !isApplyOf(entry, own) && !isContentPatchOf(entry, own),
  );
}

/**
 * Field sets of the managers that an apply of this one can conflict with, as far as the cache keeps them: the status
 * and the rest of an object have separate managers.
 */
export function otherManagersFields(object: KubeObject, own: Applier): FieldSet[] {
  const isOfStatus = own.subresource === 'status';
  const entries = foreignEntries(object, own).filter((entry) => (entry.subresource === 'status') === isOfStatus);
  return entries.map((entry) => (entry.fieldsV1 ?? {}) as FieldSet);
}

/** Whether only the applies of this manager have set the node at `path`, so that an apply which omits it removes it. */
export function isOnlyApplierOf(object: KubeObject, path: readonly string[], by: Applier): boolean {
  const owners = (object.metadata.managedFields ?? []).filter(
    ({ fieldsV1 }) => path.reduce((node, name) => node?.[name], fieldsV1 as FieldSet | undefined) !== undefined,
  );
  return owners.length > 0 && owners.every((entry) => isApplyOf(entry, by));
}

/** The other managers that have set something besides the metadata and the status. */
export function contentManagers(object: KubeObject, own: { readonly fieldManager: string }): readonly string[] {
  const hasContent = ({ fieldsV1 }: ManagedFieldsEntry): boolean =>
    Object.keys(fieldsV1 ?? {}).some((name) => name !== 'f:metadata' && name !== 'f:status');
  const entries = foreignEntries(object, own).filter(hasContent);
  return entries.map(({ manager = '' }) => manager);
}

function isApplyOf(entry: ManagedFieldsEntry, by: Applier): boolean {
  return (
    entry.operation === 'Apply' &&
    entry.manager === by.fieldManager &&
    (entry.subresource ?? '') === (by.subresource ?? '')
  );
}

function isContentPatchOf(entry: ManagedFieldsEntry, by: Applier): boolean {
  return (
    entry.operation === 'Update' &&
    (entry.subresource ?? '') === (by.subresource ?? '') &&
    entry.manager === derivedManager(by.fieldManager, 'apply')
  );
}

/** False if `entry` is of another API version, and names a field that `object` lacks. That field may have another name here. */
export function fitsVersion({ apiVersion, fieldsV1 }: ManagedFieldsEntry, object: KubeObject): boolean {
  return apiVersion === object.apiVersion || hasFields(asJson(object), fieldsV1 as FieldSet);
}

/** Ignores the metadata, which is the same in all versions. */
function hasFields(value: JsonValue | undefined, node: FieldSet): boolean {
  const fields = Object.entries(node).filter(([name]) => name.startsWith('f:') && name !== 'f:metadata');
  return value !== undefined && fields.every(([name, below]) => hasFields(valueAt(value, [name.slice(2)]), below));
}

/** A leaf owns a scalar, a map or a list that is replaced whole, or a map that was applied empty. */
export function isLeaf(node: FieldSet): boolean {
  return Object.keys(node).length === 0;
}

/** The nodes of this name, in the sets that have one. */
export function nodesAt(sets: readonly FieldSet[], name: string): FieldSet[] {
  return sets.map((set) => set[name]).filter((set) => set !== undefined);
}

/** How the server merges the list whose node this is. */
export type ListShape = 'atomic' | 'map' | 'set';

export function listShape(node: FieldSet): ListShape {
  for (const name of Object.keys(node)) {
    if (name.startsWith('k:')) {
      return 'map';
    }
    if (name.startsWith('v:')) {
      return 'set';
    }
  }
  return 'atomic';
}

export interface KeyedItem {
  /** The node's name, such as `k:{"name":"app"}`. */
  readonly name: string;
  readonly keys: JsonObject;
}

/** Items of a list-map this node owns. */
export function keyedItems(node: FieldSet): KeyedItem[] {
  return Object.keys(node)
    .filter((name) => name.startsWith('k:'))
    .map((name) => ({ name, keys: JSON.parse(name.slice(2)) as JsonObject }));
}

/** Items of a set this node owns. */
export function setItems(node: FieldSet): JsonValue[] {
  return Object.keys(node)
    .filter((name) => name.startsWith('v:'))
    .map((name) => JSON.parse(name.slice(2)) as JsonValue);
}

/**
 * The items of a list-map that these key fields name. The server fills in a key field that an item leaves out (`protocol: TCP`), so
 * such an item is meant only where no other matching item sets more of the keys.
 */
export function itemsNamed(list: JsonArray, keys: JsonObject): JsonValue[] {
  const matching = list.filter((item) => hasKeys(item, keys, { defaulted: true }));
  if (matching.length < 2) return matching;
  const setKeys = (item: JsonValue): number =>
    Object.keys(keys).filter((name) => (item as JsonObject)[name] !== undefined).length;
  const most = Math.max(...matching.map(setKeys));
  return matching.filter((item) => setKeys(item) === most);
}

/** Whether `item` is the one with these key fields. `defaulted`: key fields that it leaves out count as equal. */
export function hasKeys(
  item: JsonValue | undefined,
  keys: JsonObject,
  { defaulted = false }: { readonly defaulted?: boolean } = {},
): boolean {
  if (typeof item !== 'object' || item === null) {
    return false;
  }
  const fields = item as JsonObject;
  for (const name in keys) {
    const isDefault = defaulted && fields[name] === undefined;
    if (fields[name] !== keys[name] && !isDefault) return false;
  }
  return true;
}
