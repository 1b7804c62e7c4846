/**
 * Checks that the API can decode an object: field types, enum values and required fields. TypeScript checks the same
 * for typed calls at compile time; this file covers plain JavaScript, casts and objects read from a file.
 *
 * Not here: rules between fields and the syntax of names, which each kind checks itself.
 */
import type { Problem, ProblemCode, Report } from '../builder-error.ts';
import { show } from '../guard-calls.ts';
import { isObject } from '../is-object.ts';
import { definitionOf, type FieldDefinition } from '../schema/definitions.ts';
import { base64Size } from '../values/base64.ts';
import { parseQuantity } from '../values/quantity-value.ts';
import { join } from './join.ts';
import { isUnvalidated } from './unvalidated-fields.ts';

/** How strictly an object is read. */
export interface DefinitionOptions {
  /** True where `null` means an absent field, as it does in a file. */
  readonly nulls: boolean;
  /** True for objects that should be complete. */
  readonly complete: boolean;
}

/** The state of one traversal of an object. */
interface Traversal extends DefinitionOptions {
  readonly report: Report;
  /** The path from the object to the current value: names, indexes, and keys of maps in brackets. */
  readonly steps: (string | number)[];
}

/** Reports what the API could not read in an object of `type`, such as `@core.Container`; `path` is that of the object. */
export function checkDefinition(
  object: object,
  type: string,
  options: DefinitionOptions,
  report: Report,
  path: readonly string[] = [],
): void {
  visitObject(object, type, traversalOf(options, report, [...path]));
}

/** The same for a value of any type, such as `[s`; `path` is that of the value. */
export function checkValue(
  value: unknown,
  type: string,
  options: DefinitionOptions,
  report: Report,
  path: string,
): void {
  visit(value, type, plainField, traversalOf(options, report, [path]));
}

/** A spread would give traversals different hidden classes, which slows down every step. */
function traversalOf({ nulls, complete }: DefinitionOptions, report: Report, steps: string[]): Traversal {
  return { nulls, complete, report, steps };
}

const plainField: FieldDefinition = {
  type: 'a',
  required: false,
  keys: [],
  isSet: false,
  values: undefined,
  omitsZero: false,
  default: undefined,
};

/** What the API could not read; of a custom resource, only the metadata is known. */
export function readingProblems(object: object, type: string, options: DefinitionOptions): Problem[] {
  const problems: Problem[] = [];
  const report: Report = (code, path, message) => void problems.push({ code, path, message });
  const { metadata } = object as { metadata?: object };
  if (type !== 'a') checkDefinition(object, type, options, report);
  else if (metadata) checkDefinition(metadata, '@meta.ObjectMeta', options, report, ['metadata']);
  return problems.filter((problem) => !isUnvalidated(problem));
}

function visitObject(object: object, type: string, traversal: Traversal): void {
  const definition = definitionOf(type);
  if (definition === undefined) return;
  for (const name of Object.keys(object)) {
    const member = (object as Record<string, unknown>)[name];
    if (isAbsent(member, traversal)) continue;
    const field = definition.fields.get(name);
    traversal.steps.push(name);
    if (field === undefined) visitUnknown(member, traversal);
    else visit(member, isSchema(type, name, member) ? type : field.type, field, traversal);
    traversal.steps.pop();
  }
  if (!traversal.complete) return;
  for (const name of definition.required) {
    const type = definition.fields.get(name)?.type;
    if (type === 'b' || (type === 's' && name === 'value')) continue; // false; empty, of a header or a kernel parameter
    const member = (object as Record<string, unknown>)[name];
    if (member === undefined || member === null) reportAt(traversal, 'REQUIRED', 'a value is required', name);
  }
}

const schemaType = '@apiextensions.JSONSchemaProps';

/** The API has no type for these two, because they may also be a list and `true`. */
function isSchema(type: string, name: string, value: unknown): boolean {
  if (type !== schemaType) return false;
  return (name === 'items' || name === 'additionalProperties') && isObject(value);
}

function isAbsent(value: unknown, { nulls }: DefinitionOptions): boolean {
  return value === undefined || (value === null && nulls);
}

function visit(value: unknown, type: string, field: FieldDefinition, traversal: Traversal): void {
  if (type === 's' && typeof value === 'string' && field.values === undefined) return; // the common case
  const form = forms[type[0] as string];
  if (form !== undefined && !form.holds(value)) reportAt(traversal, 'TYPE', typeProblem(value, type, form));
  else if (type.startsWith('@')) visitObject(value as object, type, traversal);
  else if (type.startsWith('[')) visitItems(value as unknown[], type.slice(1), field, traversal);
  else if (type.startsWith('{')) visitEntries(value as object, type.slice(1), field, traversal);
  else visitScalar(value, type, field, traversal);
}

function visitItems(items: readonly unknown[], type: string, field: FieldDefinition, traversal: Traversal): void {
  for (let index = 0; index < items.length; index++) visitMember(items[index], index, type, field, traversal);
}

function visitEntries(map: object, type: string, field: FieldDefinition, traversal: Traversal): void {
  for (const key of Object.keys(map)) {
    visitMember((map as Record<string, unknown>)[key], `[${key}]`, type, field, traversal);
  }
}

function visitMember(
  value: unknown,
  step: string | number,
  type: string,
  field: FieldDefinition,
  traversal: Traversal,
): void {
  if (isAbsent(value, traversal)) return;
  traversal.steps.push(step);
  visit(value, type, field, traversal);
  traversal.steps.pop();
}

/** Reports a problem of the current value, or of its field `name`. Only this function builds the path string. */
function reportAt({ steps, report }: Traversal, code: ProblemCode, message: string, name?: string): void {
  let path = '';
  for (const step of name === undefined ? steps : [...steps, name]) {
    if (typeof step === 'number') path += `[${step}]`;
    else path = step.startsWith('[') ? path + step : join(path, step);
  }
  report(code, path, message);
}

/** Why no field of this type can hold `value`. */
function typeProblem(value: unknown, type: string, { example }: Form): string {
  const isScalar = typeof value === 'boolean' || Number.isFinite(value);
  if (type === 's' && isScalar) return `${show(value)} is not a string; write it in quotes`;
  return `${show(value)} is not allowed here; expected ${example}`;
}

interface Form {
  readonly holds: (value: unknown) => boolean;
  readonly example: string;
}

const isString = (value: unknown): boolean => typeof value === 'string';
const isNumber = (value: unknown): boolean => Number.isFinite(value);
const number: Form = { holds: isNumber, example: 'a number, such as 3' };
const time: Form = { holds: isString, example: "a time, such as '2030-01-31T12:00:00Z'" };

/** By the first letter of a type in the grammar of `definitions.ts`. */
const forms: Readonly<Record<string, Form>> = {
  s: { holds: isString, example: "a string, such as 'web'" },
  y: { holds: isString, example: 'a base64 string' },
  t: time,
  u: time,
  i: number,
  l: number,
  d: number,
  b: { holds: (value) => typeof value === 'boolean', example: 'true or false' },
  q: { holds: (value) => isString(value) || isNumber(value), example: "a quantity, such as '100m'" },
  x: { holds: (value) => isString(value) || isNumber(value), example: "a number or a string, such as 3 or '25%'" },
  '[': { holds: Array.isArray, example: "a list, such as ['a', 'b']" },
  '{': { holds: isObject, example: "a map, such as { app: 'web' }" },
  '@': { holds: isObject, example: 'an object' },
  r: { holds: isObject, example: 'an object' },
};

/** Most quantities, recognised without computing their value. */
const plainQuantity = /^\d{1,99}([numkMGTPE]|[KMGTPE]i)?$/;

/**
 * Unknown enum values are left to the API server, which may support more; a known value in another case is always
 * wrong.
 */
function visitScalar(value: unknown, type: string, { values, required }: FieldDefinition, traversal: Traversal): void {
  if (typeof value === 'number' && 'ilx'.includes(type)) {
    const limit = type === 'l' ? Number.MAX_SAFE_INTEGER : 2 ** 31 - 1;
    if (!Number.isInteger(value) || value > limit || value < -limit - 1)
      reportAt(traversal, 'RANGE', `${value} must be a whole number`);
  }
  if (type === 'q' && !plainQuantity.test(String(value)) && parseQuantity(String(value)) === undefined) {
    reportAt(
      traversal,
      'QUANTITY',
      `"${String(value)}" is not a quantity; write a number with an optional suffix such as 100m`,
    );
  }
  if (type === 'y' && base64Size(value as string) < 0) reportAt(traversal, 'TYPE', 'the value is not base64');
  if ('tu'.includes(type) && Number.isNaN(Date.parse(value as string))) {
    reportAt(traversal, 'TYPE', `the value is not a time; write one such as 2030-01-31T12:00:00Z`);
  }
  if (values === undefined || values.includes(value as string) || (value === '' && !required)) return;
  if (value !== '' && !values.some((known) => known.toLowerCase() === String(value).toLowerCase())) return;
  reportAt(traversal, 'VALUE', `"${String(value)}" is not one of ${values.filter(Boolean).join(', ')}`);
}

/** Fields that the API does not know stay as they are, as long as JSON has their values. */
function visitUnknown(value: unknown, traversal: Traversal): void {
  const isJson = isNumber(value) || isString(value) || typeof value === 'boolean' || typeof value === 'object';
  if (!isJson || value === null) {
    reportAt(traversal, 'TYPE', `${show(value)} is not allowed here; expected a JSON value`);
  }
}

/**
 * A value of `type` as the API reads it: `null`, and zero values that it omits, are absent fields. Free JSON stays as
 * it is.
 */
export function asRead<V>(value: V, type: string): V {
  if (type === 'a') return value;
  if (Array.isArray(value)) {
    return value.filter((item) => item !== null).map((item: unknown) => asRead(item, type.slice(1))) as V;
  }
  if (!isObject(value)) return value;
  const fields = definitionOf(type)?.fields;
  const inner = type.startsWith('{') ? type.slice(1) : 'a';
  const typeOf = (name: string, member: unknown): string =>
    isSchema(type, name, member) ? type : (fields?.get(name)?.type ?? inner);
  const isPresent = ([name, member]: [string, unknown]): boolean => {
    if (member === null) return type === schemaType && name === 'default'; // has no effect, which the linter reports
    return Boolean(member) || fields?.get(name)?.omitsZero !== true;
  };
  return Object.fromEntries(
    Object.entries(value as object)
      .filter(isPresent)
      .map(([name, member]) => [name, asRead(member, typeOf(name, member))]),
  ) as V;
}
