/** Invariant `whole-schema`, for the transforms of `Type`. */
import { Service } from '@k8sop/builders';
import { Type as TypeBox } from 'typebox';
import { expect, it } from 'vitest';
import { BuiltIn, cel, immutable, PodTemplate, Quantity, Type, withRules } from './index.ts';

const plain = Type.Object(
  { min: Type.Integer({ minimum: 0 }), id: immutable(Type.String()), size: Quantity() },
  { description: 'a' },
);
const ruled = withRules(plain, cel('self.min > 0'));
const text = Type.String();
const short = Type.String({ maxLength: 9 });

it("has the constructors of TypeBox's Type", () => {
  expect(Object.keys(Type).sort()).toEqual(Object.keys(TypeBox).sort());
});

it.each<[string, () => unknown, string]>([
  ['Omit of a rule', () => Type.Omit(ruled, ['id']), 'x-kubernetes-validations'],
  ['Pick of a rule', () => Type.Pick(ruled, ['min']), 'x-kubernetes-validations'],
  ['Partial of an option', () => Type.Partial(Type.Object({}, { minProperties: 1 })), 'minProperties'],
  ['Required of a rule', () => Type.Required(ruled), 'x-kubernetes-validations'],
  ['ReadonlyObject of a rule', () => Type.ReadonlyObject(ruled), 'x-kubernetes-validations'],
  ['Interface of a rule', () => Type.Interface([ruled], { text }), 'x-kubernetes-validations'],
  ['Omit of a built-in type', () => Type.Omit(BuiltIn(Service, 'spec'), ['clusterIP']), 'all properties'],
  ['Partial of a pod template', () => Type.Partial(PodTemplate()), 'all properties'],
  ['Partial of a record', () => Type.Partial(Type.Record(text, text)), 'the keys of a record'],
  [
    'Evaluate of a rule',
    () => Type.Evaluate(Type.Intersect([ruled, Type.Object({ text })])),
    'x-kubernetes-validations',
  ],
  [
    'Evaluate of two limits of one property',
    () => Type.Evaluate(Type.Intersect([Type.Object({ a: short }), Type.Object({ a: Type.String({ minLength: 1 }) })])),
    'Length of a',
  ],
  [
    'Exclude of a default',
    () => Type.Exclude(Type.Enum(['a', 'b', 'c'], { default: 'a' }), Type.Literal('c')),
    'default',
  ],
  [
    'Extract of a rule',
    () => Type.Extract(immutable(Type.Union([text, Type.Null()])), text),
    'x-kubernetes-validations',
  ],
  ['NonNullable of a default', () => Type.NonNullable(Type.Union([text, Type.Null()], { default: 'a' })), 'default'],
  [
    'Module of a rule on a reference',
    () => Type.Module({ text, A: Type.Object({ a: immutable(Type.Ref('text')) }) }),
    'validations of a',
  ],
  [
    'Module of a transformed reference',
    () => Type.Module({ ruled, A: Type.Partial(Type.Ref('ruled')) }),
    'x-kubernetes-validations',
  ],
  ['Record of a key with a length', () => Type.Record(short, text), 'maxLength of the key'],
  ['Record of a key with a RegExp', () => Type.Record(Type.String({ pattern: /^a/ }), text), 'pattern of the key'],
  [
    'Record of a union with a pattern',
    () => Type.Record(Type.Union([Type.String({ pattern: '^a' }), Type.Literal('b')]), text),
    'pattern of the key',
  ],
  ['TemplateLiteral of a dot', () => Type.TemplateLiteral('${string}.example'), 'the literal meaning of "."'],
  [
    'TemplateLiteral of a dot in a part',
    () => Type.TemplateLiteral([text, Type.Literal('.io')]),
    'the literal meaning of "."',
  ],
  ['TemplateLiteral of a length', () => Type.TemplateLiteral([Type.Literal('x-'), short]), 'maxLength'],
])('rejects %s', (_, transform, lost) => {
  expect(transform).toThrow(lost);
});

it.each<[string, (type: typeof TypeBox) => unknown]>([
  ['Omit of a property with a rule', (type) => type.Omit(plain, ['id'])],
  ['Partial of a closed object', (type) => type.Partial(type.Object({ text }, { additionalProperties: false }))],
  [
    'Partial with the option again',
    (type) => type.Partial(type.Object({ text }, { maxProperties: 2 }), { maxProperties: 1 }),
  ],
  ['Interface of plain objects', (type) => type.Interface([plain], { short })],
  ['Evaluate of plain objects', (type) => type.Evaluate(type.Intersect([plain, type.Object({ short })]))],
  ['Exclude of a literal', (type) => type.Exclude(type.Enum(['a', 'b']), type.Literal('a'))],
  ['Module of a reference to a rule', (type) => type.Module({ ruled, A: type.Object({ a: type.Ref('ruled') }) })],
  ['Module of a transformed plain reference', (type) => type.Module({ plain, A: type.Partial(type.Ref('plain')) })],
  ['Record of a pattern', (type) => type.Record(type.String({ pattern: '^a' }), short)],
  ['Record of a template', (type) => type.Record(type.TemplateLiteral('x-${string}'), text)],
  ['Record of a finite template', (type) => type.Record(type.TemplateLiteral("x-${'a'|'b'}"), text)],
])("gives TypeBox's result for %s", (_, transform) => {
  expect(transform(Type)).toEqual(transform(TypeBox));
});
