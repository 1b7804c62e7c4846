/** Maintains the phase of volumes, and deletes released ones whose reclaim policy is Delete. */
import type { V1PersistentVolume } from '@k8sop/builders/k8s/core/v1';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { provisionedBy } from './claims.ts';

export const volumes: Controller<'persistentvolumes'> = {
  name: 'persistentvolume-controller',
  kind: 'persistentvolumes',
  watches: {
    persistentvolumeclaims: ({ spec }) => {
      const { volumeName } = (spec ?? {}) as { readonly volumeName?: string };
      return volumeName === undefined ? [] : [volumeName];
    },
  },
  async reconcile(volume, cluster) {
    const phase = phaseOf(volume, cluster);
    if (phase !== volume.status?.phase) {
      await cluster.updateStatus('persistentvolumes', { ...volume, status: { ...volume.status, phase } });
    }
    const { persistentVolumeReclaimPolicy: policy } = volume.spec ?? {};
    const isOurs = volume.metadata.annotations?.[provisionedBy] !== undefined;
    if (phase === 'Released' && policy === 'Delete' && isOurs) await cluster.delete('persistentvolumes', volume);
    return undefined;
  },
};

function phaseOf({ spec }: V1PersistentVolume, cluster: Cluster): string {
  const { namespace, name = '', uid } = spec?.claimRef ?? {};
  if (uid === undefined) return 'Available';
  return cluster.get('persistentvolumeclaims', namespace, name)?.metadata.uid === uid ? 'Bound' : 'Released';
}
