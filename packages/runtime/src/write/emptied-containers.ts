/**
 * An apply that removes the last entry of a map or a list. Server-side apply then leaves `null` in its place, or removes
 * the field, and the schema of a custom resource rejects that, although it accepts the same manifest for a new object.
 * So a JSON patch empties the container first, and the next apply has nothing left to remove there. Where the schema
 * accepts the loss, a second apply restores the empty container.
 */
import { kindOf } from '@k8sop/builders/kinds';
import type { JsonPatchOperation, KubeClient } from '../client/kube-client.ts';
import { isServerStatus, type StatusCause } from '../client/status-error.ts';
import { pointerTo, valueAt } from '../object/json-pointer.ts';
import { asJson, type JsonArray, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { isObject } from './desired-match.ts';
import { type FieldSet, foreignFields } from './field-set.ts';
import type { ApplyRequest } from './object-writer.ts';
import { ownedContainers, type Place } from './owned-containers.ts';

/** The fields that `rejection` names, if it complains only about null and missing values. */
export function vanishedFields(rejection: unknown): readonly string[] {
  if (!isServerStatus(rejection, 422)) return [];
  const causes = (rejection.details.causes ?? []).filter(({ message = '' }) => !message.includes('were not checked'));
  return causes.every(isVanished) ? causes.map(({ field = '' }) => withoutIndexes(field.split(/[.[\]]+/))) : [];
}

function isVanished({ reason, message = '' }: StatusCause): boolean {
  return reason === 'FieldValueRequired' || /^Invalid value: "?null\b/.test(message);
}

/** An apply can move the items of a list. */
function withoutIndexes(path: readonly string[]): string {
  return path.flatMap((step) => step.split('.').filter((name) => !/^\d*$/.test(name))).join('.');
}

/** The containers of `live` that are named in `fields`; none unless the apply empties every one of `fields`. */
export function emptiedContainers<T extends KubeObject>(
  request: ApplyRequest<T>,
  live: T,
  fields: readonly string[],
): readonly Place[] {
  const { fieldManager, subresource } = request;
  const others = foreignFields(live, { fieldManager, subresource });
  const isShared = ({ nodes }: Place): boolean =>
    others.some((set) => Object.keys(valueAt(set as FieldSet, nodes) ?? {}).some((name) => name !== '.'));
  const emptied = ownedContainers(
    live,
    request,
    (place) => fields.includes(withoutIndexes(place.path)) && hasNoEntries(place.desired) && !isShared(place),
  );
  return fields.every((field) => emptied.some(({ path }) => withoutIndexes(path) === field)) ? emptied : [];
}

/** Returns the patched object. */
export async function emptyContainers<T extends KubeObject>(
  client: KubeClient,
  { kind, fieldManager, subresource, signal, fence }: ApplyRequest<T>,
  live: T,
  emptied: readonly Place[],
): Promise<T> {
  const operations = emptied.map(
    ({ path, desired }): JsonPatchOperation =>
      desired === undefined
        ? { op: 'remove', path: pointerTo(path) }
        : { op: 'replace', path: pointerTo(path), value: desired },
  );
  // As a replaced value, an outdated resourceVersion gets a 409. A failed test would get a 422.
  const lock = { op: 'replace', path: '/metadata/resourceVersion', value: live.metadata.resourceVersion } as const;
  const options = { fieldManager, signal, ...(subresource && { subresource }), ...(fence && { fence }) };
  return (await client.jsonPatch(kind, keyOf(live), [lock, ...operations], options)).object;
}

function hasNoEntries(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return value === undefined || (isObject(value) && Object.values(value).every(hasNoEntries));
}

/** Whether an empty map or list of the manifest is missing in the response. Built-in kinds never store one. */
export function hasLostContainer<T extends KubeObject>({ desired, subresource }: ApplyRequest<T>, applied: T): boolean {
  if (kindOf(desired.apiVersion, desired.kind) !== undefined) return false;
  const isWritten = (name: string): boolean =>
    name !== 'metadata' && (name === 'status') === (subresource === 'status');
  return Object.entries(asJson(desired)).some(
    ([name, value]) => isWritten(name) && isLost(value, asJson(applied)[name]),
  );
}

function isLost(desired: JsonValue | undefined, stored: JsonValue | undefined): boolean {
  if (typeof desired !== 'object' || desired === null) return false;
  if (stored === undefined || stored === null) return hasNoEntries(desired);
  if (isObject(desired))
    return isObject(stored) && Object.keys(desired).some((name) => isLost(desired[name], stored[name]));
  const isAligned = Array.isArray(stored) && stored.length === desired.length;
  return isAligned && desired.some((item, index) => isLost(item, (stored as JsonArray)[index]));
}
