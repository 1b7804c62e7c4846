import { type TSchema, Type } from 'typebox';
import { expect, it } from 'vitest';
import { customResource, immutable, Raw } from '../index.ts';

const site = { group: 'example.com', version: 'v1', kind: 'Site' };
const kindWith = (field: TSchema) => customResource({ ...site, spec: Type.Object({ field }) });

function messagesOf(field: TSchema): string[] {
  return kindWith(field).warnings.map(({ code, message }) => `${code} ${message}`);
}

it.each<[string, TSchema, RegExp]>([
  ['a fractional minimum', Type.Number({ minimum: 0.1 }), /CRD_BOUND .*minimum 0\.1 .*accepts 0;/],
  ['a fractional maximum below 0', Type.Number({ maximum: -1.5 }), /CRD_BOUND .*maximum -1\.5 .*accepts -1;/],
  [
    'a fractional minimum in an intersection',
    Type.Intersect([Type.Number({ minimum: 0 }), Type.Number({ minimum: 0.5 })]),
    /CRD_BOUND .*minimum 0\.5 .*accepts 0;/,
  ],
  ['a fractional step', Type.Number({ multipleOf: 0.5 }), /CRD_BOUND .*count in smaller units/],
  ['an unknown format', Type.String({ format: 'url' }), /CRD_FORMAT .*use pattern/],
  ['a default of null', Type.Union([Type.String(), Type.Null()], { default: null }), /CRD_DEFAULT .*Type\.Optional/],
])('rejects %s, which the API server would not enforce', (_, field, message) => {
  expect(() => kindWith(field)).toThrow(message);
});

it('rejects served versions that differ in fields and have no conversion', () => {
  const [spec, older] = [Type.Object({ backup: Type.Boolean() }), Type.Object({})];
  const define = (served: boolean) => customResource({ ...site, spec, versions: { v1beta1: { spec: older, served } } });
  expect(() => define(true)).toThrow('v1beta1 lacks .spec.backup, which v1 has');
  expect(define(false).warnings).toEqual([]);
});

it.each(['Redis', 'Ingress', 'Status'])('offers no guessed plural for %s', (kind) => {
  expect(() => customResource({ ...site, kind, spec: Type.Object({}) })).toThrow(
    /set the option plural, in lower case$/,
  );
});

it.each(['x-[\\s\\S]*', 'x-.*'])(
  'rejects the property %s, which one TypeBox makes of the key pattern of another',
  (name) => {
    expect(() => kindWith(Type.Object({ [name]: Type.String() }))).toThrow('two versions of TypeBox');
  },
);

it.each<[string, TSchema]>([
  ['a rule on Type.Unknown()', immutable(Type.Unknown())],
  ['a rule on Raw()', immutable(Raw())],
  ['a rule on a list of Raw()', immutable(Type.Array(Raw()))],
  ['a key pattern on Raw()', Type.Record(Type.String({ pattern: '^a' }), Raw())],
])('rejects %s, as the API server does', (_, field) => {
  expect(() => kindWith(field)).toThrow(/CRD_TYPE .*without a type; give them a type/);
});

it('accepts a rule on an object of any shape', () => {
  expect(messagesOf(immutable(Type.Object({}, { additionalProperties: true })))).toEqual([]);
});

it.each<[string, TSchema]>([
  ['a fractional maximum above 0', Type.Number({ minimum: 0, maximum: 0.5 })],
  ['a fractional exclusiveMinimum', Type.Number({ exclusiveMinimum: 0.5 })],
  [
    'a fractional minimum whose whole number another limit rejects',
    Type.Number({ minimum: 0.1, exclusiveMaximum: 0.9 }),
  ],
  ['a rule on an open object', immutable(Type.Object({}, { additionalProperties: true }))],
])('.warnings does not name %s', (_, field) => {
  expect(messagesOf(field)).toEqual([]);
});
