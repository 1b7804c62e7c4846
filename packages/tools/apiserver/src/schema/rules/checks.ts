/**
 * The combinators for the rules of built-in types: a type is a table of its fields, each with its check.
 *
 * A check leaves absent values alone unless it says `required`, since most fields are optional. Cross-field rules are
 * functions over the whole object; they follow the table.
 *
 * Not here: formats of strings (`text-checks.ts`), and what an update may change (`change-checks.ts`).
 */
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import type { JsonValue } from '../schema-node.ts';
import type { Place } from './place.ts';

export type Check<About = unknown> = (value: JsonValue | undefined, at: Place<About>) => void;
export type ObjectCheck<About = unknown> = (object: JsonObject, at: Place<About>) => void;

/** Checks that ignore absent values. Most fields are absent, so skipping these saves time. */
const ignoresAbsent = new WeakSet<object>();

/** Marks a check that ignores absent values. */
export function ofPresent<Checking extends Check<never>>(check: Checking): Checking {
  ignoresAbsent.add(check);
  return check;
}

/** A type: checks by field name, then rules that look at several fields. */
export function fields<About = unknown>(
  table: Readonly<Record<string, Check<About>>>,
  ...whole: readonly ObjectCheck<About>[]
): Check<About> {
  const entries = Object.entries(table).map(([name, check]) => ({
    name,
    check,
    skipsAbsent: ignoresAbsent.has(check),
  }));
  return ofPresent((value, at) => {
    if (!isJsonObject(value)) return;
    for (const { name, check, skipsAbsent } of entries) {
      const member = value[name] ?? undefined;
      if (member !== undefined || !skipsAbsent) check(member, at.field(name));
    }
    for (const check of whole) check(value, at);
  });
}

/** An object whose spec is checked even when it is absent. */
export function withSpec(spec: Check): Check {
  return (value, at) => {
    if (isJsonObject(value)) spec(value['spec'] ?? {}, at.field('spec'));
  };
}

/** All checks, one after the other. */
export function all<About = unknown>(...checks: readonly Check<About>[]): Check<About> {
  const check: Check<About> = (value, at) => {
    for (const one of checks) one(value, at);
  };
  return checks.every((one) => ignoresAbsent.has(one)) ? ofPresent(check) : check;
}

/** Every item of a list. */
export function each<About = unknown>(check: Check<About>): Check<About> {
  return ofPresent((list, at) => {
    if (Array.isArray(list)) for (const [index, item] of list.entries()) check(item, at.index(index));
  });
}

/** Absent, or what Go calls the zero value: `""`, `0`, an empty list or map. */
export function isEmpty(value: JsonValue | undefined): boolean {
  if (value === undefined || value === null || value === '' || value === 0) return true;
  if (typeof value !== 'object') return false;
  if (Array.isArray(value)) return value.length === 0;
  for (const _ in value) return false;
  return true;
}

/** Must not be empty; then `check` applies. */
export function required<About = unknown>(check?: Check<About>, detail?: string): Check<About> {
  return (value, at) => {
    if (isEmpty(value)) at.required(detail);
    else check?.(value, at);
  };
}

/** `check` applies only to non-empty values: for optional strings that aren't pointers in Go. */
export function unlessEmpty<About = unknown>(check: Check<About>): Check<About> {
  return ofPresent((value, at) => {
    if (!isEmpty(value)) check(value, at);
  });
}

/** An enumeration, in the order in which the message lists it. */
export function oneOf(...supported: readonly string[]): Check {
  const known = new Set<unknown>(supported);
  return ofPresent((value, at) => {
    if (value !== undefined && value !== null && !known.has(value)) at.notSupported(value, supported);
  });
}

/** An enumeration in which an absent value is the unsupported `""`. */
export function alwaysOneOf(...supported: readonly string[]): Check {
  const check = oneOf(...supported);
  return (value, at) => check(value ?? '', at);
}

export function between(min: number, max: number, detail: string = rangeDetail(min, max)): Check {
  return ofPresent((value, at) => {
    if (typeof value === 'number' && (value < min || value > max)) at.invalid(value, detail);
  });
}

function rangeDetail(min: number, max: number): string {
  return `must be between ${min} and ${max}, inclusive`;
}

export function atLeast(min: number, detail: string = `must be greater than or equal to ${min}`): Check {
  return between(min, Infinity, detail);
}

export function atMost(max: number, detail: string = `must be less than or equal to ${max}`): Check {
  return between(-Infinity, max, detail);
}

export const nonNegative: Check = atLeast(0);
export const portNumber: Check = between(1, 65_535);

/** The field must be absent. */
export function absent(detail: string): Check {
  return ofPresent((value, at) => {
    if (value !== undefined && value !== null) at.forbidden(detail);
  });
}

/** At most so many items. */
export function atMostItems(limit: number): Check {
  return ofPresent((list, at) => {
    if (Array.isArray(list) && list.length > limit) at.tooMany(list.length, limit);
  });
}

/** For each key, whether an earlier one is the same. */
export function repeated(keys: readonly unknown[]): readonly boolean[] {
  const seen = new Set<unknown>();
  return keys.map((key) => {
    const isKnown = seen.has(key);
    seen.add(key);
    return isKnown;
  });
}

/** No two items of a list are the same, or share a key field. The later one is reported, at the key. */
export function unique(name?: string): Check {
  return ofPresent((list, at) => {
    if (!Array.isArray(list)) return;
    const values = name === undefined ? list : list.map((item) => (isJsonObject(item) ? (item[name] ?? '') : ''));
    for (const [index, isRepeated] of repeated(values).entries()) {
      const place = name === undefined ? at.index(index) : at.index(index).field(name);
      if (isRepeated && values[index] !== '') place.duplicate(values[index]);
    }
  });
}

export interface UnionWording {
  /** Without it, a union may have no member. */
  readonly none?: string;
  readonly several: string;
}

/** A union: exactly one member. The first one that is set is checked, the others are forbidden. */
export function oneMember<About = unknown>(
  members: Readonly<Record<string, Check<About>>>,
  { none, several }: UnionWording,
): ObjectCheck<About> {
  const entries = Object.entries(members);
  return (object, at) => {
    let isFound = false;
    for (const [name, check] of entries) {
      const member = object[name];
      if (member === undefined || member === null) continue;
      if (isFound) at.field(name).forbidden(several);
      else check(member, at.field(name));
      isFound = true;
    }
    if (!isFound && none !== undefined) at.required(none);
  };
}
