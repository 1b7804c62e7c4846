/**
 * Updates: from a changed object to a commit. HTTP handlers and controllers update through here, so the same rules hold
 * for both.
 *
 * Guarantees: validation and the commit happen in one synchronous step; a write that changes nothing keeps the
 * resourceVersion and emits no event, unless a custom resource is stored in an earlier form.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { admitObject } from '../../admission/admit-object.ts';
import { checkSigner } from '../../admission/certificate-signers.ts';
import { mutateObject } from '../../admission/mutate-object.ts';
import { checkGrant } from '../../authorization/escalation.ts';
import { withReplicas } from '../../projection/scale.ts';
import { keepTimes } from '../../ssa/keep-times.ts';
import { objectAt } from '../../store/read-member.ts';
import type { KubeObject } from '../../store/kube-object.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import type { ApiCore } from '../api-core.ts';
import { conflict, internalError, invalid, uidConflict, staleObject } from '../reply/status-error.ts';
import { scalePaths, scaleView } from '../resource/scale-view.ts';
import {
  afterDryRun,
  prefetchConversion,
  inServedVersion,
  inStorageVersion,
  type ServedResource,
  validationSubject,
} from '../resource/served-resource.ts';
import { isRemovable } from './delete-object.ts';
import { allowsUnconditionalUpdate, prepareUpdate } from './kind-rules.ts';
import { objectWarnings } from './object-warnings.ts';
import { inRequestNamespace, updatedMetadata, withDistinctOwners } from './object-metadata.ts';
import { trackFields } from './track-fields.ts';
import { validateUpdate } from './validate-object.ts';
import { admissionOf, type ObjectRequest, type WriteContext } from './write-context.ts';

/**
 * Replaces a stored object by `next` (served version, decoded and defaulted, as the client wants it).
 * @throws StatusError 400, 409, 422; the caller has handled 404.
 */
export function replaceObject(
  core: ApiCore,
  served: ServedResource,
  current: StoreEntry,
  next: KubeObject,
  context: WriteContext,
  uidCheck: 'precondition' | 'immutable',
): StoreEntry {
  const old = inServedVersion(served, current.object);
  const placed = inRequestNamespace(next, old.metadata.namespace);
  const isIgnored = uidCheck === 'immutable' && ignoresPatchedUid(served, context.subresource);
  checkIdentity(served, placed, old, isIgnored ? 'ignored' : uidCheck);
  const tracked = trackFields(core, served, old, withDistinctOwners(placed, context.warnings), context);
  return commitUpdate(core, served, current, old, tracked, context);
}

/** The second half of an update, after managedFields are updated. */
export function commitUpdate(
  core: ApiCore,
  served: ServedResource,
  current: StoreEntry,
  old: KubeObject,
  tracked: KubeObject,
  context: WriteContext,
): StoreEntry {
  const { subresource, user } = context;
  checkGrant(core.authorizer, { resource: served.info, object: tracked, old, user });
  if (served.qualifiedName === 'certificatesigningrequests.certificates.k8s.io') {
    checkSigner(core, tracked, old, subresource, user);
  }
  const admitted = mutate(core, served, tracked, old, context);
  const mayBeUndone = admitted !== tracked && context.emptied?.['metadata'] === undefined;
  const mutated = mayBeUndone ? keepTimes(old, admitted) : admitted;
  const prepared = prepareUpdate(core, served, mutated, old, context);
  const metadata = updatedMetadata(served, prepared, old, context);
  const complete: KubeObject = { ...prepared, apiVersion: old.apiVersion, kind: old.kind, metadata };
  const errors = validateUpdate(served, { ...context.emptied, ...complete }, old, subresource);
  if (errors.length > 0) throw invalid(validationSubject(served), old.metadata.name ?? '', errors);
  if (subresource === undefined) context.warnings?.push(...objectWarnings(served, complete, old));
  const chargeQuota = admitObject(core, admissionRequestOf(served, complete, old, context), context.warnings);
  if (context.dryRun && served.conversion !== undefined) {
    return { ...current, object: afterDryRun(served, served.conversion, complete), json: undefined };
  }
  const stored = inStorageVersion(served, complete);
  if (context.warnings !== undefined) prefetchConversion(served, stored);
  const isSame = context.emptied?.['metadata'] === undefined && sameJson(complete, old);
  if (isSame && isStoredAs(served, current, stored)) return current;
  const unsaved: StoreEntry = { key: current.key, object: stored, revision: current.revision, json: undefined };
  if (context.dryRun) return unsaved;
  if (isRemovable(served, complete)) {
    if (!served.collection.delete(current).ok) throw conflict(served.info, old.metadata.name ?? '', staleObject);
    return unsaved;
  }
  const result = served.collection.update(current, stored);
  if (!result.ok) throw conflict(served.info, old.metadata.name ?? '', staleObject);
  chargeQuota?.();
  return result.entry;
}

/** Runs mutating admission. For `/scale`, only the replicas of the result are used. */
function mutate(
  core: ApiCore,
  served: ServedResource,
  object: KubeObject,
  old: KubeObject,
  context: WriteContext,
): KubeObject {
  const next = mutateObject(core, admissionRequestOf(served, object, old, context), context.warnings);
  if (context.subresource !== 'scale') return next;
  return withReplicas(object, scalePaths(served), Number(objectAt(next, 'spec')['replicas'] ?? 0));
}

function admissionRequestOf(
  served: ServedResource,
  object: KubeObject,
  old: KubeObject,
  context: WriteContext,
): ObjectRequest {
  const request = admissionOf(served, object, old, context);
  if (context.subresource !== 'scale') return request;
  const [scale, before] = [object, old].map((one) => scaleView(served, one) as KubeObject);
  return { ...request, object: scale ?? object, old: before };
}

/**
 * Whether the store holds exactly this. Custom resources are read through the current CRD, so after a change of its
 * storage version or defaults, writing an object back migrates it.
 */
function isStoredAs(served: ServedResource, current: StoreEntry, stored: KubeObject): boolean {
  return served.custom === undefined || sameJson(stored, current.object);
}

/** Only a PUT has the uid as a precondition, and the `/status` of a custom resource resets the metadata before it is validated. */
export function ignoresPatchedUid(served: ServedResource, subresource: string | undefined): boolean {
  return served.custom !== undefined && subresource === 'status';
}

function checkIdentity(
  served: ServedResource,
  next: KubeObject,
  old: KubeObject,
  uidCheck: 'precondition' | 'immutable' | 'ignored',
): void {
  const { info } = served;
  const name = old.metadata.name ?? '';
  const { uid, resourceVersion, deletionTimestamp } = next.metadata;
  if (uid !== undefined && uid !== '' && uid !== old.metadata.uid && uidCheck !== 'ignored') {
    if (uidCheck === 'precondition') throw uidConflict(info, name, uid, old.metadata.uid);
    const error = {
      path: 'metadata.uid',
      type: 'FieldValueInvalid',
      value: uid,
      detail: 'field is immutable',
    } as const;
    throw invalid(info, name, [error, error]);
  }
  checkRevision(served, name, resourceVersion ?? '', old);
  if (deletionTimestamp !== undefined && deletionTimestamp !== old.metadata.deletionTimestamp) {
    const path = 'metadata.deletionTimestamp';
    const error = { path, type: 'FieldValueInvalid', value: deletionTimestamp, detail: 'field is immutable' } as const;
    throw invalid(validationSubject(served), name, [error]);
  }
}

function checkRevision(served: ServedResource, name: string, given: string, old: KubeObject): void {
  if (given === '' || given === '0') {
    if (allowsUnconditionalUpdate(served)) return;
    throw invalid({ group: served.info.group, kind: served.info.plural }, name, [
      {
        path: 'metadata.resourceVersion',
        type: 'FieldValueInvalid',
        value: 0,
        detail: 'must be specified for an update',
      },
    ]);
  }
  if (!/^\d+$/.test(given)) throw internalError(`strconv.ParseUint: parsing "${given}": invalid syntax`);
  if (given !== old.metadata.resourceVersion) throw conflict(served.info, name, staleObject);
}
