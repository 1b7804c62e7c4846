/**
 * Server-side apply: merges a configuration into an object, removes what its manager no longer applies, and tracks
 * field ownership.
 *
 * Not here: reading the request, the checks of uid, resourceVersion and name, defaulting and validation of the result.
 * @see https://kubernetes.io/docs/reference/using-api/server-side-apply/
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { JsonValue, SchemaNode } from '../schema/schema-node.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { type Comparison, compareObjects, type VersionView, type ViewOfVersion } from './compare.ts';
import { type ApplyConflict, conflictMessage, conflictsOf } from './conflict.ts';
import {
  emptySet,
  type FieldSet,
  fieldSetOf,
  intersectSets,
  isEmptySet,
  isSubset,
  subtractSets,
  unionSets,
} from './field-set.ts';
import { lastAppliedManager, lastAppliedFields, withLastApplied } from './last-applied.ts';
import {
  beforeFirstApply,
  decodeManagers,
  encodeManagers,
  equalOwnership,
  lostVersion,
  type Manager,
  type Managers,
  managerId,
  withFields,
} from './managers.ts';
import { merge } from './merge.ts';
import { reconcileManagers } from './reconcile-schema.ts';
import { removeItems, withNamedFields } from './remove-items.ts';
import { isResetField } from './reset-fields.ts';
import { toFieldSet } from './to-field-set.ts';
import { recordUpdate, withManagedFields } from './track-update.ts';
import { asMap } from './type-view.ts';
import { describeTypeErrors } from './validate-applied.ts';

export interface ApplyPatchOptions {
  /** The stored object; absent when the apply creates it. */
  readonly live?: KubeObject | undefined;
  /** The configuration as the client sent it. */
  readonly applied: JsonObject;
  /** The `fieldManager` of the request. */
  readonly manager: string;
  /** Take ownership of conflicting fields instead of reporting conflicts. */
  readonly force: boolean;
  /** The version of the endpoint, such as `apps/v1`. */
  readonly apiVersion: string;
  /** The kind of the endpoint. @default the kind of the stored object, else of the configuration */
  readonly kind?: string | undefined;
  /** '' for the main resource. */
  readonly subresource: string;
  readonly schema: SchemaNode | undefined;
  /** RFC 3339 in seconds, as stored in entries. */
  readonly now: string;
  /** The kind has a status subresource, so the main resource ignores status. @default true */
  readonly hasStatus?: boolean | undefined;
  /** @default versions have one shape */
  readonly inVersion?: ViewOfVersion | undefined;
  /** The `apiVersion`s that a custom resource has. @default entries of all versions are readable */
  readonly versions?: ReadonlySet<string> | undefined;
}

export type ApplyResult =
  /** `object` is `live` itself when the apply changes neither values nor ownership. */
  | { readonly outcome: 'applied'; readonly object: KubeObject }
  /** A 409: nothing was applied; with `force` the same apply succeeds. */
  | { readonly outcome: 'conflict'; readonly conflicts: readonly ApplyConflict[]; readonly message: string }
  /** The configuration is invalid. 400 has the reason BadRequest, 500 has none. */
  | RejectedApply;

export interface RejectedApply {
  readonly outcome: 'rejected';
  readonly code: 400 | 500;
  readonly message: string;
}

/** Server-set metadata: in a configuration these fields are at most preconditions, never values. */
const serverMetadata = [
  'creationTimestamp',
  'selfLink',
  'uid',
  'generation',
  'managedFields',
  'resourceVersion',
] as const;

/** Fields that identify the object or belong to the server. No manager owns them. */
const unownedFields: FieldSet = fieldSetOf(
  ['f:apiVersion'],
  ['f:kind'],
  ['f:metadata'],
  ...['name', 'namespace', ...serverMetadata].map((field) => ['f:metadata', `f:${field}`]),
);

const identityFields: FieldSet = fieldSetOf(['f:apiVersion'], ['f:kind'], ['f:metadata', 'f:name']);

const replicasField: FieldSet = fieldSetOf(['f:spec', 'f:replicas']);

/**
 * Applies a configuration.
 *
 * Guarantees: inputs stay untouched; applying the same configuration again changes nothing, times included; a field is
 * removed when its last applier drops it and stays while another manager owns it; a manager's timestamp changes only
 * when the object changes.
 */
export function applyPatch(options: ApplyPatchOptions): ApplyResult {
  const rejection = rejectionOf(options);
  if (rejection !== undefined) {
    return rejection;
  }
  const lost = lostVersion(storedManagers(options), options.versions);
  if (lost !== undefined) {
    const message = `request to convert CR to an invalid group/version: ${lost}`;
    return { outcome: 'rejected', code: 500, message };
  }
  const result = applyOnce(options, options.force);
  if (result.outcome === 'conflict' && options.manager === lastAppliedManager && options.live !== undefined) {
    return applyWithUpgrade(options, options.live, result.owners);
  }
  return finish(options, result);
}

/** Why a configuration is invalid in itself, if it is. */
export function rejectionOf({
  live,
  applied,
  apiVersion,
  kind,
  schema,
}: Pick<ApplyPatchOptions, 'live' | 'applied' | 'apiVersion' | 'kind' | 'schema'>): RejectedApply | undefined {
  const appliedVersion = textOf(applied['apiVersion']);
  const appliedKind = textOf(applied['kind']);
  const expectedKind = kind ?? live?.['kind'] ?? appliedKind;
  if (appliedVersion !== apiVersion || appliedKind === '' || appliedKind !== expectedKind) {
    return {
      outcome: 'rejected',
      code: 400,
      message: `invalid object type: ${groupVersionKind(appliedVersion, appliedKind)}`,
    };
  }
  const metadata = asMap(applied['metadata']);
  if (metadata?.['managedFields'] !== undefined && metadata['managedFields'] !== null) {
    return { outcome: 'rejected', code: 400, message: 'metadata.managedFields must be nil' };
  }
  const problem = schema === undefined ? undefined : describeTypeErrors(applied, schema);
  if (problem === undefined) {
    return undefined;
  }
  const name = `${textOf(metadata?.['namespace'])}/${textOf(metadata?.['name'])}`;
  const subject = `${name}; ${groupVersionKind(appliedVersion, appliedKind)}`;
  return { outcome: 'rejected', code: 500, message: `failed to create typed patch object (${subject}): ${problem}` };
}

function groupVersionKind(apiVersion: string, kind: string): string {
  return `${apiVersion.includes('/') ? apiVersion : `/${apiVersion}`}, Kind=${kind}`;
}

function textOf(value: JsonValue | undefined): string {
  return typeof value === 'string' ? value : '';
}

interface Owner {
  readonly manager: Manager;
  readonly fields: FieldSet;
}

type Attempt =
  | {
      readonly outcome: 'merged';
      readonly object: JsonObject;
      readonly hasChanged: boolean;
      readonly managers: Managers;
    }
  | { readonly outcome: 'conflict'; readonly owners: ReadonlyMap<string, Owner> };

function applyOnce(options: ApplyPatchOptions, force: boolean): Attempt {
  const { schema } = options;
  const isIgnored = ignoredFields(options);
  const live = options.live === undefined ? undefined : withManagedFields(options.live, undefined);
  const before = liveManagers(options, live);
  const identity = identityOf(options);
  const id = managerId(identity);
  const last = before.get(id);
  const applied = writableConfiguration(options.applied, isIgnored);
  const owned = subtractSets(toFieldSet(applied, schema), unownedFields);
  const managers = new Map(before);
  managers.set(
    id,
    last === undefined
      ? { ...identity, time: undefined, fields: owned, json: undefined }
      : withVersion(last, options, owned),
  );

  const merged = asMap(merge(live, applied, schema)) ?? {};
  const object = last === undefined ? merged : prune(merged, last, managers, options);
  const comparison = compareObjects(live, object, schema, isIgnored);
  const comparisonFor = ({ apiVersion }: Manager): Comparison | undefined => {
    if (apiVersion === options.apiVersion || live === undefined) return comparison;
    const view = options.inVersion?.(apiVersion);
    return view === undefined
      ? comparison
      : compareObjects(view.convert(live), view.convert(object), view.schema, isIgnored);
  };
  const owners = new Map<string, Owner>();
  for (const [otherId, manager] of managers) {
    const fields = otherId === id ? emptySet : intersectSets(manager.fields, changedFields(comparisonFor(manager)));
    if (!isEmptySet(fields)) {
      owners.set(otherId, { manager, fields });
    }
  }
  if (owners.size > 0 && !force) {
    return { outcome: 'conflict', owners };
  }
  for (const [otherId, manager] of managers) {
    if (otherId !== id) {
      const change = comparisonFor(manager);
      const lost = unionSets(changedFields(change), change?.removed ?? emptySet);
      managers.set(otherId, withFields(manager, subtractSets(manager.fields, lost)));
    }
  }
  return { outcome: 'merged', object, hasChanged: live === undefined || !sameJson(live, object), managers };
}

function changedFields(comparison: Comparison | undefined): FieldSet {
  return comparison === undefined ? emptySet : unionSets(comparison.modified, comparison.added);
}

function ignoredFields({ subresource, hasStatus }: ApplyPatchOptions): (field: string) => boolean {
  const endpoint = { subresource, hasStatus: hasStatus ?? true };
  return (field) => field !== 'apiVersion' && field !== 'kind' && isResetField(field, endpoint);
}

/** The configuration without what this endpoint ignores. */
function writableConfiguration(applied: JsonObject, isIgnored: (field: string) => boolean): JsonObject {
  const writable = Object.fromEntries(Object.entries(applied).filter(([field]) => !isIgnored(field)));
  const metadata = asMap(writable['metadata']);
  if (metadata !== undefined && serverMetadata.some((field) => field in metadata)) {
    const fields = Object.entries(metadata).filter(([field]) => !serverMetadata.some((name) => name === field));
    writable['metadata'] = Object.fromEntries(fields);
  }
  return writable;
}

function identityOf({
  manager: name,
  apiVersion,
  subresource,
}: ApplyPatchOptions): Pick<Manager, 'name' | 'operation' | 'apiVersion' | 'subresource'> {
  return { name, operation: 'Apply', apiVersion, subresource };
}

function withVersion(manager: Manager, { apiVersion }: ApplyPatchOptions, fields: FieldSet): Manager {
  return manager.apiVersion === apiVersion
    ? withFields(manager, fields)
    : { ...manager, apiVersion, fields, json: undefined };
}

function storedManagers({ live }: ApplyPatchOptions): Managers {
  return decodeManagers(asMap(live?.['metadata'])?.['managedFields']) ?? new Map<string, Manager>();
}

/** The managers of the stored object; the fields of an untracked object belong to `before-first-apply`. */
function liveManagers(options: ApplyPatchOptions, live: JsonObject | undefined): Managers {
  const managers = reconcileManagers(storedManagers(options), options.schema, options.inVersion);
  if (options.subresource === 'scale') return withOwnedReplicas(managers, options);
  if (managers.size > 0 || live === undefined) {
    return managers;
  }
  const comparison = compareObjects(undefined, live, options.schema, ignoredFields(options));
  return comparison === undefined
    ? managers
    : recordUpdate(managers, comparison, { ...options, manager: beforeFirstApply });
}

/** Through `/scale`, replicas that nobody owns are all that an untracked object holds. */
function withOwnedReplicas(managers: Managers, { apiVersion, subresource }: ApplyPatchOptions): Managers {
  if ([...managers.values()].some(({ fields }) => isSubset(replicasField, fields))) return managers;
  const identity = { name: beforeFirstApply, operation: 'Update', apiVersion, subresource } as const;
  return new Map(managers).set(managerId(identity), {
    ...identity,
    time: undefined,
    fields: replicasField,
    json: undefined,
  });
}

/**
 * Removes what the manager applied last time but not this time, unless another manager owns it. Where a webhook converts, the owned
 * fields are added back version by version, so the webhook receives partial objects, as from Kubernetes.
 */
function prune(merged: JsonObject, last: Manager, managers: Managers, options: ApplyPatchOptions): JsonObject {
  const { apiVersion, inVersion } = options;
  const versionOf = (manager: Manager): string => (inVersion === undefined ? apiVersion : manager.apiVersion);
  const viewOf = (version: string): VersionView =>
    inVersion?.(version) ?? { schema: options.schema, convert: (object) => object };
  const applied = managers.get(managerId(identityOf(options)))?.fields ?? emptySet;
  const hasOneVersion = [last, ...managers.values()].every((manager) => versionOf(manager) === apiVersion);
  if (hasOneVersion && isSubset(last.fields, applied)) return merged;

  // Kubernetes counts the applied apiVersion, kind and name as owned until the apply is over.
  const owned = new Map([
    [versionOf(last), emptySet],
    [apiVersion, identityFields],
  ]);
  for (const manager of managers.values()) {
    owned.set(versionOf(manager), unionSets(owned.get(versionOf(manager)) ?? emptySet, manager.fields));
  }
  const pathsOf = (object: JsonObject, { schema }: VersionView): FieldSet =>
    withNamedFields(toFieldSet(object, schema), schema);
  const without = (object: JsonObject, paths: FieldSet, { schema }: VersionView): JsonObject =>
    asMap(removeItems(object, paths, schema)) ?? {};

  const lastView = viewOf(versionOf(last));
  const lastMerged = lastView.convert(merged);
  const lastNamed = withNamedFields(last.fields, lastView.schema);
  let pruned = without(lastMerged, lastNamed, lastView);
  let whole = lastMerged;
  // After the last version, Go visits the others in the random order of a map.
  const [first, others] = [[...owned].slice(0, 1), [...owned].slice(1)];
  const isReversed = Number(asMap(merged['metadata'])?.['generation']) % 2 === 1;
  for (const [version, fields] of [...first, ...(isReversed ? others.toReversed() : others)]) {
    const view = viewOf(version);
    whole = view.convert(whole);
    const kept = unionSets(pathsOf(view.convert(pruned), view), withNamedFields(fields, view.schema));
    pruned = without(whole, subtractSets(pathsOf(whole, view), kept), view);
  }
  // Unowned items below a removed list item stay, unless the manager itself had applied them.
  const gone = subtractSets(pathsOf(lastMerged, lastView), pathsOf(lastView.convert(pruned), lastView));
  return viewOf(apiVersion).convert(without(lastMerged, intersectSets(gone, lastNamed), lastView));
}

/** Upgrade from client-side apply: `kubectl` takes ownership of the fields that it applied before, without conflict. */
function applyWithUpgrade(
  options: ApplyPatchOptions,
  live: JsonObject,
  owners: ReadonlyMap<string, Owner>,
): ApplyResult {
  const allowed = lastAppliedFields(withManagedFields(live, undefined), options.apiVersion, options.schema);
  const conflicting = new Map<string, Owner>();
  for (const [id, { manager, fields }] of owners) {
    if (!isSubset(fields, allowed)) {
      conflicting.set(id, { manager, fields: subtractSets(fields, allowed) });
    }
  }
  return conflicting.size > 0
    ? finish(options, { outcome: 'conflict', owners: conflicting })
    : finish(options, applyOnce(options, true));
}

function finish(options: ApplyPatchOptions, attempt: Attempt): ApplyResult {
  if (attempt.outcome === 'conflict') {
    const conflicts = conflictsOf(attempt.owners, options.subresource === 'scale' ? 'autoscaling/v1' : undefined);
    return { outcome: 'conflict', conflicts, message: conflictMessage(conflicts) };
  }
  const live = options.live;
  const before = decodeManagers(asMap(live?.['metadata'])?.['managedFields']);
  const merged =
    options.manager === lastAppliedManager ? withLastApplied(attempt.object, options.applied) : attempt.object;
  const isSame = live !== undefined && sameJson(withManagedFields(live, undefined), merged);
  if (isSame && before !== undefined && equalOwnership(before, attempt.managers)) {
    return { outcome: 'applied', object: live };
  }
  const managers = new Map(attempt.managers);
  const id = managerId(identityOf(options));
  const own = managers.get(id);
  // as after any write through /scale (track-update.ts), the entry gets no timestamp
  if (own !== undefined && attempt.hasChanged && options.subresource !== 'scale') {
    managers.set(id, { ...own, time: options.now, json: undefined });
  }
  // The merge keeps apiVersion, kind and metadata, but the types cannot express that.
  return { outcome: 'applied', object: withManagedFields(merged, encodeManagers(managers)) as KubeObject };
}
