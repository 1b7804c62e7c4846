/**
 * The outcome that runs without faults have in common. A value that differs between them is generated, such as a password or a UID.
 * It may have any value in another run, but it must be equal to, or contain, the same other generated values. Pure.
 *
 * So a stale hash of a generated value passes. A word that touches a generated value, as in `adminX7k2`, counts as generated too.
 */
import { Alignment, type Changed, minRelatedLength, type Part, type Path } from './align-trees.ts';
import type { Outcome } from './cluster-history.ts';
import type { Leaf, Tree } from './comparable-tree.ts';
import { fits } from './generated-string.ts';

const maxShownLength = 120;
const maxShownDifferences = 10;

/** Differences that do not count. */
export interface Tolerance {
  /** A path in the expected state. @default none may be missing */
  readonly mayLack?: (path: Path) => boolean;
  /** A path in the actual state. @default none may be added */
  readonly mayAdd?: (path: Path) => boolean;
}

export class Expectation {
  /** Differences between the runs without faults that no generated value explains. */
  readonly unrepeatable: readonly string[];
  readonly #outcomes: readonly [Outcome, ...Outcome[]];
  /** By position, the value in each run without faults. */
  readonly #generated = new Map<string, readonly string[]>();
  readonly #otherwise: string;

  /** `otherwise` describes these runs in a difference. */
  constructor(first: Outcome, others: readonly Outcome[], otherwise = 'without the fault') {
    this.#otherwise = otherwise;
    this.#outcomes = [first, ...others];
    const alignments = others.map(({ state }) => new Alignment(first.state, state));
    const changes = alignments.map(({ changed }) => new Map(changed.map((change) => [positionOf(change), change])));
    for (const [position, { expected, actual }] of changes.flatMap((byPosition) => [...byPosition])) {
      if (!mayBeGenerated(expected) && !mayBeGenerated(actual)) continue;
      const samples = [expected, ...changes.map((byPosition) => byPosition.get(position)?.actual ?? expected)];
      this.#generated.set(position, samples.map(String));
    }
    this.unrepeatable = alignments.flatMap((alignment) => this.#unexplained(alignment, 'in another run', {}));
  }

  /** One sentence for each difference. */
  differences(outcome: Outcome, tolerance: Tolerance = {}): readonly string[] {
    const alignment = new Alignment(this.#outcomes[0].state, outcome.state);
    const unexplained = this.#unexplained(alignment, this.#otherwise, tolerance);
    return [
      ...new Set([
        ...unexplained,
        ...this.#replaced(outcome),
        ...this.#unrelated(alignment),
        ...this.#unobserved(outcome),
      ]),
    ];
  }

  /** The parts of the expected state that `outcome` lacks. */
  missingIn(outcome: Outcome): readonly Path[] {
    const paths: Path[] = [];
    this.differences(outcome, { mayLack: (path) => paths.push(path) > 0 });
    return paths;
  }

  /** Whether `outcome` has a value that was generated in the first run. */
  hasLeakedInto({ state }: Outcome): boolean {
    const text = JSON.stringify(state);
    return [...this.#generated.values()].some(
      ([first = '']) => first.length >= minRelatedLength && text.includes(JSON.stringify(first).slice(1, -1)),
    );
  }

  #unexplained({ changed, missing, extra }: Alignment, otherwise: string, tolerance: Tolerance): readonly string[] {
    const wrong = changed.filter((change) => !fits(String(change.actual), this.#generated.get(positionOf(change))));
    // Parts that were paired under keys that are not generated do not correspond after all.
    const keys = wrong.filter(({ isKey }) => isKey);
    const isPaired = (path: Path, side: 'path' | 'actualPath'): boolean =>
      !keys.some((key) => key[side].length < path.length && key[side].every((name, index) => name === path[index]));
    const values = wrong.filter(({ path }) => isPaired(path, 'path'));
    const parts = (
      unpaired: readonly Part[],
      side: 'path' | 'actualPath',
      isTolerated: Tolerance['mayLack'],
    ): string[] =>
      [
        ...values.filter(({ isKey }) => isKey).map((key) => ({ path: key[side], value: undefined })),
        ...unpaired.filter(({ path }) => isPaired(path, side)),
      ]
        .filter(({ path }) => isTolerated?.(path) !== true)
        .map(({ path, value }) =>
          value !== undefined && (typeof path.at(-1) === 'number' || path[0] === 'result')
            ? `${placeOf(path)} ${show(value, path)}`
            : placeOf(path),
        );
    return [
      ...parts(extra, 'actualPath', tolerance.mayAdd).map((part) => `${part} exists, and does not ${otherwise}`),
      ...parts(missing, 'path', tolerance.mayLack).map((part) => `${part} is missing, and exists ${otherwise}`),
      ...values
        .filter(({ isKey }) => !isKey)
        .map(
          ({ actualPath: path, actual, expected }) =>
            `${placeOf(path)} is ${show(actual, path)}, and ${show(expected, path)} ${otherwise}`,
        ),
    ];
  }

  #unrelated({ changed }: Alignment): readonly string[] {
    const values = changed.flatMap((change) => {
      const samples = this.#generated.get(positionOf(change));
      const isLong = samples?.every(({ length }) => length >= minRelatedLength) === true;
      return isLong ? [{ place: placeOf(change.actualPath), actual: String(change.actual), samples }] : [];
    });
    return values.flatMap((a, i) =>
      values.flatMap((b, j) => {
        const always = (holds: (x: string, y: string) => boolean): boolean =>
          a.samples.every((x, run) => holds(x, b.samples[run] ?? ''));
        if (always((x, y) => x === y)) {
          return i < j && a.actual !== b.actual
            ? [`${a.place} differs from ${b.place}; they are equal ${this.#otherwise}`]
            : [];
        }
        if (always((x, y) => x.includes(y)) && !a.actual.includes(b.actual)) {
          return [`${a.place} does not contain ${b.place}, and does ${this.#otherwise}`];
        }
        const isDuplicate = i < j && a.actual === b.actual && always((x, y) => x !== y);
        return isDuplicate ? [`${a.place} equals ${b.place}; they differ ${this.#otherwise}`] : [];
      }),
    );
  }

  #unobserved({ isObserved }: Outcome): readonly string[] {
    return [...isObserved]
      .filter(([place, is]) => !is && this.#outcomes.every((usual) => usual.isObserved.get(place) === true))
      .map(([place]) => `${place} is not the object's generation, and is ${this.#otherwise}`);
  }

  /** Counts, for each stored field, the values that no other run had. A message may quote a generated value in many ways. */
  #replaced(outcome: Outcome): readonly string[] {
    return [...outcome.values.keys()].flatMap((field) => {
      const countIn = (run: Outcome): number => {
        const others = this.#outcomes.filter((other) => other !== run).flatMap(({ values }) => values.get(field) ?? []);
        return (run.values.get(field) ?? []).filter((value) => mayBeGenerated(value) && !others.includes(value)).length;
      };
      const [count, usual] = [countIn(outcome), this.#outcomes.map(countIn)];
      if (count <= Math.max(...usual) || usual.includes(0) || field.endsWith('message')) return [];
      return [`${field} was generated ${count} times, and ${Math.max(...usual)} without the fault`];
    });
  }
}

/** Differences as lines of a message. */
export function listed(differences: readonly string[]): string {
  const more = differences.length - maxShownDifferences;
  return [...differences.slice(0, maxShownDifferences), ...(more > 0 ? [`and ${more} more`] : [])]
    .map((line) => `\n  ${line}`)
    .join('');
}

function positionOf({ path, isKey }: Changed): string {
  return JSON.stringify([path, isKey]);
}

/** Booleans, counts, and words such as `Ready` are never random. */
function mayBeGenerated(value: Leaf): boolean {
  return value !== null && !/^(true|false|-?\d{0,3}|([A-Z][a-z]{2,})+|<time>)$/.test(String(value));
}

/** As the option `ignore` accepts it. */
function placeOf([root, ...path]: Path): string {
  const fields = path.map((name) => (typeof name === 'number' ? `[${name}]` : `.${name}`)).join('');
  return root === 'result' ? `result${fields}` : `${root} ${fields.slice(1)}`.trim();
}

function show(value: Tree, [root, field]: Path): string {
  if (String(root).startsWith('Secret ') && field === 'data') return '(hidden)';
  const text = JSON.stringify(value);
  return text.length > maxShownLength ? `${text.slice(0, maxShownLength)}…` : text;
}
