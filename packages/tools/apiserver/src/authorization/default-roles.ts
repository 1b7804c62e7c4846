/**
 * The default ClusterRoles for users and components, and their bindings.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/#default-roles-and-role-bindings
 */
import type { JsonObject } from '../store/kube-object.ts';
import { allow, allowUrls, read, recordEvents, write } from './rule-text.ts';

export interface DefaultRole {
  readonly rules?: readonly JsonObject[];
  /** The role aggregates the roles that are labelled for it. */
  readonly aggregates?: 'admin' | 'edit' | 'view';
  /** The role is aggregated into that one. */
  readonly partOf?: 'admin' | 'edit' | 'view';
}

const health = '/healthz /livez /readyz';
const reviews = allow('create', 'authentication.k8s.io', 'tokenreviews');
const accessReviews = allow('create', 'authorization.k8s.io', 'subjectaccessreviews');
const requestCertificates = allow('create get list watch', 'certificates.k8s.io', 'certificatesigningrequests');
const podAccess = 'pods/attach pods/exec pods/portforward pods/proxy';
const oldWorkloads = 'daemonsets deployments deployments/scale ingresses networkpolicies replicasets';

const viewRules = [
  allow(
    read,
    'core',
    'configmaps endpoints persistentvolumeclaims persistentvolumeclaims/status pods replicationcontrollers replicationcontrollers/scale serviceaccounts services services/status',
  ),
  allow(
    read,
    'core',
    'bindings limitranges namespaces/status pods/log pods/status replicationcontrollers/status resourcequotas resourcequotas/status',
  ),
  allow(read, 'core', 'namespaces'),
  allow(read, 'core events.k8s.io', 'events'),
  allow(read, 'discovery.k8s.io', 'endpointslices'),
  allow(
    read,
    'apps',
    'controllerrevisions daemonsets daemonsets/status deployments deployments/scale deployments/status replicasets replicasets/scale replicasets/status statefulsets statefulsets/scale statefulsets/status',
  ),
  allow(read, 'autoscaling', 'horizontalpodautoscalers horizontalpodautoscalers/status'),
  allow(read, 'batch', 'cronjobs cronjobs/status jobs jobs/status'),
  allow(
    read,
    'extensions',
    `${oldWorkloads} daemonsets/status deployments/status ingresses/status replicasets/scale replicasets/status replicationcontrollers/scale`,
  ),
  allow(read, 'policy', 'poddisruptionbudgets poddisruptionbudgets/status'),
  allow(read, 'networking.k8s.io', 'ingresses ingresses/status networkpolicies'),
  allow(read, 'resource.k8s.io', 'resourceclaims resourceclaims/status resourceclaimtemplates'),
];

const editRules = [
  allow(read, 'core', `${podAccess} secrets services/proxy`),
  allow('impersonate', 'core', 'serviceaccounts'),
  allow(write, 'core', `pods ${podAccess}`),
  allow('create', 'core', 'pods/eviction'),
  allow(
    write,
    'core',
    'configmaps persistentvolumeclaims replicationcontrollers replicationcontrollers/scale secrets serviceaccounts services services/proxy',
  ),
  allow('create', 'core', 'serviceaccounts/token'),
  allow(write, 'core events.k8s.io', 'events'),
  allow(
    write,
    'apps',
    'daemonsets deployments deployments/rollback deployments/scale replicasets replicasets/scale statefulsets statefulsets/scale',
  ),
  allow(write, 'autoscaling', 'horizontalpodautoscalers'),
  allow(write, 'batch', 'cronjobs jobs'),
  allow(write, 'extensions', `${oldWorkloads} deployments/rollback replicasets/scale replicationcontrollers/scale`),
  allow(write, 'policy', 'poddisruptionbudgets'),
  allow(write, 'networking.k8s.io', 'ingresses networkpolicies'),
  allow(`${read} ${write}`, 'coordination.k8s.io', 'leases'),
  allow(write, 'resource.k8s.io', 'resourceclaims resourceclaimtemplates'),
];

const nodeRules = [
  reviews,
  allow('create', 'authorization.k8s.io', 'localsubjectaccessreviews subjectaccessreviews'),
  allow(read, 'core', 'services'),
  allow(`create ${read}`, 'core', 'nodes'),
  allow('patch update', 'core', 'nodes/status'),
  allow('patch update', 'core', 'nodes'),
  recordEvents,
  allow(read, 'core', 'pods'),
  allow('create delete', 'core', 'pods'),
  allow('patch update', 'core', 'pods/status'),
  allow('create', 'core', 'pods/eviction'),
  allow(read, 'core', 'configmaps secrets'),
  allow('get', 'core', 'persistentvolumeclaims persistentvolumes'),
  allow('get', 'core', 'endpoints'),
  requestCertificates,
  allow('create delete get patch update', 'coordination.k8s.io', 'leases'),
  allow('get', 'storage.k8s.io', 'volumeattachments'),
  allow('create', 'core', 'serviceaccounts/token'),
  allow('get patch update', 'core', 'persistentvolumeclaims/status'),
  allow(read, 'storage.k8s.io', 'csidrivers'),
  allow('create delete get patch update', 'storage.k8s.io', 'csinodes'),
  allow(read, 'node.k8s.io', 'runtimeclasses'),
  allow('get', 'resource.k8s.io', 'resourceclaims'),
  allow('deletecollection', 'resource.k8s.io', 'resourceslices'),
  allow('get', 'core', 'serviceaccounts'),
];

const controllerManagerRules = [
  recordEvents,
  allow('create', 'coordination.k8s.io', 'leases'),
  allow('get update', 'coordination.k8s.io', 'leases', 'kube-controller-manager'),
  allow('create', 'core', 'secrets serviceaccounts'),
  allow('delete', 'core', 'secrets'),
  allow('get', 'core', 'configmaps namespaces secrets serviceaccounts'),
  allow('update', 'core', 'secrets serviceaccounts'),
  reviews,
  accessReviews,
  allow('list watch', '*', '*'),
  allow('create', 'core', 'serviceaccounts/token'),
];

const schedulerRules = [
  recordEvents,
  allow('create', 'coordination.k8s.io', 'leases'),
  allow('get list update watch', 'coordination.k8s.io', 'leases', 'kube-scheduler'),
  allow(`${read} ${write}`, 'coordination.k8s.io', 'leasecandidates'),
  allow(read, 'core', 'nodes'),
  allow(`delete ${read}`, 'core', 'pods'),
  allow('create', 'core', 'bindings pods/binding'),
  allow('patch update', 'core', 'pods/status'),
  allow(read, 'core', 'replicationcontrollers services'),
  allow(read, 'apps extensions', 'replicasets'),
  allow(read, 'apps', 'statefulsets'),
  allow(read, 'policy', 'poddisruptionbudgets'),
  allow(read, 'core', 'persistentvolumeclaims persistentvolumes'),
  reviews,
  accessReviews,
  allow(read, 'storage.k8s.io', 'csinodes'),
  allow(read, 'storage.k8s.io', 'volumeattachments'),
  allow(read, 'core', 'namespaces'),
  allow(read, 'storage.k8s.io', 'csidrivers'),
  allow(read, 'storage.k8s.io', 'csistoragecapacities'),
  allow(read, 'resource.k8s.io', 'deviceclasses'),
  allow(`${read} patch update`, 'resource.k8s.io', 'resourceclaims'),
  allow(`${read} patch update`, 'resource.k8s.io', 'resourceclaims/status'),
  allow('update', 'core', 'pods/finalizers'),
  allow(read, 'resource.k8s.io', 'resourceslices'),
];

const approve = (signer: string): DefaultRole => ({
  rules: [allow('approve', 'certificates.k8s.io', 'signers', `kubernetes.io/${signer}`)],
});
const certificates = 'system:certificates.k8s.io';

export const defaultRoles: Readonly<Record<string, DefaultRole>> = {
  'cluster-admin': { rules: [allow('*', '*', '*'), allowUrls('*', '*')] },
  admin: { aggregates: 'admin' },
  edit: { aggregates: 'edit', partOf: 'admin' },
  view: { aggregates: 'view', partOf: 'edit' },
  'system:aggregate-to-admin': {
    partOf: 'admin',
    rules: [
      allow('create', 'authorization.k8s.io', 'localsubjectaccessreviews'),
      allow(`${read} ${write}`, 'rbac.authorization.k8s.io', 'rolebindings roles'),
    ],
  },
  'system:aggregate-to-edit': { partOf: 'edit', rules: editRules },
  'system:aggregate-to-view': { partOf: 'view', rules: viewRules },
  'system:discovery': {
    rules: [allowUrls('get', `${health} /version /version/ /openapi /openapi/* /api /api/* /apis /apis/*`)],
  },
  'system:basic-user': {
    rules: [
      allow('create', 'authorization.k8s.io', 'selfsubjectaccessreviews selfsubjectrulesreviews'),
      allow('create', 'authentication.k8s.io', 'selfsubjectreviews'),
    ],
  },
  'system:public-info-viewer': { rules: [allowUrls('get', `${health} /version /version/`)] },
  // The reference server shows its OpenID configuration to everyone.
  'system:openshift:public-info-viewer': { rules: [allowUrls('get', '/.well-known /.well-known/*')] },
  'system:monitoring': {
    rules: [
      allowUrls('get', `${health} /healthz/* /livez/* /readyz/* /metrics /metrics/slis`),
      allow('get', 'core', 'nodes/metrics'),
    ],
  },
  'system:service-account-issuer-discovery': {
    rules: [
      allowUrls(
        'get',
        '/.well-known/openid-configuration /.well-known/openid-configuration/ /openid/v1/jwks /openid/v1/jwks/',
      ),
    ],
  },
  'system:auth-delegator': { rules: [reviews, accessReviews] },
  'system:heapster': {
    rules: [allow(read, 'core', 'events namespaces nodes pods'), allow(read, 'extensions', 'deployments')],
  },
  'system:kube-aggregator': { rules: [allow(read, 'core', 'endpoints services')] },
  'system:kube-controller-manager': { rules: controllerManagerRules },
  'system:kube-dns': { rules: [allow('list watch', 'core', 'endpoints services')] },
  'system:kube-scheduler': { rules: schedulerRules },
  'system:volume-scheduler': {
    rules: [
      allow(`${read} patch update`, 'core', 'persistentvolumes'),
      allow(read, 'storage.k8s.io', 'storageclasses'),
      allow(`${read} patch update`, 'core', 'persistentvolumeclaims'),
    ],
  },
  'system:kubelet-api-admin': {
    rules: [
      allow(read, 'core', 'nodes'),
      allow('proxy', 'core', 'nodes'),
      allow('*', 'core', 'nodes/log nodes/metrics nodes/proxy nodes/stats'),
      allow('*', 'core', 'nodes/configz nodes/healthz nodes/pods'),
    ],
  },
  'system:node': { rules: nodeRules },
  'system:node-bootstrapper': { rules: [requestCertificates] },
  'system:node-problem-detector': {
    rules: [allow('get', 'core', 'nodes'), allow('patch', 'core', 'nodes/status'), recordEvents],
  },
  'system:node-proxier': {
    rules: [
      allow('list watch', 'core', 'endpoints services'),
      allow(read, 'core', 'nodes'),
      recordEvents,
      allow('list watch', 'networking.k8s.io', 'servicecidrs'),
      allow('list watch', 'discovery.k8s.io', 'endpointslices'),
    ],
  },
  'system:persistent-volume-provisioner': {
    rules: [
      allow(`create delete ${read}`, 'core', 'persistentvolumes'),
      allow(`${read} update`, 'core', 'persistentvolumeclaims'),
      allow(read, 'storage.k8s.io', 'storageclasses'),
      allow('watch', 'core', 'events'),
      recordEvents,
    ],
  },
  [`${certificates}:certificatesigningrequests:nodeclient`]: {
    rules: [allow('create', 'certificates.k8s.io', 'certificatesigningrequests/nodeclient')],
  },
  [`${certificates}:certificatesigningrequests:selfnodeclient`]: {
    rules: [allow('create', 'certificates.k8s.io', 'certificatesigningrequests/selfnodeclient')],
  },
  [`${certificates}:legacy-unknown-approver`]: approve('legacy-unknown'),
  [`${certificates}:kubelet-serving-approver`]: approve('kubelet-serving'),
  [`${certificates}:kube-apiserver-client-approver`]: approve('kube-apiserver-client'),
  [`${certificates}:kube-apiserver-client-kubelet-approver`]: approve('kube-apiserver-client-kubelet'),
};

/** Subjects of the binding that has the name of its role: `Group/NAME`, `User/NAME` or `ServiceAccount/NAMESPACE/NAME`. */
export const defaultBindings: Readonly<Record<string, readonly string[]>> = {
  'cluster-admin': ['Group/system:masters'],
  'system:monitoring': ['Group/system:monitoring'],
  'system:discovery': ['Group/system:authenticated'],
  'system:openshift:public-info-viewer': ['Group/system:authenticated', 'Group/system:unauthenticated'],
  'system:basic-user': ['Group/system:authenticated'],
  'system:public-info-viewer': ['Group/system:authenticated', 'Group/system:unauthenticated'],
  'system:node-proxier': ['User/system:kube-proxy'],
  'system:kube-controller-manager': ['User/system:kube-controller-manager'],
  'system:kube-dns': ['ServiceAccount/kube-system/kube-dns'],
  'system:kube-scheduler': ['User/system:kube-scheduler'],
  'system:volume-scheduler': ['User/system:kube-scheduler'],
  'system:node': [],
  'system:service-account-issuer-discovery': ['Group/system:serviceaccounts'],
};
