/** Finds the maps and lists of a stored object in which a field manager has applied something. Pure. */
import type { JsonPatchOperation } from '../client/kube-client.ts';
import { pointerTo } from '../object/json-pointer.ts';
import { asJson, type JsonArray, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { isObject } from './desired-match.ts';
import { applyEntry, type FieldSet, itemsNamed, keyedItems } from './field-set.ts';
import type { ApplyRequest } from './object-writer.ts';

/** One place in the manifest, in the stored object and in `managedFields`. */
export interface Place {
  readonly path: readonly string[];
  /** The same path as an apply conflict names it. */
  readonly field: string;
  /** The names of its nodes in a field set. */
  readonly nodes: readonly string[];
  /** Preconditions: the list indexes in `path` still lead to the same items. */
  readonly tests: readonly JsonPatchOperation[];
  readonly desired: JsonValue | undefined;
  readonly live: JsonValue | undefined;
  readonly owned: FieldSet | undefined;
}

/** The outermost maps and lists outside of `metadata` that `isWanted` selects. */
export function ownedContainers<T extends KubeObject>(
  live: T,
  request: ApplyRequest<T>,
  isWanted: (place: Place) => boolean,
): readonly Place[] {
  const search = (place: Place): readonly Place[] => {
    const isDroppedItem = place.desired === undefined && place.nodes.at(-1)?.startsWith('k:') === true;
    if (isDroppedItem || place.owned === undefined || typeof place.live !== 'object' || place.live === null) return [];
    return isWanted(place) ? [place] : placesBelow(place).flatMap(search);
  };
  return placesBelow({
    path: [],
    field: '',
    nodes: [],
    tests: [],
    desired: asJson(request.desired),
    live: { ...asJson(live), metadata: undefined },
    owned: applyEntry(live, request)?.fieldsV1 as FieldSet | undefined,
  }).flatMap(search);
}

/** The fields of a stored map, or the items of a stored list that `owned` names. */
export function placesBelow({ path, field, nodes, tests, desired, live, owned = {} }: Place): readonly Place[] {
  const step = (name: string, node: string): Pick<Place, 'path' | 'nodes' | 'owned'> => ({
    path: [...path, name],
    nodes: [...nodes, node],
    owned: owned[node],
  });
  if (isObject(live)) {
    return Object.keys(live).map((name) => ({
      ...step(name, `f:${name}`),
      field: `${field}.${name}`,
      tests,
      desired: isObject(desired) ? desired[name] : undefined,
      live: live[name],
    }));
  }
  if (!Array.isArray(desired) || !Array.isArray(live)) return [];
  return keyedItems(owned).map(({ name, keys }) => {
    const [stored] = itemsNamed(live as JsonArray, keys);
    const [wanted] = itemsNamed(desired as JsonArray, keys);
    const index = String(live.indexOf(stored));
    const entries = Object.entries(keys);
    const isItem = entries.map(
      ([key, value]) => ({ op: 'test', path: pointerTo([...path, index, key]), value }) as const,
    );
    return {
      ...step(index, name),
      field: `${field}[${entries.map(([key, value]) => `${key}=${JSON.stringify(value)}`).join()}]`,
      tests: [...tests, ...isItem],
      desired: wanted,
      live: stored,
    };
  });
}
