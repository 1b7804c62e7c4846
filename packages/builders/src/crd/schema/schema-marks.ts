/**
 * What TypeBox keeps beside the JSON of a schema: hidden marks such as `~optional`, `~refine` and `~codec`.
 *
 * They are non-enumerable properties, so a spread or a JSON round trip loses them. Only this file touches them.
 */
import { isObject } from '../../is-object.ts';

/** A schema seen as the plain JSON object it is at run time. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/** Whether the value can be a schema at all. */
export function isJsonSchema(value: unknown): value is JsonSchema {
  return isObject(value);
}

/** The values that `const` or `enum` allow; undefined without either. */
export function listedValues(schema: unknown): unknown[] | undefined {
  if (!isJsonSchema(schema)) return undefined;
  if (Object.hasOwn(schema, 'const')) return [schema['const']];
  return Array.isArray(schema['enum']) ? [...(schema['enum'] as readonly unknown[])] : undefined;
}

/** Whether the property that holds this schema may be absent. */
export function isOptional(schema: unknown): boolean {
  return hasMark(schema, '~optional');
}

/** The name of TypeBox's kind, such as `Union`; undefined for schemas written by hand. */
export function kindMark(schema: JsonSchema): string | undefined {
  const kind: unknown = schema['~kind'];
  return typeof kind === 'string' ? kind : undefined;
}

/** What runs only in JavaScript and never reaches the API server. */
export function clientOnlyMark(schema: JsonSchema): 'Refine' | 'Codec' | undefined {
  if (hasMark(schema, '~refine')) return 'Refine';
  return hasMark(schema, '~codec') ? 'Codec' : undefined;
}

/** A shallow copy with all marks, changed by `edit`. */
export function copySchema<T extends object>(schema: T, edit: (copy: Record<string, unknown>) => void): T {
  const copy = Object.create(Object.getPrototypeOf(schema) as object | null, Object.getOwnPropertyDescriptors(schema));
  edit(copy as Record<string, unknown>);
  return copy as T;
}

function hasMark(schema: unknown, mark: string): boolean {
  return typeof schema === 'object' && schema !== null && Object.hasOwn(schema, mark);
}
