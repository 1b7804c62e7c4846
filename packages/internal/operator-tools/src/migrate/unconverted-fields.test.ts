import { type CustomResourceDefinition, customResource, IntOrString } from '@k8sop/builders/crd';
import { type TSchema, Type } from 'typebox';
import { expect, it } from 'vitest';
import { unconvertedFields } from './unconverted-fields.ts';

const [text, integer] = [Type.String(), Type.Integer()];
const named = Type.Object({ name: text });

function crdOf(v1: TSchema, v2: TSchema): CustomResourceDefinition {
  const [spec, old] = [Type.Object({ a: v2 }), Type.Object({ a: v1 })];
  const kind = customResource({
    group: 'example.com',
    version: 'v2',
    kind: 'Site',
    spec,
    versions: { v1: { spec: old, served: false } },
  });
  return kind.crd().toJSON() as CustomResourceDefinition;
}

it.each([
  ['a renamed field', named, Type.Object({ title: text }), 'spec.a.name of v1 does not exist in v2'],
  [
    'a field of a list item',
    Type.Array(named),
    Type.Array(Type.Object({})),
    'spec.a[*].name of v1 does not exist in v2',
  ],
  ['a map that became an object', Type.Record(text, text), named, 'spec.a.* of v1 does not exist in v2'],
  [
    'unknown fields that are no longer preserved',
    Type.Object({}, { 'x-kubernetes-preserve-unknown-fields': true }),
    named,
    'spec.a.* of v1 does not exist in v2',
  ],
  ['a changed type', text, integer, 'spec.a of v1 has another type in v2'],
])('reports %s', (_, v1, v2, line) => {
  expect(unconvertedFields(crdOf(v1, v2), ['v1', 'v2'])).toEqual([line]);
});

it.each([
  ['an added field', named, Type.Object({ name: text, title: Type.Optional(text) })],
  ['an object that became a map', named, Type.Record(text, text)],
  ['a wider type', integer, IntOrString()],
])('accepts %s', (_, v1, v2) => {
  expect(unconvertedFields(crdOf(v1, v2), ['v1', 'v2'])).toEqual([]);
});

it('ignores a version in which nothing is stored', () => {
  expect(unconvertedFields(crdOf(text, integer), ['v2'])).toEqual([]);
});
