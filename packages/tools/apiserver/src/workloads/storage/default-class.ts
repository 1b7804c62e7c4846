/** The StorageClass of claims that name none. */
import type { V1StorageClass } from '@k8sop/builders/k8s/storage.k8s.io/v1';

export const defaultClass: V1StorageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: 'simulated.k8sop.dev',
  allowVolumeExpansion: true,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'Immediate',
};
