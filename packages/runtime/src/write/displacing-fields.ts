/**
 * Fields of other managers that have taken the place of ours: an edit has changed the key of a list item, such as the port of a Service,
 * or has replaced `valueFrom` by `value`. Server-side apply reports no conflict for them. It merges both, and the result is invalid.
 */
import type { JsonPatchOperation, KubeClient } from '../client/kube-client.ts';
import { isStatusError } from '../client/status-error.ts';
import { pointerTo } from '../object/json-pointer.ts';
import { asJson, type JsonArray, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { isObject } from './desired-match.ts';
import { applyEntry, type FieldSet, itemsNamed, keyedItems, unionOf } from './field-set.ts';
import type { ApplyRequest, FieldConflict } from './object-writer.ts';
import { type Place, placesBelow } from './owned-containers.ts';

/** Bounds the dry runs after one rejection. */
const maxContainers = 10;
const maxSingleRivals = 5;

/** A map or a list that lacks entries of the manifest, and has entries of other managers. */
interface Container {
  readonly place: Place;
  /** Names in a map, indexes in the list of the manifest. */
  readonly missing: readonly string[];
  readonly rivals: readonly Place[];
}

export interface Displacement {
  readonly conflicts: readonly FieldConflict[];
  /** `managedFields` with the displacing fields in our entry, so that the next apply removes them. */
  readonly claimed: KubeObject['metadata']['managedFields'];
  /** The manifest without the displaced fields. */
  readonly yielded: unknown;
}

/** Dry runs prove for each container that our entries are invalid beside the rivals, and valid without them. */
export async function findDisplacement<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  live: T,
): Promise<Displacement | undefined> {
  const { kind, desired, fieldManager, signal, fence } = request;
  const own = applyEntry(live, request);
  const { managedFields = [] } = live.metadata;
  const others = managedFields.filter((entry) => entry !== own && !entry.subresource);
  const isValid = ({ place, missing }: Container, removed: readonly Place[]): Promise<boolean> => {
    const operations: JsonPatchOperation[] = [
      ...removed
        .toSorted((a, b) => Number(b.path.at(-1)) - Number(a.path.at(-1)))
        .map(({ path }) => ({ op: 'remove', path: pointerTo(path) }) as const),
      ...missing.map((name) => ({
        op: 'add' as const,
        path: pointerTo([...place.path, Array.isArray(place.live) ? '-' : name]),
        value: Object(place.desired)[name] as JsonValue,
      })),
    ];
    return client
      .jsonPatch(kind, keyOf(live), operations, { fieldManager, signal, dryRun: true, ...(fence && { fence }) })
      .then(
        () => true,
        (error: unknown) => (isStatusError(error, 422) ? false : Promise.reject(error as Error)),
      );
  };
  const found: Container[] = [];
  const foreign = others.reduce<FieldSet>((all, { fieldsV1 }) => unionOf(all, fieldsV1 as FieldSet), {});
  const root = { path: [], field: '', nodes: [], tests: [], desired: asJson(desired), owned: foreign };
  for (const container of containersAt({
    ...root,
    live: { ...asJson(live), metadata: undefined, status: undefined },
  }).slice(0, maxContainers)) {
    if (await isValid(container, [])) continue;
    const singles = container.rivals.slice(0, maxSingleRivals).map((rival) => [rival]);
    for (const rivals of container.rivals.length > 1 ? [...singles, container.rivals] : singles) {
      if (!(await isValid(container, rivals))) continue;
      found.push({ ...container, rivals });
      break;
    }
  }
  const rivals = found.flatMap((container) => container.rivals);
  if (own === undefined || rivals.length === 0) return undefined;
  const fieldsOf = ({ fieldsV1 }: { readonly fieldsV1?: unknown }): FieldSet => fieldsV1 as FieldSet;
  const taken = rivals.map(({ nodes, owned = {} }) =>
    nodes.reduceRight<FieldSet>((below, name) => ({ [name]: below }), owned),
  );
  return {
    conflicts: rivals.map(({ field, nodes }) => ({
      field,
      manager:
        others.find((entry) => nodes.reduce<FieldSet | undefined>((set, name) => set?.[name], fieldsOf(entry)))
          ?.manager ?? '',
    })),
    claimed: managedFields.map((entry) => ({
      ...entry,
      fieldsV1:
        entry === own
          ? taken.reduce((all, more) => unionOf(all, more), fieldsOf(own))
          : rivals.reduce((set, { nodes }) => withoutNode(set, nodes), fieldsOf(entry)),
    })),
    yielded: withoutMissing(asJson(desired), found),
  };
}

/** `place.owned` has the fields of all other managers. */
function containersAt(place: Place): readonly Container[] {
  const { desired, live, owned } = place;
  if (owned === undefined || typeof desired !== 'object' || desired === null) return [];
  const below = placesBelow(place).filter((one) => one.owned !== undefined && one.live !== undefined);
  const [item] = keyedItems(owned);
  const isStored = (name: string): boolean => {
    if (!Array.isArray(live)) return Object(live)[name] !== undefined || Object(desired)[name] === undefined;
    const wanted = Object(desired)[name] as JsonValue;
    const keys = Object.keys(item?.keys ?? {}).flatMap((key) =>
      Object(wanted)[key] === undefined ? [] : [[key, Object(wanted)[key]]],
    );
    return itemsNamed(live as JsonArray, Object.fromEntries(keys)).length > 0;
  };
  const missing = place.path.length === 0 ? [] : Object.keys(desired).filter((name) => !isStored(name));
  const rivals = below.filter((one) => one.desired === undefined);
  return [
    ...(missing.length > 0 && rivals.length > 0 ? [{ place, missing, rivals }] : []),
    ...below.flatMap(containersAt),
  ];
}

/** An empty node would own its whole value, so it goes with its last member. */
function withoutNode(set: FieldSet, [name = '', ...rest]: readonly string[]): FieldSet {
  const { [name]: node, ...others } = set;
  if (node === undefined || rest.length === 0) return others;
  const below = withoutNode(node, rest);
  return Object.keys(below).length === 0 && Object.keys(node).length > 0 ? others : { ...others, [name]: below };
}

function withoutMissing(value: JsonValue | undefined, containers: readonly Container[]): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const { missing = [] } = containers.find(({ place }) => place.desired === value) ?? {};
  const kept = Object.entries(value).filter(([name]) => !missing.includes(name));
  const entries = kept.map(([name, held]) => [name, withoutMissing(held, containers)] as const);
  return isObject(value) ? Object.fromEntries(entries) : entries.map(([, held]) => held);
}
