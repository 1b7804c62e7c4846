/** The valid builders whose fields the model changes: those of the golden files, and some with the parts that those lack. */
import * as builders from '@k8sop/builders';
import {
  Container,
  CronJob,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  Job,
  type KubeObject,
  Pod,
  Secret,
  Service,
} from '@k8sop/builders';
import { goldenPrograms } from '../../../packages/builders/test/golden-programs.ts';

export interface Builder {
  toJSON(): object;
  unchecked(): object;
}

export interface Subject extends Builder {
  merge(patch: object): Builder;
}

interface BuilderClass extends builders.Kind<KubeObject> {
  from(object: object): Builder;
}

export function builderClassOf(kind: string): BuilderClass {
  return (builders as unknown as Readonly<Record<string, BuilderClass>>)[kind] as BuilderClass;
}

const app = new Container('app', 'app:1');
const requirement = { key: 'zone', operator: 'In', values: ['a'] };
const term = { topologyKey: 'zone', labelSelector: { matchExpressions: [requirement] }, namespaces: ['shop'] };
const nodeTerm = { matchExpressions: [requirement] };
const metric = { name: 'queue' };
const backend = { service: { name: 'web', port: { number: 80 } } };

const pod = {
  containers: [
    {
      name: 'app',
      ports: [{ containerPort: 80, hostPort: 80, name: 'http' }],
      lifecycle: { postStart: { httpGet: { port: 80 } }, preStop: { tcpSocket: { port: 80 } } },
      livenessProbe: { grpc: { port: 80 } },
      resources: { limits: { memory: '1Gi', 'example.com/gpu': '1', 'hugepages-2Mi': '2Mi' } },
      securityContext: {
        seccompProfile: { type: 'Localhost', localhostProfile: 'a' },
        seLinuxOptions: { level: 's0' },
      },
    },
  ],
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [nodeTerm] },
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: nodeTerm }],
    },
    podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }] },
  },
  dnsConfig: { nameservers: ['192.0.2.1'], options: [{ name: 'ndots', value: '2' }] },
  hostAliases: [{ ip: '192.0.2.1', hostnames: ['a.example'] }],
  readinessGates: [{ conditionType: 'example.com/ready' }],
  schedulingGates: [{ name: 'example.com/wait' }],
  tolerations: [{ key: 'gpu', operator: 'Equal', value: 'yes', effect: 'NoSchedule' }],
  topologySpreadConstraints: [
    { topologyKey: 'zone', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector: {} },
  ],
};

const further: Readonly<Record<string, Builder>> = {
  'deployment-override': new Deployment('web').container(app).merge({ spec: { template: { spec: pod } } }),
  'pod-override': new Pod('web').container(app).merge({ spec: pod }),
  'daemon-set-on-delete': new DaemonSet('agent')
    .container(app)
    .updateStrategy('OnDelete', ...([{ maxUnavailable: 1 }] as unknown as [])),
  'job-conditions': new Job('a')
    .container(app)
    .podFailurePolicy([{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] }]),
  'cron-job-indexed': new CronJob('a', '@daily').container(app).indexed().completions(2),
  'secret-registry': Secret.dockerConfig('a', { auths: {} }),
  'secret-basic': new Secret('a').type('kubernetes.io/basic-auth').data('username', 'a'),
  'service-external-ips': new Service('a').port(80).set('spec.externalIPs', ['192.0.2.1']),
  'service-node-port': new Service('a').nodePort(80, 80, 30_080),
  'service-ranges': new Service('a').port(80).loadBalancer().loadBalancerSourceRanges(['10.0.0.0/8']),
  'ingress-hosts': new Ingress('a').set('spec.rules', [
    { host: 'a.example', http: { paths: [{ path: '/', pathType: 'ImplementationSpecific', backend }] } },
  ]),
  'horizontal-pod-autoscaler-sources': new HorizontalPodAutoscaler('a')
    .target({ apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' })
    .maxReplicas(3)
    .metric({ type: 'External', external: { metric, target: { type: 'Value', value: '1' } } })
    .metric({
      type: 'Object',
      object: {
        metric,
        describedObject: { apiVersion: 'v1', kind: 'Service', name: 'a' },
        target: { type: 'Value', value: '1' },
      },
    })
    .metric({
      type: 'ContainerResource',
      containerResource: { name: 'cpu', container: 'app', target: { type: 'Utilization', averageUtilization: 50 } },
    })
    .behavior({ scaleUp: { policies: [{ type: 'Pods', value: 1, periodSeconds: 60 }] } }),
};

export const subjects = { ...goldenPrograms, ...further } as Readonly<Record<string, Subject>>;
