/** Every problem code: a program that has it, and its corrected version. */
import {
  ClusterRole,
  ClusterRoleBinding,
  BuilderError,
  ConfigMap,
  Container,
  CronJob,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  IngressRule,
  Job,
  Namespace,
  NetworkPolicy,
  NetworkPolicyIngress,
  PersistentVolumeClaim,
  PodDisruptionBudget,
  PolicyRule,
  Probe,
  type ProblemCode,
  Resources,
  Role,
  Secret,
  SecurityContext,
  Service,
  StatefulSet,
  IngressClass,
  PersistentVolume,
  ProjectedVolumeSource,
  StorageClass,
  ValidatingAdmissionPolicyBinding,
  Volume,
} from '@k8sop/builders';
import { describe, expect, it } from 'vitest';
import { codesOf, problemsOf } from './problem-codes.ts';

const unprivileged = new SecurityContext().allowPrivilegeEscalation(false);
const app = new Container('app', 'nginx:1.27');
const web = (container: Container<never>): Deployment<never> => new Deployment('web').container(container);
const incomplete = <T>(program: T): { toJSON(): unknown } => program as { toJSON(): unknown };

const init = new Container('init', 'nginx:1.27');
const settings = { kind: 'ConfigMap', name: 'nginx', namespace: 'shop' };

interface Row {
  readonly code: string;
  readonly why: string;
  readonly path: string;
  readonly wrong: () => { toJSON(): unknown };
  readonly right: () => { toJSON(): unknown };
}

const rows: readonly Row[] = [
  {
    code: 'RULE_EMPTY',
    why: 'a rule of a role names resources',
    path: 'rules[0].resources',
    wrong: () => new Role('r').rule(new PolicyRule().coreApi().readOnly()),
    right: () => new Role('r').rule(new PolicyRule().coreApi().resources(['pods']).readOnly()),
  },
  {
    code: 'RULE_EMPTY',
    why: 'a rule of an ingress has a path',
    path: 'spec.rules[0].http.paths',
    wrong: () => new Ingress('i').rule(new IngressRule().host('a.example').set('http.paths', [])),
    right: () => new Ingress('i').rule(new IngressRule().host('a.example').path('/', 'web', 80)),
  },
  {
    code: 'TYPE',
    why: 'numbers are numbers',
    path: 'spec.replicas',
    wrong: () => web(app).replicas('3' as unknown as number),
    right: () => web(app).replicas(3),
  },
  {
    code: 'MISSING_CALL',
    why: 'an image',
    path: 'spec.template.spec.containers[0].image',
    wrong: () => new Deployment('web').container(new Container('app') as unknown as Container<never>),
    right: () => web(app),
  },
  {
    code: 'MISSING_CALL',
    why: 'ports of a service with an address',
    path: 'spec.ports',
    wrong: () => incomplete(new Service('web')),
    right: () => new Service('web').headless(),
  },
  {
    code: 'MISSING_CALL',
    why: 'the namespace of a service account',
    path: 'subjects[0].namespace',
    wrong: () => new ClusterRoleBinding('b', 'r').serviceAccount('web'),
    right: () => new ClusterRoleBinding('b', 'r').serviceAccount('web', 'shop'),
  },
  {
    code: 'MISSING_CALL',
    why: 'a budget without a number',
    path: 'spec',
    wrong: () => new PodDisruptionBudget('b').selector({ app: 'web' }),
    right: () => new PodDisruptionBudget('b').selector({ app: 'web' }).minAvailable('50%'),
  },
  {
    code: 'NAME',
    why: 'capital letters',
    path: 'metadata.name',
    wrong: () => new ConfigMap('Web'),
    right: () => new ConfigMap('web.example-1'),
  },
  {
    code: 'NAME',
    why: 'a dot in a namespace',
    path: 'metadata.name',
    wrong: () => new Namespace('a.b'),
    right: () => new Namespace('a-b'),
  },
  {
    code: 'NAME',
    why: 'a slash in a role, which may hold a colon',
    path: 'metadata.name',
    wrong: () => new Role('a/b'),
    right: () => new Role('system:reader'),
  },
  {
    code: 'LABEL',
    why: 'a value with a space',
    path: 'metadata.labels.owner',
    wrong: () => new ConfigMap('web').label('owner', 'team web'),
    right: () => new ConfigMap('web').label('example.com/owner', 'team-web'),
  },
  {
    code: 'SELECTOR_CONFLICT',
    why: 'a pod label that contradicts the selector',
    path: 'spec.template.metadata.labels',
    wrong: () => web(app).podLabels({ app: 'other' }),
    right: () => web(app).podLabels({ track: 'stable' }),
  },
  {
    code: 'DUPLICATE',
    why: 'a container name',
    path: 'spec.template.spec.containers[0]',
    wrong: () => web(app).initContainer(app),
    right: () => web(app).initContainer(new Container('init', 'nginx:1.27')),
  },
  {
    code: 'DUPLICATE',
    why: 'a port with its protocol',
    path: 'spec.template.spec.containers[0].ports[1]',
    wrong: () => web(app.port(53).port(53)),
    right: () => web(app.port(53).port(53, { protocol: 'UDP' })),
  },
  {
    code: 'DUPLICATE',
    why: 'an environment variable',
    path: 'spec.template.spec.containers[0].env[1]',
    wrong: () => web(app.env('A', 1).env('A', 2)),
    right: () => web(app.env('A', 1).env('B', 2)),
  },
  {
    code: 'DUPLICATE',
    why: 'a mount path',
    path: 'spec.template.spec.containers[0].volumeMounts[1]',
    wrong: () => web(app.volumeMount('d', '/d').volumeMount('d', '/d')).volume(Volume.emptyDir('d')),
    right: () => web(app.volumeMount('d', '/d').volumeMount('d', '/e')).volume(Volume.emptyDir('d')),
  },
  {
    code: 'PORT',
    why: 'a number above 65535',
    path: 'spec.template.spec.containers[0].ports[0].containerPort',
    wrong: () => web(app.port(70_000)),
    right: () => web(app.port(65_535)),
  },
  {
    code: 'PORT',
    why: 'a name of 16 characters',
    path: 'spec.template.spec.containers[0].ports[0].name',
    wrong: () => web(app.namedPort('a-name-too-longg', 80)),
    right: () => web(app.namedPort('a-name-just-fit', 80)),
  },
  {
    code: 'PORT',
    why: 'a number as a string, such as an environment variable',
    path: 'spec.ports[0].targetPort',
    wrong: () => new Service('web').port(80, '8080'),
    right: () => new Service('web').port(80, 8080),
  },
  {
    code: 'PORT',
    why: 'a number as a string in an ingress',
    path: 'spec.rules[0].http.paths[0].backend.service.port.name',
    wrong: () => new Ingress('i').rule(new IngressRule().path('/', 'web', '80')),
    right: () => new Ingress('i').rule(new IngressRule().path('/', 'web', 80)),
  },
  {
    code: 'PORT',
    why: 'a node port of a service inside the cluster',
    path: 'spec.ports[0].nodePort',
    wrong: () =>
      new Service('web')
        .clusterIp()
        .port(80)
        .edit((s) => Object.assign(s.spec?.ports?.[0] ?? {}, { nodePort: 30_000 })),
    right: () => new Service('web').nodePort(80, 80, 30_000),
  },
  {
    code: 'REFERENCE',
    why: 'a mount without volume',
    path: 'spec.template.spec.containers[0].volumeMounts[0].name',
    wrong: () => web(app.volumeMount('data', '/data')),
    right: () =>
      new StatefulSet('db', 'db')
        .container(app.volumeMount('data', '/data'))
        .volumeClaimTemplate(new PersistentVolumeClaim('data', '1Gi')),
  },
  {
    code: 'QUANTITY',
    why: 'a string that is not a quantity',
    path: 'spec.template.spec.containers[0].resources.requests.cpu',
    wrong: () => web(app.resources(new Resources().cpuRequest('100mi' as string))),
    right: () => web(app.resources(new Resources().cpuRequest('100m'))),
  },
  {
    code: 'QUANTITY',
    why: 'a request above its limit',
    path: 'spec.template.spec.containers[0].resources.requests.memory',
    wrong: () => web(app.resources(new Resources().memory('1Gi', '1000Mi'))),
    right: () => web(app.resources(new Resources().memory('1Gi', '1024Mi'))),
  },
  {
    code: 'QUANTITY',
    why: 'an extended resource that is overcommitted',
    path: 'spec.template.spec.containers[0].resources.requests.nvidia.com/gpu',
    wrong: () => web(app.resources(new Resources().request('nvidia.com/gpu', 1).limit('nvidia.com/gpu', 2))),
    right: () => web(app.resources(new Resources().limit('nvidia.com/gpu', 2))),
  },
  {
    code: 'QUANTITY',
    why: 'a negative size',
    path: 'spec.resources.requests.storage',
    wrong: () => new PersistentVolumeClaim('data').storage('-1Gi'),
    right: () => new PersistentVolumeClaim('data').storage('1Gi'),
  },
  {
    code: 'PROBE',
    why: 'a liveness probe that waits for two successes',
    path: 'spec.template.spec.containers[0].livenessProbe.successThreshold',
    wrong: () => web(app.livenessProbe(Probe.tcp(80).successThreshold(2))),
    right: () => web(app.readinessProbe(Probe.tcp(80).successThreshold(2))),
  },
  {
    code: 'CRON',
    why: 'minute 61',
    path: 'spec.schedule',
    wrong: () => new CronJob('c', '61 * * * *').container(app),
    right: () => new CronJob('c', '*/5 9-17 1,15 jan-jun mon-fri').container(app),
  },
  {
    code: 'CRON',
    why: 'a time zone in the schedule',
    path: 'spec.schedule',
    wrong: () => new CronJob('c', 'CRON_TZ=UTC 0 0 * * *').container(app),
    right: () => new CronJob('c', '0 0 * * *').timeZone('UTC').container(app),
  },
  {
    code: 'RESTART_POLICY',
    why: 'a deployment that never restarts',
    path: 'spec.template.spec.restartPolicy',
    wrong: () => web(app).set('spec.template.spec.restartPolicy', 'Never'),
    right: () => web(app).set('spec.template.spec.restartPolicy', 'Always'),
  },
  {
    code: 'RESTART_POLICY',
    why: 'a job that always restarts',
    path: 'spec.template.spec.restartPolicy',
    wrong: () => new Job('j').container(app).set('spec.template.spec.restartPolicy', 'Always'),
    right: () => new Job('j').container(app).restartOnFailure(),
  },
  {
    code: 'SERVICE_TYPE',
    why: 'externalTrafficPolicy Local on a ClusterIP Service',
    path: 'spec.externalTrafficPolicy',
    wrong: () => new Service('web').port(80).externalTrafficLocal(),
    right: () => new Service('web').port(80).externalTrafficLocal().loadBalancer(),
  },
  {
    code: 'CIDR',
    why: 'an exception outside of its range',
    path: 'spec.ingress[0].from[0].ipBlock.except[0]',
    wrong: () =>
      new NetworkPolicy('p').allowIngress(
        new NetworkPolicyIngress().fromIpBlock('10.0.0.0/8', { except: ['11.0.0.0/16'] }),
      ),
    right: () =>
      new NetworkPolicy('p').allowIngress(
        new NetworkPolicyIngress().fromIpBlock('fd00::/8', { except: ['fd00:1::/32'] }),
      ),
  },
  {
    code: 'RANGE',
    why: 'a negative count',
    path: 'spec.replicas',
    wrong: () => web(app).replicas(-1),
    right: () => web(app).replicas(0),
  },
  {
    code: 'RANGE',
    why: 'minReplicas above maxReplicas',
    path: 'spec.minReplicas',
    wrong: () => HorizontalPodAutoscaler.for(web(app)).minReplicas(4).maxReplicas(3),
    right: () => HorizontalPodAutoscaler.for(web(app)).minReplicas(3).maxReplicas(3),
  },
  {
    code: 'RANGE',
    why: 'an update of a daemon set that may neither add nor remove a pod',
    path: 'spec.updateStrategy.rollingUpdate',
    wrong: () => new DaemonSet('d').container(app).updateStrategy('RollingUpdate', { maxUnavailable: 0 }),
    right: () => new DaemonSet('d').container(app).updateStrategy('RollingUpdate', { maxSurge: 0 }),
  },
  {
    code: 'RANGE',
    why: 'an update of a daemon set that may do both',
    path: 'spec.updateStrategy.rollingUpdate',
    wrong: () =>
      new DaemonSet('d').container(app).updateStrategy('RollingUpdate', { maxSurge: 1, maxUnavailable: '10%' }),
    right: () =>
      new DaemonSet('d').container(app).updateStrategy('RollingUpdate', { maxSurge: '0%', maxUnavailable: '10%' }),
  },
  {
    code: 'REQUIRED',
    why: 'a selector in a file',
    path: 'spec.selector',
    wrong: () =>
      Deployment.from({ ...web(app).toJSON(), spec: { template: web(app).toJSON().spec?.template } as never }),
    right: () => Deployment.from(web(app).toJSON()),
  },
  {
    code: 'VALUE',
    why: 'a protocol in lower case',
    path: 'spec.ports[0].protocol',
    wrong: () => new Service('web').port(80, 80, { protocol: 'tcp' as 'TCP' }),
    right: () => new Service('web').port(80, 80, { protocol: 'TCP' }),
  },
  {
    code: 'CONFLICT',
    why: 'a toleration with two meanings',
    path: 'spec.template.spec.tolerations[0].value',
    wrong: () => web(app).toleration({ key: 'a', operator: 'Exists', value: 'b' }),
    right: () => web(app).toleration({ key: 'a', value: 'b' }),
  },
  {
    code: 'CRON',
    why: 'a time zone that does not exist',
    path: 'spec.timeZone',
    wrong: () => new CronJob('c', '@daily').container(app).timeZone('Europe/Berln'),
    right: () => new CronJob('c', '@daily').container(app).timeZone('Europe/Berlin'),
  },
  {
    code: 'RANGE',
    why: 'an update that cannot move a pod',
    path: 'spec.strategy.rollingUpdate',
    wrong: () => web(app).rollingUpdate({ maxSurge: 0, maxUnavailable: '0%' }),
    right: () => web(app).rollingUpdate({ maxSurge: 1, maxUnavailable: 0 }),
  },
  {
    code: 'CONFIG_KEY',
    why: 'a key that begins with two dots',
    path: 'data...a',
    wrong: () => new ConfigMap('c').data('..a', ''),
    right: () => new ConfigMap('c').data('.a', ''),
  },
  {
    code: 'TYPE',
    why: 'a value without quotes in a file',
    path: 'data[retries]',
    wrong: () => ConfigMap.from(ConfigMap.manifest('c', { data: { retries: 3 as never } })),
    right: () => ConfigMap.from(ConfigMap.manifest('c', { data: { retries: '3' } })),
  },
  {
    code: 'CONFLICT',
    why: 'an administrator without escalation, in the one spelling that the API rejects',
    path: 'spec.template.spec.containers[0].securityContext.allowPrivilegeEscalation',
    wrong: () => web(app.securityContext(unprivileged.addCapabilities('CAP_SYS_ADMIN'))),
    right: () => web(app.securityContext(unprivileged.addCapabilities('SYS_ADMIN'))),
  },
  {
    code: 'RESTRICTED',
    why: 'a container that may escalate',
    path: 'spec.template.spec.containers[0].securityContext.allowPrivilegeEscalation',
    wrong: () => web(app.securityContext(new SecurityContext().allowPrivilegeEscalation())).restricted(),
    right: () => web(app.securityContext(SecurityContext.restricted())).restricted(),
  },
  {
    code: 'CONFIG_KEY',
    why: 'a key with a slash',
    path: 'data.a/b',
    wrong: () => new ConfigMap('c').data('a/b', ''),
    right: () => new ConfigMap('c').data('a_b.txt', ''),
  },
  {
    code: 'CONFIG_KEY',
    why: 'a certificate without its key',
    path: 'data.tls.key',
    wrong: () => new Secret('s').type('kubernetes.io/tls').data('tls.crt', 'C'),
    right: () => Secret.tls('s', 'C', 'K'),
  },
  {
    code: 'CONFIG_KEY',
    why: 'registry credentials that are not an object',
    path: 'data..dockerconfigjson',
    wrong: () => Secret.dockerConfig('s', '[]'),
    right: () => Secret.dockerConfig('s', '{}'),
  },
  {
    code: 'RULE_EMPTY',
    why: 'a group in a rule about URLs',
    path: 'rules[0].nonResourceURLs',
    wrong: () => new ClusterRole('r').rule(new PolicyRule().coreApi().nonResourceUrls(['/metrics']).verbs(['get'])),
    right: () => new ClusterRole('r').rule(new PolicyRule().nonResourceUrls(['/metrics']).verbs(['get'])),
  },
  {
    code: 'SIZE',
    why: 'more than 1 MiB',
    path: 'data',
    wrong: () => new ConfigMap('c').data('a', 'x'.repeat(1_048_577)),
    right: () => new ConfigMap('c').data('a', 'x'.repeat(1_048_576)),
  },
  {
    code: 'CONFLICT',
    why: 'a probe on an init container',
    path: 'spec.template.spec.initContainers[0].startupProbe',
    wrong: () => web(app).initContainer(init.startupProbe(Probe.tcp(80))),
    right: () => web(app).sidecar(init.startupProbe(Probe.tcp(80))),
  },
  {
    code: 'PROBE',
    why: 'a grace period of a probe that restarts nothing',
    path: 'spec.template.spec.containers[0].readinessProbe.terminationGracePeriodSeconds',
    wrong: () => web(app.readinessProbe(Probe.tcp(80).terminationGracePeriod(5))),
    right: () => web(app.livenessProbe(Probe.tcp(80).terminationGracePeriod(5))),
  },
  {
    code: 'PORT',
    why: "another host port on the node's own network",
    path: 'spec.template.spec.containers[0].ports[0].hostPort',
    wrong: () => web(app.port(80, { hostPort: 81 })).hostNetwork(),
    right: () => web(app.port(80, { hostPort: 80 })).hostNetwork(),
  },
  {
    code: 'REQUIRED',
    why: "addresses for names without the cluster's DNS",
    path: 'spec.template.spec.dnsConfig.nameservers',
    wrong: () => web(app).dnsPolicy('None'),
    right: () =>
      web(app)
        .dnsPolicy('None')
        .set('spec.template.spec.dnsConfig', { nameservers: ['10.0.0.1'] }),
  },
  {
    code: 'NAME',
    why: 'variables from a Secret that cannot exist',
    path: 'spec.template.spec.containers[0].envFrom[0].secretRef.name',
    wrong: () => web(app.envAllFromSecret('Db')),
    right: () => web(app.envAllFromSecret('db')),
  },
  {
    code: 'LABEL',
    why: 'a variable from a label that cannot exist',
    path: 'spec.template.spec.containers[0].env[0].valueFrom.fieldRef.fieldPath',
    wrong: () => web(app.envFromField('A', "metadata.labels['a b']")),
    right: () => web(app.envFromField('A', "metadata.labels['a']")),
  },
  {
    code: 'VALUE',
    why: 'a unit that is known in another spelling',
    path: 'spec.template.spec.containers[0].env[0].valueFrom.resourceFieldRef.divisor',
    wrong: () => web(app.envFromResource('A', 'limits.memory', { divisor: 1024 })),
    right: () => web(app.envFromResource('A', 'limits.memory', { divisor: '1Ki' })),
  },
  {
    code: 'RANGE',
    why: 'a token for less than ten minutes',
    path: 'spec.template.spec.volumes[0].projected.sources[0].serviceAccountToken.expirationSeconds',
    wrong: () =>
      web(app).volume(
        Volume.projected('t', [ProjectedVolumeSource.serviceAccountToken('t', { expirationSeconds: '9m' })]),
      ),
    right: () =>
      web(app).volume(
        Volume.projected('t', [ProjectedVolumeSource.serviceAccountToken('t', { expirationSeconds: '10m' })]),
      ),
  },
  {
    code: 'MISSING_CALL',
    why: 'completions of an indexed CronJob',
    path: 'spec.jobTemplate.spec.completions',
    wrong: () => new CronJob('c', '@daily').container(app).indexed(),
    right: () => new CronJob('c', '@daily').container(app).indexed().completions(2),
  },
  {
    code: 'MISSING_CALL',
    why: 'completions of an indexed Job with parallelism',
    path: 'spec.completions',
    wrong: () => new Job('j').container(app).indexed().parallelism(2),
    right: () => new Job('j').container(app).indexed(),
  },
  {
    code: 'NAME',
    why: 'a dot in the host names of an indexed job',
    path: 'metadata.name',
    wrong: () => new Job('migrate-1.2').container(app).indexed(),
    right: () => new Job('migrate-1.2').container(app),
  },
  {
    code: 'NAME',
    why: 'a name with two dots at its end',
    path: 'spec.externalName',
    wrong: () => new Service('s').externalName('db.example.com..'),
    right: () => new Service('s').externalName('db.example.com.'),
  },
  {
    code: 'SERVICE_TYPE',
    why: 'source ranges of a load balancer',
    path: 'spec.loadBalancerSourceRanges',
    wrong: () => new Service('s').port(80).loadBalancerSourceRanges(['10.0.0.0/8']),
    right: () => new Service('s').port(80).loadBalancerSourceRanges([]),
  },
  {
    code: 'NAME',
    why: 'a host that is an address, which a certificate can have',
    path: 'spec.rules[0].host',
    wrong: () => new Ingress('i').rule(new IngressRule().host('10.0.0.1').path('/', 'web', 80)),
    right: () => new Ingress('i').rule(new IngressRule().path('/', 'web', 80)).tls(['10.0.0.1'], 'cert'),
  },
  {
    code: 'NAME',
    why: 'a controller without a domain',
    path: 'spec.controller',
    wrong: () => new IngressClass('i').controller('nginx'),
    right: () => new IngressClass('i').controller('example.com/team/nginx'),
  },
  {
    code: 'CONFLICT',
    why: "settings in a namespace that are said to be the cluster's",
    path: 'spec.parameters.namespace',
    wrong: () => new IngressClass('i').controller('a.b/c').parameters(settings),
    right: () => new IngressClass('i').controller('a.b/c').parameters({ ...settings, scope: 'Namespace' }),
  },
  {
    code: 'QUANTITY',
    why: 'a volume of no size',
    path: 'spec.capacity.storage',
    wrong: () => new PersistentVolume('v', 0).nfs('a', '/'),
    right: () => new PersistentVolume('v', 1).nfs('a', '/'),
  },
  {
    code: 'NAME',
    why: 'a relative path on a file server',
    path: 'spec.nfs.path',
    wrong: () => new PersistentVolume('v', '1Gi').nfs('a', 'b'),
    right: () => new PersistentVolume('v', '1Gi').nfs('a', '/b'),
  },
  {
    code: 'NAME',
    why: 'a provisioner with a space',
    path: 'provisioner',
    wrong: () => new StorageClass('s').provisioner('a b'),
    right: () => new StorageClass('s').provisioner('Example.com/a_b'),
  },
  {
    code: 'CONFIG_KEY',
    why: 'a login without name and password',
    path: 'data',
    wrong: () => new Secret('s').type('kubernetes.io/basic-auth'),
    right: () => new Secret('s').type('kubernetes.io/basic-auth').data('password', ''),
  },
  {
    code: 'REQUIRED',
    why: 'the account of a token',
    path: 'metadata.annotations.kubernetes.io/service-account.name',
    wrong: () => new Secret('s').type('kubernetes.io/service-account-token'),
    right: () =>
      new Secret('s').type('kubernetes.io/service-account-token').annotation('kubernetes.io/service-account.name', 'a'),
  },
  {
    code: 'VALUE',
    why: 'a version of the Pod Security Standards',
    path: 'metadata.labels.pod-security.kubernetes.io/enforce-version',
    wrong: () => new Namespace('n').podSecurity('baseline', { version: '1.36' }),
    right: () => new Namespace('n').podSecurity('baseline', { version: 'v1.36' }),
  },
  {
    code: 'LABEL',
    why: 'a binding for namespaces that cannot exist',
    path: 'spec.matchResources.namespaceSelector.matchLabels.a',
    wrong: () => new ValidatingAdmissionPolicyBinding('b', 'p').namespaceSelector({ a: 'b c' }),
    right: () => new ValidatingAdmissionPolicyBinding('b', 'p').namespaceSelector({ a: 'b' }),
  },
];

/** Every code that no other file covers; the compiler reports a missing one. */
const codes: Readonly<Record<Exclude<ProblemCode, `CRD_${string}`>, 'row' | 'elsewhere'>> = {
  TYPE: 'row',
  MISSING_CALL: 'row',
  REQUIRED: 'row',
  VALUE: 'row',
  CONFLICT: 'row',
  NAME: 'row',
  LABEL: 'row',
  SELECTOR_CONFLICT: 'row',
  DUPLICATE: 'row',
  PORT: 'row',
  REFERENCE: 'row',
  QUANTITY: 'row',
  DURATION: 'elsewhere',
  PROBE: 'row',
  CRON: 'row',
  RESTART_POLICY: 'row',
  SERVICE_TYPE: 'row',
  CIDR: 'row',
  RULE_EMPTY: 'row',
  RANGE: 'row',
  RESTRICTED: 'row',
  CONFIG_KEY: 'row',
  SIZE: 'row',
  PATCH: 'elsewhere',
  UNKNOWN_FIELD: 'elsewhere',
};

describe('problems', () => {
  it('have a failing and a passing case for every code', () => {
    const elsewhere = Object.entries(codes).filter(([, where]) => where === 'elsewhere');
    const covered = [...rows.map(({ code }) => code), ...elsewhere.map(([code]) => code)];
    expect([...new Set(covered)].toSorted()).toEqual(Object.keys(codes).toSorted());
  });

  it.each(rows)('$code: $why', ({ code, path, wrong, right }) => {
    expect(problemsOf(wrong()).map((problem) => [problem.code, problem.path])).toEqual([[code, path]]);
    expect(codesOf(right())).toEqual([]);
  });

  it('DURATION and PATCH are thrown by calls that cannot be recorded or replayed', () => {
    expect(() => web(app).minReady('1.5s')).toThrow(/whole number of seconds/);
    expect(() =>
      web(app)
        .patch([{ op: 'remove', path: '/spec/absent' }])
        .toJSON(),
    ).toThrow(/operation 0 \(remove \/spec\/absent\): .*nonexistent key/);
    expect(() =>
      web(app)
        .patch([{ op: 'replace', path: '/spec/replcas', value: 2 }])
        .toJSON(),
    ).toThrow(/nothing to replace/);
  });

  it('are reported together, ordered by path, in one error that shows each on a line', () => {
    const error = new BuilderError('CronJob "nightly"', [
      { code: 'CRON', path: 'spec.schedule', message: '"61 * * * *": minute must be 0-59' },
      { code: 'MISSING_CALL', path: 'spec.jobTemplate.spec.template.spec.containers', message: 'call .container()' },
    ]);
    expect(error.message).toBe(
      [
        'CronJob "nightly": 2 problems',
        '  spec.jobTemplate.spec.template.spec.containers  MISSING_CALL  call .container()',
        '  spec.schedule  CRON  "61 * * * *": minute must be 0-59',
      ].join('\n'),
    );
    expect(() => JSON.stringify(new CronJob('nightly', '61 * * * *'))).toThrow(error.message);
  });

  it('never show the content of a Secret', () => {
    const secret = new Secret('s').data('bad key', 'hunter2');
    expect(JSON.stringify(problemsOf(secret))).not.toMatch(/hunter2|aHVudGVyMg/);
  });

  it('are skipped by unchecked()', () => {
    expect(new Deployment('Web').unchecked().metadata.name).toBe('Web');
  });
});
