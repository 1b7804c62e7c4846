/** Searches of a long list for each item of another, in about linear time. Pure. */
import type { JsonValue } from './kube-object.ts';

type Value = JsonValue | undefined;
type Fields = Readonly<Record<string, Value>>;

/** Returns the entries that may be `sought`, in the order of their list. The caller still compares them. */
export type Candidates<T> = (sought: Value) => readonly T[];

/** Scanning a shorter list is faster than indexing it. */
const minLength = 16;

/**
 * Narrows `list` by the most selective scalar field of the sought value. An entry that lacks this field stays a candidate, because an
 * omitted key may have a default.
 */
export function candidatesIn<T>(
  list: readonly T[],
  valueOf: (entry: T) => Value = (entry) => entry as Value,
): Candidates<T> {
  if (list.length < minLength) return () => list;
  const indexes = indexesOf(list, (entry) => fieldsOf(valueOf(entry)));
  const positionOf = positionsIn(list);
  return (sought) => {
    let best: { readonly equal: readonly T[]; readonly absent: readonly T[] } | undefined;
    for (const [name, value] of Object.entries(fieldsOf(sought))) {
      const index = typeof value === 'object' || value === undefined ? undefined : indexes.get(name);
      if (index === undefined) continue;
      const [equal = [], absent = []] = [index.get(value), index.get(undefined)];
      if (best === undefined || equal.length + absent.length < best.equal.length + best.absent.length)
        best = { equal, absent };
    }
    if (best === undefined) return list;
    if (best.absent.length === 0) return best.equal;
    return [...best.equal, ...best.absent].sort((a, b) => positionOf(a) - positionOf(b));
  };
}

/** `list.indexOf` for many items. */
export function positionsIn<T>(list: readonly T[]): (item: T) => number {
  if (list.length < minLength) return (item) => list.indexOf(item);
  const positions = new Map(list.map((item, position) => [item, position] as const).reverse());
  return (item) => positions.get(item) ?? -1;
}

/** The entries by field and value. A field that most entries lack would narrow little, and gets no index. */
function indexesOf<T>(
  list: readonly T[],
  fieldsIn: (entry: T) => Fields,
): ReadonlyMap<string, ReadonlyMap<Value, readonly T[]>> {
  const counts = new Map<string, number>();
  for (const entry of list) {
    for (const name of Object.keys(fieldsIn(entry))) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const common = [...counts].filter(([, count]) => 2 * count >= list.length);
  return new Map(common.map(([name]) => [name, Map.groupBy(list, (entry) => fieldsIn(entry)[name])]));
}

function fieldsOf(value: Value): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : { '': value };
}
