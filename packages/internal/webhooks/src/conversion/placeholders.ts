/** Invents values for the fields that a partial object lacks: two per schema, both valid, and as different as the schema allows. */
import type { StructuralSchema } from '@k8sop/builders/crd';
import { valueProblem } from '@k8sop/builders/internal/crd';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { seededRandom } from '@k8sop/runtime/internal';
import { objectFrom } from '../json-object.ts';
import { fieldSchema } from './remainder.ts';
import { byFormat, sampleValue } from './sample-values.ts';

/** Pairs of strings in the forms that conversions commonly parse. */
const stringPairs = [
  ['1', '2048000000000'],
  ['1Gi', '2048Gi'],
  ['1s', '48h'],
  ['a', 'bb'],
  ['a:1', 'bb:2'],
  ['a/a', 'bb/bb'],
  ['1.1.1', '2.2.2'],
] as const;

const pairs = new WeakMap<StructuralSchema, readonly unknown[]>();

/** Variant 0 is small. Variant 1 differs from it in every part, unless the schema allows only one value. */
export function placeholder(schema: StructuralSchema, variant: 0 | 1): unknown {
  let pair = pairs.get(schema);
  if (pair === undefined) {
    const random = seededRandom(1);
    const isValid = (value: unknown): boolean =>
      value !== undefined && value !== null && valueProblem(value, schema) === undefined;
    const preferred = candidates(schema);
    const distinct = (values: readonly unknown[]): unknown[] => {
      const valid = values.filter(isValid);
      return [valid[0], valid.find((value) => !sameJson(value, valid[0]))];
    };
    let [first, second] = distinct(preferred);
    if (second === undefined)
      [first, second] = distinct([first, ...Array.from({ length: 8 }, () => sampleValue(schema, random))]);
    pair = first === undefined ? preferred : [first, second ?? first];
    pairs.set(schema, pair);
  }
  return pair[variant];
}

function candidates(schema: StructuralSchema): readonly unknown[] {
  if (schema.enum !== undefined) return [schema.enum[0], schema.enum.at(-1)];
  const { properties = {}, required = [], items = {}, minItems = 0, multipleOf = 1 } = schema;
  const { minimum = Math.min(0, (schema.maximum ?? 2) - 2 * multipleOf), maximum = minimum + 2 ** 30 } = schema;
  switch (schema.type) {
    case 'object': {
      const all = Object.keys(schema.properties ?? { key: {} });
      const expected = all.filter((name) => required.includes(name) || properties[name]?.default !== undefined);
      const objectOf = (names: readonly string[], variant: 0 | 1): unknown =>
        objectFrom(names, (name) => placeholder(fieldSchema(schema, name) ?? {}, variant));
      return [objectOf(expected, 0), objectOf(all, 1), objectOf(expected, 1)];
    }
    case 'array': {
      const listOf = (length: number, variant: 0 | 1): unknown =>
        Array.from({ length }, () => placeholder(items, variant));
      return [listOf(minItems, 0), listOf(minItems + 1, 1), listOf(minItems, 1)];
    }
    case 'boolean':
      return [false, true];
    case 'integer':
    case 'number': {
      const [low, high] = [Math.ceil(minimum / multipleOf), Math.floor(Math.min(maximum, 2 ** 52) / multipleOf)];
      const thirds = [1, 2].map((third) => minimum + (third * (maximum - minimum)) / 3);
      return [...[low, high, low + 1, high - 1].map((factor) => factor * multipleOf), ...thirds];
    }
    case 'string':
    case undefined:
    default:
      return stringCandidates(schema);
  }
}

function stringCandidates(schema: StructuralSchema): readonly unknown[] {
  const { pattern, format, example } = schema;
  if (format === 'date-time') return ['2000-01-01T00:00:00Z', '2001-02-02T01:01:01Z'];
  if (format === 'uri') return ['https://example-0.invalid:1/0', 'https://example-1.invalid:2/1'];
  if (format !== undefined && Object.hasOwn(byFormat, format)) return byFormat[format] ?? [];
  const fits = (text: string): boolean => valueProblem(text, schema) === undefined;
  const common =
    pattern === undefined ? ['1:1/1', '2:2/2'] : (stringPairs.find((strings) => strings.every(fits)) ?? []);
  if (typeof example !== 'string') return common;
  // Without a pattern, nothing says which letters a parser accepts, so the numbers change first.
  const numbers = example.replaceAll(/\d+|\*/g, (part) =>
    part === '*' ? '1' : part.slice(0, -1) + (part.endsWith('1') ? '2' : '1'),
  );
  const letters = (text: string): string => text.replaceAll(/[a-z]/g, (letter) => (letter === 'a' ? 'b' : 'a'));
  const variations =
    pattern === undefined ? [numbers, letters(numbers)] : [letters(numbers), numbers, letters(example)];
  return [example, ...variations, ...common];
}
