/** Draws one change: a field of a valid object gets a zero value, another value or none, or a typed call gets a user's value. */
import type { KubeObject } from '@k8sop/builders';
import { seededRandom } from '@k8sop/runtime/internal';
import { readAt, writeAt } from '../../../packages/builders/src/edit/field-path.ts';
import { isObject } from '../../../packages/builders/src/is-object.ts';
import { definitionOf, type FieldDefinition, typeOfKind } from '../../../packages/builders/src/schema/definitions.ts';
import { type Builder, builderClassOf, type Subject, subjects } from './subjects.ts';
import { numberCalls, stringCalls } from './typed-calls.ts';

export interface Change {
  readonly description: string;
  /** Changes of one group probably have one cause. */
  readonly group: string;
  readonly build: () => Builder;
}

/** A field, an item or an entry that a subject has or could have. */
interface Place {
  readonly subject: string;
  readonly path: readonly string[];
  readonly type: string;
  readonly values: FieldDefinition['values'];
}

type Pick = <V>(values: readonly V[]) => V;

const strings = [
  '',
  '',
  '',
  'a',
  'http',
  'Registry',
  '1',
  'a.example',
  'example.com/a',
  '/a',
  'a b',
  'a_b',
  '*',
  '192.0.2.1',
  'TZ=UTC 0 3 * * *',
];
const numbers = [0, 0, 0, 1, 2, -1, 80, 700, 30_080, 70_000];

const scalars: Readonly<Record<string, readonly unknown[]>> = {
  s: strings,
  i: numbers,
  l: [...numbers, 2 ** 31],
  b: [false, true],
  q: ['0', 0, '1', 2, '100m', '1Gi', '-1'],
  x: [0, '', 1, 80, 'http', '0%', '50%', '200%'],
  y: ['', 'YQ==', 'e30='],
};

/** The server sets or ignores these fields, or they name the request. */
const skipped = new Set([
  'apiVersion',
  'kind',
  'status',
  'metadata.managedFields',
  'metadata.uid',
  'metadata.resourceVersion',
]);

const places = Object.entries(subjects).flatMap(([subject, builder]) => {
  const object = builder.toJSON() as KubeObject;
  return placesIn(object, { subject, path: [], type: typeOfKind(object.apiVersion, object.kind), values: undefined });
});

/** Most places are in pods, and would crowd out the other kinds. */
const placesByField = [
  ...Map.groupBy(places, ({ path, type }) => `${path.filter(isName).slice(-3).join()} ${type}`).values(),
];

export function drawChange(seed: number): Change {
  const random = seededRandom(seed);
  const pick: Pick = (values) => values[Math.floor(random.next() * values.length)] as (typeof values)[number];
  if (random.next() < 0.1)
    return random.next() < 0.7 ? callOf(pick(stringCalls), pick(strings)) : callOf(pick(numberCalls), pick(numbers));
  const place = pick(pick(placesByField));
  const subject = subjects[place.subject] as Subject;
  const changed = subject.toJSON() as KubeObject;
  const isAbsent = readAt(changed, place.path) !== undefined && random.next() < 0.25;
  const value = isAbsent ? undefined : drawValue(place, pick);
  writeAt(changed, place.path, value);
  const way = pick(['from', 'merge'] as const);
  return {
    description: `${place.subject}, through ${way}(): ${place.path.join('.')} is ${JSON.stringify(value) ?? 'absent'}`,
    group: place.path.filter(isName).slice(-3).join('.'),
    build: () =>
      way === 'from' ? builderClassOf(changed.kind).from(changed) : subject.merge(patchOf(changed, place.path)),
  };
}

/** Each typed call with each value, of which a short batch would draw few. */
export function everyCall(): Change[] {
  const withEach = <V>(calls: readonly ((value: V) => Builder)[], values: readonly V[]): Change[] =>
    calls.flatMap((call) => [...new Set(values)].map((value) => callOf(call, value)));
  return [...withEach(stringCalls, strings), ...withEach(numberCalls, numbers)];
}

function callOf<V>(call: (value: V) => Builder, value: V): Change {
  const group = String(call).replaceAll(/\s+/g, ' ');
  return { description: `${group} with ${JSON.stringify(value)}`, group, build: () => call(value) };
}

function placesIn(value: unknown, place: Place): Place[] {
  const { type, values } = place;
  const inner = (key: string, field: { readonly type: string; readonly values: Place['values'] }): Place[] => {
    const one = { ...place, path: [...place.path, key], type: field.type, values: field.values };
    return skipped.has(one.path.join('.')) ? [] : [one, ...placesIn(readAt(value as object, [key]), one)];
  };
  if (typeof value !== 'object' || value === null) return [];
  if (!type.startsWith('@')) return Object.keys(value).flatMap((key) => inner(key, { type: type.slice(1), values }));
  return [...(definitionOf(type)?.fields ?? [])].flatMap(([name, field]) => inner(name, field));
}

/** An object gets none of its fields, or its required ones and one more. */
function drawValue({ type, values }: { readonly type: string; readonly values: Place['values'] }, pick: Pick): unknown {
  const element = (): unknown => drawValue({ type: type.slice(1), values }, pick);
  if (type.startsWith('[')) return Array.from({ length: pick([0, 1, 1, 2]) }, element);
  if (type.startsWith('{')) return pick([true, false]) ? {} : { [pick(['a', 'cpu', 'example.com/a'])]: element() };
  const definition = definitionOf(type);
  if (definition === undefined) {
    return values === undefined
      ? pick(scalars[type] ?? [undefined])
      : pick(['', ...values, pick(values).toLowerCase()]);
  }
  const fields = [...definition.fields];
  const drawn =
    pick([true, false, false]) || fields.length === 0
      ? []
      : [...fields.filter(([, { required }]) => required), pick(fields)];
  return Object.fromEntries(drawn.map(([name, field]) => [name, drawValue(field, pick)]));
}

/** The patch that gives a subject the value of `changed` at `path`. It replaces the first list on the way. */
function patchOf(changed: unknown, [key, ...rest]: readonly string[]): object {
  if (Array.isArray(changed)) return [...changed, { $patch: 'replace' }];
  if (key === undefined) return isObject(changed) ? { ...changed, $patch: 'replace' } : ((changed ?? null) as object);
  return { [key]: patchOf(readAt(changed as object, [key]), rest) };
}

function isName(key: string): boolean {
  return !/^\d+$/.test(key);
}
