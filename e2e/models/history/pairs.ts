/** Two manifests of one object, which differ in a few fields, or which have the same empty lists and maps. Pure. */
import { seededRandom } from '@k8sop/runtime/internal';
import { writeAt } from '../../../packages/builders/src/edit/field-path.ts';
import { emptyValuesOf } from './empty-values.ts';
import { subjects } from './subjects.ts';

export interface Pair {
  readonly kind: string;
  /** By dotted path, the values in the first and the second manifest. `undefined` leaves the field as the base manifest has it. */
  readonly changes: Readonly<Record<string, readonly [first: unknown, second: unknown]>>;
}

/** A field occurs once for each of its values, so that one with many pairs of values is drawn more often. */
const weightedFields = Object.entries(subjects).flatMap(([kind, { fields }]) =>
  Object.entries(fields).flatMap(([path, values]) => values.map(() => ({ kind, path, values }))),
);

type Choose = <T>(values: readonly T[]) => T;

export function drawPair(seed: number): Pair {
  const random = seededRandom(seed);
  const pick: Choose = (values) => values[Math.floor(random.next() * values.length)] as (typeof values)[number];
  return seed % 3 === 0 ? drawEmptyValues(pick) : drawEdit(pick);
}

/** One manifest, twice. It has either most of the empty values that fit into its structs, or a few at any depth. */
function drawEmptyValues(pick: Choose): Pair {
  const kind = pick(Object.keys(subjects));
  const twice = (path: string, value: unknown) => [path, [value, value]] as const;
  const ofKind = weightedFields.filter((field) => field.kind === kind);
  const filled = Array.from({ length: pick([0, 1, 3]) }, () => pick(ofKind));
  const changes = Object.fromEntries(filled.map(({ path, values }) => twice(path, pick(values))));
  const possible = emptyValuesOf(kind, contentOf({ kind, changes }, 1));
  const chosen = pick([true, false])
    ? possible.filter(({ addsStruct }) => !addsStruct && pick([true, true, false]))
    : [pick(possible), pick(possible)];
  return { kind, changes: { ...changes, ...Object.fromEntries(chosen.map(({ path, value }) => twice(path, value))) } };
}

function drawEdit(pick: Choose): Pair {
  const main = pick(weightedFields);
  const ofKind = weightedFields.filter(({ kind }) => kind === main.kind);
  const further = Array.from({ length: pick([0, 1, 2]) }, () => pick(ofKind));
  const changes = [main, ...further].map(({ path, values }) => {
    const choices = [undefined, ...values];
    const first = pick(choices);
    return [path, [first, pick(choices.filter((value) => value !== first))]] as const;
  });
  return { kind: main.kind, changes: Object.fromEntries(changes) };
}

export function smallerPairs({ kind, changes }: Pair): readonly Pair[] {
  const entries = Object.entries(changes);
  return entries.map((_, at) => ({ kind, changes: Object.fromEntries(entries.toSpliced(at, 1)) }));
}

/** The content of the first or the second manifest. */
export function contentOf({ kind, changes }: Pair, side: 0 | 1): { readonly metadata?: object } {
  const content = JSON.parse(JSON.stringify(subjects[kind]?.base)) as object;
  for (const [path, values] of Object.entries(changes)) {
    if (values[side] !== undefined) writeAt(content, path.split('.'), structuredClone(values[side]));
  }
  return content;
}

export function describeChanges({ changes }: Pair): string {
  const show = (value: unknown): string => JSON.stringify(value) ?? 'unset';
  return Object.entries(changes)
    .map(([path, [first, second]]) => `${path}: ${show(first)} → ${show(second)};`)
    .join(' ');
}
