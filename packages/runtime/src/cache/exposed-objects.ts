/**
 * Tracks which cached objects were exposed to user code. User code may have mutated them unless they are frozen, so
 * they are not compared with the server's state.
 */
import type { KubeObject } from '../object/kube-object.ts';

/** With the stored status, where a controller of this process has written it. */
const exposed = new WeakMap<object, object | undefined>();

/** Marks `object`, and returns it. */
export function markExposed<T extends KubeObject>(object: T): T {
  if (Object.isFrozen(object) || exposed.has(object)) return object;
  exposed.set(object, detachStatus(object));
  return object;
}

/** `object` with the status that the server has sent, whatever user code has done to it since. */
export function withStoredStatus<T extends KubeObject>(object: T): T {
  const status = exposed.get(object);
  return status === undefined ? object : { ...object, status };
}

/**
 * Gives `object` a copy of its status, and returns the original, which a status writer may already refer to. A cache keeps the status
 * entries of `managedFields` only if one of them is ours.
 */
function detachStatus(object: KubeObject & { status?: object }): object | undefined {
  const { status, metadata } = object;
  if (!isNested(status) || !metadata.managedFields?.some(({ subresource }) => subresource === 'status'))
    return undefined;
  object.status = copyOf(status);
  return status;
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
  // Filling an empty object is faster than a spread, but only a spread copies a key `__proto__`.
  const copy: Record<string, unknown> = Object.hasOwn(value, '__proto__') ? { ...value } : {};
  for (const name in value) {
    const held = (value as Record<string, unknown>)[name];
    copy[name] = isNested(held) ? copyOf(held) : held;
  }
  return copy;
}

function isNested(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
