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
  foresee,
  inStorageVersion,
  type ServedResource,
  storeKey,
  validationSubject,
} from '../resource/served-resource.ts';
import { prepareCreate } from './kind-rules.ts';
import { objectWarnings } from './object-warnings.ts';
import {
  inRequestNamespace,
  nameSoFar,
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
  const asked = withDistinctOwners(inRequestNamespace(object, namespace), context.warnings);
  const generates = (object.metadata.name ?? '') === '' && (object.metadata.generateName ?? '') !== '';
  for (let attempt = 1; ; attempt++) {
    try {
      return createOnce(core, served, asked, context);
    } catch (error) {
      const clash = error instanceof StatusError && error.reason === 'AlreadyExists';
      if (!generates || !clash || attempt === generatedNameTries) throw error;
    }
  }
}

/**
 * The stages of a create, in Kubernetes' order: admission may refuse or change what was asked for; the server completes and
 * validates it; policies have the last word. What is stored is what they have seen.
 */
function createOnce(core: ApiCore, served: ServedResource, asked: KubeObject, context: WriteContext): StoreEntry {
  admit(core, served, asked, context);
  const seeded = seedNew(core, served, asked, context);
  const changed = mutateObject(core, admissionOf(served, seeded, undefined, context), context.warnings);
  const placed = inRequestNamespace(changed, asked.metadata.namespace); // a webhook may have moved it
  const complete = completeNew(core, served, withGeneratedName(core, placed), context);
  const errors = validateCreate(served, complete);
  if (errors.length > 0) throw invalid(validationSubject(served), complete.metadata.name ?? '', errors);
  context.warnings?.push(...objectWarnings(served, complete));
  if (context.creates === true) authorizeCreate(core, served, complete, context);
  const settle = admitObject(core, admissionOf(served, complete, undefined, context), context.warnings);
  const stored = inStorageVersion(served, complete);
  if (context.warnings !== undefined) foresee(served, stored);
  const { resourceVersion } = asked.metadata;
  const entry = context.dryRun ? tryNew(served, stored, resourceVersion) : storeNew(served, stored, resourceVersion);
  if (!context.dryRun) settle?.();
  return entry;
}

/** @throws StatusError 404 or 403 where nothing new may be created, or not by this user. */
function admit(core: ApiCore, { info, custom }: ServedResource, asked: KubeObject, { user }: WriteContext): void {
  const { store, authorizer } = core;
  const { namespace = '' } = asked.metadata;
  const name = nameSoFar(asked.metadata);
  if (custom !== undefined) {
    admitCustomCreation(store.collection('customresourcedefinitions.apiextensions.k8s.io'), info, name);
  }
  if (namespace !== '') admitCreation(store.collection('namespaces'), namespace, info, name);
  checkGrant(authorizer, { resource: info, object: asked, old: undefined, user });
}

/** @throws StatusError 403 for a user who may change objects of this kind, but not create this one. */
function authorizeCreate(core: ApiCore, { info }: ServedResource, object: KubeObject, { user }: WriteContext): void {
  const access = resourceAccess('create', info.group, info.plural, object.metadata);
  if (user !== undefined) core.authorizer.authorize(user, access);
}

/** What was asked for, with the managers of its fields. */
function seedNew(core: ApiCore, served: ServedResource, asked: KubeObject, context: WriteContext): KubeObject {
  const { info, custom } = served;
  const seeded = custom === undefined ? (seedNewBuiltin(asked, info.group, info.kind) as KubeObject) : asked;
  return trackFields(core, served, undefined, seeded, context);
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
 * What a create would store. Like Kubernetes, a dry run shows a preset resourceVersion and doesn't refuse it.
 * @throws StatusError 409 when the name is taken.
 */
function tryNew({ info, collection }: ServedResource, stored: KubeObject, preset: string | undefined): StoreEntry {
  const metadata = { ...stored.metadata };
  const { name = '', namespace } = metadata;
  const key = storeKey(namespace, name);
  const holder = collection.get(key);
  if (holder !== undefined) throw alreadyExists(info, name, holder.object);
  if (preset === undefined) delete metadata.resourceVersion;
  else metadata.resourceVersion = preset;
  return { key, object: { ...stored, metadata }, revision: 0, json: undefined };
}
