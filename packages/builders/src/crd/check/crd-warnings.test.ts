import { type TSchema, Type } from 'typebox';
import { expect, it } from 'vitest';
import { customResource, immutable, Raw } from '../index.ts';

function messagesOf(field: TSchema): string[] {
  const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({ field }) });
  return Site.warnings.map(({ code, message }) => `${code} ${message}`);
}

it.each<[string, TSchema, RegExp]>([
  ['a fractional minimum', Type.Number({ minimum: 0.1 }), /^CRD_BOUND .*minimum 0\.1 .*accepts 0;/],
  ['a fractional maximum below 0', Type.Number({ maximum: -1.5 }), /^CRD_BOUND .*maximum -1\.5 .*accepts -1;/],
  [
    'a fractional minimum in an intersection',
    Type.Intersect([Type.Number({ minimum: 0 }), Type.Number({ minimum: 0.5 })]),
    /^CRD_BOUND .*minimum 0\.5 .*accepts 0;/,
  ],
  ['a rule on Raw()', immutable(Raw()), /^CRD_CEL .*without a type/],
  ['a rule on a list of Raw()', immutable(Type.Array(Raw())), /^CRD_CEL .*without a type/],
  ['a key pattern on Raw()', Type.Record(Type.String({ pattern: '^a' }), Raw()), /^CRD_CEL .*without a type/],
])('.warnings names %s', (_, field, message) => {
  expect(messagesOf(field)).toEqual([expect.stringMatching(message)]);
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
