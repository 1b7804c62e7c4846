import { type TSchema, Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../test/problem-codes.ts';
import {
  atMostOneOf,
  cel,
  customResource,
  exactlyOneOf,
  immutable,
  IntOrString,
  PodTemplate,
  Quantity,
  withRules,
} from '../index.ts';

function errorsOf(field: TSchema): string[] {
  const toJSON = () =>
    customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({ field }) });
  return problemsOf({ toJSON }).map(({ path, message }) => `${path}: ${message}`);
}

const a = Type.Object({ a: Type.String() });
const b = Type.Object({ b: Type.String() });
const closed = { additionalProperties: false };
const name = Type.Optional(Type.String());
const short = withRules(Type.String(), cel('size(self) < 9'));
const oneOf = (...members: unknown[]): TSchema => Type.Unsafe({ oneOf: members });
const tagged = (type: string, fields = {}, options = {}): TSchema =>
  Type.Object({ type: Type.Literal(type), ...fields }, options);
const referring = (target: TSchema, options: Record<string, unknown>): TSchema =>
  Type.Cyclic({ Target: target, Root: Type.Object({ inner: Type.Ref('Target', options) }) }, 'Root');

describe('a keyword that the CRD lacks', () => {
  it.each<[string, TSchema]>([
    ['maximum', Type.Union([Type.Integer(), Type.Null()], { maximum: 5 })],
    ['pattern', Type.Union([Type.Integer(), Type.String()], { pattern: '%$' })],
    ['not', Type.Union([Type.String({ not: { enum: ['b'] } }), Type.Null()], { not: { enum: ['a'] } })],
    ['not', Type.With(IntOrString(), { not: { enum: [22] } })],
    ['format', Type.Union([Type.Integer(), Type.Null()], { format: 'int32' })],
    ['maxProperties', Type.Union([a, b], { maxProperties: 1 })],
    ['required', Type.Union([a, b], { required: ['a'] })],
    ['additionalProperties', Type.Intersect([a, b], { additionalProperties: true })],
    ['enum', Type.Unsafe({ type: ['string', 'null'], enum: ['a', null] })],
    ['maximum', Type.Enum([1, 3, 7], { maximum: 5 })],
    ['uniqueItems', Type.Tuple([Type.String(), Type.String()], { uniqueItems: true })],
    ['type', Type.Intersect([IntOrString(), Type.Integer()])],
    [
      'a nested union',
      Type.Union([Type.Object({}, closed), Type.Union([tagged('a', a.properties), tagged('b')], { title: 'inner' })]),
    ],
    ['oneOf', oneOf(a, b)],
    ['Type.Refine', Type.Union([Type.Integer(), Type.Refine(Type.String(), () => false)])],
    ['default', Type.Union([Type.Integer({ default: 1 }), Type.String()], { default: 2 })],
  ])('is rejected: %s', (keyword, field) => {
    expect(errorsOf(field)).toEqual([expect.stringContaining(`spec.field: the CRD would drop ${keyword} here. `)]);
  });

  it.each<[string, TSchema, RegExp]>([
    [
      'a limit beside a reference',
      referring(Type.String(), { pattern: '^a' }),
      /field\.inner: .* pattern .*plain type/,
    ],
    [
      'a rule on a tag',
      Type.Union([tagged('a'), Type.Object({ type: immutable(Type.Literal('b')) })]),
      /field\.type: .*self\.type == oldSelf\.type/,
    ],
    [
      'a rule in string | string[]',
      Type.Union([short, Type.Array(short)]),
      /x-kubernetes-validations here\. Check the value with \.validate\(\)/,
    ],
    [
      'an intersection that keeps unknown fields',
      Type.Intersect([a, b], { 'x-kubernetes-preserve-unknown-fields': true }),
      /x-kubernetes-preserve-unknown-fields .* Write one Type\.Object with that option/,
    ],
  ])('has a path and a remedy for %s', (_, field, message) => {
    expect(errorsOf(field)).toEqual([expect.stringMatching(message)]);
  });
});

describe('a field that excludes others', () => {
  const latest = Type.Optional(Type.String({ default: 'latest' }));

  it.each<[string, TSchema]>([
    ['exactlyOneOf', withRules(Type.Object({ tag: latest, digest: name }), exactlyOneOf('tag', 'digest'))],
    ['atMostOneOf', withRules(Type.Object({ tag: latest, digest: name }), atMostOneOf('tag', 'digest'))],
    ['a closed member', Type.Union([tagged('a', {}, closed), tagged('b', { tag: latest })])],
  ])('is rejected if it has a default, with %s', (_, field) => {
    expect(errorsOf(field)).toEqual([
      expect.stringContaining('spec.field.tag: the API server always sets this default'),
    ]);
  });

  it('is rejected if it does not exist, also in a list without maxItems', () => {
    const source = withRules(Type.Object({ secret: name, configMap: name }), atMostOneOf('secret', 'configmap'));
    expect(errorsOf(Type.Array(source))).toEqual([expect.stringContaining('spec.field[]: a rule names "configmap"')]);
  });
});

it.each<[string, TSchema]>([
  ['a limit on a member', Type.Union([Type.Integer({ maximum: 5 }), Type.Null()], { default: 1, description: 'a' })],
  ['a repeated limit', Type.Union([Type.Number({ exclusiveMinimum: 0 }), Type.Null()], { exclusiveMinimum: 0 })],
  ['a tighter limit', Type.Intersect([Type.String({ maxLength: 9, pattern: /^a/i }), Type.String({ maxLength: 5 })])],
  ['a limit that all literals meet', Type.Union([Type.Literal('a'), Type.Literal('b')], { maxLength: 10 })],
  ['a member that admits everything', Type.Union([Type.String({ maxLength: 3 }), Type.String()])],
  ['an integer or words', Type.Union([Type.Integer({ format: 'int32' }), Type.Literal('a|b'), Type.Literal('1.0')])],
  ['a word or words', Type.Union([Type.Enum(['a', 'b']), Type.Array(Type.Enum(['a', 'b']))])],
  ['the format of an int-or-string', Type.Union([Type.Integer(), Type.String()], { format: 'int-or-string' })],
  ['a closed intersection', Type.Intersect([a, b], { ...closed, required: ['b'] })],
  ['limits beside a type list', Type.Unsafe({ type: ['string', 'null'], maxLength: 3, not: { enum: ['a'] } })],
  ['a oneOf with a tag', oneOf(tagged('a', a.properties), tagged('b', b.properties))],
  ['a oneOf of closed objects', oneOf(Type.Object(a.properties, closed), Type.Object(b.properties, closed))],
  ['a oneOf of separate ranges', oneOf(Type.Integer({ maximum: 0 }), Type.Integer({ minimum: 5 }))],
  ['a default that overrides that of a reference', referring(Type.String({ default: 'a' }), { default: 'b' })],
  ['a refinement with clientOnly', Type.Refine(Type.String({ clientOnly: true }), () => true)],
  ['a key pattern', Type.Record(Type.String({ pattern: '^a' }), Type.String(), { maxProperties: 9 })],
  [
    'the types of Kubernetes',
    Type.Object({ a: IntOrString({ maximum: 5 }), b: Quantity(), c: PodTemplate({ strict: true }) }),
  ],
])('accepts %s', (_, field) => {
  expect(errorsOf(field)).toEqual([]);
});

// The timeout ends the hours that a comparison of each value with each member would take.
it.each<[string, (words: string[]) => TSchema]>([
  ['unions of literals', (words) => Type.Union(words.map((word) => Type.Literal(word)))],
  [
    'unions of deprecated literals',
    (words) => Type.Union(words.map((word) => Type.Literal(word, { deprecated: true }))),
  ],
  ['enums', (words) => Type.Enum(words)],
])('accepts a union of %s with 2,000 values', (_, groupOf) => {
  const groups = ['a', 'b'].map((prefix) => groupOf(Array.from({ length: 1_000 }, (_word, n) => `${prefix}${n}`)));
  expect(errorsOf(Type.Union(groups))).toEqual([]);
});
