import { expect, it } from 'vitest';
import { checkSchema, type SchemaJson } from './validate-schema.ts';

const valid = (value: null | string, schema: SchemaJson): boolean => checkSchema(value, schema).length === 0;

it.each<[string, boolean, SchemaJson]>([
  ['any constraint but a list of values', true, { minLength: 1, allOf: [{ enum: ['a'] }], not: { enum: ['b'] } }],
  ['several alternatives', true, { oneOf: [{ minLength: 1 }, { pattern: 'a' }] }],
  ['alternatives of other types', true, { 'x-kubernetes-int-or-string': true, anyOf: [{ type: 'integer' }] }],
  ['a list of values', false, { enum: ['a'] }],
  ['a list of values with null', false, { enum: ['a', null] }],
])('null in a nullable field meets %s: %s', (_rule, expected, schema) => {
  expect(valid(null, { type: 'string', nullable: true, ...schema })).toBe(expected);
});

it.each([
  ['db', true],
  ['1a', true],
  ['db-0.example.com', true],
  ['10.0.0.1', false],
  ['a.b', false],
  ['a_b', false],
  ['-a.example.com', false],
  [`${'a'.repeat(64)}.com`, false],
])('%s is a hostname: %s', (text, expected) => {
  expect(valid(text, { type: 'string', format: 'hostname' })).toBe(expected);
});

it.each([
  ['date-time', '', false],
  ['date-time', '2024-01-01T00:00:00Z', true],
  ['byte', '', false],
  ['byte', 'YQ==', true],
  ['byte', 'YWJj', true],
  ['date', '', false],
  ['duration', '', false],
  ['uri', '', false],
  ['uri', 'http://a/%zz', false],
  ['uri', 'http://a/b', true],
  ['password', '', true],
])('%s accepts "%s": %s', (format, text, expected) => {
  expect(valid(text, { type: 'string', format })).toBe(expected);
});

it.each<[string, SchemaJson[], string[]]>([
  ['the first', [{ required: ['a', 'b'] }, { required: ['c'] }], ['a', 'b']],
  [
    'the one with rules for more fields',
    [{ required: ['c'] }, { properties: { d: {} }, required: ['a', 'b'] }],
    ['a', 'b'],
  ],
  [
    'the one with rules for more items',
    [{ required: ['c'] }, { properties: { e: { items: { minLength: 2 } } } }],
    ['e[0]', 'e[1]'],
  ],
])('where no alternative matches, reports the errors of %s', (_which, alternatives, paths) => {
  for (const combinator of ['anyOf', 'oneOf']) {
    const found = checkSchema({ d: 1, e: ['x', 'y'] }, { type: 'object', [combinator]: alternatives });
    expect(found.slice(1).map(({ path }) => path)).toEqual(paths);
  }
});
