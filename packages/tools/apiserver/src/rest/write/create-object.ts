/**
 * Creates: from a decoded object to a commit. HTTP handlers and controllers create through here, so the same rules hold
 * for both.
 *
 * Guarantees: admission, validation and the commit happen in one synchronous step.
 */
import { admitObject } from '../../admission/admit-object.ts';
import { mutateObject } from '../../admission/mutate-object.ts';
import { admitCustomCreation } from '../../admission/crd-lifecycle.ts';
import { admitCreation } from '../../admission/namespace-lifecycle.ts';
import { checkGrant } from '../../authorization/escalation.ts';
import { resourceAccess } from '../../authorization/policy-rule.ts';
import { prepareNewBuiltin, seedNewBuiltin } from '../../schema/builtin/new-object.ts';
import type { KubeObject } from '../../store/kube-object.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import type { ApiCore } from '../api-core.ts';
import { alreadyExists, internalError, invalid, StatusError } from '../reply/status-error.ts';
import {
  prefetchConversion,
  inStorageVersion,
  type ServedResource,
  storeKey,
  validationSubject,
} from '../resource/served-resource.ts';
import { prepareCreate } from './kind-rules.ts';
import { objectWarnings } from './object-warnings.ts';
import {
  inRequestNamespace,
  nameOrGenerateName,
  newMetadata,
  withDistinctOwners,
  withGeneratedName,
} from './object-metadata.ts';
import { trackFields } from './track-fields.ts';
import { validateCreate } from './validate-object.ts';
import { admissionOf, type WriteContext } from './write-context.ts';

const generatedNameTries = 8;

/**
 * Stores a new object. `object` is in the served version, decoded and defaulted.
 * @throws StatusError 404, 403, 409, 422 and the 500 of a preset resourceVersion.
 */
export function createObject(
  core: ApiCore,
  served: ServedResource,
  namespace: string | undefined,
  object: KubeObject,
  context: WriteContext,
): StoreEntry {
  const requested = withDistinctOwners(inRequestNamespace(object, namespace), context.warnings);
  const generates = (object.metadata.name ?? '') === '' && (object.metadata.generateName ?? '') !== '';
  for (let attempt = 1; ; attempt++) {
    try {
      return createOnce(core, served, requested, context);
    } catch (error) {
      const clash = error instanceof StatusError && error.reason === 'AlreadyExists';
      if (!generates || !clash || attempt === generatedNameTries) throw error;
    }
  }
}

/**
 * The stages of a create, in Kubernetes' order: mutating admission, server-set fields, validation, then validating
 * admission. The stored object is the one that validating admission saw.
 */
function createOnce(core: ApiCore, served: ServedResource, requested: KubeObject, context: WriteContext): StoreEntry {
  admit(core, served, requested, context);
  const initial = seedNew(core, served, requested, context);
  const changed = mutateObject(core, admissionOf(served, initial, undefined, context), context.warnings);
  const placed = inRequestNamespace(changed, requested.metadata.namespace); // a webhook may have moved it
  const complete = completeNew(core, served, withGeneratedName(core, placed), context);
  const errors = validateCreate(served, complete);
  if (errors.length > 0) throw invalid(validationSubject(served), complete.metadata.name ?? '', errors);
  context.warnings?.push(...objectWarnings(served, complete));
  if (context.creates === true) authorizeCreate(core, served, complete, context);
  const chargeQuota = admitObject(core, admissionOf(served, complete, undefined, context), context.warnings);
  const stored = inStorageVersion(served, complete);
  if (context.warnings !== undefined) prefetchConversion(served, stored);
  const { resourceVersion } = requested.metadata;
  const entry = context.dryRun
    ? dryRunCreate(served, stored, resourceVersion)
    : storeNew(served, stored, resourceVersion);
  if (!context.dryRun) chargeQuota?.();
  return entry;
}

/**
 * @throws StatusError 404 or 403 for a missing or terminating namespace, a terminating CRD, or a privilege escalation.
 */
function admit(core: ApiCore, { info, custom }: ServedResource, requested: KubeObject, { user }: WriteContext): void {
  const { store, authorizer } = core;
  const { namespace = '' } = requested.metadata;
  const name = nameOrGenerateName(requested.metadata);
  if (custom !== undefined) {
    admitCustomCreation(store.collection('customresourcedefinitions.apiextensions.k8s.io'), info, name);
  }
  if (namespace !== '') admitCreation(store.collection('namespaces'), namespace, info, name);
  checkGrant(authorizer, { resource: info, object: requested, old: undefined, user });
}

/** @throws StatusError 403 for a user who may change objects of this kind, but not create this one. */
function authorizeCreate(core: ApiCore, { info }: ServedResource, object: KubeObject, { user }: WriteContext): void {
  const access = resourceAccess('create', info.group, info.plural, object.metadata);
  if (user !== undefined) core.authorizer.authorize(user, access);
}

/** The requested object, with its managedFields. */
function seedNew(core: ApiCore, served: ServedResource, requested: KubeObject, context: WriteContext): KubeObject {
  const { info, custom } = served;
  const initial = custom === undefined ? (seedNewBuiltin(requested, info.group, info.kind) as KubeObject) : requested;
  return trackFields(core, served, undefined, initial, context);
}

/** The object with everything that the server sets on it. */
function completeNew(core: ApiCore, served: ServedResource, named: KubeObject, context: WriteContext): KubeObject {
  const { info, custom } = served;
  const prepared = prepareCreate(core, served, named, context);
  const identified: KubeObject = { ...prepared, metadata: newMetadata(core, served, prepared) };
  return custom === undefined ? (prepareNewBuiltin(identified, info.group, info.kind) as KubeObject) : identified;
}

/** @throws StatusError 409 when the name is taken, and the 500 of a preset resourceVersion. */
function storeNew({ info, collection }: ServedResource, stored: KubeObject, preset: string = ''): StoreEntry {
  if (preset !== '' && preset !== '0') {
    throw internalError('resourceVersion should not be set on objects to be created');
  }
  const { name = '', namespace } = stored.metadata;
  const key = storeKey(namespace, name);
  const result = collection.create(key, stored);
  if (!result.ok) throw alreadyExists(info, name, collection.get(key)?.object);
  return result.entry;
}

/**
 * The entry that a create would store. Like Kubernetes, a dry run shows a preset resourceVersion and doesn't reject it.
 * @throws StatusError 409 when the name is taken.
 */
function dryRunCreate(
  { info, collection }: ServedResource,
  stored: KubeObject,
  preset: string | undefined,
): StoreEntry {
  const metadata = { ...stored.metadata };
  const { name = '', namespace } = metadata;
  const key = storeKey(namespace, name);
  const holder = collection.get(key);
  if (holder !== undefined) throw alreadyExists(info, name, holder.object);
  if (preset === undefined) delete metadata.resourceVersion;
  else metadata.resourceVersion = preset;
  return { key, object: { ...stored, metadata }, revision: 0, json: undefined };
}
