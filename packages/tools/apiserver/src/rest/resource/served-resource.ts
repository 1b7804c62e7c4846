/** One resource in one group-version, with everything needed to serve it. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Conversion } from '../../conversion/conversion-webhook.ts';
import type { ConvertedCollection } from '../../conversion/converted-collection.ts';
import type { CrdVersion } from '../../schema/crd-model.ts';
import type { ResourceInfo } from '../../schema/resource-info.ts';
import type { ResourceSchema } from '../../schema/resource-schema.ts';
import type { SchemaNode } from '../../schema/schema-node.ts';
import type { Collection } from '../../store/collection.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import { notFound } from '../reply/status-error.ts';

export interface ServedResource {
  readonly info: ResourceInfo;
  /** `v1`, `apps/v1`. */
  readonly groupVersion: string;
  /** `configmaps`, `deployments.apps`. */
  readonly qualifiedName: string;
  readonly collection: Collection;
  /** The apiVersion that objects have in the store. */
  readonly storageVersion: string;
  /** Decoding, defaults and validation. */
  readonly rules: ResourceSchema | undefined;
  /** The type tree that ownership of fields is computed on. */
  readonly schema: SchemaNode | undefined;
  /** Set for custom resources. */
  readonly custom: CrdVersion | undefined;
  /** The Warning header that every request to this version gets. */
  readonly deprecation: string | undefined;
  /** Set when this version serves stored objects in another shape. */
  readonly view: ObjectView | undefined;
  /** Set when a webhook converts between the versions of a custom resource. */
  readonly conversion?: Conversions | undefined;
  /** Set for reading `conversion.watched`. Its objects are in this version already, and get none of its defaults. */
  readonly isConverted?: boolean;
}

interface Conversions {
  readonly convert: Conversion;
  readonly watched: ConvertedCollection;
}

/** Two versions of one storage whose shapes differ, such as both kinds of Event. */
export interface ObjectView {
  readonly fromStorage: (stored: JsonObject) => JsonObject;
  readonly toStorage: (served: JsonObject) => JsonObject;
}

export function storeKey(namespace: string | undefined, name: string): string {
  return namespace === undefined || namespace === '' ? name : `${namespace}/${name}`;
}

/** @throws StatusError 404. */
export function existing(served: ServedResource, namespace: string | undefined, name: string): StoreEntry {
  const entry = served.collection.get(storeKey(namespace, name));
  if (entry === undefined) throw notFound(served.info, name);
  return entry;
}

/** The group that objects have in the store; validation errors use it, whichever group served the object. */
export function storageGroup({ storageVersion }: Pick<ServedResource, 'storageVersion'>): string {
  return storageVersion.includes('/') ? storageVersion.slice(0, storageVersion.indexOf('/')) : '';
}

/** The group and kind that validation errors report. */
export function validationSubject(served: ServedResource): { readonly group: string; readonly kind: string } {
  return { group: storageGroup(served), kind: served.info.kind };
}

/** These were read from storage already, so they get no defaults of the served version. */
const dryRunResults = new WeakSet<KubeObject>();

/** The stored object in the version that this resource serves. */
export function inServedVersion(served: ServedResource, object: KubeObject): KubeObject {
  if (dryRunResults.has(object) && object.apiVersion === served.groupVersion) return object;
  if (served.view !== undefined) return served.view.fromStorage(object) as KubeObject;
  if (served.custom !== undefined && served.isConverted !== true) return customInVersion(served, object);
  if (object.apiVersion === served.groupVersion) return object;
  return { ...object, apiVersion: served.groupVersion };
}

/**
 * The schema of a stored custom resource may have changed: on read it is pruned and defaulted by the current schema of
 * its storage version.
 */
function customInVersion(served: ServedResource, object: KubeObject): KubeObject {
  const rules = served.custom?.schemas.get(object.apiVersion);
  if (rules === undefined) return inVersion(served, object, served.groupVersion);
  const decoded = rules.decode(object);
  const current = rules.applyDefaults(decoded.ok ? decoded.value : object) as KubeObject;
  return inVersion(served, sameJson(current, object) ? object : current, served.groupVersion);
}

export function inStorageVersion(served: ServedResource, object: KubeObject): KubeObject {
  if (served.view !== undefined) return served.view.toStorage(object) as KubeObject;
  return inVersion(served, object, served.storageVersion);
}

/** A custom resource keeps only the fields that the other version has. */
function inVersion({ conversion, custom }: ServedResource, object: KubeObject, apiVersion: string): KubeObject {
  if (object.apiVersion === apiVersion) return object;
  const converted = conversion === undefined ? { ...object, apiVersion } : conversion.convert(object, apiVersion);
  const decoded = custom?.schemas.get(apiVersion)?.decode(converted);
  return decoded?.ok === true ? (decoded.value as KubeObject) : converted;
}

/** The result of a dry-run update: Kubernetes converts it to the storage version and back, and keeps its `resourceVersion` meanwhile. */
export function afterDryRun(served: ServedResource, conversion: Conversions, object: KubeObject): KubeObject {
  const convert: Conversion = (given, apiVersion) => conversion.convert(given, apiVersion, 'dry run');
  const unsaved = { ...served, conversion: { ...conversion, convert } };
  const result = inServedVersion(unsaved, inStorageVersion(unsaved, object));
  dryRunResults.add(result);
  return result;
}

/** Converts an object for the response before anything is committed: a step can't wait for a webhook afterwards. */
export function prefetchConversion(served: ServedResource, stored: KubeObject): void {
  if (served.conversion !== undefined) inServedVersion(served, stored);
}

/** JSON of one entry in the served version; cached per entry where that is the storage version. */
export function entryJson(served: ServedResource, entry: StoreEntry): string {
  const isShared = served.groupVersion === served.storageVersion && served.view === undefined;
  if (isShared && entry.json !== undefined && entry.jsonBy === served.custom) return entry.json;
  const object = inServedVersion(served, entry.object);
  const json = JSON.stringify(served.custom === undefined ? object : sortedFields(object));
  if (isShared) {
    entry.json = json;
    entry.jsonBy = served.custom;
  }
  return json;
}

/** Custom resources are serialized with sorted fields; here down to the entries of managedFields. */
function sortedFields(object: KubeObject): JsonObject {
  const metadata: JsonObject = { ...object.metadata };
  const { managedFields } = object.metadata;
  if (managedFields !== undefined) {
    metadata['managedFields'] = managedFields.map((entry) => (isJsonObject(entry) ? sorted(entry) : entry));
  }
  return sorted({ ...object, metadata: sorted(metadata) });
}

function sorted(object: JsonObject): JsonObject {
  const copy: JsonObject = {};
  for (const field of Object.keys(object).sort()) copy[field] = object[field] ?? null;
  return copy;
}
