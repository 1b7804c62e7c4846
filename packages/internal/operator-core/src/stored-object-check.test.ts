import { customResource, IntOrString } from '@k8sop/builders/crd';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { declaredSchemaOf } from './crd-schema-check.ts';
import { mismatches } from './stored-object-check.ts';

const Thing = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Thing',
  spec: Type.Object({
    size: Type.Integer({ minimum: 1 }),
    tier: Type.Optional(Type.Union([Type.Literal('gold'), Type.Literal('tin')])),
    ratio: Type.Optional(Type.Number()),
    port: Type.Optional(IntOrString()),
    note: Type.Optional(Type.Union([Type.String(), Type.Null()])),
    parts: Type.Optional(Type.Array(Type.Object({ name: Type.String() }))),
    limits: Type.Optional(Type.Record(Type.String(), Type.Integer())),
    retries: Type.Integer({ default: 3 }),
  }),
});

const schema = declaredSchemaOf(Thing) ?? {};

it.each<{ spec: object; problems: string[] }>([
  { spec: { size: 0, ratio: 1, port: 'http', note: null, unknown: 1 }, problems: [] },
  { spec: { size: 'hunter2' }, problems: ['spec.size: expected integer, found string'] },
  { spec: { size: 1.5 }, problems: ['spec.size: expected integer, found number'] },
  { spec: { size: null }, problems: ['spec.size: expected integer, found null'] },
  {
    spec: { tier: 'lead' },
    problems: ['spec.tier: expected one of ["gold","tin"]', 'spec.size: required, but missing'],
  },
  { spec: { size: 1, port: true }, problems: ['spec.port: expected integer or string, found boolean'] },
  { spec: { size: 1, parts: [{ name: 'a' }, {}] }, problems: ['spec.parts[1].name: required, but missing'] },
  { spec: { size: 1, parts: {} }, problems: ['spec.parts: expected array, found object'] },
  { spec: { size: 1, limits: { cpu: '1' } }, problems: ['spec.limits.cpu: expected integer, found string'] },
])('a stored spec of $spec has the mismatches $problems', ({ spec, problems }) => {
  expect(mismatches({ metadata: { name: 'a' }, spec }, schema)).toEqual(problems);
});
