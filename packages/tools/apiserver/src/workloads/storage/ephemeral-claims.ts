/** Creates the claims of generic ephemeral volumes; they are deleted with their pod. */
import type { V1PersistentVolumeClaim, V1Pod } from '@k8sop/builders/k8s/core/v1';
import type { Controller } from '../controller.ts';
import { ownerReference } from '../owners.ts';

const kind = 'persistentvolumeclaims';

export const ephemeralClaims: Controller<'pods'> = {
  name: 'ephemeral-volume-controller',
  kind: 'pods',
  watches: {},
  async reconcile(pod, cluster) {
    if (pod.metadata.deletionTimestamp !== undefined) return undefined;
    for (const claim of claimsOf(pod)) {
      const { namespace, name = '' } = claim.metadata;
      if (cluster.get(kind, namespace, name) === undefined) await cluster.create(kind, claim);
    }
    return undefined;
  },
};

function claimsOf(pod: V1Pod): V1PersistentVolumeClaim[] {
  const { name: podName = '', namespace = '' } = pod.metadata;
  return (pod.spec?.volumes ?? []).flatMap(({ name, ephemeral }) => {
    if (ephemeral?.volumeClaimTemplate === undefined) return [];
    const { metadata, spec } = ephemeral.volumeClaimTemplate;
    const own = { ...metadata, name: `${podName}-${name}`, namespace, ownerReferences: [ownerReference(pod)] };
    return [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: own, spec }];
  });
}
