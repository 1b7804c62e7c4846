/**
 * Binds claims to volumes. Where a StorageClass names a provisioner, a volume is provisioned.
 *
 * @see https://kubernetes.io/docs/concepts/storage/persistent-volumes/
 */
import type { V1ObjectReference, V1PersistentVolume, V1PersistentVolumeClaim } from '@k8sop/builders/k8s/core/v1';
import type { V1StorageClass } from '@k8sop/builders/k8s/storage.k8s.io/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import type { NewEvent } from '../event-recorder.ts';
import { classOf } from './class-of.ts';
import { findVolume } from './volume-match.ts';

export const selectedNode = 'volume.kubernetes.io/selected-node';
const byController = { 'pv.kubernetes.io/bound-by-controller': 'yes' };

export const claims: Controller<'persistentvolumeclaims'> = {
  name: 'persistentvolume-controller',
  kind: 'persistentvolumeclaims',
  watches: {
    persistentvolumes: (_volume, cluster) => unboundClaims(cluster),
    'storageclasses.storage.k8s.io': (_class, cluster) => unboundClaims(cluster),
  },
  async reconcile(claim, cluster) {
    if (claim.metadata.deletionTimestamp !== undefined || claim.status?.phase === 'Bound') return undefined;
    const volume = findVolume(claim, cluster.list('persistentvolumes')) ?? (await provision(claim, cluster));
    if (volume !== undefined) await bind(claim, volume, cluster);
    return undefined;
  },
};

function unboundClaims(cluster: Cluster): string[] {
  return cluster
    .list('persistentvolumeclaims')
    .filter(({ status }) => status?.phase !== 'Bound')
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
}

async function bind(claim: V1PersistentVolumeClaim, volume: V1PersistentVolume, cluster: Cluster): Promise<void> {
  const claimRef = referenceTo(claim);
  if (volume.spec?.claimRef?.uid === undefined) {
    const annotations = { ...volume.metadata.annotations, ...(volume.spec?.claimRef === undefined && byController) };
    const metadata = { ...volume.metadata, annotations };
    await cluster.update('persistentvolumes', { ...volume, metadata, spec: { ...volume.spec, claimRef } });
  }
  const volumeName = volume.metadata.name ?? '';
  const marks = { 'pv.kubernetes.io/bind-completed': 'yes', ...(claim.spec?.volumeName === undefined && byController) };
  const annotations = { ...claim.metadata.annotations, ...marks };
  const bound = await cluster.update('persistentvolumeclaims', {
    ...claim,
    metadata: { ...claim.metadata, annotations },
    spec: { ...claim.spec, volumeName },
  });
  const { accessModes, capacity } = volume.spec ?? {};
  const status = {
    phase: 'Bound',
    ...(accessModes !== undefined && { accessModes }),
    ...(capacity !== undefined && { capacity }),
  };
  if (!sameJson(status, claim.status)) await cluster.updateStatus('persistentvolumeclaims', { ...bound, status });
}

function referenceTo({ metadata }: V1PersistentVolumeClaim): V1ObjectReference {
  const { namespace = '', name = '', uid = '', resourceVersion = '' } = metadata;
  return { kind: 'PersistentVolumeClaim', namespace, name, uid, apiVersion: 'v1', resourceVersion };
}

/** Provisions a volume for the claim, if its class has a provisioner and need not wait for a pod. */
async function provision(claim: V1PersistentVolumeClaim, cluster: Cluster): Promise<V1PersistentVolume | undefined> {
  const { volumeName } = claim.spec ?? {};
  const found = cluster.get('storageclasses.storage.k8s.io', undefined, classOf(claim));
  const obstacle = volumeName === undefined ? obstacleTo(claim, found) : undefined;
  if (obstacle !== undefined) await cluster.event(claim, obstacle);
  if (obstacle !== undefined || found === undefined || volumeName !== undefined) return undefined;
  const volume = await cluster.create('persistentvolumes', volumeFor(claim, found));
  const message = `Successfully provisioned volume ${volume.metadata.name}`;
  await cluster.event(claim, { reason: 'ProvisioningSucceeded', message });
  return volume;
}

function obstacleTo(claim: V1PersistentVolumeClaim, found: V1StorageClass | undefined): NewEvent | undefined {
  const name = classOf(claim);
  if (name === '') {
    const message = 'no persistent volumes available for this claim and no storage class is set';
    return { reason: 'FailedBinding', message };
  }
  if (found === undefined) {
    const message = `storageclass.storage.k8s.io "${name}" not found`;
    return { type: 'Warning', reason: 'ProvisioningFailed', message };
  }
  if (found.volumeBindingMode === 'WaitForFirstConsumer' && claim.metadata.annotations?.[selectedNode] === undefined) {
    return { reason: 'WaitForFirstConsumer', message: 'waiting for first consumer to be created before binding' };
  }
  if (found.provisioner !== 'kubernetes.io/no-provisioner') return undefined;
  return {
    type: 'Warning',
    reason: 'ProvisioningFailed',
    message: 'no volume plugin matched name: kubernetes.io/no-provisioner',
  };
}

export const provisionedBy = 'pv.kubernetes.io/provisioned-by';

function volumeFor(
  claim: V1PersistentVolumeClaim,
  { metadata, provisioner, reclaimPolicy }: V1StorageClass,
): V1PersistentVolume {
  const name = `pvc-${claim.metadata.uid}`;
  const { accessModes, resources, volumeMode } = claim.spec ?? {};
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, annotations: { [provisionedBy]: provisioner } },
    spec: {
      ...(accessModes !== undefined && { accessModes }),
      capacity: { storage: resources?.requests?.['storage'] ?? '0' },
      claimRef: referenceTo(claim),
      ...sourceOf(provisioner, name),
      persistentVolumeReclaimPolicy: reclaimPolicy ?? 'Delete',
      storageClassName: metadata.name ?? '',
      ...(volumeMode !== undefined && { volumeMode }),
    },
  };
}

/**
 * Names with a slash, such as `rancher.io/local-path`, are not CSI drivers: those provisioners create hostPath volumes.
 */
function sourceOf(
  provisioner: string,
  volume: string,
): Pick<NonNullable<V1PersistentVolume['spec']>, 'csi' | 'hostPath'> {
  const isDriver = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/i.test(provisioner);
  return isDriver
    ? { csi: { driver: provisioner, volumeHandle: volume } }
    : { hostPath: { path: `/var/lib/volumes/${volume}`, type: 'DirectoryOrCreate' } };
}
