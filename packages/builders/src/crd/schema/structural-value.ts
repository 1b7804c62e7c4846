/**
 * What the API server does with a value of a custom resource: prune, default, validate.
 *
 * Used to check defaults and in tests. CEL rules and formats need the server's own engines and are not evaluated here.
 */
import { join } from '../../check/join.ts';
import { isObject } from '../../is-object.ts';
import { noField } from '../../schema/extra-fields.ts';
import { sameJson } from '../../syntax/same-json.ts';
import { goPattern } from './go-pattern.ts';
import type { StructuralSchema, ValueValidation } from './structural-schema.ts';

/** A copy of `value` without the fields that `schema` does not specify. */
export function pruneValue(value: unknown, schema: StructuralSchema): unknown {
  if (Array.isArray(value)) {
    const { items } = schema;
    return items === undefined ? value : value.map((item) => pruneValue(item, items));
  }
  if (!isObject(value)) return value;
  const { properties = {}, additionalProperties } = schema;
  // Deleting from a copy would make every later read of the object slower.
  const pruned: Record<string, unknown> = {};
  for (const name of Object.keys(value)) {
    const inner = Object.hasOwn(properties, name) ? properties[name] : additionalProperties;
    if (inner === undefined && !keepsField(schema, name)) continue;
    const field = inner === undefined ? value[name] : pruneValue(value[name], inner);
    if (name !== '__proto__') pruned[name] = field;
    else Object.defineProperty(pruned, name, { value: field, enumerable: true, writable: true, configurable: true });
  }
  return pruned;
}

/** Reports each field that `schema` does not specify: a create prunes it, server-side apply rejects it. */
export function findUnknownFields(
  value: unknown,
  schema: StructuralSchema,
  report: (path: string, message: string) => void,
  path = '',
): void {
  if (typeof value !== 'object' || value === null) return;
  const { properties = {}, additionalProperties, items } = schema;
  for (const [name, field] of Object.entries(value)) {
    const at = Array.isArray(value) ? `${path}[${name}]` : join(path, name);
    const inner = Array.isArray(value) ? items : (properties[name] ?? additionalProperties);
    if (inner !== undefined) findUnknownFields(field, inner, report, at);
    else if (!keepsField(schema, name) && !Array.isArray(value)) report(at, noField(name, Object.keys(properties)));
  }
}

/**
 * A copy of `value` with defaults in place of absent properties. A null where null is not allowed counts as absent, so without a
 * default it is pruned, as on a create; with `apply` it stays, for server-side apply to reject.
 */
export function defaultValue(value: unknown, schema: StructuralSchema, apply = false): unknown {
  if (Array.isArray(value)) {
    const { items } = schema;
    return items === undefined ? value : value.map((item) => defaultValue(item, items, apply));
  }
  if (!isObject(value)) return value;
  const result: Record<string, unknown> = { ...value };
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    if (property.default === undefined) continue;
    if (result[name] === undefined || (result[name] === null && property.nullable !== true)) {
      result[name] = structuredClone(property.default);
    }
  }
  for (const [name, field] of Object.entries(result)) {
    const inner = schema.properties?.[name] ?? schema.additionalProperties;
    if (inner === undefined) continue;
    if (field === null && inner.nullable !== true && !apply) delete result[name];
    else result[name] = defaultValue(field, inner, apply);
  }
  return result;
}

/** The first reason why `value` is invalid, as `path: reason`; undefined when it is valid. */
export function valueProblem(value: unknown, schema: StructuralSchema, path = ''): string | undefined {
  // The server skips logical combinations for an allowed null, and rejects it beside an enum, whatever that lists.
  if (value === null && schema.nullable === true) {
    return schema.enum === undefined ? undefined : `${path}: null never fits an enum`;
  }
  const typeProblem = typeProblemOf(value, schema, path);
  if (typeProblem !== undefined) return typeProblem;
  return restrictionProblem(value, schema, path) ?? nestedProblem(value, schema, path);
}

function nestedProblem(value: unknown, schema: StructuralSchema, path: string): string | undefined {
  if (Array.isArray(value)) {
    const { 'x-kubernetes-list-type': listType = 'atomic', 'x-kubernetes-list-map-keys': keys = [] } = schema;
    if (listType !== 'atomic') {
      const ids = value.map((item) => (listType === 'map' && isObject(item) ? keys.map((key) => item[key]) : item));
      const repeated = ids.findIndex((id, index) => ids.findIndex((other) => sameJson(id, other)) !== index);
      if (repeated >= 0) return `${path}[${repeated}]: repeated in a ${listType}`;
    }
    const { items } = schema;
    if (items === undefined) return undefined;
    return first(value.map((item, index) => () => valueProblem(item, items, `${path}[${index}]`)));
  }
  if (!isObject(value)) return undefined;
  return first(
    Object.entries(value).map(([name, field]) => () => {
      const inner = schema.properties?.[name] ?? schema.additionalProperties;
      return inner === undefined ? undefined : valueProblem(field, inner, `${path}.${name}`);
    }),
  );
}

function typeProblemOf(value: unknown, schema: StructuralSchema, path: string): string | undefined {
  if (schema['x-kubernetes-int-or-string'] === true) {
    return typeof value === 'string' || Number.isInteger(value) ? undefined : `${path}: must be integer or string`;
  }
  if (schema.type === undefined || hasType(value, schema.type)) return undefined;
  return `${path}: must be ${schema.type}, not ${JSON.stringify(value)}`;
}

/** Restrictions of `schema` that the value breaks, logical combinations included. */
function restrictionProblem(value: unknown, schema: ValueValidation, path: string): string | undefined {
  const matches = (inner: ValueValidation): boolean => validationProblem(value, inner, path) === undefined;
  const listed = enumProblem(value, schema, path);
  if (listed !== undefined) return listed;
  const scalar = scalarProblem(value, schema);
  if (scalar !== undefined) return `${path}: ${scalar}`;
  for (const inner of schema.allOf ?? []) {
    const problem = validationProblem(value, inner, path);
    if (problem !== undefined) return problem;
  }
  if (schema.anyOf !== undefined && !schema.anyOf.some(matches)) return `${path}: matches no alternative`;
  if (schema.oneOf?.every(isDecidable) === true && schema.oneOf.filter(matches).length !== 1) {
    return `${path}: must match exactly one alternative`;
  }
  const isExcluded = schema.not !== undefined && isDecidable(schema.not) && matches(schema.not);
  return isExcluded ? `${path}: matches the schema in "not"` : undefined;
}

/** A pattern that cannot be evaluated counts as a match, which must not count against a value in `oneOf` and `not`. */
function isDecidable(schema: object): boolean {
  return Object.entries(schema).every(([key, inner]: [string, unknown]) => {
    if (key === 'pattern' && typeof inner === 'string') return goPattern(inner).kind === 'valid';
    return typeof inner !== 'object' || inner === null || isDecidable(inner);
  });
}

function enumProblem(value: unknown, schema: ValueValidation, path: string): string | undefined {
  if (schema.enum === undefined || schema.enum.length === 0 || schema.enum.some((allowed) => sameJson(allowed, value)))
    return undefined;
  return `${path}: ${JSON.stringify(value)} is not in ${JSON.stringify(schema.enum)}`;
}

function validationProblem(value: unknown, schema: ValueValidation, path: string): string | undefined {
  if (schema.type !== undefined && !hasType(value, schema.type)) return `${path}: must be ${schema.type}`;
  const problem = restrictionProblem(value, schema, path);
  if (problem !== undefined) return problem;
  const { items, properties } = schema;
  if (Array.isArray(value) && items !== undefined) {
    return first(value.map((item, index) => () => validationProblem(item, items, `${path}[${index}]`)));
  }
  if (!isObject(value)) return undefined;
  return first(
    Object.entries(properties ?? {}).map(([name, inner]) => () => {
      return Object.hasOwn(value, name) ? validationProblem(value[name], inner, `${path}.${name}`) : undefined;
    }),
  );
}

function scalarProblem(value: unknown, schema: ValueValidation): string | undefined {
  if (typeof value === 'number') return numberProblem(value, schema);
  if (typeof value === 'string') return stringProblem(value, schema);
  if (Array.isArray(value)) return countProblem(value.length, schema.minItems, schema.maxItems, 'items');
  if (!isObject(value)) return undefined;
  const missing = schema.required?.find((name) => !Object.hasOwn(value, name));
  if (missing !== undefined) return `${missing} is required`;
  return countProblem(Object.keys(value).length, schema.minProperties, schema.maxProperties, 'properties');
}

function numberProblem(value: number, schema: ValueValidation): string | undefined {
  const { minimum, maximum, multipleOf } = schema;
  if (minimum !== undefined && (schema.exclusiveMinimum === true ? value <= minimum : value < minimum)) {
    return `${value} is below ${minimum}`;
  }
  if (maximum !== undefined && (schema.exclusiveMaximum === true ? value >= maximum : value > maximum)) {
    return `${value} is above ${maximum}`;
  }
  const isMultiple = multipleOf === undefined || Number.isInteger(value / multipleOf);
  return isMultiple ? undefined : `${value} is not a multiple of ${multipleOf}`;
}

function stringProblem(value: string, schema: ValueValidation): string | undefined {
  const { pattern } = schema;
  const parsed = pattern === undefined ? undefined : goPattern(pattern);
  if (parsed?.kind === 'valid' && !parsed.matches(value)) return `${JSON.stringify(value)} must match ${pattern}`;
  if (schema.minLength === undefined && schema.maxLength === undefined) return undefined;
  return countProblem(codePointCount(value), schema.minLength, schema.maxLength, 'characters');
}

function countProblem(
  count: number,
  minimum: number | undefined,
  maximum: number | undefined,
  what: string,
): string | undefined {
  if (minimum !== undefined && count < minimum) return `has ${count} ${what}, needs ${minimum}`;
  if (maximum !== undefined && count > maximum) return `has ${count} ${what}, at most ${maximum} allowed`;
  return undefined;
}

function hasType(value: unknown, type: string): boolean {
  switch (type) {
    case 'object':
      return isObject(value);
    case 'array':
      return Array.isArray(value);
    case 'integer':
      return Number.isInteger(value) && Math.abs(value as number) < 2 ** 63; // not all servers enforce its format
    default:
      return typeof value === type;
  }
}

/** Whether a field that `schema` does not specify stays. */
function keepsField(schema: StructuralSchema, name: string): boolean {
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return true;
  return schema['x-kubernetes-embedded-resource'] === true && ['apiVersion', 'kind', 'metadata'].includes(name);
}

function first(checks: readonly (() => string | undefined)[]): string | undefined {
  for (const check of checks) {
    const problem = check();
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** Length as the API server counts it: in code points, not in UTF-16 units. */
function codePointCount(text: string): number {
  return Array.from(text).length;
}
