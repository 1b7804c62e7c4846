/** A union, an intersection and a type list get their restrictions from their members, so the CRD drops a restriction on the whole. */
import { ownField } from '../../own-field.ts';
import { sameJson } from '../../syntax/same-json.ts';
import { isJsonSchema, type JsonSchema } from '../schema/schema-marks.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';
import type { Conversion } from './conversion.ts';
import { typeKeywords } from './keyword.ts';

/** Values that restrict nothing. The API server prunes unknown fields also without `additionalProperties: false`. */
const neutralValues: JsonSchema = {
  additionalProperties: false,
  format: 'int-or-string',
  uniqueItems: false,
  minLength: 0,
  minItems: 0,
  minProperties: 0,
};

/** Warns of each restriction that `schema` has beside its `members`, and that `converted` lacks. */
export function warnOfDroppedKeywords(
  schema: JsonSchema,
  members: readonly unknown[],
  converted: StructuralSchema,
  path: string,
  { warn }: Conversion,
): void {
  if (converted.enum !== undefined) return; // a list of values is exact
  const present = members.filter(isJsonSchema).filter((member) => member['type'] !== 'null');
  for (const [keyword, value] of Object.entries(schema)) {
    if (!isDropped(keyword, schema) || holdsIn(converted, keyword, value)) continue;
    if (present.every((member) => sameJson(member[keyword], value))) continue;
    const remedy = remedyFor(keyword, value, schema);
    warn(path, `the CRD drops ${keyword} of a whole union, intersection or type list. ${remedy}`);
  }
}

function isDropped(keyword: string, schema: JsonSchema): boolean {
  if (keyword === 'enum' || keyword === 'const') return true;
  if (Array.isArray(schema['type'])) return false; // a type list passes the keywords of each type to its member
  return keyword === 'not' || Object.values(typeKeywords).some((keywords) => keywords.has(keyword));
}

function holdsIn(converted: StructuralSchema, keyword: string, value: unknown): boolean {
  if (value === undefined || value === neutralValues[keyword]) return true;
  if (keepsUnknownFields(keyword, value)) return converted['x-kubernetes-preserve-unknown-fields'] === true;
  if (keyword === 'required' && Array.isArray(value)) {
    return value.every((name: string) => converted.required?.includes(name));
  }
  return sameJson(ownField(converted, keyword), value);
}

function keepsUnknownFields(keyword: string, value: unknown): boolean {
  return keyword === 'additionalProperties' && value === true;
}

function remedyFor(keyword: string, value: unknown, schema: JsonSchema): string {
  if (keepsUnknownFields(keyword, value))
    return 'Write one Type.Object with that option, and check the rest with cel()';
  if (Array.isArray(schema['type'])) return 'Write a Type.Union, and set it on a member';
  return 'Check the value with cel() or .validate(), or set it on a member that is no object';
}
