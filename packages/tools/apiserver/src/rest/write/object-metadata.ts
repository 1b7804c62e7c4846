/** The metadata fields that belong to the server: set on creation, carried over on every update. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { timestamp } from '../../store/clock.ts';
import { canonicalMetadata, type KubeObject, type ObjectMeta, type OwnerReference } from '../../store/kube-object.ts';
import { generateName } from '../../store/random-source.ts';
import type { ApiCore } from '../api-core.ts';
import { wrongNamespace } from '../reply/status-error.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { initialGeneration, nextGeneration } from './generation.ts';
import type { WriteContext } from './write-context.ts';

/** Metadata of a new object, whose `resourceVersion` the store sets. */
export function newMetadata(core: ApiCore, served: ServedResource, object: KubeObject): ObjectMeta {
  return canonicalMetadata({
    ...object.metadata,
    uid: core.random.uuid(),
    creationTimestamp: timestamp(core.clock.nowMs()),
    generation: initialGeneration(served, object) ?? object.metadata.generation,
    resourceVersion: undefined,
    deletionTimestamp: undefined,
    deletionGracePeriodSeconds: undefined,
    selfLink: undefined,
  });
}

/** The name of a new object in errors: its `name`, or else its `generateName`. */
export function nameOrGenerateName({ name = '', generateName: base = '' }: ObjectMeta): string {
  return name === '' ? base : name;
}

/** Fills `metadata.name` from `generateName` where it is missing. */
export function withGeneratedName(core: ApiCore, object: KubeObject): KubeObject {
  const { name, generateName: base } = object.metadata;
  if ((name !== undefined && name !== '') || base === undefined || base === '') return object;
  return { ...object, metadata: { ...object.metadata, name: generateName(base, core.random) } };
}

/**
 * The object in the namespace of the request. A namespaced object may leave its namespace out; a cluster-scoped one loses
 * the one that it names.
 * @throws StatusError 400 when the object does not name the namespace of the request.
 */
export function inRequestNamespace(object: KubeObject, namespace: string | undefined): KubeObject {
  const given = object.metadata.namespace ?? '';
  if (given === (namespace ?? '')) return object;
  if (namespace === undefined) return { ...object, metadata: withMember(object.metadata, 'namespace', undefined) };
  if (given !== '') throw wrongNamespace();
  return { ...object, metadata: { ...object.metadata, namespace } };
}

/** Drops duplicate owner references with a warning, as Kubernetes does. */
export function withDistinctOwners(object: KubeObject, warnings: string[] | undefined): KubeObject {
  const owners = object.metadata.ownerReferences ?? [];
  if (owners.length < 2) return object;
  const distinct = new Map<string, OwnerReference>();
  const repeated = new Set<string>();
  for (const owner of owners) {
    const { apiVersion, kind, name, uid, controller, blockOwnerDeletion } = owner;
    const identity = JSON.stringify([apiVersion, kind, name, uid, controller, blockOwnerDeletion]);
    if (distinct.has(identity)) repeated.add(uid);
    else distinct.set(identity, owner);
  }
  if (repeated.size === 0) return object;
  warnings?.push(
    `.metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${[...repeated].join(', ')}`,
  );
  return { ...object, metadata: { ...object.metadata, ownerReferences: [...distinct.values()] } };
}

/** Metadata of a changed object: the server's fields come from `old`, the writer's from `next`. */
export function updatedMetadata(
  served: ServedResource,
  next: KubeObject,
  old: KubeObject,
  { subresource, emptied }: Pick<WriteContext, 'subresource' | 'emptied'>,
): ObjectMeta {
  const before = old.metadata;
  const source = subresource === 'status' ? statusWriterMetadata(served, next.metadata, before) : next.metadata;
  const metadata: Record<string, unknown> = { ...source };
  for (const field of serverFields) {
    if (before[field] === undefined) delete metadata[field];
    else metadata[field] = before[field];
  }
  if (subresource !== 'status' && subresource !== 'finalize') {
    const generation = nextGeneration(served, { ...next, ...emptied }, old);
    if (generation !== undefined) metadata['generation'] = generation;
  }
  const canonical = canonicalMetadata(metadata as ObjectMeta);
  return sameJson(canonical, before) ? before : canonical;
}

/** Groups whose `/status` updates only the status, as for custom resources. For other kinds it updates metadata too. */
const statusOnlyGroups = new Set([
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'flowcontrol.apiserver.k8s.io',
  'admissionregistration.k8s.io',
]);

/** The metadata that a write to `/status` may change. */
export function statusWriterMetadata(served: ServedResource, given: ObjectMeta, before: ObjectMeta): ObjectMeta {
  if (served.custom !== undefined || statusOnlyGroups.has(served.info.group)) {
    return withMember(before, 'managedFields', given.managedFields);
  }
  // a status update can't change the labels of a Deployment or the owners of a pod
  if (served.qualifiedName === 'deployments.apps') return withMember(given, 'labels', before.labels);
  return served.qualifiedName === 'pods' ? withMember(given, 'ownerReferences', before.ownerReferences) : given;
}

function withMember<Name extends keyof ObjectMeta>(
  metadata: ObjectMeta,
  name: Name,
  value: ObjectMeta[Name],
): ObjectMeta {
  const copy = { ...metadata };
  if (value === undefined) delete copy[name];
  else copy[name] = value;
  return copy;
}

const serverFields = [
  'name',
  'namespace',
  'generateName',
  'selfLink',
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
] as const;
