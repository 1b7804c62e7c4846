/** What a write must leave in an object. Pure, and shares no code with the runtime. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/runtime';
import { keys } from './history.ts';
import { lastApplied } from './kinds.ts';

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The first path at which `stored` differs from `wanted`, in which `null` demands that a field is absent. */
export function missingEffect(wanted: unknown, stored: unknown, path = ''): string | undefined {
  const differs = `${path} is ${JSON.stringify(stored)} instead of ${JSON.stringify(wanted)}`;
  if (wanted === undefined) return undefined;
  if (wanted === null) return stored === undefined ? undefined : differs;
  if (typeof wanted !== 'object') return wanted === stored ? undefined : differs;
  if (Array.isArray(wanted) && wanted.length !== ((stored ?? []) as unknown[]).length) return differs;
  if (stored === null) return differs;
  return Object.entries(wanted)
    .map(([name, value]) => missingEffect(value, (stored as Fields | undefined)?.[name], `${path}.${name}`))
    .find((found) => found !== undefined);
}

/** The map of a manifest, with `null` for the keys that an apply has to remove. */
export function withRemovals(entries: Fields): Fields {
  return { ...Object.fromEntries(keys.map((key) => [key, null])), ...entries };
}

/** `value` without the maps and lists that have no entries. */
export function withoutEmpty<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withoutEmpty) as T;
  if (!isFields(value)) return value;
  const isEmpty = (held: unknown): boolean => typeof held === 'object' && Object.keys(held ?? 'null').length === 0;
  const fields = Object.entries(value).map(([name, held]) => [name, withoutEmpty(held)] as const);
  return Object.fromEntries(fields.filter(([, held]) => !isEmpty(held))) as T;
}

/** Applies a JSON merge patch in place. */
export function merge(target: object, patch: object): object {
  const fields = target as Record<string, unknown>;
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) Reflect.deleteProperty(fields, name);
    else fields[name] = isFields(value) ? merge(fields[name] ?? {}, value) : value;
  }
  return target;
}

/** Whether two reads are equal, apart from what caches omit. */
export function isSameRead(a: readonly KubeObject[], b: readonly KubeObject[]): boolean {
  const comparable = ({ metadata, ...rest }: KubeObject): object => ({
    ...rest,
    metadata: { ...metadata, managedFields: null, annotations: { ...metadata.annotations, [lastApplied]: null } },
  });
  return isDeepStrictEqual(a.map(comparable), b.map(comparable));
}
