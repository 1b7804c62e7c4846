/** Rewrites one object, so that nothing in it needs a version that is no longer served. */
import { type AnyKind, isStatusError, type KubeClient, type KubeObject, RuntimeError } from '@k8sop/runtime';
import { isDenied } from '@k8sop/runtime/internal';
import { conversionFailureOf } from '@k8sop/webhooks';
import type { Converter, VersionedObject } from '@k8sop/webhooks/tools';

export const migrationManager = 'k8sop-migrate';

export interface ObjectMigration {
  readonly client: KubeClient;
  /** In the storage version. */
  readonly kind: AnyKind;
  readonly converter: Converter;
  /** The `apiVersion`s that are served. */
  readonly served: ReadonlySet<string>;
  readonly signal: AbortSignal;
}

const attempts = 20;

/** Status codes that may concern only one object, or its namespace. */
const rejections = [400, 403, 413, 422];

/** Why `object` still needs a version that is not served; undefined if the API shows no such need. */
export function leftOverOf(object: KubeObject, { served }: ObjectMigration): string | undefined {
  const entry = object.metadata.managedFields?.find(({ apiVersion = '' }) => !served.has(apiVersion));
  return conversionFailureOf(object) ?? (entry && `${entry.manager} has a managedFields entry of ${entry.apiVersion}`);
}

/** Resolves with the reason if this object cannot be migrated. @throws errors that concern all objects, such as an outage */
export async function migrateObject(listed: KubeObject, migration: ObjectMigration): Promise<string | undefined> {
  const { client, kind, converter, served, signal } = migration;
  const { name = '', namespace } = listed.metadata;
  const key = namespace === undefined ? { name } : { name, namespace };
  let object: VersionedObject | undefined = listed;
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    if (object === undefined) return undefined;
    // Recovers a stand-in that was stored before the conversion was corrected.
    const converted = conversionFailureOf(object) === undefined ? object : converter.convert(object, kind.apiVersion);
    const failure = conversionFailureOf(converted);
    if (failure !== undefined) return failure;
    const { resourceVersion, annotations = {}, managedFields } = object.metadata;
    const removed = Object.fromEntries(Object.keys(annotations).map((annotation) => [annotation, null]));
    const metadata = {
      resourceVersion,
      ...(converted === object ? {} : { annotations: { ...removed, ...converted.metadata.annotations } }),
      ...(managedFields === undefined ? {} : { managedFields: servedEntries(managedFields, served, kind.apiVersion) }),
    };
    try {
      // The API server stores even an unchanged object again if its stored version differs. An empty patch cannot conflict.
      const content = converted === object ? {} : { spec: converted.spec };
      const patch = leftOverOf(object, migration) === undefined ? {} : { metadata, ...content };
      const options = { fieldManager: migrationManager, signal };
      // If the API server cannot convert to the version of an entry, it silently drops all entries.
      if (metadata.managedFields?.some(({ apiVersion }) => apiVersion !== kind.apiVersion) === true) {
        const tried = await client.mergePatch(kind, key, patch, { ...options, dryRun: true });
        if (tried.object.metadata.managedFields === undefined) {
          return 'a write would wipe its managedFields; check that the conversion webhook responds';
        }
      }
      await client.mergePatch(kind, key, patch, options);
      return undefined;
    } catch (error) {
      if (isDenied(error) || (isStatusError(error) && rejections.includes(error.code))) return error.message;
      if (error instanceof RuntimeError && error.code === 'INTEGER_ROUNDED') return error.message;
      if (!isStatusError(error, 409) && !isStatusError(error, 404)) throw error;
      object = await client.get(kind, key, { signal });
    }
  }
  return `other writers changed it ${attempts} times in a row`;
}

type Entries = NonNullable<KubeObject['metadata']['managedFields']>;

/**
 * An entry of a removed version makes every later apply fail. The list must not become empty: the API server ignores an empty list,
 * and gives all fields of an object without entries to `before-first-apply`, with which the next apply conflicts.
 */
function servedEntries(entries: Entries, served: ReadonlySet<string>, apiVersion: string): Entries {
  const kept = entries.filter((entry) => served.has(entry.apiVersion ?? ''));
  if (kept.length > 0) return kept;
  const fieldsV1 = { 'f:metadata': { 'f:name': {} } };
  return [{ manager: migrationManager, operation: 'Update', apiVersion, fieldsType: 'FieldsV1', fieldsV1 }];
}
