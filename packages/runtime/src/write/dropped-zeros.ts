/**
 * A webhook that is written in Go can drop `false`, `0` and empty values when an object is created. A new process sends them again, and
 * an immutable field rejects them. The same stored state results from an applied `null`, so the object cannot show whether the manifest has
 * changed. Such a rejection therefore stays a failure, but must not delete the object. Pure.
 *
 * A new zero value inside a field that was `{}`, or is owned as a whole, looks the same. `onImmutable` replaces the child for such a change only
 * if this process has applied the earlier manifest.
 */
import { isObject } from '@k8sop/builders/internal';
import { fieldType } from '@k8sop/builders/internal/schema';
import { isServerStatus, StatusError } from '../client/status-error.ts';
import { asJson, type JsonArray, type JsonObject, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { isStoredAs } from './canonical-form.ts';
import { matchesDesired } from './desired-match.ts';
import type { ApplyRequest } from './object-writer.ts';

/** A 422 for a manifest whose only news are zero values that its field manager owns already. */
export class DroppedZerosError extends StatusError {}

const maxNamedFields = 5;

/** `error`, or a `DroppedZerosError` in its place. `live` has its content. */
export function explainDroppedZeros<T extends KubeObject>(error: unknown, request: ApplyRequest<T>, live: T): unknown {
  if (!isServerStatus(error, 422) || request.subresource !== undefined) return error;
  const restored = new RestoredZeros(request.desired, live);
  if (restored.fields.length === 0 || !matchesDesired(request.desired, restored.object, request)) return error;
  const more = restored.fields.length > maxNamedFields ? ', …' : '';
  const fields = restored.fields.slice(0, maxNamedFields).join(', ') + more;
  const problem = `the stored object lacks only zero values (${fields}), which a webhook may have dropped, so onImmutable does not replace it`;
  const fix = 'omit them from the manifest, or, if they are new and the data may be lost, delete the object yourself';
  const { message, code, reason, details } = error;
  return new DroppedZerosError(`${message}; ${problem}; ${fix}`, { code, reason, details });
}

/** A stored object with the zero values of its manifest that it lacks, and the paths of those values. */
class RestoredZeros<T extends KubeObject> {
  readonly fields: string[] = [];
  readonly object: T;
  readonly #kind: KubeObject;

  constructor(desired: T, live: T) {
    this.#kind = live;
    this.object = this.#restore(asJson(desired), asJson(live), []) as unknown as T;
  }

  #restore(
    applied: JsonValue | undefined,
    stored: JsonValue | undefined,
    path: readonly string[],
  ): JsonValue | undefined {
    if (applied === undefined) return stored;
    if (stored === undefined) {
      if (!isZero(applied)) return undefined;
      if (isStoredAs(this.#kind, path, applied, undefined)) return applied; // the API server itself omits it
      if (this.#isInMap(path)) return undefined;
      this.fields.push(path.join('.'));
      return applied;
    }
    if (Array.isArray(applied) && Array.isArray(stored)) return this.#restoreItems(applied, stored, path);
    if (!isObject(applied) || !isObject(stored)) return stored;
    // Empty labels or annotations ask for nothing, whatever others have added.
    if (path.length === 2 && path[0] === 'metadata' && Object.keys(applied).length === 0) return applied;
    const fields = Object.keys(applied).map((name) => [
      name,
      this.#restore(applied[name], stored[name], [...path, name]),
    ]);
    return { ...stored, ...Object.fromEntries(fields.filter(([, value]) => value !== undefined)) } as JsonObject;
  }

  /** Go keeps each entry of a map, whatever its value. */
  #isInMap(path: readonly string[]): boolean {
    return [path, path.slice(0, -1)].some((steps) => fieldType(this.#kind, steps)?.startsWith('{'));
  }

  /** Items are paired by name, or else by position. `matchesDesired` rejects a wrong pair. */
  #restoreItems(applied: JsonArray, stored: JsonArray, path: readonly string[]): JsonArray {
    const byName = new Map(applied.map((item) => [nameOf(item), item]));
    const hasUniqueNames = byName.size === applied.length && !byName.has(undefined);
    return stored.map((item, at) => {
      const partner = hasUniqueNames ? byName.get(nameOf(item)) : applied[at];
      return this.#restore(partner, item, [...path, `${at}`]) as JsonValue;
    });
  }
}

function nameOf(item: JsonValue): JsonValue | undefined {
  return isObject(item) ? item['name'] : undefined;
}

/** Go omits a struct whose fields are all zero, too. */
function isZero(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isObject(value) ? Object.values(value).every(isZero) : !value;
}
