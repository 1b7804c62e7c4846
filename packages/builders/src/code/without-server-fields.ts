/**
 * Removes server-set fields from the output of `kubectl get -o yaml`: they belong to the live object, not to its
 * manifest.
 */
import type { V1Job } from '../gen/batch/v1.ts';
import type { V1PersistentVolumeClaimSpec, V1PersistentVolumeSpec, V1ServiceSpec } from '../gen/core/v1.ts';
import type { KubeObject, ObjectMeta } from '../kinds/kind.ts';
import { typeOfKind } from '../schema/definitions.ts';
import { withoutDefaults } from './without-defaults.ts';

const boundByController = 'pv.kubernetes.io/bound-by-controller';

/** Annotations in which kubectl and controllers record state. */
const stateAnnotations = [
  'kubectl.kubernetes.io/last-applied-configuration',
  'deployment.kubernetes.io/revision',
  'pv.kubernetes.io/bind-completed',
  boundByController,
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
];

export function withoutServerFields(object: KubeObject): KubeObject {
  const { status: _status, ...rest } = object as KubeObject & { status?: unknown };
  const {
    creationTimestamp: _creationTimestamp,
    generation: _generation,
    managedFields: _managedFields,
    resourceVersion: _resourceVersion,
    selfLink: _selfLink,
    uid,
    annotations,
    ...metadata
  } = object.metadata;
  const own = withoutStateAnnotations(annotations ?? {});
  const manifest = { ...rest, metadata: { ...metadata, ...(Object.keys(own).length > 0 && { annotations: own }) } };
  if (uid === undefined) return manifest;
  const type = typeOfKind(object.apiVersion, object.kind);
  const plain = withoutDefaults(withoutOwners(manifest), type);
  if (annotations?.[boundByController] !== undefined) return withoutVolume(plain);
  if (type === '@core.Service') return withoutAddress(plain);
  return type === '@batch.Job' ? withoutOwnSelector(plain) : plain;
}

function withoutStateAnnotations(annotations: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  if (!stateAnnotations.some((name) => name in annotations)) return annotations;
  return Object.fromEntries(Object.entries(annotations).filter(([name]) => !stateAnnotations.includes(name)));
}

/** No owner in another cluster has these UIDs, so its garbage collector would delete the object. */
function withoutOwners(object: KubeObject): KubeObject {
  const { ownerReferences: _ownerReferences, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/** Another cluster has other addresses; `None` is a choice, not an address. */
function withoutAddress(service: KubeObject & { readonly spec?: V1ServiceSpec }): KubeObject {
  const { clusterIP, clusterIPs: _clusterIPs, ipFamilies, ipFamilyPolicy, ...spec } = service.spec ?? {};
  const families = ipFamilyPolicy === 'SingleStack' ? {} : { ipFamilies, ipFamilyPolicy };
  const headless = clusterIP === 'None' ? { clusterIP } : {};
  return Object.assign({ ...service }, { spec: { ...headless, ...spec, ...families } });
}

/** Selector and labels contain the UID of the live Job. */
function withoutOwnSelector(job: KubeObject & Pick<V1Job, 'spec'>): KubeObject {
  if (job.spec === undefined || job.spec.manualSelector === true) return job;
  const { selector: _selector, template, ...spec } = job.spec;
  const inner = { ...template, metadata: withoutOwnLabels(template.metadata ?? {}) };
  return Object.assign({ ...job, metadata: withoutOwnLabels(job.metadata) }, { spec: { ...spec, template: inner } });
}

function withoutOwnLabels({ labels = {}, ...metadata }: ObjectMeta): ObjectMeta {
  const isOwn = /^(batch\.kubernetes\.io\/)?(controller-uid|job-name)$/;
  const others = Object.entries(labels).filter(([name]) => !isOwn.test(name));
  return others.length === 0 ? metadata : { ...metadata, labels: Object.fromEntries(others) };
}

/** Removes the binding between a claim and its volume. */
function withoutVolume(
  object: KubeObject & { readonly spec?: V1PersistentVolumeClaimSpec & V1PersistentVolumeSpec },
): KubeObject {
  const { volumeName: _volumeName, claimRef: _claimRef, ...spec } = object.spec ?? {};
  return Object.assign({ ...object }, { spec });
}
