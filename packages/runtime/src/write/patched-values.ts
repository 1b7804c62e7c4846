/**
 * The last value that each reconciled object has patched into each field, and what the server made of it. That shows whether the next
 * patch is a no-op although the server stores the value in another form, and whether another writer has undone the last one.
 */
import { hash } from 'node:crypto';
import { BoundedMap } from '../bounded-map.ts';
import { asJson, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { valueAt } from '../object/json-pointer.ts';
import { isObject } from './desired-match.ts';
import { isCustom } from './merged-content.ts';
import { isPatched, type PatchedField } from './merge-patch.ts';
import type { WriteOptions } from './object-writer.ts';

/** The maximum number of fields, some 400 bytes each. An evicted one costs at most a no-op request. */
const maxFields = 50_000;

/** Values are hashed, because they may be secret or large. */
interface LastPatch {
  readonly sent: string;
  readonly stored: string;
  /** Whether the server has kept every part of the value. It may keep a part that it dropped once its CRD has the field. */
  readonly isKept: boolean;
  readonly resourceVersion: string | undefined;
}

/** The current version of an object. */
export interface Current<T extends KubeObject = KubeObject> {
  readonly object: T;
  /** Whether `object` has the stored value at this path. */
  shows(path: readonly string[]): boolean;
}

export class PatchedValues {
  readonly #fields = new BoundedMap<LastPatch>(maxFields);

  /** Also records each field that `current` shows as patched, so that the result holds until the object changes. */
  isNoOp(fields: readonly PatchedField[], current: Current, by: WriteOptions): boolean {
    const { object } = current;
    return fields.every((field) => {
      // A removal creates the maps above it, and a custom resource stores them.
      const addsMap =
        isCustom(object) && field.path[0] !== 'metadata' && !isObject(valueAt(asJson(object), field.path.slice(0, -1)));
      const last = this.#fields.get(idOf(object, field, by));
      const isCurrent = last !== undefined && last.resourceVersion === object.metadata.resourceVersion;
      if (!current.shows(field.path) || !isPatched(asJson(object), field) || addsMap)
        return isCurrent && last.sent === digestOf(field.value) && last.isKept;
      // This version shows nothing any more once a handler has read it.
      if (!isCurrent) this.note([field], undefined, object, by);
      return true;
    });
  }

  /**
   * Records a patch that has turned `before` into `after`. If it has set the same value again that another writer had changed, returns
   * that writer's field manager, or `'unknown'`. A removal never counts: a handler acknowledges a request with it.
   */
  note(
    fields: readonly PatchedField[],
    before: Current | undefined,
    after: KubeObject,
    by: WriteOptions,
  ): string | undefined {
    let undoer: string | undefined;
    for (const field of fields) {
      const id = idOf(after, field, by);
      const last = this.#fields.get(id);
      const [sent, stored] = [digestOf(field.value), storedIn(after, field)];
      const isKept = hasParts(valueAt(asJson(after), field.path), field.value);
      this.#fields.set(id, { sent, stored, isKept, resourceVersion: after.metadata.resourceVersion });
      if (last === undefined || before?.shows(field.path) !== true) continue;
      const found = storedIn(before.object, field);
      const isUndone = found !== last.stored && found !== stored && sent === last.sent && field.value !== null;
      if (isUndone) undoer ??= managerOf(before.object, field);
    }
    return undoer;
  }
}

function idOf(
  { metadata }: KubeObject,
  { path }: PatchedField,
  { controller, runOf, subresource }: WriteOptions,
): string {
  return [metadata.uid, subresource, controller, runOf, ...path].join('|');
}

/** Built-in kinds are stored without empty values. */
function hasParts(stored: JsonValue | undefined, sent: JsonValue | undefined): boolean {
  if (typeof sent !== 'object' || sent === null) return !sent || stored !== undefined;
  return Object.entries(sent).every(([name, part]) => hasParts(Object(stored)[name] as JsonValue | undefined, part));
}

function digestOf(value: JsonValue | undefined): string {
  return hash('sha256', JSON.stringify(value) ?? '', 'base64');
}

function storedIn(object: KubeObject, { path }: PatchedField): string {
  return digestOf(valueAt(asJson(object), path));
}

function managerOf({ metadata }: KubeObject, { path }: PatchedField): string {
  const nodes = path.map((name) => `f:${name}`);
  const entry = metadata.managedFields?.find(({ fieldsV1 }) => valueAt(fieldsV1 as JsonValue, nodes) !== undefined);
  return entry?.manager ?? 'unknown';
}
