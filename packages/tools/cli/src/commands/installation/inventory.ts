/**
 * The label by which `k8sop deploy` and `k8sop uninstall` find the objects of earlier releases, and the annotation that distinguishes these
 * from copies. `k8sop manifests` sets both too, so the commands can alternate.
 */
import { createHash } from 'node:crypto';
import { type KubeObject, type Manifests, manifests } from '@k8sop/builders';
import type { V1Service } from '@k8sop/builders/k8s/core/v1';
import * as kinds from '@k8sop/builders/kinds';
import { isWorkload } from '../workload.ts';

export const inventoryLabel = 'k8sop.dev/inventory';
/** Names the object that has it, so it is wrong in a copy. */
export const identityAnnotation = 'k8sop.dev/applied-as';

/** The name and the namespace of an operator's workload. */
export interface InstallationName {
  readonly name: string;
  readonly namespace: string;
}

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
export function inventoryOf({ metadata: { namespace, name } }: Pick<KubeObject, 'metadata'>): string {
  const id = `${namespace}.${name}`;
  return id.length <= 63 ? id : createHash('sha256').update(id).digest('hex').slice(0, 32);
}

/** CRDs and namespaces get no label: shards share them, and deleting them deletes users' objects. */
export function withInventory(bundle: Manifests): Manifests {
  const workload = bundle.objects.find(isWorkload);
  if (workload === undefined) return bundle;
  const marked = (object: KubeObject): KubeObject => {
    const labels = { ...object.metadata.labels, [inventoryLabel]: inventoryOf(workload) };
    const annotations = { ...object.metadata.annotations, [identityAnnotation]: identityOf(object) };
    return { ...object, metadata: { ...object.metadata, labels, annotations } };
  };
  return manifests(
    bundle.objects.map((object) => (inventoryKinds.some(({ kind }) => kind === object.kind) ? marked(object) : object)),
  );
}

/** What follows the operator's name in the names that k8sop 0.3 generates. */
const generatedSuffixes: Readonly<Record<string, RegExp>> = {
  Role: /^(-lease|-raft|-webhooks)?$/,
  RoleBinding: /^(-lease|-raft|-webhooks)?$/,
  Service: /^-webhooks$/,
  ConfigMap: /^-dashboard$/,
  Issuer: /^(-webhooks)?-(root|peers)$/,
  Certificate: /^(-webhooks)?-(ca|tls)$/,
};

/**
 * Whether a release of the operator `name` applied this object, which has its label. Controllers, `kubectl expose` and people copy labels.
 * k8sop 0.3 wrote no annotation, so its objects are known by their field manager and their name.
 */
export function isOfRelease(object: KubeObject, name: string): boolean {
  const { annotations, managedFields = [], ownerReferences, name: own = '' } = object.metadata;
  if (ownerReferences !== undefined) return false;
  const identity = annotations?.[identityAnnotation];
  if (identity !== undefined) return identity === identityOf(object);
  const applied = managedFields.find(({ manager, operation }) => manager === 'kubectl' && operation === 'Apply');
  const { clusterIP, ports } = (object as V1Service).spec ?? {};
  const isPeerService = clusterIP === 'None' && ports?.[0]?.name === 'raft'; // the user names it
  const suffixes = generatedSuffixes[object.kind] ?? /^(-webhooks)?$/;
  const isGenerated = isPeerService || (own.startsWith(name) && suffixes.test(own.slice(name.length)));
  return isGenerated && JSON.stringify(applied?.fieldsV1 ?? {}).includes(`"f:${inventoryLabel}"`);
}

function identityOf({ kind, metadata: { namespace, name } }: KubeObject): string {
  return [kind, namespace, name].filter(Boolean).join('/');
}
