import {
  ClusterRole,
  ClusterRoleBinding,
  ConfigMap,
  Container,
  CronJob,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  IngressClass,
  IngressRule,
  Job,
  LimitRange,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  MutatingWebhookConfiguration,
  Namespace,
  NetworkPolicy,
  NetworkPolicyEgress,
  NetworkPolicyIngress,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  PodSecurityContext,
  PolicyRule,
  PriorityClass,
  Probe,
  ResourceQuota,
  Resources,
  Role,
  RoleBinding,
  Secret,
  SecurityContext,
  Selector,
  Service,
  ServiceAccount,
  StatefulSet,
  StorageClass,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
  Volume,
  Webhook,
} from '@k8sop/builders';

export const webDeployment = new Deployment('web')
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const webDeployment2 = new Deployment('web')
  .namespace('shop')
  .annotations({ 'example.com/owner': 'team-web' })
  .selector(
    new Selector({
      matchLabels: { app: 'web' },
      matchExpressions: [{ key: 'tier', operator: 'In', values: ['front', 'edge'] }],
    }),
  )
  .minReady('10s')
  .revisionHistory(5)
  .labels({ tier: 'front' })
  .podLabels({ track: 'stable' })
  .podAnnotations({ 'prometheus.io/scrape': 'true' })
  .serviceAccount('web')
  .imagePullSecret('registry')
  .nodeSelector('kubernetes.io/os', 'linux')
  .toleration({ effect: 'NoExecute', key: 'spot', operator: 'Exists', tolerationSeconds: '5m' })
  .affinity({
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { labelSelector: { matchLabels: { app: 'web' } }, topologyKey: 'kubernetes.io/hostname' },
      ],
    },
  })
  .topologySpread('topology.kubernetes.io/zone', { whenUnsatisfiable: 'ScheduleAnyway' })
  .priorityClass('important')
  .hostNetwork(false)
  .dnsPolicy('ClusterFirst')
  .terminationGracePeriod('1m')
  .automountToken(false)
  .podSecurityContext(
    new PodSecurityContext()
      .runAsNonRoot(true)
      .fsGroup(2000)
      .supplementalGroups(3000)
      .sysctl('net.core.somaxconn', '1024')
      .seccomp('RuntimeDefault'),
  )
  .initContainer(
    new Container('migrate', 'app:1')
      .command(['migrate'])
      .securityContext(
        new SecurityContext().allowPrivilegeEscalation(false).dropCapabilities('ALL'),
      ),
  )
  .sidecar(
    new Container('proxy', 'envoy:1')
      .securityContext(
        new SecurityContext().allowPrivilegeEscalation(false).dropCapabilities('ALL'),
      ),
  )
  .container(
    new Container('main', 'nginx:1.27')
      .imagePullPolicy('IfNotPresent')
      .command(['/bin/serve'])
      .args(['--verbose', 'yes'])
      .workingDir('/srv')
      .port(80)
      .namedPort('metrics', 9090)
      .namedPort('dns', 53, { protocol: 'UDP' })
      .env('LOG_LEVEL', 'info')
      .env('WORKERS', '4')
      .env('DEBUG', 'false')
      .envFromSecret('PASSWORD', 'app', 'password')
      .envFromConfigMap('CONFIG', 'app', 'config.yaml', { optional: true })
      .envFromField('POD_NAME', 'metadata.name')
      .envFromResource('MEMORY_MIB', 'limits.memory', { divisor: '1Mi' })
      .envAllFromSecret('app')
      .envAllFromConfigMap('shared', { prefix: 'SHARED_', optional: true })
      .volumeMount('data', '/data', { subPath: 'app' })
      .volumeMountReadonly('config', '/etc/app')
      .resources(
        new Resources()
          .cpu('100m', '500m')
          .memory('128Mi', '512Mi')
          .request('ephemeral-storage', '1Gi'),
      )
      .livenessProbe(
        Probe.http('/healthz', 'metrics', { scheme: 'HTTP', headers: { 'X-Probe': '1' } })
          .period('10s'),
      )
      .readinessProbe(
        Probe.tcp(80)
          .initialDelay('5s')
          .timeout('2s')
          .successThreshold(2)
          .failureThreshold(4),
      )
      .startupProbe(Probe.exec(['/bin/ready']).failureThreshold(30))
      .securityContext(
        new SecurityContext()
          .runAsNonRoot(true)
          .runAsUser(10001)
          .runAsGroup(10001)
          .readOnlyRootFilesystem(true)
          .allowPrivilegeEscalation(false)
          .seccomp('RuntimeDefault')
          .dropCapabilities('ALL'),
      )
      .lifecycle({ preStop: { exec: { command: ['sleep', '5'] } } })
      .stdin()
      .tty()
      .set('resizePolicy', [{ resourceName: 'cpu', restartPolicy: 'NotRequired' }])
      .set('terminationMessagePath', '/dev/termination-log')
      .set('terminationMessagePolicy', 'FallbackToLogsOnError'),
  )
  .volume(Volume.emptyDir('scratch', { sizeLimit: '1Gi' }))
  .volume(Volume.emptyDirMemory('shm'))
  .volume(Volume.secret('secret', 'app', { items: { password: 'pass' }, defaultMode: '0400' }))
  .volume(Volume.configMap('config', 'app', { optional: true }))
  .volume(Volume.pvc('data', 'app-data'))
  .volume(Volume.hostPath('logs', '/var/log', { type: 'Directory' }))
  .volume(
    Volume.from({
      name: 'all',
      projected: {
        defaultMode: 288,
        sources: [
          { secret: { name: 'app' } },
          { configMap: { name: 'shared', items: [{ key: 'a', path: 'b' }] } },
          { serviceAccountToken: { audience: 'vault', expirationSeconds: 3600, path: 'token' } },
          {
            downwardAPI: { items: [{ fieldRef: { fieldPath: 'metadata.labels' }, path: 'labels' }] },
          },
        ],
      },
    }),
  )
  .volume(
    Volume.from({
      name: 'facts',
      downwardAPI: {
        items: [
          {
            mode: 292,
            path: 'cpu',
            resourceFieldRef: { containerName: 'main', divisor: '1m', resource: 'limits.cpu' },
          },
        ],
      },
    }),
  )
  .volume(
    Volume.from({
      name: 'certs',
      csi: { driver: 'csi.example.com', readOnly: true, volumeAttributes: { issuer: 'ca' } },
    }),
  )
  .volume(
    Volume.from({
      name: 'cache',
      ephemeral: {
        volumeClaimTemplate: {
          metadata: { labels: { tier: 'cache' } },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Gi' } } },
        },
      },
    }),
  )
  .volume(Volume.nfs('share', 'nfs.example.com', '/export', { readOnly: true }))
  .volume(
    Volume.from({
      name: 'model',
      image: { pullPolicy: 'Always', reference: 'registry.example.com/model:1' },
    }),
  )
  .replicas(3)
  .progressDeadline('5m')
  .paused(false)
  .rollingUpdate({ maxSurge: 1, maxUnavailable: '25%' });

export const dbStatefulSet = new StatefulSet('db', 'db')
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const dbStatefulSet2 = new StatefulSet('db', 'db-headless')
  .podSecurityContext(new PodSecurityContext().runAsNonRoot(true).seccomp('RuntimeDefault'))
  .container(
    new Container('app', 'registry.example.com/app:1.4.2')
      .volumeMount('data', '/data')
      .volumeMount('tmp', '/tmp')
      .securityContext(
        new SecurityContext()
          .readOnlyRootFilesystem(true)
          .allowPrivilegeEscalation(false)
          .dropCapabilities('ALL'),
      ),
  )
  .volume(Volume.emptyDir('tmp'))
  .replicas(3)
  .parallelPodManagement()
  .updateStrategy('RollingUpdate')
  .partition(1)
  .retention({ whenDeleted: 'Delete', whenScaled: 'Retain' })
  .ordinalsStart(1)
  .volumeClaimTemplate(new PersistentVolumeClaim('data', '10Gi').labels({ app: 'db' }));

export const agentDaemonSet = new DaemonSet('agent')
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const agentDaemonSet2 = new DaemonSet('agent')
  .selector({ app: 'agent', tier: 'node' })
  .toleration({ operator: 'Exists' })
  .container(new Container('app', 'registry.example.com/app:1.4.2'))
  .updateStrategy('RollingUpdate', { maxUnavailable: 1 });

export const migrateJob = new Job('migrate')
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const migrateJob2 = new Job('migrate')
  .completions(4)
  .parallelism(2)
  .indexed()
  .backoffLimit(3)
  .activeDeadline('1h')
  .ttlAfterFinished('10m')
  .podFailurePolicy([{ action: 'FailJob', onExitCodes: { operator: 'In', values: [42] } }])
  .suspend(true)
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const nightlyCronJob = new CronJob('nightly', '0 3 * * *')
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const nightlyCronJob2 = new CronJob('nightly', '@hourly')
  .timeZone('Europe/Berlin')
  .forbidConcurrent()
  .suspend(false)
  .startingDeadline('5m')
  .historyLimits(2, 1)
  .backoffLimit(2)
  .restartOnFailure()
  .labels({ team: 'data' })
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const shellPod = new Pod('shell')
  .container(new Container('app', 'registry.example.com/app:1.4.2'));

export const shellPod2 = new Pod('shell')
  .labels({ run: 'shell' })
  .container(new Container('app', 'registry.example.com/app:1.4.2'))
  .volume(Volume.emptyDir('tmp'))
  .restartNever();

export const appConfigMap = new ConfigMap('app').data('key', 'value');

export const appConfigMap2 = new ConfigMap('app')
  .data('config.yaml', `key: value
`)
  .data('motd', `line one
line two

`)
  .data('settings.json', '{}')
  .immutable(true)
  .set('binaryData', { 'logo.bin': 'AP+A' });

export const appSecret = new Secret('app').data('password', 'secret123');

export const certSecret = new Secret('cert')
  .type('kubernetes.io/tls')
  .immutable(true)
  .data('tls.crt', 'CERTIFICATE')
  .data('tls.key', 'KEY');

export const webService = new Service('web').port(80);

export const webService2 = new Service('web')
  .port(80, 8080, { name: 'port-80' })
  .port(9090, 'metrics', { name: 'metrics' })
  .port(53, 'dns', { name: 'port-53-udp', protocol: 'UDP' })
  .loadBalancer()
  .externalTrafficLocal()
  .ipFamilies(['IPv4', 'IPv6'], 'PreferDualStack')
  .sessionAffinity('ClientIP', '1h')
  .publishNotReadyAddresses();

export const dbService = new Service('db').headless();

export const dbService2 = new Service('db').externalName('db.example.com').selector({});

export const webIngress = new Ingress('web').rule(new IngressRule().path('/', 'web', 80));

export const webIngress2 = new Ingress('web')
  .annotations({ 'nginx.ingress.kubernetes.io/rewrite-target': '/' })
  .ingressClass('nginx')
  .defaultBackend('web', 80)
  .rule(
    IngressRule.from({
      host: 'example.com',
      http: {
        paths: [
          {
            backend: { service: { name: 'api', port: { number: 80 } } },
            path: '/api',
            pathType: 'Prefix',
          },
          {
            backend: { service: { name: 'web', port: { name: 'http' } } },
            path: '/',
            pathType: 'Exact',
          },
          {
            backend: { resource: { kind: 'Bucket', name: 'static', apiGroup: 'example.com' } },
            path: '/static',
            pathType: 'Prefix',
          },
        ],
      },
    }),
  )
  .tls(['example.com'], 'cert');

export const nginxIngressClass = IngressClass.from({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'nginx' },
  spec: { controller: 'k8s.io/ingress-nginx' },
});

export const nginxIngressClass2 = IngressClass.from({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: {
    name: 'nginx',
    annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' },
  },
  spec: { controller: 'k8s.io/ingress-nginx' },
});

export const denyNetworkPolicy = new NetworkPolicy('deny').denyAllIngress();

export const webNetworkPolicy = new NetworkPolicy('web')
  .podSelector({ app: 'web' })
  .allowIngress(
    new NetworkPolicyIngress()
      .tcpPort(80)
      .from({ namespaces: { env: 'prod' }, pods: { app: 'gateway' } }),
  )
  .allowIngress(
    new NetworkPolicyIngress()
      .port('metrics')
      .fromNamespaceSelector({})
      .fromPodSelector({ app: 'probe' }),
  )
  .allowEgress(
    new NetworkPolicyEgress()
      .udpPort(53)
      .sctpPort(7000, { endPort: 7010 })
      .toIpBlock('10.0.0.0/8', { except: ['10.1.0.0/16'] })
      .toNamespaceSelector({ name: 'dns' }),
  );

export const dataPersistentVolumeClaim = new PersistentVolumeClaim('data', '10Gi');

export const dataPersistentVolumeClaim2 = new PersistentVolumeClaim('data', '10Gi')
  .accessMode('ReadWriteMany')
  .storageClass('fast')
  .volumeMode('Filesystem')
  .set('spec.dataSource', {
    kind: 'VolumeSnapshot',
    name: 'before',
    apiGroup: 'snapshot.storage.k8s.io',
  })
  .set('spec.selector', { matchLabels: { disk: 'ssd' } });

export const fastStorageClass = StorageClass.from({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'fast' },
  provisioner: 'ebs.csi.aws.com',
});

export const fastStorageClass2 = StorageClass.from({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'fast', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  allowVolumeExpansion: true,
  mountOptions: ['noatime'],
  parameters: { type: 'gp3' },
  provisioner: 'ebs.csi.aws.com',
  reclaimPolicy: 'Retain',
  volumeBindingMode: 'WaitForFirstConsumer',
});

export const webServiceAccount = new ServiceAccount('web');

export const webServiceAccount2 = new ServiceAccount('web')
  .automountToken(false)
  .imagePullSecret('registry');

export const readerRole = new Role('reader')
  .rule(
    new PolicyRule().apiGroups(['']).resources(['pods', 'services']).verbs(['get', 'list', 'watch']),
  );

export const readerRole2 = new Role('reader')
  .namespace('shop')
  .rule(
    new PolicyRule().apiGroups(['']).resources(['pods', 'services']).verbs(['get', 'list', 'watch']),
  )
  .rule(
    new PolicyRule()
      .apiGroups(['apps'])
      .resources(['deployments'])
      .resourceNames(['web'])
      .verbs(['*']),
  );

export const readerClusterRole = new ClusterRole('reader')
  .rule(
    new PolicyRule().apiGroups(['']).resources(['pods', 'services']).verbs(['get', 'list', 'watch']),
  );

export const operatorClusterRole = new ClusterRole('operator')
  .rule(
    new PolicyRule()
      .apiGroups(['apps', 'example.com'])
      .resources(['deployments', 'webapps'])
      .verbs(['get', 'list', 'watch', 'create', 'update', 'patch', 'delete']),
  )
  .rule(new PolicyRule().nonResourceUrls(['/metrics']).verbs(['get']));

export const aggregatedClusterRole = new ClusterRole('aggregated')
  .set('aggregationRule', {
    clusterRoleSelectors: [{ matchLabels: { 'example.com/aggregate': 'true' } }],
  });

export const readerRoleBinding = new RoleBinding('reader')
  .role('reader')
  .serviceAccount('web', 'default');

export const readerRoleBinding2 = new RoleBinding('reader')
  .role('reader')
  .serviceAccount('web', 'default')
  .user('ada')
  .group('ops');

export const viewRoleBinding = new RoleBinding('view')
  .clusterRole('view')
  .serviceAccount('web', 'default');

export const operatorClusterRoleBinding = new ClusterRoleBinding('operator')
  .clusterRole('operator')
  .serviceAccount('operator', 'default');

export const operatorClusterRoleBinding2 = new ClusterRoleBinding('operator')
  .clusterRole('operator')
  .serviceAccount('operator', 'default')
  .user('ada')
  .group('ops');

export const webHorizontalPodAutoscaler = new HorizontalPodAutoscaler('web')
  .target({ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' })
  .maxReplicas(3);

export const webHorizontalPodAutoscaler2 = new HorizontalPodAutoscaler('web')
  .target({ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' })
  .minReplicas(2)
  .maxReplicas(10)
  .cpu(80)
  .memory(75)
  .metric({
    pods: { metric: { name: 'queue-length' }, target: { averageValue: '30', type: 'AverageValue' } },
    type: 'Pods',
  })
  .behavior({ scaleDown: { stabilizationWindowSeconds: 300 } });

export const allPodDisruptionBudget = new PodDisruptionBudget('all').selector({}).minAvailable(1);

export const webPodDisruptionBudget = new PodDisruptionBudget('web')
  .namespace('shop')
  .selector({ app: 'web' })
  .maxUnavailable('25%');

export const shopNamespace = new Namespace('shop');

export const shopNamespace2 = new Namespace('shop')
  .labels({
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
    'pod-security.kubernetes.io/warn-version': 'v1.36',
  });

export const archivePersistentVolume = new PersistentVolume('archive', '1Ti')
  .nfs('files.example.com', '/archive');

export const diskPersistentVolume = new PersistentVolume('disk', '10Gi')
  .local('/mnt/disk', 'node-1')
  .accessMode('ReadWriteOncePod')
  .storageClass('local')
  .reclaimPolicy('Delete')
  .volumeMode('Filesystem')
  .claim('data', 'shop');

export const checksValidatingWebhookConfiguration = new ValidatingWebhookConfiguration('checks')
  .webhook(new Webhook('replicas.example.com').url('https://checks.example.com/replicas'));

export const checksValidatingWebhookConfiguration2 = new ValidatingWebhookConfiguration('checks')
  .webhook(
    new Webhook('replicas.example.com')
      .service('checks', 'operators', { path: '/replicas', port: 8443 })
      .caBundle('PEM')
      .rule(['CREATE', 'UPDATE'], 'apps', ['deployments', 'statefulsets'], {
        apiVersions: ['v1'],
        scope: 'Namespaced',
      })
      .failurePolicy('Ignore')
      .timeout('5s')
      .namespaceSelector({ env: 'production' })
      .objectSelector({ managed: 'true' })
      .matchCondition('not-system', "request.userInfo.username != 'system:admin'")
      .sideEffects('NoneOnDryRun'),
  );

export const defaultsMutatingWebhookConfiguration = new MutatingWebhookConfiguration('defaults')
  .webhook(
    new Webhook('labels.example.com')
      .service('defaults', 'operators')
      .rule(['CREATE'], '', ['pods']),
  );

export const defaultsMutatingWebhookConfiguration2 = new MutatingWebhookConfiguration('defaults')
  .webhook(
    new Webhook('labels.example.com')
      .service('defaults', 'operators')
      .rule(['CREATE'], '', ['pods'])
      .reinvocationPolicy('IfNeeded'),
  );

export const replicasValidatingAdmissionPolicy = new ValidatingAdmissionPolicy('replicas')
  .rule(['CREATE', 'UPDATE'], 'apps', ['deployments'])
  .validation('object.spec.replicas <= 5');

export const replicasValidatingAdmissionPolicy2 = new ValidatingAdmissionPolicy('replicas')
  .rule(['CREATE', 'UPDATE'], 'apps', ['deployments'])
  .namespaceSelector({ env: 'production' })
  .matchCondition('scaled', 'has(object.spec.replicas)')
  .variable('most', 'int(params.data.most)')
  .validation('object.spec.replicas <= variables.most', {
    message: 'too many replicas',
    reason: 'Forbidden',
  })
  .failurePolicy('Fail')
  .set('spec.paramKind', { apiVersion: 'v1', kind: 'ConfigMap' });

export const replicasValidatingAdmissionPolicyBinding = new ValidatingAdmissionPolicyBinding(
  'replicas',
  'replicas',
);

export const replicasValidatingAdmissionPolicyBinding2 = new ValidatingAdmissionPolicyBinding(
  'replicas',
  'replicas',
)
  .actions('Warn', 'Audit')
  .namespaceSelector({ env: 'production' })
  .params('limits', { namespace: 'operators', missing: 'Allow' });

export const teamMutatingAdmissionPolicy = new MutatingAdmissionPolicy('team')
  .rule(['CREATE'], '', ['pods'])
  .apply('Object{metadata: Object.metadata{labels: {"team": "a"}}}');

export const teamMutatingAdmissionPolicy2 = new MutatingAdmissionPolicy('team')
  .rule(['CREATE'], '', ['pods'])
  .reinvocationPolicy('IfNeeded')
  .jsonPatch('[JSONPatch{op: "add", path: "/metadata/labels/team", value: "a"}]');

export const teamMutatingAdmissionPolicyBinding = new MutatingAdmissionPolicyBinding('team', 'team');

export const teamMutatingAdmissionPolicyBinding2 = new MutatingAdmissionPolicyBinding('team', 'team')
  .namespaceSelector({ team: 'a' });

export const teamResourceQuota = ResourceQuota.from({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'team' },
  spec: { hard: { pods: '10' } },
});

export const teamResourceQuota2 = ResourceQuota.from({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'team', namespace: 'shop' },
  spec: {
    hard: { 'limits.memory': '16Gi', pods: '50', 'requests.cpu': '4' },
    scopes: ['NotTerminating'],
  },
});

export const teamLimitRange = LimitRange.from({
  apiVersion: 'v1',
  kind: 'LimitRange',
  metadata: { name: 'team' },
  spec: { limits: [{ default: { memory: '512Mi' }, type: 'Container' }] },
});

export const teamLimitRange2 = LimitRange.from({
  apiVersion: 'v1',
  kind: 'LimitRange',
  metadata: { name: 'team', namespace: 'shop' },
  spec: {
    limits: [
      {
        default: { cpu: '500m' },
        defaultRequest: { cpu: '100m' },
        max: { cpu: '2' },
        maxLimitRequestRatio: { cpu: '10' },
        min: { cpu: '10m' },
        type: 'Container',
      },
      { max: { memory: '4Gi' }, type: 'Pod' },
      { max: { storage: '10Gi' }, min: { storage: '1Gi' }, type: 'PersistentVolumeClaim' },
    ],
  },
});

export const importantPriorityClass = PriorityClass.from({
  apiVersion: 'scheduling.k8s.io/v1',
  kind: 'PriorityClass',
  metadata: { name: 'important' },
  value: 1,
});

export const importantPriorityClass2 = PriorityClass.from({
  apiVersion: 'scheduling.k8s.io/v1',
  kind: 'PriorityClass',
  metadata: { name: 'important' },
  description: 'serves customers',
  preemptionPolicy: 'Never',
  value: 100000,
});
