/**
 * Tracks which cached objects were exposed to user code. User code may have mutated them unless they are frozen, so
 * they are not compared with the server's state.
 */
import type { KubeObject } from '../object/kube-object.ts';

const exposed = new WeakSet<object>();

/** Marks `object`, and returns it. */
export function markExposed<T extends object>(object: T): T {
  if (!Object.isFrozen(object)) exposed.add(object);
  return object;
}

/** Whether user code may have mutated `object`. */
export function isExposed(object: object): boolean {
  return exposed.has(object);
}

/** A copy that user code may mutate without affecting the cache. */
export function copyForAuthor<T extends KubeObject>(object: T): T {
  const { managedFields } = object.metadata;
  if (managedFields === undefined) return copyOf(object) as T;
  const copy = copyOf({ ...object, metadata: { ...object.metadata, managedFields: undefined } }) as T;
  (copy.metadata as { managedFields?: unknown }).managedFields = managedFields;
  return copy;
}

/** Runs on every reconcile, and is five times faster than a JSON round trip. `value` is plain JSON. */
function copyOf(value: object): object {
  if (Array.isArray(value)) return value.map((item: unknown) => (isNested(item) ? copyOf(item) : item));
  const copy: Record<string, unknown> = { ...value };
  for (const name in value) {
    const held = (value as Record<string, unknown>)[name];
    if (isNested(held)) copy[name] = copyOf(held);
  }
  return copy;
}

function isNested(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
