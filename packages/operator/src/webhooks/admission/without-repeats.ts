/**
 * Leaves out the list items that a mutator has added although the object had them. The API server defaults and extends an item between
 * two invocations, so the two are seldom equal as JSON. Pure.
 */
import { sameQuantity } from '@k8sop/builders/quantity';
import { sameJson } from '@k8sop/builders/syntax';
import { stringify } from 'safe-stable-stringify';
import { isJsonObject, type JsonObject, memberOf, objectFrom } from '../json-object.ts';
import { type Shape, shapeOfType, unknownShape } from './shape.ts';

const podSpec = '@core.PodSpec';
const containerLists = ['initContainers', 'containers', 'ephemeralContainers'];

/** `after` without its new items that have the unique key of another item, or that equal an item of `before`. */
export function withoutRepeats(before: unknown, after: unknown, given: Shape): unknown {
  // An empty patch spares the other webhooks a reinvocation.
  if (given.type === 'q' && sameQuantity(before, after)) return before;
  if (typeof after !== 'object' || sameJson(before, after)) return after;
  if (Array.isArray(after)) return listWithoutRepeats(listOf(before), after, given);
  if (!isJsonObject(after)) return after;
  // Many custom resources embed a pod template.
  const isPod =
    given.at('containers') === unknownShape && listOf(after['containers']).some((one) => memberOf(one, 'image'));
  const shape = isPod ? shapeOfType(podSpec) : given;
  const result = objectFrom(Object.keys(after), (name) =>
    withoutRepeats(memberOf(before, name), after[name], shape.at(name)),
  );
  return shape.type === podSpec ? withUniqueContainers(before, result) : result;
}

/** The three lists of containers share their names. */
function withUniqueContainers(before: unknown, after: JsonObject): JsonObject {
  const namesIn = (spec: unknown, list: string) => listOf(memberOf(spec, list)).map((one) => memberOf(one, 'name'));
  const homes = new Map<unknown, string>();
  for (const list of containerLists) {
    const had = namesIn(before, list);
    for (const name of namesIn(after, list)) if (had.includes(name) || !homes.has(name)) homes.set(name, list);
  }
  return objectFrom(Object.keys(after), (list) => {
    if (!containerLists.includes(list) || !Array.isArray(after[list])) return after[list];
    const had = namesIn(before, list);
    const stays = (name: unknown): boolean => had.includes(name) || homes.get(name) === list;
    const containers = after[list].filter((one) => stays(memberOf(one, 'name')));
    return containers.length === 0 && memberOf(before, list) === undefined ? undefined : containers;
  });
}

function listWithoutRepeats(before: readonly unknown[], after: readonly unknown[], list: Shape): readonly unknown[] {
  const shape = list.at('');
  const keysOf = (item: unknown): readonly string[] =>
    (list.keys ?? []).flatMap((fields) => keyOf(item, fields, shape));
  const identify = (item: unknown): unknown => keysOf(item)[0] ?? memberOf(item, 'name');
  const origins = pairItems(before, after, identify);
  // An edited item must stay. In a built-in kind, an item that shares neither a key nor a field with its origin has replaced it.
  const isKept = (item: unknown, index: number): boolean => {
    const origin = origins.get(index);
    const isEdited = shape.type === undefined || identify(item) === identify(origin) || likeness(origin, item) > 0;
    return origins.has(index) && isEdited;
  };
  const items = after.map((item, index) => withoutRepeats(origins.get(index), item, shape));
  const old = items.filter(isKept);
  const taken = new Set(old.flatMap(keysOf));
  return items.filter((item, index) => {
    if (isKept(item, index)) return true;
    const keys = keysOf(item);
    // Strings may repeat, as in `args`.
    if (keys.some((key) => taken.has(key)) || (isJsonObject(item) && old.some((one) => has(one, item, shape))))
      return false;
    for (const key of keys) taken.add(key);
    return true;
  });
}

/** By index of `after`, the item of `before` that it stems from: an equal one, else one with its identity, else the most alike. */
function pairItems(
  before: readonly unknown[],
  after: readonly unknown[],
  identify: (item: unknown) => unknown,
): ReadonlyMap<number, unknown> {
  const origins = new Map<number, unknown>();
  let [start, end] = [0, before.length];
  // The untouched start and end come first, so that a repeated item does not move the one that it repeats.
  for (; start < end && sameJson(before[start], after[start]); start += 1) origins.set(start, before[start]);
  for (let at = after.length - 1; start < end && at >= start && sameJson(before[end - 1], after[at]); at -= 1) {
    end -= 1;
    origins.set(at, before[end]);
  }
  const pairBy = (items: readonly unknown[], keyFor: (item: unknown) => unknown): readonly unknown[] => {
    const free = Map.groupBy(
      [...after.keys()].filter((at) => !origins.has(at)),
      (at) => keyFor(after[at]),
    );
    return items.filter((item) => {
      const key = keyFor(item);
      const candidates = key === undefined ? [] : (free.get(key) ?? []).filter((at) => !origins.has(at));
      const [best] = candidates.sort((a, b) => likeness(item, after[b]) - likeness(item, after[a]));
      if (best !== undefined) origins.set(best, item);
      return best === undefined;
    });
  };
  const left = pairBy(
    pairBy(before.slice(start, end), (item) => stringify(item)),
    identify,
  );
  pairBy(left.filter(isJsonObject), () => 0);
  return origins;
}

/** An edited item has more of its old fields than a new item of its name. */
function likeness(old: unknown, item: unknown): number {
  return Object.entries(isJsonObject(old) ? old : {}).filter(([name, value]) => sameJson(value, memberOf(item, name)))
    .length;
}

/** None if the item has none of the fields, as a port without a name. */
function keyOf(item: unknown, fields: readonly string[], shape: Shape): readonly string[] {
  if (fields.length === 0) return [String(stringify(item))];
  const values = fields.map((field) => {
    const value = field.split('.').reduce(memberOf, item);
    return isDefault(value, shape.at(field)) ? undefined : value;
  });
  return values.every((value) => value === undefined) ? [] : [JSON.stringify([fields, values])];
}

/**
 * Whether adding `item` would add nothing to `old`. A port may have gained `name` or `hostPort`. An item of a custom resource may have
 * gained anything, so there a name and no differing field suffice.
 */
function has(old: unknown, item: JsonObject, shape: Shape): boolean {
  if (shape.type === undefined) return isSame(old, item, shape, typeof item['name'] === 'string');
  if (shape.type === '@core.ContainerPort') return isSame(old, { protocol: 'TCP', ...item }, shape, true);
  return isSame(old, item, shape, false);
}

function isSame(old: unknown, value: unknown, shape: Shape, mayLack: boolean): boolean {
  if (old === value || (mayLack && value === undefined) || (isDefault(old, shape) && isDefault(value, shape)))
    return true;
  if (Array.isArray(old) && Array.isArray(value)) {
    return old.length === value.length && old.every((item, at) => isSame(item, value[at], shape.at(''), mayLack));
  }
  if (!isJsonObject(old) || !isJsonObject(value)) return shape.type === 'q' && sameQuantity(old, value);
  const names = Object.keys({ ...old, ...value });
  return names.every((name) => isSame(memberOf(old, name), memberOf(value, name), shape.at(name), mayLack));
}

function isDefault(value: unknown, { defaults = [] }: Shape): boolean {
  return value === undefined || value === null || defaults.some((other) => sameJson(other, value));
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
