/**
 * An item of a keyed list may be `{}` when all its keys have schema defaults. The API server drops such an item when its manager applies
 * it over an earlier version, and still responds with success. So the keys are written out, as a dry run names them in `managedFields`.
 */
import { kindOf } from '@k8sop/builders/kinds';
import type { ApplyOptions, KubeClient } from '../client/kube-client.ts';
import { asJson, type JsonArray, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import type { ResourceKind } from '../object/resource-kind.ts';
import { isObject } from './desired-match.ts';
import { applyEntry, type FieldSet, itemsNamed, keyedItems } from './field-set.ts';

/** `desired` with the keys of its empty items. Sends a request only for a custom resource that has an empty list item. */
export async function withKeysOfEmptyItems<T extends KubeObject>(
  client: Pick<KubeClient, 'apply'>,
  kind: ResourceKind<T>,
  desired: T,
  options: ApplyOptions,
): Promise<T> {
  if (kindOf(kind.apiVersion, kind.kind) !== undefined || !hasEmptyItem(asJson(desired))) return desired;
  const { object } = await client.apply(kind, desired, { ...options, force: true, dryRun: true });
  return withKeys(asJson(desired), applyEntry(object, options)?.fieldsV1 as FieldSet | undefined) as unknown as T;
}

function isEmptyItem(item: JsonValue): boolean {
  return isObject(item) && Object.values(item).every((value) => value === undefined);
}

function hasEmptyItem(value: JsonValue | undefined): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (Array.isArray(value) && value.some(isEmptyItem)) || Object.values(value).some(hasEmptyItem);
}

function withKeys(value: JsonValue, owned: FieldSet | undefined): JsonValue {
  if (owned === undefined) return value;
  if (isObject(value)) {
    return Object.fromEntries(
      Object.entries(value).map(([name, held]) => [name, held && withKeys(held, owned[`f:${name}`])]),
    );
  }
  if (!Array.isArray(value)) return value;
  const list = value as JsonArray;
  const named = new Map(keyedItems(owned).map((keyed) => [itemsNamed(list, keyed.keys)[0], keyed]));
  return list.map((item) => {
    const keyed = named.get(item);
    if (keyed === undefined) return item;
    return isEmptyItem(item) ? keyed.keys : withKeys(item, owned[keyed.name]);
  });
}
