/** The changes that `checkSpecs` makes to a valid spec: each changes, adds or removes one field. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { StructuralSchema } from '@k8sop/builders/crd';
import { defaultValue, pruneValue, valueProblem } from '@k8sop/builders/internal/crd';
import { isObject } from '@k8sop/builders/internal';
import { seededRandom } from '@k8sop/runtime/internal';
import { sampleValue } from '@k8sop/webhooks/tools';
import { isEmbedded, typicalObjects } from './embedded-types.ts';

export interface SpecChange {
  /** Like `spec.users[].role`. A change inside an embedded Kubernetes type counts for the field that embeds it. */
  readonly field: string;
  /** Like `spec.backup: true → false`. */
  readonly title: string;
  /** The new value, as in `title`. */
  readonly value: string;
  /** The example, with the optional objects around the field if it lacks them. */
  readonly from: unknown;
  readonly to: unknown;
  /** Kubernetes has rules for its own types that no CRD expresses, so it may reject the value. */
  readonly isEmbedded: boolean;
}

interface Place {
  readonly field: string;
  readonly schema: StructuralSchema;
  readonly value: unknown;
  readonly isRequired: boolean;
  /** The spec with another value in this place. */
  readonly withValue: (value: unknown) => unknown;
  /** The field that embeds the Kubernetes type at or around this place. */
  readonly embeddedIn?: string | undefined;
}

const maxPerEmbeddedType = 6;
const maxEnumValues = 8;
/** A larger maximum, used as a number of replicas, would take too long. */
const maxTriedMaximum = 20;
const maxShownLength = 120;

/** `fields` also has the fields for which no other value was found. */
export function specChanges(
  spec: unknown,
  schema: StructuralSchema,
): { readonly fields: readonly string[]; readonly changes: readonly SpecChange[] } {
  const places = placesBelow({ field: 'spec', schema, value: spec, isRequired: true, withValue: (value) => value });
  const changes = places.flatMap(changesAt).filter(({ to }) => isValid(to, schema));
  return {
    fields: [...new Set(places.map(({ field, embeddedIn }) => embeddedIn ?? field))],
    changes: [...Map.groupBy(changes, ({ field }) => field).values()].flatMap((group) =>
      group.filter((change, index) => !change.isEmbedded || index < maxPerEmbeddedType),
    ),
  };
}

/** The content of an object with only its required fields and a spec, and then with each single change of that spec. */
export function smallestObjects(root: StructuralSchema): readonly object[] {
  const { properties = {}, required = [] } = root;
  const names = [...required, 'spec'].filter(
    (name) => name in properties && !/^(apiVersion|kind|metadata)$/.test(name),
  );
  const smallest = Object.fromEntries(
    names.map((name) => [name, valuesFor(properties[name] ?? {}, undefined, name)[0]]),
  );
  const { changes } = specChanges(smallest['spec'] ?? {}, properties['spec'] ?? {});
  return [smallest, ...changes.map(({ to }) => ({ ...smallest, spec: to }))];
}

/** In an embedded type, only the fields that the example sets are varied. */
function placesBelow(outer: Place): readonly Place[] {
  return placesIn(outer)
    .filter(({ value }) => outer.embeddedIn === undefined || (outer.value !== undefined && value !== undefined))
    .map((place) => ({
      ...place,
      embeddedIn: outer.embeddedIn ?? (isEmbedded(place.schema.items ?? place.schema) ? place.field : undefined),
    }))
    .flatMap((place) => [place, ...placesBelow(place)]);
}

function changesAt(place: Place): readonly SpecChange[] {
  const { field, schema, value: present, isRequired, withValue, embeddedIn } = place;
  const removal = isRequired || present === undefined ? [] : [undefined];
  const others = valuesFor(schema, present, field).filter(
    (value) => !isDeepStrictEqual(value, present ?? schema.default),
  );
  return ((embeddedIn ?? field) === field ? [...others, ...removal] : others.slice(0, 1)).map((value) => ({
    field: embeddedIn ?? field,
    title: `${field}: ${show(present)} → ${show(value)}`,
    value: show(value),
    from: withValue(present),
    to: withValue(value),
    isEmbedded: embeddedIn !== undefined,
  }));
}

/** The fields of an object, or the first item of a list or map. */
function placesIn({ field, schema, value, withValue }: Place): readonly Place[] {
  const { properties = {}, required = [], items, additionalProperties } = schema;
  const isEmpty = Object.keys(value ?? {}).length === 0 && schema.properties === undefined;
  const parent = (isEmpty ? undefined : value) ?? valuesFor(schema, undefined, field)[0];
  if (Array.isArray(parent) && items !== undefined) {
    const withItem = (item: unknown): unknown => withValue(parent.with(0, item));
    const first = {
      field: `${field}[]`,
      schema: items,
      value: parent[0],
      isRequired: true,
      withValue: withItem,
    };
    return parent.length === 0 ? [] : [first];
  }
  if (!isObject(parent)) return [];
  const fields =
    additionalProperties === undefined
      ? Object.entries(properties)
      : Object.keys(parent)
          .slice(0, 1)
          .map((key) => [key, additionalProperties] as const);
  return fields.map(([name, inner]) => ({
    field: `${field}.${name}`,
    schema: inner,
    value: parent[name],
    isRequired: required.includes(name) || additionalProperties !== undefined,
    withValue: (changed) => withValue(JSON.parse(JSON.stringify({ ...parent, [name]: changed }))),
  }));
}

/** Valid values, the most ordinary first. */
function valuesFor(schema: StructuralSchema, present: unknown, field: string): readonly unknown[] {
  const distinct = new Map(guesses(schema, present, field).map((value) => [JSON.stringify(value), value]));
  return [...distinct.values()].filter((value) => value !== undefined && value !== '' && isValid(value, schema));
}

function guesses(schema: StructuralSchema, present: unknown, field: string): readonly unknown[] {
  const { items, additionalProperties, properties = {}, required = [], minimum = -1, maximum = Infinity } = schema;
  const random = seededRandom(1);
  const generated = (hint: StructuralSchema = {}): unknown =>
    Array.from({ length: 5 }, () => sampleValue({ ...hint, ...schema }, random)).find(
      (value) => value !== present && value !== '',
    );
  if (schema.enum !== undefined) return schema.enum.slice(0, maxEnumValues);
  if (schema.type === 'boolean') return [true, false];
  if (items !== undefined) {
    const list: readonly unknown[] = Array.isArray(present) ? present : [];
    const added = [...valuesFor(items, list[0], field), ...renamed(list[0])].filter(
      (item) => !list.some((known) => isDeepStrictEqual(known, item)),
    );
    const longer = added.map((item) => [...list, item]).find((value) => isValid(value, schema));
    return [longer ?? generated(), ...(list.length > 0 ? [list.slice(0, -1), []] : [])];
  }
  if (additionalProperties !== undefined) {
    const entries = Object.entries(present ?? {});
    const added = { ...Object(present), extra: valuesFor(additionalProperties, undefined, field)[0] };
    const schedulable = field.endsWith('.nodeSelector') ? [{ ...Object(present), 'kubernetes.io/os': 'linux' }] : [];
    return [...schedulable, added, ...(entries.length > 0 ? [Object.fromEntries(entries.slice(0, -1)), {}] : [])];
  }
  if (schema.type === 'object') {
    const typical = isEmbedded(schema) ? typicalObjects.filter((object) => isValid(object, schema)).slice(0, 2) : [];
    if (typical.length > 0) return typical.map((object) => ({ ...Object(present), ...object }));
    const smallest = Object.fromEntries(
      required.map((name) => [name, valuesFor(properties[name] ?? {}, undefined, name)[0]]),
    );
    return present === undefined ? [isValid(smallest, schema) ? smallest : generated()] : [];
  }
  const known = present ?? schema.default ?? schema.example;
  if (schema.type === 'integer' || schema.type === 'number' || typeof known === 'number') {
    const step = schema.multipleOf ?? 1;
    const near = typeof known === 'number' ? [known + step, known - step] : [Math.min(maximum, Math.max(minimum, 2))];
    const numbers = [...near, schema.example, 0, minimum, maximum <= maxTriedMaximum ? maximum : undefined];
    return numbers.some((number) => number !== present && isValid(number, schema)) ? numbers : [generated()];
  }
  const next =
    typeof known === 'string'
      ? known.replace(/\d+(?!.*\d)/, (digits) => String(Number(digits) + 1).padStart(digits.length, '0'))
      : undefined;
  const word = generated({ pattern: '^[a-z]{5}$' }) ?? generated();
  return [schema.example, next, schema['x-kubernetes-int-or-string'] ? 2 : word];
}

/** An item like `item`, with other strings and numbers, so that it has another key. */
function renamed(item: unknown): readonly unknown[] {
  const other = (value: unknown): unknown =>
    typeof value === 'number' ? value + 1 : typeof value === 'string' ? `${value}2` : value;
  return isObject(item) ? [Object.fromEntries(Object.entries(item).map(([name, value]) => [name, other(value)]))] : [];
}

function isValid(value: unknown, schema: StructuralSchema): boolean {
  return (
    isDeepStrictEqual(pruneValue(value, schema), value) &&
    valueProblem(defaultValue(value, schema), schema) === undefined
  );
}

function show(value: unknown): string {
  const text = JSON.stringify(value) ?? 'no value';
  return text.length > maxShownLength ? `${text.slice(0, maxShownLength)}…` : text;
}
