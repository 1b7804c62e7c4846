/**
 * Lets `up` and `down`, which are written for complete objects, convert the partial objects that server-side apply sends.
 *
 * The function is called twice, with different placeholders for the missing fields. Whatever differs between the two results was
 * derived from a placeholder, and is left out: what was absent stays absent.
 */
import type { StructuralSchema } from '@k8sop/builders/crd';
import { sameJson } from '@k8sop/builders/syntax';
import { isJsonObject, memberOf, objectFrom } from './json-object.ts';
import { fieldSchema } from './remainder.ts';

/** Whether `value` has every field that is required or has a default, at any depth. */
export function isComplete(value: unknown, schema: StructuralSchema | undefined): boolean {
  if (schema === undefined) return true;
  if (value === null) return schema.nullable === true;
  if (Array.isArray(value)) return value.every((item) => isComplete(item, schema.items));
  if (!isJsonObject(value)) return true;
  for (const name of expectedFields(schema)) if (memberOf(value, name) === undefined) return false;
  return Object.keys(value).every((name) => isComplete(value[name], fieldSchema(schema, name)));
}

/** An apply turns an object or list into null when it prunes its last member. Such a null means that the field is absent. */
export function withoutNulls(value: unknown, schema: StructuralSchema | undefined): unknown {
  if (schema === undefined) return value;
  if (value === null) return schema.nullable === true ? null : undefined;
  if (Array.isArray(value)) return value.map((item) => withoutNulls(item, schema.items));
  if (!isJsonObject(value)) return value;
  return objectFrom(Object.keys(value), (name) => withoutNulls(value[name], fieldSchema(schema, name)));
}

/** The part of the result of `convert` that does not depend on the fields that `value` lacks. */
export function convertPartial(
  value: unknown,
  schema: StructuralSchema,
  convert: (value: unknown) => unknown,
): unknown {
  return commonPart(convert(completed(value, schema, 0)), convert(completed(value, schema, 1)));
}

/** `schema` without the rules that a partial object cannot meet. */
export function partialSchema(schema: StructuralSchema): StructuralSchema {
  const { required: _r, oneOf: _o, anyOf: _a, allOf: _l, not: _n, minItems: _i, minProperties: _p, ...rest } = schema;
  const { properties, items, additionalProperties } = schema;
  const partialFields = Object.entries(properties ?? {}).map(([name, field]) => [name, partialSchema(field)] as const);
  return {
    ...rest,
    ...(properties && { properties: Object.fromEntries(partialFields) }),
    ...(items && { items: partialSchema(items) }),
    ...(additionalProperties && { additionalProperties: partialSchema(additionalProperties) }),
  };
}

const expectedBySchema = new WeakMap<StructuralSchema, readonly string[]>();

function expectedFields(schema: StructuralSchema): readonly string[] {
  let names = expectedBySchema.get(schema);
  if (names === undefined) {
    const defaulted = Object.entries(schema.properties ?? {}).filter(([, field]) => field.default !== undefined);
    names = [...(schema.required ?? []), ...defaulted.map(([name]) => name)];
    expectedBySchema.set(schema, names);
  }
  return names;
}

function completed(value: unknown, schema: StructuralSchema | undefined, variant: 0 | 1): unknown {
  if (schema === undefined) return value;
  if (value === undefined) return placeholder(schema, variant);
  if (Array.isArray(value)) return value.map((item) => completed(item, schema.items, variant));
  if (!isJsonObject(value)) return value;
  return objectFrom([...Object.keys(value), ...expectedFields(schema)], (name) =>
    completed(memberOf(value, name), fieldSchema(schema, name), variant),
  );
}

/** Variant 0 is as small as possible. Variant 1 differs from it everywhere. */
function placeholder(schema: StructuralSchema, variant: 0 | 1): unknown {
  if (schema.enum !== undefined) return schema.enum.at(-variant);
  switch (schema.type) {
    case 'object': {
      const names = variant === 0 ? expectedFields(schema) : Object.keys(schema.properties ?? { key: {} });
      return objectFrom(names, (name) => placeholder(fieldSchema(schema, name) ?? {}, variant));
    }
    case 'array':
      return Array.from({ length: (schema.minItems ?? 0) + variant }, () => placeholder(schema.items ?? {}, variant));
    case 'boolean':
      return variant === 1;
    case 'integer':
    case 'number':
      return variant === 0 ? (schema.minimum ?? 0) : (schema.maximum ?? (schema.minimum ?? 0) + 2 ** 30);
    case 'string':
    case undefined:
      return placeholderString(schema, variant);
  }
}

/** Pairs of strings in the forms that conversions commonly parse. */
const stringPairs = [
  ['1', '2048000000000'],
  ['1Gi', '2048Gi'],
  ['1s', '48h'],
  ['a', 'bb'],
  ['a:1', 'bb:2'],
  ['a/a', 'bb/bb'],
  ['1.1.1', '2.2.2'],
] as const;

function placeholderString({ pattern, format, example }: StructuralSchema, variant: 0 | 1): unknown {
  if (format === 'date-time') return `200${variant}-01-01T00:00:00Z`;
  if (format === 'uri') return `https://example-${variant}.invalid:${variant + 1}/${variant}`;
  if (pattern === undefined) return ['1:1/1', '2:2/2'][variant];
  const expression = new RegExp(pattern.replace(/^\(\?[ims]+\)/, ''));
  const pair = stringPairs.find((strings) => strings.every((text) => expression.test(text)));
  return (pair ?? [example ?? 'a', 'bb'])[variant];
}

function commonPart(first: unknown, second: unknown): unknown {
  if (sameJson(first, second)) return first;
  if (Array.isArray(first) && Array.isArray(second) && first.length === second.length) {
    const items = first.map((item, index) => commonPart(item, second[index])).filter((item) => item !== undefined);
    return items.length === 0 ? undefined : items;
  }
  if (!isJsonObject(first) || !isJsonObject(second)) return undefined;
  const common = objectFrom(Object.keys(first), (name) => commonPart(first[name], memberOf(second, name)));
  return Object.keys(common).length === 0 ? undefined : common;
}
