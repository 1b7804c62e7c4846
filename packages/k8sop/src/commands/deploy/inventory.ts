/** The label by which `k8sop deploy` finds the objects of earlier releases. `k8sop manifests` sets it too, so the two can alternate. */
import { createHash } from 'node:crypto';
import { type KubeObject, type Manifests, manifests } from '@k8sop/builders';
import * as kinds from '@k8sop/builders/kinds';
import { isWorkload } from '../workload.ts';

export const inventoryLabel = 'k8sop.dev/inventory';

const custom = (apiVersion: string, kind: string): kinds.Kind<KubeObject> => ({
  apiVersion,
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});

/** The kinds that a release may drop, in the order of deletion: permissions go before the policy that limits them. */
export const inventoryKinds: readonly kinds.Kind<KubeObject>[] = [
  kinds.MutatingWebhookConfiguration,
  kinds.ValidatingWebhookConfiguration,
  kinds.Deployment,
  kinds.StatefulSet,
  kinds.PodDisruptionBudget,
  kinds.Service,
  kinds.NetworkPolicy,
  kinds.ClusterRoleBinding,
  kinds.RoleBinding,
  kinds.ClusterRole,
  kinds.Role,
  kinds.ValidatingAdmissionPolicyBinding,
  kinds.ValidatingAdmissionPolicy,
  kinds.ServiceAccount,
  kinds.ConfigMap,
  custom('cert-manager.io/v1', 'Certificate'),
  custom('cert-manager.io/v1', 'Issuer'),
  custom('monitoring.coreos.com/v1', 'PodMonitor'),
  custom('monitoring.coreos.com/v1', 'PrometheusRule'),
];

/** Returns `NAMESPACE.NAME` of the workload, or a hash if that is too long for a label. */
export function inventoryOf({ metadata: { namespace, name } }: KubeObject): string {
  const id = `${namespace}.${name}`;
  return id.length <= 63 ? id : createHash('sha256').update(id).digest('hex').slice(0, 32);
}

/** CRDs and namespaces get no label: shards share them, and deleting them deletes users' objects. */
export function withInventory(bundle: Manifests): Manifests {
  const workload = bundle.objects.find(isWorkload);
  if (workload === undefined) return bundle;
  const label = { [inventoryLabel]: inventoryOf(workload) };
  return manifests(
    bundle.objects.map((object) =>
      inventoryKinds.some(({ kind }) => kind === object.kind)
        ? { ...object, metadata: { ...object.metadata, labels: { ...object.metadata.labels, ...label } } }
        : object,
    ),
  );
}
