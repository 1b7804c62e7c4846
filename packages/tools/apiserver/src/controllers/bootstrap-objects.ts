/** The objects that every cluster is bootstrapped with. */
import type { ApiCore } from '../rest/api-core.ts';
import { storeKey } from '../rest/resource/served-resource.ts';
import { createObject } from '../rest/write/create-object.ts';
import { systemWrite } from '../rest/write/write-context.ts';
import { systemPriorities } from '../schema/builtin/cluster/node-rules.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';

const namespaces = ['default', 'kube-node-lease', 'kube-public', 'kube-system'];

/** Creates the missing objects and leaves existing ones unchanged. */
export function bootstrapObjects(core: ApiCore): void {
  for (const name of namespaces) {
    ensure(core, 'namespaces', {
      kind: 'Namespace',
      apiVersion: 'v1',
      metadata: { name, labels: { 'kubernetes.io/metadata.name': name } },
    });
  }
  ensure(core, 'services', {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name: 'kubernetes', namespace: 'default', labels: { component: 'apiserver', provider: 'kubernetes' } },
    spec: kubernetesService,
  });
  for (const [name, description] of Object.entries(priorityDescriptions)) {
    ensure(core, 'priorityclasses.scheduling.k8s.io', {
      kind: 'PriorityClass',
      apiVersion: 'scheduling.k8s.io/v1',
      metadata: { name },
      value: systemPriorities.get(name) ?? 0,
      description,
      preemptionPolicy: 'PreemptLowerPriority',
    });
  }
}

const priorityDescriptions = {
  'system-node-critical': 'Used for system critical pods that must not be moved from their current node.',
  'system-cluster-critical':
    'Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.',
};

const kubernetesService: JsonObject = {
  ports: [{ name: 'https', protocol: 'TCP', port: 443, targetPort: 6443 }],
  clusterIP: '10.96.0.1',
  clusterIPs: ['10.96.0.1'],
  type: 'ClusterIP',
  sessionAffinity: 'None',
  ipFamilies: ['IPv4'],
  ipFamilyPolicy: 'SingleStack',
  internalTrafficPolicy: 'Cluster',
};

/** Creates an object of a built-in resource such as `roles.rbac.authorization.k8s.io`, unless one of its name exists. */
export function ensure(core: ApiCore, resource: string, object: KubeObject): void {
  const served = core.registry.builtin(resource);
  const { name = '', namespace } = object.metadata;
  if (served.collection.get(storeKey(namespace, name)) === undefined) {
    createObject(core, served, namespace, object, systemWrite);
  }
}
