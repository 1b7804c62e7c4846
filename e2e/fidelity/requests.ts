/** The requests of the comparison, in order. Add one for every fault that is fixed in the embedded API server. */
import type { ApiRequest } from './exchange.ts';

const core = '/api/v1/namespaces/shop';
const apps = '/apis/apps/v1/namespaces/shop';
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const widgets = '/apis/example.com/v1/namespaces/shop/widgets';

const get = (title: string, path: string): ApiRequest => ({ title, method: 'GET', path });
const remove = (title: string, path: string, body?: object): ApiRequest => ({ title, method: 'DELETE', path, body });
const create = (title: string, path: string, body: object): ApiRequest => ({ title, method: 'POST', path, body });
const dryRun = (title: string, path: string, body: object): ApiRequest => create(title, `${path}?dryRun=All`, body);
const waitFor = (path: string): ApiRequest => ({ ...get(`wait for ${path}`, path), waits: true });

function patch(title: string, path: string, type: 'apply' | 'json' | 'merge' | 'strategic-merge', body: object) {
  const contentType = `application/${type}-patch+${type === 'apply' ? 'yaml' : 'json'}`;
  return { title, method: 'PATCH', path, body, contentType } satisfies ApiRequest;
}

const named = (name: string, fields: object = {}, metadata: object = {}): object => ({
  metadata: { name, ...metadata },
  ...fields,
});
const container = { name: 'app', image: 'app:1' };
const podSpec = (spec: object = {}): object => ({ containers: [container], ...spec });
const pod = (title: string, spec: object, path = core): ApiRequest =>
  dryRun(`pod: ${title}`, `${path}/pods`, named('p', { spec: podSpec(spec) }));

const setUp = [
  create('namespace', '/api/v1/namespaces', named('shop')),
  waitFor(`${core}/serviceaccounts/default`),
  create(
    'restricted namespace',
    '/api/v1/namespaces',
    named('strict', {}, { labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } }),
  ),
  waitFor('/api/v1/namespaces/strict/serviceaccounts/default'),
];

const map = `${core}/configmaps/a`;
const applied = (data: object): object => ({ apiVersion: 'v1', kind: 'ConfigMap', ...named('applied', { data }) });
const apply = (title: string, query: string, data: object): ApiRequest =>
  patch(`apply: ${title}`, `${core}/configmaps/applied?${query}`, 'apply', applied(data));

const verbs: ApiRequest[] = [
  create('create', `${core}/configmaps`, named('a', { data: { x: '1' } }, { labels: { app: 'web', n: '7' } })),
  create('create twice', `${core}/configmaps`, named('a')),
  create('create in a missing namespace', '/api/v1/namespaces/none/configmaps', named('a')),
  create('create with an invalid name', `${core}/configmaps`, named('A_')),
  dryRun('create with an unknown field', `${core}/configmaps`, named('b', { date: {} })),
  create('strict field validation', `${core}/configmaps?fieldValidation=Strict`, named('b', { date: {} })),
  create('create with a wrong type', `${core}/configmaps`, named('b', { data: { x: 1 } })),
  get('get', map),
  get('get a missing object', `${core}/configmaps/none`),
  { title: 'update a stale version', method: 'PUT', path: map, body: named('a', {}, { resourceVersion: '1' }) },
  patch('merge patch', map, 'merge', { data: { x: null, y: '2' } }),
  patch('JSON patch', map, 'json', [{ op: 'add', path: '/metadata/finalizers', value: ['example.com/keep'] }]),
  patch('JSON patch with a failing test', map, 'json', [{ op: 'test', path: '/data/y', value: '3' }]),
  ...['app=web', 'app in (web,db),n>5', 'app,app notin ()', 'n<7', 'app in web', '-app', 'n>x'].map((selector) =>
    get(`list by label ${selector}`, `${core}/configmaps?labelSelector=${encodeURIComponent(selector)}`),
  ),
  get('list by field', `${core}/configmaps?fieldSelector=metadata.name%3Da`),
  get('list by an unsupported field', `${core}/configmaps?fieldSelector=data.x%3D1`),
  remove('delete with a finalizer', map),
  {
    ...patch('add a finalizer during deletion', map, 'merge', { metadata: { finalizers: ['example.com/late'] } }),
    known: { field: /causes\.1\./, reason: 'kube-apiserver 1.34 lists the same cause twice' },
  },
  patch('remove the last finalizer', map, 'merge', { metadata: { finalizers: null } }),
  get('get after deletion', map),
  apply('create', 'fieldManager=one', { x: '1', y: '1' }),
  apply('conflict', 'fieldManager=two', { x: '2' }),
  apply('drop a field', 'fieldManager=one', { x: '1' }),
  apply('force', 'fieldManager=two&force=true', { x: '2' }),
  apply('without a field manager', '', {}),
  remove('delete', `${core}/configmaps/applied`),
];

const template = (spec: object = {}): object => ({ metadata: { labels: { app: 'web' } }, spec: podSpec(spec) });
const workload = (spec: object = {}): object =>
  named('web', { spec: { selector: { matchLabels: { app: 'web' } }, template: template(), ...spec } });
const cronJob = (spec: object): ApiRequest =>
  dryRun(
    `CronJob: ${JSON.stringify(spec)}`,
    '/apis/batch/v1/namespaces/shop/cronjobs',
    named('c', {
      spec: { schedule: '@daily', jobTemplate: { spec: { template: template({ restartPolicy: 'Never' }) } }, ...spec },
    }),
  );
const autoscaler = (targetCPUUtilizationPercentage: number): ApiRequest => ({
  ...dryRun(
    `autoscaling/v1: a target of ${targetCPUUtilizationPercentage} %`,
    '/apis/autoscaling/v1/namespaces/shop/horizontalpodautoscalers',
    named('web', {
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
        maxReplicas: 3,
        targetCPUUtilizationPercentage,
      },
    }),
  ),
  known: { field: /metadata\.generation$/, reason: 'an autoscaler has a generation from 1.37' },
});

const workloads = [
  dryRun('Deployment: defaults', `${apps}/deployments`, workload()),
  dryRun('DaemonSet: defaults', `${apps}/daemonsets`, workload()),
  {
    ...dryRun('StatefulSet: defaults', `${apps}/statefulsets`, workload()),
    known: {
      field: /f:serviceName$|maxUnavailable$/,
      reason: 'kube-apiserver 1.34 records no manager for an absent serviceName, and has no default for maxUnavailable',
    },
  },
  dryRun('Deployment: selector mismatch', `${apps}/deployments`, workload({ selector: { matchLabels: { a: 'b' } } })),
  dryRun('Deployment: negative replicas', `${apps}/deployments`, workload({ replicas: -1 })),
  create('Service: defaults', `${core}/services`, named('web', { spec: { ports: [{ name: 'a', port: 80 }] } })),
  patch('Service: strategic merge', `${core}/services/web`, 'strategic-merge', {
    spec: { ports: [{ name: 'b', port: 81 }] },
  }),
  create(
    'Service: healthCheckNodePort outside the range',
    `${core}/services`,
    named('balanced', {
      spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 80, ports: [{ port: 80 }] },
    }),
  ),
  dryRun('Secret: stringData', `${core}/secrets`, named('s', { stringData: { a: 'b' } })),
  ...['Europe/Berlin', 'europe/berlin', 'Asia/kolkata', 'PST', 'UTC'].map((timeZone) => cronJob({ timeZone })),
  ...['5/15 * ? jan-mar MON', '61 * * * *', '* * * *', '*/0 * * * *', '5-1 * * * *', '@never'].map((schedule) =>
    cronJob({ schedule }),
  ),
  ...[0, 50].map(autoscaler),
];

const digest = `sha256:${'a'.repeat(64)}`;
const images = [
  `app app:latest app:1 app@${digest} app:latest@${digest} app:latest@sha256:abc localhost:5000/app Example.com/app`,
  `ko://example.com/app example.com/Team/App $(IMAGE) app: a__b/c--d a___b [::1]:5000/app ${'a'.repeat(64)}`,
].flatMap((line) => line.split(' '));
const sandbox = { runtimeClassName: 'sandbox' };
const restricted = (sysctl: string): object => ({
  securityContext: {
    runAsNonRoot: true,
    seccompProfile: { type: 'RuntimeDefault' },
    sysctls: [{ name: sysctl, value: '1' }],
  },
  containers: [{ ...container, securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } } }],
});

const pods = [
  pod('defaults and the service account token', {}),
  pod('pull policies', { containers: images.map((image, index) => ({ name: `c${index}`, image })) }),
  ...['1Gi ', ' 1', '1.5Gi', '128mi', '1K', '1e', '1 Gi', 'lots', '1.2.3', '1e3x', ''].map((memory) =>
    pod(`a memory limit of "${memory}"`, { containers: [{ ...container, resources: { limits: { memory } } }] }),
  ),
  pod('a mount without a volume', { containers: [{ ...container, volumeMounts: [{ name: 'a', mountPath: '/a' }] }] }),
  create(
    'RuntimeClass',
    '/apis/node.k8s.io/v1/runtimeclasses',
    named('sandbox', {
      handler: 'sandbox',
      overhead: { podFixed: { cpu: '100m' } },
      scheduling: { nodeSelector: { sandbox: 'true' }, tolerations: [{ key: 'sandbox', operator: 'Exists' }] },
    }),
  ),
  create('plain RuntimeClass', '/apis/node.k8s.io/v1/runtimeclasses', named('plain', { handler: 'plain' })),
  pod('a RuntimeClass', sandbox),
  pod('the overhead of its RuntimeClass', { ...sandbox, overhead: { cpu: '0.1' } }),
  pod('a toleration that its RuntimeClass covers', { ...sandbox, tolerations: [{ key: 'sandbox', value: 'a' }] }),
  pod('a toleration that covers all others', { ...sandbox, tolerations: [{ operator: 'Exists' }] }),
  pod('an unknown RuntimeClass', { runtimeClassName: 'none' }),
  pod('another overhead than its RuntimeClass', { ...sandbox, overhead: { cpu: '1' } }),
  pod('overhead without a RuntimeClass', { overhead: { cpu: '1' } }),
  pod('overhead that its RuntimeClass lacks', { runtimeClassName: 'plain', overhead: { cpu: '1' } }),
  pod('a node selector against its RuntimeClass', { ...sandbox, nodeSelector: { sandbox: 'false' } }),
  pod('not restricted', {}, '/api/v1/namespaces/strict'),
  ...['net.ipv4.tcp_rmem', 'net.ipv4.tcp_wmem', 'kernel.msgmax'].map((name) =>
    pod(`restricted, with the sysctl ${name}`, restricted(name), '/api/v1/namespaces/strict'),
  ),
];

const quota = (spec: object): ApiRequest =>
  dryRun(`quota: ${JSON.stringify(spec)}`, `${core}/resourcequotas`, named('q', { spec }));
const scopes = [
  'Terminating',
  'NotTerminating',
  'BestEffort',
  'NotBestEffort',
  'PriorityClass',
  'CrossNamespacePodAffinity',
  'VolumeAttributesClass',
  'Unknown',
];
const scoped = ['pods', 'limits.cpu', 'requests.ephemeral-storage', 'requests.storage', 'hugepages-2Mi', 'count/pods'];
const [cpu, storage] = [String(10 / 3), '0.3333Gi'];
const accessModes = ['ReadWriteOnce'];
const claim = { spec: { accessModes, resources: { requests: { storage }, limits: { storage } } } };

const quotas = [
  quota({ hard: { cpu, memory: storage } }),
  quota({ hard: { 'limits.cpu': '1e-4' } }),
  ...scopes.flatMap((scope) => scoped.map((name) => quota({ hard: { [name]: '1' }, scopes: [scope] }))),
  ...scopes.map((scopeName) =>
    quota({ scopeSelector: { matchExpressions: [{ scopeName, operator: 'In', values: ['a'] }] } }),
  ),
  dryRun(
    'LimitRange: rounding',
    `${core}/limitranges`,
    named('l', {
      spec: { limits: [{ type: 'Container', max: { cpu }, min: { cpu: '100u' }, maxLimitRequestRatio: { cpu } }] },
    }),
  ),
  dryRun(
    'volume: rounding',
    '/api/v1/persistentvolumes',
    named('v', { spec: { accessModes, capacity: { storage }, csi: { driver: 'example.com', volumeHandle: 'v' } } }),
  ),
];

const claims = [
  dryRun('claim: rounding', `${core}/persistentvolumeclaims`, named('c', claim)),
  dryRun(
    'StatefulSet: rounding of a claim',
    `${apps}/statefulsets`,
    workload({ serviceName: 'web', volumeClaimTemplates: [named('c', claim)] }),
  ),
  pod('rounding of an ephemeral volume', { volumes: [{ name: 'v', ephemeral: { volumeClaimTemplate: claim } }] }),
].map((request) => ({
  ...request,
  known: {
    field: /^warning$|maxUnavailable$/,
    reason: 'only kube-apiserver warns of fractional bytes, and before 1.37 it has no default for maxUnavailable',
  },
}));

/** Strings on both sides of each format. */
const formats: Readonly<Record<string, readonly string[]>> = {
  email: [
    'a@b.c',
    'Sales <sales@example.com>',
    '<a@b>',
    '"a b"@c.de',
    'a@b (c)',
    'ä@ö.de',
    'a@[1.2.3.4]',
    'a..b@c.de',
    '.a@b.c',
    'a,b@c.de',
    'a@b.',
    'a b@c',
    'a@b, c@d',
    ' a@b ',
  ],
  ipv4: ['1.2.3.4', '01.2.3.4', '::ffff:1.2.3.4', '1.2.3', '256.1.1.1', '::1'],
  ipv6: ['::1', '::ffff:1.2.3.4', 'fe80::1%eth0', '1.2.3.4', '00001::1', '::ffff:01.2.3.4'],
  cidr: ['10.0.0.0/8', '010.0.0.0/08', 'fd00::/8', '10.0.0.0/33', 'fe80::%eth0/64'],
  mac: ['00:11:22:33:44:55', '00-11-22-33-44-55-66-77', '0011.2233.4455', '00:11-22:33:44:55', '00:11:22:33:44:55:66'],
  duration: [
    '1h30m',
    '0',
    '.5s',
    '1 h 30 m',
    '3 days',
    '2wk',
    '1 month',
    '1 year',
    'about 5 minutes',
    '1 hrs',
    '5',
    'soon',
  ],
  'date-time': [
    '2030-01-31T12:00:00Z',
    '2030-01-31t12:00:00z',
    '2030-01-31T12:00:00.5+25:00',
    '2030-02-30T12:00:00Z',
    '2030-01-31T24:00:00Z',
    '2030-01-31T12:00:00',
    '2030-01-31 12:00:00Z',
  ],
};

const schema = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      'x-kubernetes-validations': [{ rule: 'self.size <= 5', message: 'too large' }],
      properties: {
        size: { type: 'integer', minimum: 1, default: 1 },
        name: { type: 'string', pattern: '^(?i)[[:alpha:]]+$' },
        ...Object.fromEntries(Object.keys(formats).map((format) => [format, { type: 'string', format }])),
      },
    },
    status: { type: 'object', properties: { phase: { type: 'string' } } },
  },
};
const crd = (spec: object = {}): object =>
  named('widgets.example.com', {
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Widget', plural: 'widgets' },
      versions: [
        { name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema: schema } },
      ],
      ...spec,
    },
  });
const widget = (spec: object): object => ({ apiVersion: 'example.com/v1', kind: 'Widget', ...named('w', { spec }) });

const customResources = [
  dryRun('CRD: a misspelt scope', crds, crd({ scope: 'namespaced' })),
  create('CRD', crds, crd()),
  waitFor(widgets),
  ...[{ size: 0 }, { size: 'a' }, { name: 'Shop' }, { name: 'a1' }].map((spec) =>
    dryRun(`custom resource: ${JSON.stringify(spec)}`, widgets, widget(spec)),
  ),
  {
    ...dryRun('custom resource: a CEL rule fails', widgets, widget({ size: 6 })),
    known: { field: /message$/, reason: 'kube-apiserver 1.34 names the type of the value, and 1.36 does not' },
  },
  ...Object.entries(formats).flatMap(([format, values]) =>
    values.map((value) => dryRun(`format ${format}: ${value}`, widgets, widget({ [format]: value }))),
  ),
  create('custom resource: defaults and pruning', widgets, { ...widget({ extra: 1 }), status: { phase: 'a' } }),
  patch('custom resource: status', `${widgets}/w/status`, 'merge', { spec: { size: 3 }, status: { phase: 'b' } }),
  patch('custom resource: generation', `${widgets}/w`, 'merge', { spec: { size: 2 }, status: { phase: 'c' } }),
  patch('custom resource: strategic merge', `${widgets}/w`, 'strategic-merge', {}),
  remove('custom resource: delete', `${widgets}/w`),
];

export const requests: readonly ApiRequest[] = [
  ...setUp,
  ...verbs,
  ...workloads,
  ...pods,
  ...quotas,
  ...claims,
  ...customResources,
];
