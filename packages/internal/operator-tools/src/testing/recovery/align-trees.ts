/**
 * Finds the corresponding parts of two states, although generated names differ and lists have another order. Equal keys correspond.
 * Other keys, and the items of lists, are paired by similarity. Pure.
 */
import type { Leaf, Tree } from './comparable-tree.ts';

/** Shorter values can be equal by chance. */
export const minRelatedLength = 5;

export type Path = readonly (string | number)[];

/** A value or a key that differs. `path` is in the expected tree, and `actualPath` in the other. */
export interface Changed {
  readonly path: Path;
  readonly actualPath: Path;
  readonly isKey: boolean;
  readonly expected: Leaf;
  readonly actual: Leaf;
}

/** A part of a tree. */
export interface Part {
  readonly path: Path;
  readonly value: Tree;
}

export class Alignment {
  readonly changed: Changed[] = [];
  /** Parts of the expected tree without a counterpart. */
  readonly missing: Part[] = [];
  /** Parts of the actual tree without a counterpart. */
  readonly extra: Part[] = [];
  /** The actual value that each expected one has become. It decides between parts that differ only in generated values. */
  readonly #renamed: Map<Leaf, Leaf>;
  /** Pairings by similarity wait until all certain ones have filled `#renamed`. */
  readonly #postponed: (() => void)[] = [];
  #distance = 0;

  constructor(expected: Tree, actual: Tree, renamed: ReadonlyMap<Leaf, Leaf> = new Map()) {
    this.#renamed = new Map(renamed);
    this.#compare({ path: [], value: expected }, { path: [], value: actual });
    for (const pair of this.#postponed) pair();
  }

  #compare(expected: Part, actual: Part): void {
    const [a, b] = [expected.value, actual.value];
    if (isLeaf(a) && isLeaf(b)) return this.#note(expected, actual, a, b, false);
    if (isLeaf(a) || isLeaf(b) || Array.isArray(a) !== Array.isArray(b)) return this.#unpaired([expected], [actual]);
    const identity = ({ path, value }: Part): unknown => (Array.isArray(a) ? JSON.stringify(value) : path.at(-1));
    const unpaired = Map.groupBy(partsOf(actual), identity);
    const rest = partsOf(expected).filter((part) => {
      const same = unpaired.get(identity(part))?.shift();
      if (same !== undefined && !Array.isArray(a)) this.#compare(part, same);
      return same === undefined;
    });
    this.#postponed.push(() => this.#pairBySimilarity(rest, [...unpaired.values()].flat()));
  }

  #pairBySimilarity(expected: readonly Part[], actual: readonly Part[]): void {
    const isObvious = expected.length * actual.length <= 1;
    const distance = (a: Part, b: Part): number =>
      isObvious ? 0 : new Alignment(a.value, b.value, this.#renamed).#distance;
    const pairs = expected.flatMap((a) => actual.map((b) => ({ a, b, distance: distance(a, b) })));
    const [left, right] = [new Set(expected), new Set(actual)];
    const rows = Map.groupBy(pairs, ({ a }) => a);
    for (const { a, b: first, distance: least } of pairs.sort((x, y) => x.distance - y.distance)) {
      if (!left.has(a) || !right.has(first)) continue;
      const tied = (rows.get(a) ?? []).filter((pair) => pair.distance === least && right.has(pair.b)).map(({ b }) => b);
      const b = this.#bestRelated(a, tied) ?? first;
      left.delete(a);
      right.delete(b);
      const [key, actualKey] = [a.path.at(-1), b.path.at(-1)];
      if (typeof key === 'string' && typeof actualKey === 'string') this.#note(a, b, key, actualKey, true);
      this.#compare(a, b);
    }
    this.#unpaired([...left], [...right]);
  }

  /** Of equally similar parts, the first that mentions most of what the values in `expected` are known to have become. */
  #bestRelated(expected: Part, tied: readonly Part[]): Part | undefined {
    if (tied.length < 2) return undefined;
    const text = textOf(expected);
    const wanted = [...this.#renamed]
      .filter(([known]) => String(known).length >= minRelatedLength && text.includes(String(known)))
      .map(([, actual]) => String(actual));
    if (wanted.length === 0) return undefined;
    const counts = tied.map(textOf).map((other) => wanted.filter((value) => other.includes(value)).length);
    return tied[counts.indexOf(Math.max(...counts))];
  }

  #note({ path }: Part, { path: actualPath }: Part, expected: Leaf, actual: Leaf, isKey: boolean): void {
    if (expected === actual) return;
    this.changed.push({ path, actualPath, isKey, expected, actual });
    const related = [...this.#renamed].filter(([known]) => overlap(known, expected));
    this.#distance += related.length === 0 ? 1 : related.every(([, known]) => overlap(known, actual)) ? 0 : 2;
    if (!this.#renamed.has(expected)) this.#renamed.set(expected, actual);
  }

  #unpaired(missing: readonly Part[], extra: readonly Part[]): void {
    this.missing.push(...missing);
    this.extra.push(...extra);
    this.#distance += 2 * (missing.length + extra.length);
  }
}

/** Whether one value contains the other. */
function overlap(a: Leaf, b: Leaf): boolean {
  const [short = '', long = ''] = [String(a), String(b)].sort((x, y) => x.length - y.length);
  return short.length >= minRelatedLength && long.includes(short);
}

function textOf({ path, value }: Part): string {
  return JSON.stringify([path.at(-1), value]);
}

function isLeaf(tree: Tree): tree is Leaf {
  return typeof tree !== 'object' || tree === null;
}

function partsOf({ path, value }: Part): readonly Part[] {
  const entries: (readonly [string | number, Tree])[] = Array.isArray(value)
    ? [...value.entries()]
    : Object.entries(value ?? {});
  return entries.map(([key, part]) => ({ path: [...path, key], value: part }));
}
