/**
 * Leaves out a list item that a mutator has added in two cases: a container whose name the pod has, and an item that equals another in a
 * built-in or keyed list. The API server defaults an item between two invocations, so the two are seldom equal as JSON. Pure.
 */
import { hash } from 'node:crypto';
import { sameQuantity } from '@k8sop/builders/internal/quantity';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { stringify } from 'safe-stable-stringify';
import { type JsonObject, memberOf, objectFrom } from '../json-object.ts';
import { type Shape, shapeOfType, unknownShape } from './shape.ts';

const containerLists = ['initContainers', 'containers', 'ephemeralContainers'];
/** In a longer list, comparing each item with each other one would take too long. */
const maxShortList = 128;
/** An edited item of a longer list is sought among this many items, from the first that has no origin yet. */
const maxCandidates = 16;

/** `after` without its repeated items. If it is a list of containers, `taken` has the names that are in use. */
export function withoutRepeats(before: unknown, after: unknown, given: Shape, taken: readonly unknown[] = []): unknown {
  // An empty patch spares the other webhooks a reinvocation.
  if (given.type === 'q' && sameQuantity(before, after)) return before;
  if (typeof after !== 'object' || sameJson(before, after)) return after;
  if (Array.isArray(after)) {
    const items = listWithoutRepeats(listOf(before), after, given, taken);
    return before === undefined && items.length === 0 && after.length > 0 ? undefined : items;
  }
  if (!isObject(after)) return after;
  // Many custom resources embed a pod template.
  const isPod = given.type === '@core.PodSpec' || listOf(after['containers']).some((one) => memberOf(one, 'image'));
  const shape = isPod && given.at('containers') === unknownShape ? shapeOfType('@core.PodSpec') : given;
  const namesIn = (spec: unknown, list: string): readonly unknown[] =>
    listOf(memberOf(spec, list)).flatMap((one) => nameOf(one) ?? []);
  const names = (isPod ? containerLists : []).flatMap((list) =>
    namesIn(before, list).filter((name) => namesIn(after, list).includes(name)),
  );
  return objectFrom(Object.keys(after), (name) =>
    withoutRepeats(memberOf(before, name), after[name], shape.at(name), containerLists.includes(name) ? names : []),
  );
}

function listWithoutRepeats(
  before: readonly unknown[],
  after: readonly unknown[],
  list: Shape,
  taken: readonly unknown[],
): readonly unknown[] {
  const shape = list.at('');
  const origins = pairItems(before, after);
  const all = after.map((item, index) => {
    const origin = origins.get(index);
    // An edited item must stay. An item that shares neither its name nor a field with its origin has replaced it.
    const isEdited =
      nameOf(item) === nameOf(origin) || likeness(origin, item) > 0 || (list.type === undefined && taken.length === 0);
    return { item: withoutRepeats(origin, item, shape), index, isAdded: !origins.has(index) || !isEdited };
  });
  const kept = new Set(all);
  const groupOf = ({ item }: Entry): string => (all.length > maxShortList ? fingerprintOf(item, shape) : '');
  const alike = Map.groupBy(all, groupOf);
  for (const added of all.filter(({ isAdded }) => isAdded)) {
    const repeats = (other: Entry): boolean => {
      const isEarlier = kept.has(other) && (!other.isAdded || other.index < added.index);
      if (!isEarlier || !isSame(other.item, added.item, shape)) return false;
      if (shape.type !== '@core.EnvVar') return true;
      const env = [...kept];
      return hasSameEffect(itemsOf(env), env.indexOf(added), env.indexOf(other));
    };
    // Strings may repeat, as in `args`.
    const isUnique = list.isKeyed === true || (list.type !== undefined && isObject(added.item));
    if (taken.includes(nameOf(added.item)) || (isUnique && alike.get(groupOf(added))?.some(repeats)))
      kept.delete(added);
  }
  return itemsOf([...kept]);
}

interface Entry {
  readonly item: unknown;
  readonly index: number;
  readonly isAdded: boolean;
}

function itemsOf(entries: readonly Entry[]): readonly unknown[] {
  return entries.map(({ item }) => item);
}

/** Equal for values that `isSame`: their scalars, without defaults and quantities. */
function fingerprintOf(value: unknown, shape: Shape): string {
  if (shape.type === 'q' || shape.defaultFrom !== undefined || isDefault(value, shape)) return '';
  if (Array.isArray(value)) return value.map((item) => fingerprintOf(item, shape.at(''))).join('');
  if (!isObject(value)) return `${String(value)},`;
  const names = Object.keys(value).sort();
  return names.map((name) => fingerprintOf(value[name], shape.at(name))).join('');
}

/** Whether the variable at `old` does what the equal one at `added` does, either beside it or in its stead. */
function hasSameEffect(env: readonly unknown[], added: number, old: number): boolean {
  const both = env.with(added, env[old]);
  const without = valuesOf(both.toSpliced(added, 1));
  return [both, both.toSpliced(old, 1)].some((other) => sameJson(valuesOf(other), without));
}

/** A digest of each variable's value. The last definition wins, and `$(NAME)` sees only the definitions before it. */
function valuesOf(env: readonly unknown[]): JsonObject {
  const values = new Map<string, string>();
  for (const variable of env) {
    const references = String(memberOf(variable, 'value')).matchAll(/\$\$|\$\(([^$)]*)\)/g);
    const inputs = [...references].map(([, name = '']) => values.get(name));
    values.set(String(nameOf(variable)), hash('sha256', String(stringify([variable, inputs]))));
  }
  return Object.fromEntries(values);
}

/** By index of `after`, the item of `before` that it stems from: an equal one, else one with its name, else the most alike. Ties keep the order. */
function pairItems(before: readonly unknown[], after: readonly unknown[]): ReadonlyMap<number, unknown> {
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
    let previous = -1;
    return items.filter((item) => {
      const key = keyFor(item);
      const all = (key === undefined ? undefined : free.get(key)) ?? [];
      const candidates = all.slice(0, all.length > maxShortList ? maxCandidates : undefined);
      const rank = (at: number): number => 2 * likeness(item, after[at]) + Number(at > previous);
      const [best] = candidates.sort((a, b) => rank(b) - rank(a));
      if (best === undefined) return true;
      origins.set((previous = best), item);
      all.splice(all.indexOf(best), 1);
      return false;
    });
  };
  const left = pairBy(
    pairBy(before.slice(start, end), (item) => stringify(item)),
    nameOf,
  );
  pairBy(left.filter(isObject), () => 0);
  return origins;
}

/** An edited item has more of its old fields than a new item of its name. */
function likeness(old: unknown, item: unknown): number {
  return Object.entries(isObject(old) ? old : {}).filter(([name, value]) => sameJson(value, memberOf(item, name)))
    .length;
}

/** Whether the API server would turn `value` into `old`. */
function isSame(old: unknown, value: unknown, shape: Shape): boolean {
  if (old === value || (isDefault(old, shape) && isDefault(value, shape))) return true;
  if (Array.isArray(old) && Array.isArray(value)) {
    return old.length === value.length && old.every((item, at) => isSame(item, value[at], shape.at('')));
  }
  if (!isObject(old) || !isObject(value)) return shape.type === 'q' && sameQuantity(old, value);
  return Object.keys({ ...old, ...value }).every((name) => {
    const [had, has, field] = [memberOf(old, name), memberOf(value, name), shape.at(name)];
    return (
      isSame(had, has, field) ||
      (field.defaultFrom !== undefined && isDefault(has, field) && had === old[field.defaultFrom])
    );
  });
}

function isDefault(value: unknown, { defaults = [] }: Shape): boolean {
  return value === undefined || value === null || defaults.some((other) => sameJson(other, value));
}

function nameOf(item: unknown): unknown {
  return memberOf(item, 'name');
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
