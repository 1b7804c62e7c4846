import { expect, it } from 'vitest';
import type { FieldError } from '../field-error.ts';
import type { JsonValue } from '../schema-node.ts';
import { immutable, neverDecreases } from './change-checks.ts';
import {
  absent,
  alwaysOneOf,
  atLeast,
  between,
  type Check,
  each,
  fields,
  oneMember,
  oneOf,
  required,
  unique,
  unlessEmpty,
} from './checks.ts';
import { Place } from './place.ts';
import { nonNegativeQuantity } from './quantity-checks.ts';
import { label, port, portName, subdomain } from './text-checks.ts';

function shown(found: readonly FieldError[]): string[] {
  return found.map(({ path, type }) => `${path} ${type.replace('FieldValue', '')}`);
}

function problems(check: Check, value?: JsonValue): string[] {
  const found: FieldError[] = [];
  check(value, Place.root(found).field('x'));
  return shown(found);
}

const volume = fields(
  { name: required(label) },
  oneMember({ disk: required(), file: fields({ path: required() }) }, { none: 'choose one', several: 'only one' }),
);

it.each<{ what: string; check: Check; good: (JsonValue | undefined)[]; bad: JsonValue; found: string[] }>([
  { what: 'required', check: required(), good: ['a', 1, ['a']], bad: '', found: ['x Required'] },
  { what: 'unlessEmpty', check: unlessEmpty(label), good: [undefined, '', 'a'], bad: 'A', found: ['x Invalid'] },
  { what: 'oneOf', check: oneOf('a', 'b'), good: [undefined, 'a'], bad: 'c', found: ['x NotSupported'] },
  { what: 'alwaysOneOf', check: alwaysOneOf('a'), good: ['a'], bad: '', found: ['x NotSupported'] },
  { what: 'between', check: between(1, 3), good: [undefined, 1, 3], bad: 4, found: ['x Invalid'] },
  { what: 'atLeast', check: atLeast(1), good: [undefined, 1], bad: 0, found: ['x Invalid'] },
  { what: 'absent', check: absent('no'), good: [undefined], bad: false, found: ['x Forbidden'] },
  { what: 'each', check: each(label), good: [undefined, [], ['a']], bad: ['a', 'B'], found: ['x[1] Invalid'] },
  { what: 'unique', check: unique(), good: [['a', 'b']], bad: ['a', 'a'], found: ['x[1] Duplicate'] },
  {
    what: 'unique by key',
    check: unique('name'),
    good: [[{ name: 'a' }, { name: 'b' }]],
    bad: [{ name: 'a' }, { name: 'a' }],
    found: ['x[1].name Duplicate'],
  },
  {
    what: 'a union without member',
    check: volume,
    good: [undefined, { name: 'a', disk: 'd' }, { name: 'a', file: { path: '/' } }],
    bad: { name: 'a' },
    found: ['x Required'],
  },
  {
    what: 'a union with two members, of which the first is checked',
    check: volume,
    good: [],
    bad: { name: 'a', disk: '', file: {} },
    found: ['x.disk Required', 'x.file Forbidden'],
  },
  { what: 'port', check: port, good: [80, 'http'], bad: 'HTTP', found: ['x Invalid', 'x Invalid'] },
  { what: 'portName', check: portName, good: ['a-1'], bad: 'a--1', found: ['x Invalid'] },
  { what: 'subdomain', check: subdomain, good: ['a.b-c'], bad: 'a..b', found: ['x Invalid'] },
  { what: 'quantity', check: nonNegativeQuantity, good: [undefined, '0', '1Gi'], bad: '-1', found: ['x Invalid'] },
])('$what', ({ check, good, bad, found }) => {
  expect(good.flatMap((value) => problems(check, value))).toEqual([]);
  expect(problems(check, bad)).toEqual(found);
});

it('a type checks absent fields only if they are required', () => {
  expect(problems(fields({ a: required(), b: oneOf('c'), d: fields({ e: required() }) }), {})).toEqual([
    'x.a Required',
  ]);
});

it('reports a change at its field', () => {
  const found: FieldError[] = [];
  const [before, now] = [{ spec: { a: 1, count: 3 } }, { spec: { a: 2, count: 2 } }];
  immutable('spec.a', 'spec.b')(now, before, Place.root(found));
  neverDecreases('spec.count')(now, before, Place.root(found));
  expect(shown(found)).toEqual(['spec.a Invalid', 'spec.count Invalid']);
});
