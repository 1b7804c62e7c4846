/**
 * Lets `up` and `down`, which are written for complete objects, convert the partial objects that server-side apply sends.
 *
 * The function is called twice, with different placeholders for the missing fields. Whatever differs between the two results was
 * derived from a placeholder, and is left out: what was absent stays absent.
 */
import type { StructuralSchema } from '@k8sop/builders/crd';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { redactedMessageOf } from '@k8sop/runtime/internal';
import { memberOf, objectFrom } from '../json-object.ts';
import { placeholder } from './placeholders.ts';
import { fieldSchema } from './remainder.ts';

/** Whether `value` has every field that is required or has a default, at any depth. */
export function isComplete(value: unknown, schema: StructuralSchema | undefined): boolean {
  if (schema === undefined) return true;
  if (value === null) return schema.nullable === true;
  if (Array.isArray(value)) return value.every((item) => isComplete(item, schema.items));
  if (!isObject(value)) return true;
  for (const name of expectedFields(schema)) if (memberOf(value, name) === undefined) return false;
  for (const name of Object.keys(value)) {
    const member = value[name];
    if (typeof member === 'object' && !isComplete(member, fieldSchema(schema, name))) return false;
  }
  return true;
}

/** An apply turns an object or list into null when it prunes its last member. Such a field counts as absent, but a map keeps the entry. */
export function withoutNulls(value: unknown, schema: StructuralSchema | undefined): unknown {
  if (schema === undefined) return value;
  if (value === null) return schema.nullable === true ? null : undefined;
  if (Array.isArray(value)) return value.map((item) => withoutNulls(item, schema.items));
  if (!isObject(value)) return value;
  const entry = schema.additionalProperties;
  const empty = entry?.type === 'object' ? {} : entry?.type === 'array' ? [] : undefined;
  return objectFrom(Object.keys(value), (name) => {
    const member = withoutNulls(value[name], fieldSchema(schema, name));
    return member === undefined && value[name] === null ? empty : member;
  });
}

/** The part of the result of `convert` that does not depend on the fields that `value` lacks. */
export function convertPartial(
  value: unknown,
  schema: StructuralSchema,
  convert: (value: unknown) => unknown,
): unknown {
  const [first, second] = ([0, 1] as const).map((variant) => {
    const invented: string[] = [];
    const input = completed(value, schema, (field, path) => {
      const made = placeholder(field, variant);
      if (invented.length < 5) invented.push(`${path.slice(1)}=${JSON.stringify(made)}`);
      return made;
    });
    try {
      return convert(input);
    } catch (cause) {
      if (invented.length === 0) throw cause;
      const fix = 'give the field a `pattern` and an `example`, or limits, that your function accepts';
      const values = invented.join(', ').slice(0, 200);
      const message = redactedMessageOf(cause);
      throw new Error(`${message.slice(0, 150)} (k8sop invented ${values}, which the object lacks; ${fix})`, { cause });
    }
  });
  return commonPart(first, second);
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

function completed(
  value: unknown,
  schema: StructuralSchema | undefined,
  invent: (schema: StructuralSchema, path: string) => unknown,
  path = '',
): unknown {
  if (schema === undefined) return value;
  if (value === undefined) return invent(schema, path);
  if (Array.isArray(value))
    return value.map((item, index) => completed(item, schema.items, invent, `${path}[${index}]`));
  if (!isObject(value)) return value;
  return objectFrom([...Object.keys(value), ...expectedFields(schema)], (name) =>
    completed(memberOf(value, name), fieldSchema(schema, name), invent, `${path}.${name}`),
  );
}

function commonPart(first: unknown, second: unknown): unknown {
  if (sameJson(first, second)) return first;
  if (Array.isArray(first) && Array.isArray(second) && first.length === second.length) {
    const common = first.map((item, index) => commonPart(item, second[index]));
    const items = common.filter((item) => item !== undefined && !sameJson(item, {}));
    return items.length === 0 ? undefined : items;
  }
  if (!isObject(first) || !isObject(second)) return undefined;
  return objectFrom(Object.keys(first), (name) => commonPart(first[name], memberOf(second, name)));
}
