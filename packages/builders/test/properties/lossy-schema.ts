/** Random schemas with keywords in places where a CRD may not keep them, and the values that tell such schemas apart. */
import * as fc from 'fast-check';
import { type TSchema, Type } from 'typebox';
import { IntOrString } from '../../src/crd/index.ts';

type Options = Record<string, unknown>;

/** A search of a CRD's JSON for one of these marks shows whether it has kept the rule or the default. */
export const marks = ['first rule', 'second rule', '"default":'] as const;

const rule = (message: string): Options => ({ 'x-kubernetes-validations': [{ rule: 'self == self', message }] });
const rules = [rule(marks[0]), rule(marks[1])];

function optionsOf(...all: readonly Options[]): fc.Arbitrary<Options> {
  return fc.oneof(fc.constant({}), fc.constantFrom(...all, ...rules));
}

const stringOptions = optionsOf(
  { maxLength: 1 },
  { maxLength: 2 },
  { minLength: 2 },
  { pattern: '^x' },
  { pattern: 'y|^x' },
  { not: { enum: ['x'] } },
  { not: { enum: ['x', 'y'] } },
  { enum: ['x', 'zz'] },
  { const: 'x' },
  { default: 'x' },
);
const integerOptions = optionsOf(
  { maximum: 1 },
  { maximum: 2 },
  { minimum: 2 },
  { exclusiveMaximum: 2 },
  { multipleOf: 2 },
  { not: { enum: [1] } },
  { default: 1 },
);
const listOptions = optionsOf({ maxItems: 1 }, { uniqueItems: true }, { items: Type.String({ maxLength: 1 }) });
const objectOptions = optionsOf(
  { additionalProperties: true },
  { 'x-kubernetes-preserve-unknown-fields': true },
  { maxProperties: 1 },
  { required: ['a'] },
  { not: { required: ['a'] } },
  { oneOf: [{ required: ['a'] }, { required: ['b'] }] },
  { patternProperties: { '^a': Type.String({ maxLength: 1 }) } },
);

/** A union, an intersection, a nullable type or a reference, with `options` on the whole. */
function combined(member: fc.Arbitrary<TSchema>, options: fc.Arbitrary<Options>): fc.Arbitrary<TSchema> {
  const shapes = fc.constantFrom<(one: TSchema, other: TSchema, whole: Options) => TSchema>(
    (one, other, whole) => Type.Union([one, other], whole),
    (one, other, whole) => Type.Union([one, other], { ...whole, title: 'nested' }),
    (one, other, whole) => Type.Unsafe({ ...whole, oneOf: [one, other] }),
    (one, other, whole) => Type.Intersect([one, other], whole),
    (one, _other, whole) => Type.Union([one, Type.Null()], whole),
    (one, _other, whole) => Type.Unsafe({ ...whole, $defs: { Target: one }, $ref: '#/$defs/Target' }),
  );
  return fc.tuple(shapes, member, member, options).map(([shape, one, other, whole]) => shape(one, other, whole));
}

const string = fc.oneof<fc.Arbitrary<TSchema>[]>(
  stringOptions.map((options) => Type.String(options)),
  stringOptions.map((options) => Type.Enum(['x', 'zz'], options)),
  stringOptions.map((options) => Type.Unsafe({ ...options, type: ['string', 'null'] })),
  fc.constantFrom(
    Type.Literal('x'),
    Type.Literal('y'),
    Type.Refine(Type.Literal('y'), () => false),
  ),
);
const integer = integerOptions.map((options) => Type.Integer(options));
const scalarOptions = fc.oneof(stringOptions, integerOptions);
const scalar = fc.oneof<fc.Arbitrary<TSchema>[]>(
  string,
  integer,
  scalarOptions.map((options) => Type.Unsafe({ ...IntOrString(), ...options })),
);
const list = fc.oneof<fc.Arbitrary<TSchema>[]>(
  listOptions.map((options) => Type.Array(Type.String(), options)),
  listOptions.map((options) => Type.Tuple([Type.String(), Type.String()], options)),
  fc.tuple(string, listOptions).map(([one, options]) => Type.Union([one, Type.Array(one, options)])),
);

const field = fc.constantFrom<TSchema>(Type.String(), Type.Optional(Type.String()));
const tag = fc
  .tuple(fc.constantFrom('x', 'y', 'zz'), optionsOf())
  .map(([value, options]) => Type.Literal(value, options));
const properties = fc.record({ t: tag, a: field, b: field }, { requiredKeys: [], noNullPrototype: true });
const objectWith = (options: fc.Arbitrary<Options>): fc.Arbitrary<TSchema> =>
  fc.tuple(properties, options).map(([fields, own]) => Type.Object(fields as never, own));
const object = objectWith(fc.oneof(fc.constant({}), objectOptions));

/** Only unions have closed members. In an intersection, TypeBox rejects the other members' fields, which no author means. */
const closed = objectWith(fc.constantFrom({}, { additionalProperties: false }));
const unionOf = (member: fc.Arbitrary<TSchema>): fc.Arbitrary<TSchema> =>
  fc
    .tuple(fc.constantFrom('anyOf', 'oneOf'), member, member)
    .map(([keyword, ...members]) => Type.Unsafe({ title: 'nested', [keyword]: members }));

const twice = (leaf: fc.Arbitrary<TSchema>, options: fc.Arbitrary<Options>): fc.Arbitrary<TSchema> =>
  combined(fc.oneof({ arbitrary: leaf, weight: 2 }, combined(leaf, options)), options);

export const lossySchema: fc.Arbitrary<TSchema> = fc.oneof(
  scalar,
  list,
  twice(string, stringOptions),
  twice(integer, integerOptions),
  combined(scalar, scalarOptions),
  combined(list, listOptions),
  unionOf(fc.oneof(closed, unionOf(closed))),
  { arbitrary: twice(object, fc.oneof(fc.constant({}), objectOptions)), weight: 4 },
);

const strings = ['', 'x', 'y', 'zz', 'xx', 'xyz', 'zzz'];
const objects = [{}, { t: 'x' }, { t: 'y' }, { t: 'zz' }].flatMap((tagged) =>
  [{}, { a: 'x' }, { a: 'zz' }, { b: 'x' }, { a: 'x', b: 'x' }].map((fields) => ({ ...tagged, ...fields })),
);
const lists = [[], ['x'], ['y'], ['zz'], ['x', 'x'], ['x', 'y'], ['x', 'zz']];

export const tellingValues: readonly unknown[] = [...strings, -1, 0, 1, 2, 3, 4, ...lists, ...objects];
