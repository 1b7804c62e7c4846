/** The RBAC rules and workloads in the manifests of an operator, as derived from its calls. */
import { readFile } from 'node:fs/promises';
import { Deployment, Job, type KubeObject, type Manifests, Namespace, Secret, Service } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { LeaseElection, RaftConfig } from '@k8sop/leader-election';
import { Manager, Operator } from '@k8sop/operator-core';
import { expect, it } from 'vitest';
import { TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: { type: 'object' } });
const App = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'App',
  spec: { type: 'object' },
  status: { type: 'object' },
});
const sites = Operator.for(Site).reconcile(async () => {});

type Rule = Record<'apiGroups' | 'resources' | 'verbs', string[]> & { resourceNames?: string[] };

/** Such as `ClusterRole list,watch sites.example.com`, without events and the default Lease, which every operator has. */
async function rights(operator: { manifests(): Promise<Manifests> }): Promise<string[]> {
  const { objects } = await operator.manifests();
  const isOwn = ({ kind, metadata }: KubeObject): boolean =>
    kind.endsWith('Role') && !/^(site|app)-operator-lease$/.test(metadata.name ?? '');
  const roles = objects.filter(isOwn) as (KubeObject & { rules: Rule[] })[];
  return roles
    .flatMap(({ kind, metadata: { namespace = '' }, rules }) =>
      rules.map(({ apiGroups, resources, resourceNames = [], verbs }) =>
        [`${kind} ${namespace}`.trim(), verbs.join(), `${resources.join()}.${apiGroups.join()}`, ...resourceNames].join(
          ' ',
        ),
      ),
    )
    .filter((right) => !right.includes('events.events'));
}

const own = 'ClusterRole list,watch sites.example.com';

it.each([
  { calls: 'no call', operator: sites, grants: [own] },
  {
    calls: '.withFinalizer()',
    operator: sites.withFinalizer(),
    grants: ['ClusterRole get,list,watch,patch sites.example.com'],
  },
  {
    calls: '.owns()',
    operator: sites.owns(Service),
    grants: [
      own,
      'ClusterRole update sites/finalizers.example.com',
      'ClusterRole get,list,watch,create,patch services.',
    ],
  },
  {
    calls: '.owns() of a kind of the whole cluster, with a finalizer that deletes such children',
    operator: sites.owns(Namespace).withFinalizer(),
    grants: [
      'ClusterRole get,list,watch,patch sites.example.com',
      'ClusterRole update sites/finalizers.example.com',
      'ClusterRole get,list,watch,create,patch,delete namespaces.',
    ],
  },
  {
    calls: '.watches()',
    operator: sites.watches(Secret, () => []),
    grants: [own, 'ClusterRole list,watch secrets.'],
  },
  {
    calls: '.uses()',
    operator: sites
      .uses(Job, ['delete'])
      .uses(Deployment, ['patch'], { subresource: 'scale' })
      .uses(Secret, ['get'], { names: ['a'] }),
    grants: [
      own,
      'ClusterRole delete jobs.batch',
      'ClusterRole patch deployments/scale.apps',
      'ClusterRole get secrets. a',
    ],
  },
  {
    calls: '.namespaces()',
    operator: sites.namespaces('shop', 'blog'),
    grants: ['Role shop list,watch sites.example.com', 'Role blog list,watch sites.example.com'],
  },
  {
    calls: '.adoptFrom()',
    operator: sites.adoptFrom({ finalizers: ['example.com/old'] }),
    grants: ['ClusterRole get,list,watch,patch sites.example.com'],
  },
  {
    calls: '.adoptFrom() of another namespace',
    operator: sites.namespaces('shop').adoptFrom({ namespaces: ['old'] }),
    grants: ['Role shop get,list,watch,patch sites.example.com', 'Role old get,list,patch sites.example.com'],
  },
  {
    calls: 'a status',
    operator: Operator.for(App).reconcile(async () => {}),
    grants: ['ClusterRole get,list,watch,patch apps.example.com', 'ClusterRole patch apps/status.example.com'],
  },
  {
    calls: 'a Lease',
    operator: sites.withLeaderElection(new LeaseElection('turns')),
    grants: [
      own,
      'Role turns create leases.coordination.k8s.io',
      'Role turns get,watch,patch leases.coordination.k8s.io turns',
    ],
  },
])('$calls grants what it needs, and no more', async ({ operator, grants }) => {
  expect(await rights(operator)).toEqual(grants);
});

it.each([
  { elects: 'no election', operator: sites, kind: 'Deployment', spec: { replicas: 1, strategy: { type: 'Recreate' } } },
  {
    elects: 'a Lease',
    operator: sites.withLeaderElection(new LeaseElection('turns')),
    kind: 'Deployment',
    spec: { replicas: 2 },
  },
  {
    elects: 'Raft',
    operator: sites.withLeaderElection(new RaftConfig('sites').serviceName('sites-peers').port(9000)),
    kind: 'StatefulSet',
    spec: { replicas: 3, serviceName: 'sites-peers' },
  },
])('$elects runs in a $kind, and lints clean', async ({ operator, kind, spec }) => {
  const bundle = await operator.manifests({ image: 'site:1' });
  expect(bundle.objects.find((object) => object.kind === kind)).toMatchObject({ spec });
  expect(bundle.lint({ external: ['Secret/sites-tls'] })).toEqual([]);
});

it('a manager is deployed with the CRDs and permissions of all its operators', async () => {
  const { objects } = await new Manager({ name: 'both' })
    .add(sites)
    .add(Operator.for(App).reconcile(async () => {}))
    .manifests();
  expect(objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`)).toEqual([
    'Namespace/both',
    'CustomResourceDefinition/sites.example.com',
    'CustomResourceDefinition/apps.example.com',
    'ServiceAccount/both',
    'ClusterRole/both',
    'ClusterRoleBinding/both',
    'Role/both-lease',
    'RoleBinding/both-lease',
    'Deployment/both',
    'NetworkPolicy/both',
  ]);
});

it('each alert has the label namespace, by which an AlertmanagerConfig routes it', async () => {
  const operator = sites.validate(() => {}).withLeaderElection(new RaftConfig('sites').serviceName('peers'));
  const { objects } = await operator.manifests({ monitoring: true, namespace: 'ops' });
  const { spec } = objects.find(({ kind }) => kind === 'PrometheusRule') as unknown as {
    spec: { groups: [{ rules: { labels: { namespace?: string } }[] }] };
  };
  expect(new Set(spec.groups[0].rules.map(({ labels }) => labels.namespace))).toEqual(new Set(['ops']));
});

it.each([
  ['one pod', sites, ['NotOneLeader']],
  ['a Lease', sites.withLeaderElection(new LeaseElection('turns')), ['NotOneLeader']],
  [
    'Raft',
    sites.withLeaderElection(new RaftConfig('sites').serviceName('peers')),
    ['NotOneLeader', 'ReplicaMissing', 'NeedsAttention', 'CertificateEnds', 'VolumeFillsUp'],
  ],
])(
  'monitoring of %s is generated on request, with the alerts that it needs and the manual explains',
  async (_, operator, more) => {
    const { objects } = await operator.manifests({ monitoring: true });
    const monitored = objects.filter(({ apiVersion }) => apiVersion === 'monitoring.coreos.com/v1');
    expect(monitored.map(({ kind }) => kind)).toEqual(['PodMonitor', 'PrometheusRule']);
    const alerts = [...JSON.stringify(monitored).matchAll(/"alert":"(\w+)"/g)].map(([, name]) => name);
    expect(alerts).toEqual([
      'ReconcileFailing',
      'ObjectsNotReady',
      'ReconcileStuck',
      'WatchDenied',
      'WatchStalled',
      'PodNotReady',
      'MainThreadIsBusy',
      ...more,
    ]);
    const manual = await readFile(new URL('../../../../../docs/how-to/alerts.md', import.meta.url), 'utf8');
    expect(alerts.filter((alert) => !manual.includes(`| \`${alert}\` |`))).toEqual([]);
  },
);

it('certificates come from cert-manager on request', async () => {
  const raft = sites.withLeaderElection(new RaftConfig('sites').serviceName('peers'));
  const { objects } = await raft.manifests({ certificates: 'cert-manager' });
  expect(objects).toContainEqual(
    expect.objectContaining({
      kind: 'Certificate',
      spec: expect.objectContaining({
        secretName: 'sites-tls',
        dnsNames: ['*.peers.sites.svc.cluster.local'],
      }) as unknown,
    }),
  );
});

it('controllers of one kind can be deployed side by side', async () => {
  const { objects } = await sites.named('dns').manifests();
  expect(objects.find(({ kind }) => kind === 'Deployment')?.metadata.name).toBe('site-dns-operator');
});

it('leader election can be turned off for one pod, and on again', async () => {
  await using cluster = await TestCluster.start();
  const name = 'site-operator';
  await cluster.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  const electing = sites.withLeaderElection(new LeaseElection(name));
  const strategies: unknown[] = [];
  for (const operator of [electing, sites, electing]) {
    const { objects } = await operator.manifests({ namespace: name });
    const pods = objects.find(({ kind }) => kind === 'Deployment') as KubeObject;
    const path = `/apis/apps/v1/namespaces/${name}/deployments/${pods.metadata.name}?fieldManager=kubectl&force=true`;
    const { spec } = (await cluster.patch(path, pods, 'apply')) as { spec?: { strategy: { type: string } } };
    strategies.push(spec?.strategy.type);
  }
  expect(strategies).toEqual(['RollingUpdate', 'Recreate', 'RollingUpdate']);
});

it('rejects a manager without operators', async () => {
  const empty = new Manager({ name: 'both' });
  await expect(empty.manifests()).rejects.toThrow('manager both has nothing to deploy; call .add(operator)');
});

const withVolumes = sites.withLeaderElection(new RaftConfig('sites').serviceName('peers'));

it.each([
  [sites, { replicas: 2 }, 'replicas 2 need .withLeaderElection(…), which adds standbys'],
  [sites, { env: { K8SOP_PROBE_PORT: '1' } }, 'env K8SOP_PROBE_PORT cannot be set; call .probes({ port }) instead'],
  [sites, { clusterDomain: 'My Domain' }, 'clusterDomain "My Domain" must be a DNS name'],
  [sites, { monitoringLabels: { release: 'a b' } }, 'monitoring label "release=a b" is invalid'],
  [sites.probes(false), { monitoring: true }, 'monitoring needs a probe port that Prometheus can reach'],
  [sites, { extraVolumeMounts: [{ name: 'absent', mountPath: '/tmp' }] }, 'volumeMounts[0].name  REFERENCE'],
  [sites, { volumeSize: '2Gi' }, 'volumeSize and storageClass need RaftConfig'],
  [withVolumes, { volumeSize: '2GB' }, 'volumeSize "2GB" must be a positive quantity'],
  [withVolumes, { volumeSize: '0' }, 'volumeSize "0" must be a positive quantity'],
  [withVolumes, { volumeSize: '500m' }, 'volumeSize "500m" is less than 1M'],
  [withVolumes, { volumeSize: '2' }, 'volumeSize "2" is less than 1M'],
  [withVolumes, { storageClass: 'Fast SSD' }, 'storageClass "Fast SSD" must name a StorageClass'],
  [sites, { replicas: 0 }, 'replicas 0 must be an integer of at least 1'],
  [sites, { name: 'My Operator' }, 'name "My Operator" must have at most 52 of a-z, 0-9 and "-"'],
  [
    sites.withLeaderElection(new LeaseElection('a').namespace('b')),
    { namespace: 'c' },
    'namespace "c" differs from the leader election\'s, "b"; omit one of them',
  ],
  [sites.withLeaderElection(new RaftConfig('a')), {}, 'call .serviceName(…) with a name for the headless Service'],
])('rejects a configuration that cannot run: %#', async (operator, options, message) => {
  await expect(operator.manifests(options)).rejects.toThrow(message);
});

const raft = new RaftConfig('r').serviceName('peers');

it.each<{ what: string; operator: { manifests(): Promise<Manifests> }; seconds: number }>([
  { what: 'an operator', operator: sites.drainTimeout('2m'), seconds: 145 },
  { what: 'a manager', operator: new Manager({ name: 'm' }).add(sites).drainTimeout('2m'), seconds: 145 },
  { what: 'a Raft cluster', operator: sites.withLeaderElection(raft).drainTimeout('2m'), seconds: 155 },
])('the pods of $what get $seconds s to terminate with a drain timeout of 2m', async ({ operator, seconds }) => {
  expect((await operator.manifests()).toYAML()).toContain(`terminationGracePeriodSeconds: ${seconds}\n`);
});

it.each<{ from: string; operator: Pick<Manager, 'manifests'>; options: object; name: string }>([
  { from: 'its kind', operator: sites, options: {}, name: 'site-operator' },
  { from: '.deployAs()', operator: sites.deployAs('shop'), options: {}, name: 'shop' },
  {
    from: '.deployAs() if the option is undefined',
    operator: sites.deployAs('shop'),
    options: { name: undefined },
    name: 'shop',
  },
  {
    from: 'its Manager if the option is undefined',
    operator: new Manager({ name: 'shop' }).add(sites),
    options: { name: undefined },
    name: 'shop',
  },
  {
    from: '.deployAs() before the election',
    operator: sites.withLeaderElection(new LeaseElection('lock')).deployAs('shop'),
    options: {},
    name: 'shop',
  },
  {
    from: 'the option before .deployAs()',
    operator: sites.deployAs('shop'),
    options: { name: 'other' },
    name: 'other',
  },
])('the name of the deployed operator comes from $from', async ({ operator, options, name }) => {
  const { objects } = await operator.manifests(options);
  expect(objects.find(({ kind }) => kind === 'Deployment')?.metadata).toMatchObject({ name, namespace: name });
});
