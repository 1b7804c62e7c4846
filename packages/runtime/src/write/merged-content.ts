/**
 * The content that a manifest asks for in a stored custom resource: its values are set, what it no longer sets is removed, and the
 * fields of other managers stay. Pure. `repairs/content-patch.ts` writes it where server-side apply cannot. The test beside this file is
 * a table of examples.
 */
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { JsonPatchOperation } from '../client/kube-client.ts';
import { type Candidates, candidatesIn, positionsIn } from '../object/candidates.ts';
import { pointerTo, valueAt } from '../object/json-pointer.ts';
import {
  asJson,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type KubeObject,
  type ManagedFieldsEntry,
} from '../object/kube-object.ts';
import {
  applyEntry,
  type FieldSet,
  fitsVersion,
  foreignEntries,
  hasKeys,
  isLeaf,
  itemsNamed,
  type KeyedItem,
  keyedItems,
  nodesAt,
  ownFields,
  unionOf,
} from './field-set.ts';
import type { ApplyRequest } from './object-writer.ts';

export type Write = Pick<ApplyRequest<KubeObject>, 'desired' | 'fieldManager' | 'subresource'>;
type Value = JsonValue | undefined;

/** What the merge has found so far. Paths are like `spec.rules[0].name`. */
interface Findings {
  /** Our fields that the manifest no longer sets. */
  readonly removed: string[];
  /** The removed entries of maps in which another manager has fields. */
  readonly harmed: string[];
  /** Whether a changed value holds a `null`. */
  setsNull: boolean;
  /** Whether a `null` replaces a map or a list. */
  clears: boolean;
}

export interface MergedContent extends Readonly<Findings> {
  readonly operations: readonly JsonPatchOperation[];
}

/** One place in the manifest, in the stored object and in `managedFields`. */
interface Place {
  readonly path: string;
  readonly desired: Value;
  readonly live: Value;
  /** What our last apply owns. */
  readonly applied: FieldSet | undefined;
  /** `applied`, and what an earlier content patch owns. */
  readonly ours: FieldSet | undefined;
  readonly theirs: readonly FieldSet[];
  /** Only an item of a list has them. An item of a set has `{}`. */
  readonly keys?: JsonObject;
}

const metadataPaths = ['labels', 'annotations', 'finalizers', 'ownerReferences'].map((name) => ['metadata', name]);
const unchanged: MergedContent = { removed: [], harmed: [], setsNull: false, clears: false, operations: [] };

/** Changes nothing where it cannot tell which fields are whose, or where it would harm those of others. */
export function mergedContent(write: Write, live: KubeObject): MergedContent {
  const others = foreignEntries(live, write);
  if (others.some((entry) => isOfSamePart(entry, write) && !fitsVersion(entry, live))) return unchanged;
  const root: Place = {
    path: '',
    desired: asJson(write.desired),
    live: asJson(live),
    applied: applyEntry(live, write)?.fieldsV1 as FieldSet | undefined,
    ours: ownFields(live, write),
    theirs: others.map(({ fieldsV1 }) => fieldsV1 as FieldSet),
  };
  const findings: Findings = { removed: [], harmed: [], setsNull: false, clears: false };
  const operations: JsonPatchOperation[] = [];
  for (const path of writablePaths(write, live)) {
    const place = path.reduce(fieldOf, root);
    // The API server reads `null` in the metadata as absent.
    const desired = path[0] === 'metadata' && place.desired === null ? undefined : place.desired;
    const value = merge({ ...place, desired }, findings);
    if (sameJson(value, place.live)) continue;
    if (value === undefined) operations.push({ op: 'remove', path: pointerTo(path) });
    else operations.push({ op: 'add', path: pointerTo(path), value });
  }
  if (findings.harmed.length > 0) return { ...unchanged, harmed: findings.harmed };
  return { ...findings, operations };
}

/** The status and the rest of an object are written separately. */
function isOfSamePart(entry: ManagedFieldsEntry, write: Write): boolean {
  return (entry.subresource === 'status') === (write.subresource === 'status');
}

function writablePaths({ desired, subresource }: Write, live: KubeObject): readonly (readonly string[])[] {
  if (subresource === 'status') return [['status']];
  const names = Object.keys({ ...live, ...desired }).filter((name) => name !== 'metadata');
  return [...names.map((name) => [name]), ...metadataPaths];
}

/** The value that belongs at `place`; undefined if there is none. */
function merge(place: Place, findings: Findings): Value {
  const { desired, live, theirs } = place;
  if (desired === undefined) return mergeOmitted(place, findings);
  const isCleared = desired === null && theirs.every(isLeaf);
  if (!isAtomic(place) && !isCleared) return mergeParts(place, findings);
  if (sameJson(desired, live)) return live;
  if (holds(desired, (value) => value === null)) findings.setsNull = true;
  if (isCleared && typeof live === 'object') findings.clears = true;
  return desired;
}

function mergeOmitted(place: Place, findings: Findings): Value {
  const { path, live, ours, theirs, keys } = place;
  if (ours === undefined || live === undefined) return live;
  if (isShared(place)) return isAtomic(place) ? live : mergeParts(place, findings);
  findings.removed.push(path);
  if (theirs.length > 0 && keys === undefined) findings.harmed.push(path);
  return undefined;
}

/** As in server-side apply, an item or an entry that only we have added is not shared, even if others have set fields in it. */
function isShared({ applied, theirs }: Place): boolean {
  const weAddedIt = applied?.['.'] !== undefined;
  const theyAddedIt = theirs.some((node) => isLeaf(node) || '.' in node);
  return weAddedIt ? theyAddedIt : theirs.length > 0;
}

/** Whether the stored value is replaced whole. Without an owner, a list counts as atomic and a map does not. */
function isAtomic({ live, ours, theirs }: Place): boolean {
  if (typeof live !== 'object' || live === null) return true;
  const owners = ours === undefined ? theirs : [ours, ...theirs];
  return owners.length === 0 ? Array.isArray(live) : owners.every(isLeaf);
}

function mergeParts(place: Place, findings: Findings): JsonValue {
  return Array.isArray(place.live) ? mergeItems(place, findings) : mergeFields(place, findings);
}

function mergeFields(place: Place, findings: Findings): JsonObject {
  const names = new Set([place.live, place.desired].flatMap((map) => (isObject(map) ? Object.keys(map) : [])));
  const fields = new Map<string, JsonValue>();
  for (const name of names) {
    const value = merge(fieldOf(place, name), findings);
    if (value !== undefined) fields.set(name, value);
  }
  return Object.fromEntries(fields);
}

/** The items of the manifest come in its order, and the others keep their place between them. */
function mergeItems(list: Place, findings: Findings): JsonArray {
  const wanted = wantedItems(list);
  const owned = keyedItems(list.theirs.reduce<FieldSet>(unionOf, list.ours ?? {}));
  const search = { inOwned: candidatesIn(owned, ({ keys }) => keys), inWanted: candidatesIn(wanted) };
  const stored = (list.live as JsonArray).map((_, index) => storedItem(list, index, search));
  const byDesired = Map.groupBy(stored, ({ desired }) => desired);
  const values = wanted.map((desired) => {
    const item = byDesired.get(desired)?.[0] ?? newItem(list, desired);
    return merge(item, findings) as JsonValue;
  });
  const merged: JsonValue[] = [];
  const wantedAt = positionsIn(wanted);
  let placed = 0;
  for (const item of stored) {
    if (item.desired === undefined) {
      const kept = mergeOmitted(item, findings);
      if (kept !== undefined) merged.push(isObject(kept) ? { ...item.keys, ...kept } : kept);
      continue;
    }
    const end = Math.max(placed, wantedAt(item.desired) + 1);
    merged.push(...values.slice(placed, end));
    placed = end;
  }
  return [...merged, ...values.slice(placed)];
}

function wantedItems({ desired }: Place): JsonArray {
  return Array.isArray(desired) ? (desired as JsonArray) : [];
}

interface Search {
  /** In the keyed items of all managers. */
  readonly inOwned: Candidates<KeyedItem>;
  readonly inWanted: Candidates<JsonValue>;
}

/** A stored item, with the item of the manifest that means it. */
function storedItem(list: Place, index: number, { inOwned, inWanted }: Search): Place {
  const path = `${list.path}[${index}]`;
  const live = (list.live as JsonArray)[index];
  const keyed = inOwned(live).find(({ keys }) => hasKeys(live, keys));
  if (keyed === undefined) {
    const desired = inWanted(live).find((item) => sameJson(item, live));
    return { path, desired, live, keys: {}, ...ownersOf(list, `v:${JSON.stringify(live)}`) };
  }
  const { name, keys } = keyed;
  const [candidate] = itemsNamed(inWanted(keys), keys);
  // An omitted key has a default, which only our own item is known to have.
  const isMeant = hasKeys(candidate, keys) || list.ours?.[name] !== undefined;
  return { path, desired: isMeant ? candidate : undefined, live, keys, ...ownersOf(list, name) };
}

function newItem({ path }: Place, desired: JsonValue): Place {
  return { path, desired, live: undefined, applied: undefined, ours: undefined, theirs: [] };
}

function fieldOf(map: Place, name: string): Place {
  return {
    path: map.path === '' ? name : `${map.path}.${name}`,
    desired: valueAt(map.desired, [name]),
    live: valueAt(map.live, [name]),
    ...ownersOf(map, `f:${name}`),
  };
}

function ownersOf({ applied, ours, theirs }: Place, node: string): Pick<Place, 'applied' | 'ours' | 'theirs'> {
  return { applied: applied?.[node], ours: ours?.[node], theirs: nodesAt(theirs, node) };
}

/** Whether `value`, or any part of it, is wanted. */
export function holds(value: Value, isWanted: (value: Value) => boolean): boolean {
  if (isWanted(value)) return true;
  return typeof value === 'object' && value !== null && Object.values(value).some((part) => holds(part, isWanted));
}
