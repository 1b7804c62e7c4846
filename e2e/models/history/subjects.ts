/** For each kind that has a builder: a small valid manifest, and the values that the model tries in its fields. */

/** By dotted path, in which a number is the index of a list. The model also tries each field as the base manifest has it. */
type Fields = Readonly<Record<string, readonly unknown[]>>;

export interface Subject {
  readonly base: object;
  readonly fields: Fields;
}

const labels = { app: 'a' };
const selector = { matchLabels: labels };
const selectors = [{}, { matchLabels: { b: 'c' } }, { matchExpressions: [{ key: 'b', operator: 'Exists' }] }];
const antiAffinity = {
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone', labelSelector: selector }],
};
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const rbac = 'rbac.authorization.k8s.io';

function below(prefix: string, fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).map(([path, values]) => [`${prefix}.${path}`, values]));
}

const metadata = below('metadata', { labels: [{}, { b: 'c' }], annotations: [{}, { b: 'c' }, { d: '' }] });

const container: Fields = {
  image: ['a:2', 'a:latest'],
  imagePullPolicy: ['', 'Always'],
  args: [[], ['b']],
  env: [
    [],
    [{ name: 'A' }],
    [{ name: 'A', value: 'b' }],
    [{ name: 'A', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
  ],
  ports: [
    [],
    [{ containerPort: 80 }],
    [{ containerPort: 80, protocol: '' }],
    [{ containerPort: 80, protocol: '', name: 'http' }],
    [{ containerPort: 80, protocol: 'UDP' }],
    [{ containerPort: 81, name: 'http' }],
  ],
  resources: [{}, { limits: {} }, { limits: { cpu: '0.5' } }, { requests: { memory: '1Gi' } }],
  securityContext: [{}, { runAsUser: 1000 }, { capabilities: { add: [] } }, { capabilities: { drop: ['ALL'] } }],
  lifecycle: [{}, { preStop: { httpGet: { port: 80 } } }, { preStop: { exec: { command: ['b'] } } }],
  readinessProbe: [
    { httpGet: { port: 80 } },
    { tcpSocket: { port: 80 }, periodSeconds: 5 },
    { grpc: { port: 80 }, periodSeconds: 0 },
  ],
};

const sources = [
  {},
  { emptyDir: {} },
  { emptyDir: { medium: 'Memory' } },
  { configMap: { name: 'b' } },
  { secret: { secretName: 'b', defaultMode: 256 } },
  { persistentVolumeClaim: { claimName: 'b' } },
];

const pod: Fields = {
  ...below('containers.0', container),
  initContainers: [
    [],
    [{ name: 'i', image: 'a:1' }],
    [{ name: 'i', image: 'a:1', ports: [{ containerPort: 80, protocol: '' }] }],
  ],
  serviceAccountName: ['', 'default', 'one', 'two'],
  serviceAccount: ['', 'one', 'two'],
  volumes: [[], ...sources.map((source) => [{ name: 'v', ...source }])],
  affinity: [{}, { podAntiAffinity: {} }, { podAntiAffinity: antiAffinity }],
  securityContext: [{}, { fsGroup: 1000 }, { seccompProfile: { type: 'RuntimeDefault' } }],
  dnsConfig: [{}, { searches: ['b'] }],
  dnsPolicy: ['', 'Default'],
  hostNetwork: [false, true],
  nodeSelector: [{}, { b: 'c' }],
  imagePullSecrets: [[], [{ name: 'b' }]],
  tolerations: [[], [{ key: 'b', operator: 'Exists' }]],
  terminationGracePeriodSeconds: [0, 5],
};

const containers = [{ name: 'a', image: 'a:1' }];
const template = { ...below('template.spec', pod), 'template.metadata.annotations': [{}, { b: 'c' }] };
const served = { selector, template: { metadata: { labels }, spec: { containers } } };
const job = { template: { spec: { containers, restartPolicy: 'Never' } } };
const jobFields = {
  parallelism: [0, 2],
  backoffLimit: [0, 2],
  suspend: [false, true],
  ttlSecondsAfterFinished: [0, 60],
};

function withSpec(spec: object, fields: Fields): Subject {
  return { base: { spec }, fields: { ...metadata, ...below('spec', fields) } };
}

function flat(base: object, fields: Fields = {}): Subject {
  return { base, fields: { ...metadata, ...fields } };
}

const rule = { apiGroups: [''], resources: ['pods'], verbs: ['get'] };
const role = flat({}, { rules: [[], [rule], [{ ...rule, resourceNames: ['b'] }]] });
const binding = flat(
  { roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'none' } },
  { subjects: [[], [{ kind: 'User', name: 'u' }], [{ kind: 'ServiceAccount', name: 'one', namespace: 'b' }]] },
);

/** The admission objects match only a group that does not exist, so they affect no other object. */
const unserved = [
  { apiGroups: ['none.example.com'], apiVersions: ['v1'], resources: ['nones'], operations: ['CREATE'] },
];
const webhook = { name: 'a.example.com', admissionReviewVersions: ['v1'], sideEffects: 'None', rules: unserved };
const webhooks = flat(
  { webhooks: [{ ...webhook, clientConfig: { service: { namespace: 'none', name: 'none' } } }] },
  below('webhooks.0', {
    failurePolicy: ['Ignore', 'Fail'],
    timeoutSeconds: [5],
    objectSelector: selectors,
    'clientConfig.service.port': [8443],
    matchConditions: [[], [{ name: 'b', expression: 'true' }]],
  }),
);
const policyFields = {
  failurePolicy: ['Ignore'],
  variables: [[], [{ name: 'b', expression: '1' }]],
  'matchConstraints.objectSelector': selectors,
};
const matchResources = [{ objectSelector: selector }, { resourceRules: unserved }];
const mutations = [{ patchType: 'JSONPatch', jsonPatch: { expression: '[]' } }];
const backend = { service: { name: 'a', port: { number: 80 } } };
const cpu = (target: object) => [{ type: 'Resource', resource: { name: 'cpu', target } }];

export const subjects: Readonly<Record<string, Subject>> = {
  Deployment: withSpec(served, {
    ...template,
    replicas: [0, 3],
    strategy: [{}, { type: 'Recreate' }, { type: 'RollingUpdate' }, { rollingUpdate: { maxSurge: 1 } }],
    revisionHistoryLimit: [0, 2],
    paused: [false, true],
  }),
  StatefulSet: withSpec(served, {
    ...template,
    replicas: [0, 3],
    updateStrategy: [{}, { type: 'OnDelete' }, { type: 'RollingUpdate' }, { rollingUpdate: { partition: 2 } }],
    ordinals: [{}, { start: 2 }],
    persistentVolumeClaimRetentionPolicy: [{}, { whenDeleted: 'Delete' }],
    volumeClaimTemplates: [[], [{ metadata: { name: 'd' }, spec: claim }]],
  }),
  DaemonSet: withSpec(served, {
    ...template,
    updateStrategy: [{}, { type: 'OnDelete' }, { rollingUpdate: { maxUnavailable: 2 } }],
  }),
  CronJob: withSpec(
    { schedule: '@yearly', jobTemplate: { spec: job } },
    {
      ...below('jobTemplate.spec', { ...template, ...jobFields }),
      concurrencyPolicy: ['', 'Forbid'],
      timeZone: ['Etc/UTC'],
    },
  ),
  Job: withSpec(job, { ...template, ...jobFields }),
  Pod: withSpec({ containers }, { ...pod, activeDeadlineSeconds: [60] }),
  Service: withSpec(
    { selector: labels, ports: [{ port: 80 }] },
    {
      clusterIP: ['', 'None'],
      type: ['', 'ClusterIP', 'NodePort', 'LoadBalancer'],
      ports: [
        [{ port: 80, protocol: '' }],
        [{ port: 80, targetPort: 8080 }],
        [{ port: 80, protocol: 'UDP' }],
        [
          { name: 'a', port: 80, protocol: '' },
          { name: 'b', port: 81, protocol: '' },
        ],
      ],
      selector: [{ b: 'c' }],
      sessionAffinity: ['', 'None', 'ClientIP'],
      ipFamilyPolicy: ['SingleStack', 'PreferDualStack'],
      externalTrafficPolicy: ['Local'],
      allocateLoadBalancerNodePorts: [false],
      publishNotReadyAddresses: [false, true],
    },
  ),
  Ingress: withSpec(
    { defaultBackend: backend },
    {
      ingressClassName: ['b'],
      'defaultBackend.service.port': [{ name: 'http' }],
      rules: [[], [{ host: 'a.example', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }]],
      tls: [[], [{ secretName: 'b' }]],
    },
  ),
  IngressClass: withSpec(
    { controller: 'example.com/a' },
    {
      parameters: [
        { kind: 'B', name: 'b' },
        { kind: 'B', name: 'b', scope: 'Namespace', namespace: 'b' },
      ],
    },
  ),
  NetworkPolicy: withSpec(
    { podSelector: {} },
    {
      podSelector: selectors,
      ingress: [[], [{}], [{ ports: [{ port: 80 }] }]],
      egress: [[], [{}], [{ ports: [{ port: 80 }] }]],
      policyTypes: [['Ingress'], ['Ingress', 'Egress']],
    },
  ),
  ConfigMap: flat({}, { data: [{}, { a: '' }, { b: 'c' }], binaryData: [{}, { d: 'YQ==' }], immutable: [false, true] }),
  Secret: flat({}, { data: [{}, { b: 'Yw==' }], stringData: [{}, { d: 'e' }], type: ['', 'Opaque', 'example.com/b'] }),
  ServiceAccount: flat(
    {},
    {
      automountServiceAccountToken: [false, true],
      imagePullSecrets: [[], [{ name: 'b' }]],
      secrets: [[], [{ name: 'b' }]],
    },
  ),
  Role: role,
  ClusterRole: role,
  RoleBinding: binding,
  ClusterRoleBinding: binding,
  Namespace: flat({}),
  PriorityClass: flat({ value: 1 }, { description: ['', 'b'], preemptionPolicy: ['Never'] }),
  StorageClass: flat(
    { provisioner: 'example.com/a' },
    {
      parameters: [{}, { b: 'c' }],
      reclaimPolicy: ['Retain'],
      allowVolumeExpansion: [false, true],
      mountOptions: [[], ['ro']],
    },
  ),
  PersistentVolumeClaim: withSpec(claim, {
    storageClassName: ['', 'b'],
    volumeMode: ['Filesystem', 'Block'],
    dataSource: [{ kind: 'PersistentVolumeClaim', name: 'b' }],
  }),
  PersistentVolume: withSpec(
    { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, csi: { driver: 'example.com', volumeHandle: 'a' } },
    { persistentVolumeReclaimPolicy: ['Retain', 'Delete'], storageClassName: ['', 'b'], mountOptions: [[], ['ro']] },
  ),
  PodDisruptionBudget: withSpec(
    { minAvailable: 1 },
    { selector: [null, ...selectors], minAvailable: [0, '50%'], unhealthyPodEvictionPolicy: ['AlwaysAllow'] },
  ),
  HorizontalPodAutoscaler: withSpec(
    { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'none' }, maxReplicas: 3 },
    {
      minReplicas: [2],
      metrics: [
        [],
        cpu({ type: 'Utilization', averageUtilization: 50 }),
        cpu({ type: 'AverageValue', averageValue: '1' }),
      ],
      behavior: [{ scaleDown: { stabilizationWindowSeconds: 60 } }, { scaleUp: { selectPolicy: 'Min' } }],
    },
  ),
  ResourceQuota: withSpec(
    { hard: { pods: '1' } },
    { hard: [{ pods: '2' }, { pods: '1', secrets: '1' }], scopes: [[], ['BestEffort']] },
  ),
  LimitRange: withSpec(
    { limits: [{ type: 'Pod', max: { cpu: '2' } }] },
    { limits: [[{ type: 'Container', max: { cpu: '2' } }], [{ type: 'Pod', min: { cpu: '1' } }]] },
  ),
  ValidatingWebhookConfiguration: webhooks,
  MutatingWebhookConfiguration: webhooks,
  ValidatingAdmissionPolicy: withSpec(
    { matchConstraints: { resourceRules: unserved }, validations: [{ expression: 'true' }] },
    policyFields,
  ),
  ValidatingAdmissionPolicyBinding: withSpec(
    { policyName: 'none', validationActions: ['Deny'] },
    { validationActions: [['Warn', 'Audit']], matchResources },
  ),
  MutatingAdmissionPolicy: withSpec(
    { matchConstraints: { resourceRules: unserved }, reinvocationPolicy: 'Never', mutations },
    policyFields,
  ),
  MutatingAdmissionPolicyBinding: withSpec({ policyName: 'none' }, { matchResources }),
};
