/** Random values of a structural schema. CEL rules are not evaluated. */
import type { StructuralSchema } from '@k8sop/builders/crd';
import { defaultValue, valueProblem } from '@k8sop/builders/internal/crd';
import type { Random } from '@k8sop/runtime';
import { objectFrom } from '../json-object.ts';

const attempts = 50;

/** A schema with more fields than this, at any depth, is large: a pod template has over a thousand. */
const largeSchema = 100;
/** The most optional fields that an object with a large schema gets on average. */
const fieldsOfLarge = 8;

/** Two valid strings for each format. */
export const byFormat: Readonly<Record<string, readonly string[]>> = {
  'date-time': ['2024-02-29T12:00:00Z', '2031-12-31T23:59:59Z'],
  date: ['2024-02-29', '2031-12-31'],
  duration: ['90s', '2h'],
  uri: ['https://example.com', 'https://example.com:8443/a?b=c'],
  email: ['a@example.com', 'b.c@example.org'],
  hostname: ['example.com', 'a'],
  ipv4: ['192.0.2.1', '198.51.100.255'],
  ipv6: ['2001:db8::1', '::1'],
  cidr: ['192.0.2.0/24', '2001:db8::/32'],
  uuid: ['123e4567-e89b-42d3-a456-426614174000', '00000000-0000-4000-8000-000000000000'],
  byte: ['', 'YQ=='],
};

/** A valid value with its defaults; undefined if none was found. */
export function sampleValue(schema: StructuralSchema, random: Random): unknown {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const value = defaultValue(guess(schema, random), schema);
    if (value !== undefined && valueProblem(value, schema) === undefined) return value;
  }
  return schema.example ?? schema.default;
}

function guess(schema: StructuralSchema, random: Random): unknown {
  const length = (min = 0, max = Infinity): number => Math.min(max, min + below(4, random));
  if (schema.enum !== undefined) return pick(schema.enum, random);
  if (schema.nullable === true && random.next() < 0.1) return null;
  const type = schema['x-kubernetes-int-or-string'] ? pick(['integer', 'string'] as const, random) : schema.type;
  switch (type) {
    case 'object': {
      const { properties, additionalProperties, required = [], minProperties, maxProperties } = schema;
      if (additionalProperties !== undefined) {
        const keys = Array.from({ length: length(minProperties, maxProperties) }, (_, index) => `key${index}`);
        return objectFrom(keys, () => sampleValue(additionalProperties, random));
      }
      const names = Object.keys(properties ?? {});
      const share = random.next() * (fieldCount(schema) > largeSchema ? Math.min(1, fieldsOfLarge / names.length) : 1);
      return objectFrom(names, (name) =>
        required.includes(name) || random.next() < share ? sampleValue(properties?.[name] ?? {}, random) : undefined,
      );
    }
    case 'array':
      return Array.from({ length: length(schema.minItems, schema.maxItems) }, () =>
        sampleValue(schema.items ?? {}, random),
      );
    case 'boolean':
      return random.next() < 0.5;
    case 'integer':
    case 'number': {
      const { minimum, maximum, multipleOf = type === 'integer' ? 1 : 0.5 } = schema;
      const near = (minimum ?? Math.min(0, (maximum ?? 0) - 10)) + below(10, random) * multipleOf;
      return pick([near, near, minimum ?? (schema.type === undefined ? 0 : -1), maximum ?? 1000 * multipleOf], random);
    }
    case 'string': {
      const known = byFormat[schema.format ?? ''];
      if (known !== undefined) return pick(known, random);
      const size = length(schema.minLength, schema.maxLength);
      return matching(schema.pattern ?? `[a-z0-9]{${size}}`, random);
    }
    case undefined:
      return pick(['a', 1, { any: ['thing'] }], random);
  }
}

const fieldCounts = new WeakMap<StructuralSchema, number>();

function fieldCount(schema: StructuralSchema): number {
  let count = fieldCounts.get(schema);
  if (count === undefined) {
    const inner = [Object.values(schema.properties ?? {}), schema.items ?? [], schema.additionalProperties ?? []];
    count = inner.flat().reduce((sum, one) => sum + fieldCount(one), 1);
    fieldCounts.set(schema, count);
  }
  return count;
}

const token =
  /\(\?(?:[a-z]+\)|P?<\w+>|[a-z]*:)|\[\^?(?:\\.|\[:\w+:\]|[^\]])*\]|\\[pP]\{\w+\}|\\.|[*+?]\??|\{\d+,?\d*\}\??|./gs;
const printable = Array.from({ length: 95 }, (_, index) => String.fromCodePoint(32 + index));

/** A string that probably matches `pattern`; the caller checks it. */
function matching(pattern: string, random: Random): string {
  const tokens = (pattern.match(token) ?? []).filter((text) => !/^(\^|\$|\\[AbBz]|\(\?[a-z]+\))$/.test(text));
  const group = (): (() => string) => {
    const branches: (() => string)[][] = [[]];
    for (let text = tokens.shift(); text !== undefined && text !== ')'; text = tokens.shift()) {
      const parts = branches.at(-1) ?? [];
      const range = rangeOf(text);
      if (text === '|') branches.push([]);
      else if (text.startsWith('(')) parts.push(group());
      else if (range === undefined) parts.push(character(text, random));
      else {
        const repeated = parts.pop() ?? String;
        const count = (): number => Math.min(range[1], range[0] + below(3, random));
        parts.push(() => Array.from({ length: count() }, () => repeated()).join(''));
      }
    }
    return () => (pick(branches, random) ?? []).map((part) => part()).join('');
  };
  return group()();
}

function rangeOf(text: string): readonly [min: number, max: number] | undefined {
  if (/^[*+?]/.test(text)) return [text.startsWith('+') ? 1 : 0, text.startsWith('?') ? 1 : Infinity];
  const [, min, comma, max] = /^\{(\d+)(,?)(\d*)\}/.exec(text) ?? [];
  return min === undefined ? undefined : [Number(min), comma === '' ? Number(min) : Number(max || Infinity)];
}

function character(atom: string, random: Random): () => string {
  if (atom.length === 1 && atom !== '.') return () => atom;
  const expression = new RegExp(atom, /\\[pP]/.test(atom) ? 'u' : '');
  const choices = printable.filter((candidate) => expression.test(candidate));
  return () => pick(choices, random) ?? '';
}

function below(limit: number, random: Random): number {
  return Math.floor(random.next() * limit);
}

function pick<T>(choices: readonly T[], random: Random): T | undefined {
  return choices[below(choices.length, random)];
}
