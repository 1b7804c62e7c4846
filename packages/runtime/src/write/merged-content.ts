/**
 * The content that a manifest asks for in a stored custom resource: its values are set, what it no longer sets is removed, and the
 * fields of other managers stay. Pure. `repairs/content-patch.ts` writes it where server-side apply cannot.
 */
import { kindOf } from '@k8sop/builders/kinds';
import { sameJson } from '@k8sop/builders/syntax';
import type { JsonPatchOperation } from '../client/kube-client.ts';
import { pointerTo, valueAt } from '../object/json-pointer.ts';
import { asJson, type JsonArray, type JsonObject, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { isObject } from './desired-match.ts';
import {
  applyEntry,
  type FieldSet,
  foreignEntries,
  hasKeys,
  itemsNamed,
  keyedItems,
  ownFields,
  patchEntry,
  unionOf,
} from './field-set.ts';
import type { ApplyRequest } from './object-writer.ts';

/** The object as it was last seen. */
export interface SeenObject<T extends KubeObject> {
  readonly live: T | undefined;
  /** Whether `live` lacks all but its metadata. */
  readonly metadataOnly: boolean;
  /** Whether an absent `live` means that the object does not exist. */
  readonly isCovered: boolean;
}

type Write = Pick<ApplyRequest<KubeObject>, 'desired' | 'fieldManager' | 'subresource'>;
type Value = JsonValue | undefined;

/** One place in the manifest, in the stored object and in `managedFields`. */
interface Place {
  readonly desired: Value;
  readonly live: Value;
  readonly applied: FieldSet | undefined;
  /** `applied`, and what an earlier patch has written. */
  readonly ours: FieldSet | undefined;
  readonly theirs: readonly FieldSet[];
  readonly isItem?: boolean;
}

interface Changes {
  removes: boolean;
  setsNull: boolean;
  /** Whether a `null` replaces a map or a list. */
  clears: boolean;
  /** Whether an entry of a map would go with another manager's fields in it. */
  harms: boolean;
}

const metadataPaths = ['labels', 'annotations', 'finalizers', 'ownerReferences'].map((name) => ['metadata', name]);

export function isCustom({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): boolean {
  return kindOf(apiVersion, kind) === undefined;
}

/**
 * Whether a successful apply could miss the manifest: drop a list that it empties, keep a value that it replaces by `null`, or keep one
 * that it omits while the entry of a patch holds it.
 */
export function mayMiss(write: Write, { live, metadataOnly, isCovered }: SeenObject<KubeObject>): boolean {
  if (!isCustom(write.desired) || (live === undefined && isCovered)) return false;
  const hasEntry = live !== undefined && patchEntry(live, write) !== undefined;
  const isBlank = (value: Value): boolean => typeof value === 'object' && Object.keys(value ?? {}).length === 0;
  if (!hasEntry && !holds({ ...asJson(write.desired), metadata: undefined }, isBlank)) return false;
  if (live === undefined || metadataOnly) return true;
  const { removes, clears } = mergedContent(write, live);
  return clears || removes;
}

/** Has no changes where it cannot tell which fields are whose, or cannot keep those of others. */
export function mergedContent(
  write: Write,
  live: KubeObject,
): Changes & { readonly operations: readonly JsonPatchOperation[] } {
  const none = { removes: false, setsNull: false, clears: false, harms: false, operations: [] };
  const others = foreignEntries(live, write);
  const root: Place = {
    desired: asJson(write.desired),
    live: asJson(live),
    applied: applyEntry(live, write)?.fieldsV1 as FieldSet | undefined,
    ours: ownFields(live, write),
    theirs: others.map(({ fieldsV1 }) => fieldsV1 as FieldSet),
  };
  const isUnclear = ({ apiVersion, subresource, fieldsV1 }: (typeof others)[number]): boolean =>
    (subresource === 'status') === (write.subresource === 'status') &&
    apiVersion !== live.apiVersion &&
    !fits(fieldsV1 as FieldSet, root.live);
  if (others.some(isUnclear)) return none;
  const names = Object.keys({ ...live, ...write.desired }).filter((name) => name !== 'metadata');
  const paths = write.subresource === 'status' ? [['status']] : [...names.map((name) => [name]), ...metadataPaths];
  const changes: Changes = { ...none };
  const operations = paths.flatMap((path): JsonPatchOperation[] => {
    const place = path.reduce(fieldOf, root);
    // The API server reads `null` in the metadata as absent.
    const value = merge(path[0] === 'metadata' ? { ...place, desired: place.desired ?? undefined } : place, changes);
    if (sameJson(value, place.live)) return [];
    return [
      value === undefined ? { op: 'remove', path: pointerTo(path) } : { op: 'add', path: pointerTo(path), value },
    ];
  });
  return changes.harms ? none : { ...changes, operations };
}

function merge(place: Place, changes: Changes): Value {
  const { desired, live, applied, ours, theirs } = place;
  // An item goes whole unless another manager has added it too, as in server-side apply.
  const isOnlyOurs =
    theirs.length === 0 || (applied?.['.'] !== undefined && !theirs.some((node) => isLeaf(node) || '.' in node));
  if (desired === undefined && (ours === undefined || live === undefined)) return live;
  if (desired === undefined && isOnlyOurs) {
    changes.harms ||= theirs.length > 0 && place.isItem !== true;
    return void (changes.removes = true);
  }
  const nodes = ours === undefined ? theirs : [ours, ...theirs];
  const isWhole =
    typeof live !== 'object' || live === null || (nodes.length > 0 ? nodes.every(isLeaf) : Array.isArray(live));
  const isCleared = desired === null && theirs.every(isLeaf);
  if (!isWhole && !isCleared) return Array.isArray(live) ? mergeItems(place, changes) : mergeFields(place, changes);
  if (desired === undefined || sameJson(desired, live)) return live;
  changes.setsNull ||= holds(desired, (value) => value === null);
  changes.clears ||= isCleared && typeof live === 'object';
  return desired;
}

function mergeFields(place: Place, changes: Changes): JsonObject {
  const names = new Set([place.live, place.desired].flatMap((value) => (isObject(value) ? Object.keys(value) : [])));
  const entries = [...names].map((name) => [name, merge(fieldOf(place, name), changes)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** The items of the manifest come in its order, and the others keep their place between them. */
function mergeItems(place: Place, changes: Changes): JsonArray {
  const wanted = (Array.isArray(place.desired) ? place.desired : []) as JsonArray;
  const keyed = keyedItems(place.theirs.reduce<FieldSet>(unionOf, place.ours ?? {}));
  const stored = (place.live as JsonArray).map((live) => {
    const { name = `v:${JSON.stringify(live)}`, keys } = keyed.find((item) => hasKeys(live, item.keys)) ?? {};
    const [desired] = keys === undefined ? wanted.filter((item) => sameJson(item, live)) : itemsNamed(wanted, keys);
    // An omitted key has a default, which only our own item is known to have.
    const isMeant = keys === undefined || hasKeys(desired, keys) || place.ours?.[name] !== undefined;
    return { keys, isItem: true, ...below(place, name, isMeant ? desired : undefined, live) };
  });
  const values = wanted.map((desired) => {
    const item = stored.find((one) => one.desired === desired);
    return merge(item ?? below(place, '', desired, undefined), changes) as JsonValue;
  });
  let next = 0;
  const merged = stored.flatMap((item) => {
    if (item.desired !== undefined)
      return values.slice(next, (next = Math.max(next, wanted.indexOf(item.desired) + 1)));
    const kept = merge(item, changes);
    return kept === undefined ? [] : [isObject(kept) ? { ...item.keys, ...kept } : kept];
  });
  return [...merged, ...values.slice(next)];
}

function fieldOf(place: Place, name: string): Place {
  return below(place, `f:${name}`, valueAt(place.desired, [name]), valueAt(place.live, [name]));
}

function below({ applied, ours, theirs }: Place, node: string, desired: Value, live: Value): Place {
  return {
    desired,
    live,
    applied: applied?.[node],
    ours: ours?.[node],
    theirs: theirs.flatMap((set) => set[node] ?? []),
  };
}

/** A leaf owns a scalar, or a map or a list that is replaced whole. */
function isLeaf(node: FieldSet): boolean {
  return Object.keys(node).length === 0;
}

/** Whether a field set of another API version names only fields that `value` has. All versions have the same metadata. */
function fits(node: FieldSet, value: Value): boolean {
  const fields = Object.entries(node).filter(([name]) => name.startsWith('f:') && name !== 'f:metadata');
  return value !== undefined && fields.every(([name, part]) => fits(part, valueAt(value, [name.slice(2)])));
}

/** Whether `value`, or any part of it, is wanted. */
export function holds(value: Value, isWanted: (value: Value) => boolean): boolean {
  return (
    isWanted(value) ||
    (typeof value === 'object' && value !== null && Object.values(value).some((part) => holds(part, isWanted)))
  );
}

/** Whether an empty map or list of the manifest is missing in `applied`. Server-side apply drops one that it has just emptied. */
export function hasLostContainer({ desired, subresource }: Write, applied: KubeObject): boolean {
  const names = Object.keys(desired).filter(
    (name) => name !== 'metadata' && (name === 'status') === (subresource === 'status'),
  );
  return isCustom(desired) && names.some((name) => isLost(asJson(desired)[name], asJson(applied)[name]));
}

function isLost(desired: Value, stored: Value): boolean {
  if (typeof desired !== 'object' || desired === null) return false;
  if (stored === undefined || stored === null) return true;
  if (!Array.isArray(stored))
    return Object.entries(desired).some(([name, part]) => isLost(part, valueAt(stored, [name])));
  // The items of other managers lie between ours.
  return Object.values(desired).some((item) => {
    const scalars = Object.fromEntries(Object.entries(item ?? {}).filter(([, part]) => typeof part !== 'object'));
    return (stored as JsonArray).some((one) => hasKeys(one, scalars) && isLost(item, one));
  });
}
