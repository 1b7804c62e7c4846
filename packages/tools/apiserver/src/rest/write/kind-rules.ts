/**
 * The fields that the server sets on objects of some kinds before validation, like the strategies of kube-apiserver.
 *
 * Not here: defaults and validation of fields (schema).
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { withRequester } from '../../admission/certificate-signers.ts';
import { fill } from '../../schema/builtin/fill.ts';
import { withStoredVersions } from '../../schema/crd-defaults.ts';
import { timestamp } from '../../store/clock.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt } from '../../store/read-member.ts';
import type { ApiCore } from '../api-core.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { completeService } from './service-rules.ts';
import type { WriteContext } from './write-context.ts';

/** A new object as it will be stored, apart from metadata. */
export function prepareCreate(
  core: ApiCore,
  served: ServedResource,
  object: KubeObject,
  { dryRun, user, subresource }: WriteContext,
): KubeObject {
  const prepared = { ...object };
  if (served.info.hasStatus) resetStatus(served, prepared);
  switch (served.qualifiedName) {
    case 'namespaces':
      return prepareNamespace(prepared);
    case 'persistentvolumeclaims':
    case 'persistentvolumes':
    case 'pods':
      return { ...prepared, status: { ...statusOf(prepared), phase: 'Pending' } };
    case 'certificatesigningrequests.certificates.k8s.io':
      return withRequester(prepared, user);
    case 'services':
      if (subresource === 'status') return prepared; // no cluster IP is allocated
      return completeService(prepared, undefined, { services: served.collection, random: core.random, dryRun });
    case 'customresourcedefinitions.apiextensions.k8s.io':
      return withStoredVersions({
        ...prepared,
        status: { conditions: null, acceptedNames: { plural: '', kind: '' }, storedVersions: null },
      }) as KubeObject;
    default:
      return prepared;
  }
}

/** An updated object: the fields that this request may not change come from `old`. */
export function prepareUpdate(
  core: ApiCore,
  served: ServedResource,
  next: KubeObject,
  old: KubeObject,
  { subresource, dryRun }: WriteContext,
): KubeObject {
  if (subresource === 'status') return withField(old, 'status', statusAfter(served, next, old), next.metadata);
  if (subresource === 'approval') {
    const now = timestamp(core.clock.nowMs());
    const conditions = objectsAt(objectAt(next, 'status'), 'conditions').map((condition) =>
      fill(condition, { lastUpdateTime: now, lastTransitionTime: now }),
    );
    return withField(old, 'status', { ...objectAt(old, 'status'), conditions }, next.metadata);
  }
  if (subresource === 'scale') return withField(old, 'spec', next['spec'], next.metadata);
  if (subresource === 'finalize') return withField(old, 'spec', next['spec'], next.metadata);
  if (subresource === 'resize')
    return withField(old, 'spec', withResources(objectAt(old, 'spec'), next), next.metadata);
  if (subresource === 'ephemeralcontainers') {
    const { ephemeralContainers = [] } = objectAt(next, 'spec');
    return withField(old, 'spec', { ...objectAt(old, 'spec'), ephemeralContainers }, next.metadata);
  }
  let prepared = served.info.hasStatus ? withField(next, 'status', old['status'], next.metadata) : next;
  if (served.qualifiedName === 'certificatesigningrequests.certificates.k8s.io') {
    prepared = withField(prepared, 'spec', old['spec'], prepared.metadata);
  }
  if (served.qualifiedName === 'namespaces') prepared = keepFinalizers(prepared, old);
  if (served.qualifiedName === 'daemonsets.apps') prepared = countTemplates(prepared, old);
  if (served.qualifiedName === 'services') {
    prepared = completeService(prepared, old, { services: served.collection, random: core.random, dryRun });
  }
  if (served.qualifiedName === 'customresourcedefinitions.apiextensions.k8s.io') {
    prepared = withStoredVersions(prepared, old) as KubeObject;
  }
  return prepared;
}

/** A pod keeps its QoS class when a status update omits it. */
function statusAfter(
  { qualifiedName }: ServedResource,
  next: KubeObject,
  old: KubeObject,
): KubeObject[string] | undefined {
  const { qosClass } = statusOf(old);
  if (qualifiedName !== 'pods' || qosClass === undefined) return next['status'];
  return fill(statusOf(next), { qosClass });
}

/** A DELETE of these kinds returns the object, not a Status. */
export function returnsDeletedObject(served: ServedResource): boolean {
  return shownWhenDeleted.has(served.qualifiedName);
}

const shownWhenDeleted = new Set([
  'pods',
  'podtemplates',
  'services',
  'serviceaccounts',
  'resourcequotas',
  'persistentvolumes',
  'persistentvolumeclaims',
  'storageclasses.storage.k8s.io',
  'volumeattachments.storage.k8s.io',
  'csidrivers.storage.k8s.io',
  'csinodes.storage.k8s.io',
]);

/** Kinds older than garbage collection: deleted without a policy, they orphan their dependents. */
export function orphansByDefault(served: ServedResource): boolean {
  return served.qualifiedName === 'jobs.batch' || served.qualifiedName === 'replicationcontrollers';
}

/** PUT of a missing object creates it. */
export function createsOnUpdate(served: ServedResource): boolean {
  return creatingOnUpdate.has(served.qualifiedName);
}

const creatingOnUpdate = new Set([
  'leases.coordination.k8s.io',
  'events',
  'events.events.k8s.io',
  'limitranges',
  'endpoints',
  'services',
  'runtimeclasses.node.k8s.io',
  'roles.rbac.authorization.k8s.io',
  'rolebindings.rbac.authorization.k8s.io',
  'clusterroles.rbac.authorization.k8s.io',
  'clusterrolebindings.rbac.authorization.k8s.io',
]);

/** PUT without a resourceVersion overwrites the current object. */
export function allowsUnconditionalUpdate(served: ServedResource): boolean {
  return served.custom === undefined && !conditionalOnly.has(served.qualifiedName);
}

const conditionalOnly = new Set([
  'customresourcedefinitions.apiextensions.k8s.io',
  'leases.coordination.k8s.io',
  'apiservices.apiregistration.k8s.io',
  'csidrivers.storage.k8s.io',
  'csinodes.storage.k8s.io',
  'runtimeclasses.node.k8s.io',
  'poddisruptionbudgets.policy',
  'mutatingwebhookconfigurations.admissionregistration.k8s.io',
  'validatingwebhookconfigurations.admissionregistration.k8s.io',
  'mutatingadmissionpolicies.admissionregistration.k8s.io',
  'mutatingadmissionpolicybindings.admissionregistration.k8s.io',
  'validatingadmissionpolicies.admissionregistration.k8s.io',
  'validatingadmissionpolicybindings.admissionregistration.k8s.io',
  'volumeattachments.storage.k8s.io',
]);

const templateCount = 'deprecated.daemonset.template.generation';

/** Clients can't change a DaemonSet's template generation, which is incremented with each new template. */
function countTemplates(next: KubeObject, old: KubeObject): KubeObject {
  const isSame = sameJson(objectAt(next, 'spec')['template'], objectAt(old, 'spec')['template']);
  const count = Number(old.metadata.annotations?.[templateCount] ?? 0) + (isSame ? 0 : 1);
  const annotations = { ...next.metadata.annotations, [templateCount]: String(count) };
  return { ...next, metadata: { ...next.metadata, annotations } };
}

function prepareNamespace(object: KubeObject): KubeObject {
  const spec = isJsonObject(object['spec']) ? object['spec'] : {};
  const given = Array.isArray(spec['finalizers']) ? spec['finalizers'] : [];
  const finalizers = given.includes('kubernetes') ? given : [...given, 'kubernetes'];
  const named = { ...object, metadata: withNameLabel(object.metadata) };
  return { ...named, spec: { ...spec, finalizers }, status: { phase: 'Active' } };
}

/** Only `/finalize` changes spec.finalizers. */
function keepFinalizers(next: KubeObject, old: KubeObject): KubeObject {
  return withField(next, 'spec', old['spec'], withNameLabel({ ...next.metadata, name: old.metadata.name ?? '' }));
}

/** Namespaces always carry their name as a label, so that selectors can name them. */
function withNameLabel(metadata: KubeObject['metadata']): KubeObject['metadata'] {
  const { name = '', labels } = metadata;
  return name === '' ? metadata : { ...metadata, labels: { ...labels, 'kubernetes.io/metadata.name': name } };
}

const emptyStatuses = new WeakMap<ServedResource, KubeObject[string] | null>();

/** Resets the status: it's absent, or empty if the kind always serializes it. */
function resetStatus(served: ServedResource, object: KubeObject): void {
  delete object['status'];
  if (served.custom !== undefined) return;
  let empty = emptyStatuses.get(served);
  if (empty === undefined) {
    const blank = served.rules?.decode({ apiVersion: object.apiVersion, kind: object.kind, metadata: {} });
    empty = blank?.ok === true ? (blank.value['status'] ?? null) : null;
    emptyStatuses.set(served, empty);
  }
  if (empty !== null) object['status'] = empty;
}

/** `pods/resize`: the resources of containers and of the whole pod, and nothing else. */
function withResources(spec: JsonObject, next: KubeObject): JsonObject {
  const wanted = objectAt(next, 'spec');
  const resized = (list: string): JsonObject[] =>
    objectsAt(spec, list).map((container) => {
      const { resources, resizePolicy } = objectsAt(wanted, list).find(({ name }) => name === container['name']) ?? {};
      return {
        ...container,
        ...(resources !== undefined && { resources }),
        ...(resizePolicy !== undefined && { resizePolicy }),
      };
    });
  const initContainers = resized('initContainers');
  const { resources } = wanted;
  return {
    ...spec,
    ...(initContainers.length > 0 && { initContainers }),
    containers: resized('containers'),
    ...(resources !== undefined && { resources }),
  };
}

/** Write-only convenience of Secrets: strings that end up base64-encoded in `data`. */
export function foldStringData(object: KubeObject): KubeObject {
  const { stringData, ...rest } = object;
  if (!isJsonObject(stringData)) return stringData === undefined ? object : (rest as KubeObject);
  const data: JsonObject = isJsonObject(object['data']) ? { ...object['data'] } : {};
  for (const [key, value] of Object.entries(stringData))
    data[key] = Buffer.from(typeof value === 'string' ? value : JSON.stringify(value)).toString('base64');
  return { ...(rest as KubeObject), data };
}

function statusOf(object: KubeObject): JsonObject {
  return isJsonObject(object['status']) ? object['status'] : {};
}

function withField(
  object: KubeObject,
  field: string,
  value: KubeObject[string] | undefined,
  metadata: KubeObject['metadata'],
): KubeObject {
  const copy: KubeObject = { ...object, metadata };
  if (value === undefined) delete copy[field];
  else copy[field] = value;
  return copy;
}
