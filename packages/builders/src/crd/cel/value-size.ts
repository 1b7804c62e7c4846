/** How large a schema lets its values become: what the API server bases the cost of a rule on. */
import { celName } from './cel.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';

/** Kinds that differ in cost. A size counts characters, items or entries; scalars have the size 1. */
export interface ValueSize {
  readonly kind: 'scalar' | 'text' | 'list' | 'map' | 'object' | 'any';
  readonly size: number;
  /** The items of a list, or the values of a map. */
  readonly item?: ValueSize;
  readonly fields?: ReadonlyMap<string, ValueSize>;
  /** The least bytes a value takes in JSON: how many of them fit into a request. */
  readonly minBytes: number;
}

/** The largest request that an API server accepts, in bytes. */
const maxRequestBytes = 3 * 1024 * 1024;

const maxText = maxRequestBytes - 2;
const text: ValueSize = { kind: 'text', size: maxText, minBytes: 2 };
const dates: Readonly<Record<string, number>> = { duration: 4, date: 12, 'date-time': 21 };

/** The size of a value, or undefined for data without a schema, which rules cannot see. */
export function valueSize(schema: StructuralSchema, isRoot = false): ValueSize | undefined {
  if (schema['x-kubernetes-int-or-string'] === true) return { kind: 'any', size: textLimit(schema), minBytes: 1 };
  switch (isRoot ? 'object' : schema.type) {
    case 'array':
      return listSize(schema);
    case 'object':
      return schema.additionalProperties === undefined ? objectSize(schema, isRoot) : mapSize(schema);
    case 'string':
      return textSize(schema);
    case 'boolean':
      return { kind: 'scalar', size: 1, minBytes: 4 };
    case 'number':
    case 'integer':
      return { kind: 'scalar', size: 1, minBytes: 1 };
    case undefined:
      return undefined;
  }
}

/** Lengths count characters, of up to four bytes each. */
function textLimit({ maxLength }: StructuralSchema): number {
  return maxLength === undefined ? maxText : maxLength * 4;
}

function textSize(schema: StructuralSchema): ValueSize {
  const minBytes = dates[schema.format ?? ''];
  if (minBytes !== undefined) return { kind: 'scalar', size: 1, minBytes };
  if (schema.format === 'byte') return { ...text, size: schema.maxLength ?? maxText };
  const { enum: values, maxLength } = schema;
  if (maxLength !== undefined || values === undefined || values.length === 0)
    return { ...text, size: textLimit(schema) };
  const bytes = values.map((value) => (typeof value === 'string' ? new TextEncoder().encode(value).length : 0));
  return { ...text, size: Math.max(...bytes) };
}

function listSize({ items, maxItems }: StructuralSchema): ValueSize | undefined {
  const item = items && valueSize(items, items['x-kubernetes-embedded-resource'] === true);
  if (item === undefined) return undefined;
  return { kind: 'list', item, size: maxItems ?? Math.floor(maxText / (item.minBytes + 1)), minBytes: 2 };
}

function mapSize({ additionalProperties, maxProperties }: StructuralSchema): ValueSize | undefined {
  const item = additionalProperties && valueSize(additionalProperties);
  if (item === undefined) return undefined;
  return { kind: 'map', item, size: maxProperties ?? Math.floor(maxText / (item.minBytes + 6)), minBytes: 2 };
}

function objectSize(schema: StructuralSchema, isRoot: boolean): ValueSize {
  const fields = new Map<string, ValueSize>();
  let minBytes = 2;
  for (const [name, child] of Object.entries(schema.properties ?? {})) {
    const member = valueSize(child, child['x-kubernetes-embedded-resource'] === true);
    if (member === undefined) continue;
    fields.set(celName(name), member);
    const isThere = schema.required?.includes(name) === true && child.default === undefined;
    if (isThere) minBytes += name.length + member.minBytes + 4;
  }
  if (isRoot) {
    const names = new Map([
      ['name', text],
      ['generateName', text],
    ]);
    fields.set('apiVersion', text).set('kind', text);
    fields.set('metadata', { kind: 'object', size: 1, fields: names, minBytes: 2 });
  }
  return { kind: 'object', size: 1, fields, minBytes };
}

/** How many values of this size one object can have: `times`, or as many as fit into a request. */
export function countOf({ minBytes }: ValueSize, times: number | undefined): number {
  return times ?? Math.floor(maxRequestBytes / (minBytes + 1));
}

/** How many items there can be in `times` lists of at most `bound`; undefined without bound. */
export function multiplied(times: number | undefined, bound: number | undefined): number | undefined {
  return times === undefined || bound === undefined ? undefined : times * bound;
}
