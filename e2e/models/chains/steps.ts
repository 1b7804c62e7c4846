/** The starts and steps of chains. Each gets the library as an argument, so that two releases run the same program. */
import type * as builders from '@k8sop/builders';
import { readAt, writeAt } from '../../../packages/builders/src/edit/field-path.ts';

export type Library = typeof builders;
export type Pick = <V>(values: readonly V[]) => V;

interface Editable {
  set(path: never, value: never): this;
  merge(patch: never): this;
  edit(change: (draft: object) => void): this;
  toJSON(): object;
}

type Start<B> = (k: Library, pick: Pick) => B;
type Step<B> = (builder: B, pick: Pick, k: Library) => B;

interface Family {
  readonly starts: readonly unknown[];
  readonly steps: readonly unknown[];
  build(k: Library, first: Pick, rest: readonly Pick[]): object;
}

function family<B extends Editable>(starts: readonly Start<B>[], steps: readonly Step<B>[]): Family {
  const build: Family['build'] = (k, first, rest) =>
    rest.reduce((builder, pick) => pick(steps)(builder, pick, k), first(starts)(k, first)).toJSON();
  return { starts, steps, build };
}

/** Writes one of `values` at `path`, with `.merge()`, `.set()` or `.edit()`. */
function edited<B extends Editable>(builder: B, pick: Pick, path: string, ...values: readonly unknown[]): B {
  const [value, keys] = [pick(values), path.split('.')];
  const way = value === null ? 'merge' : pick(['merge', 'merge', 'set', 'edit']);
  if (way === 'set') return builder.set(path as never, value as never);
  if (way === 'edit') return builder.edit((draft) => writeAt(draft, keys, structuredClone(value)));
  return builder.merge(keys.reduceRight((inner, key) => ({ [key]: inner }), value) as never);
}

/** Gives each empty name a default, wherever it is. */
function defaultNames(draft: object): void {
  for (const [key, value] of Object.entries(draft) as [string, unknown][]) {
    if (value === '' && /name$/i.test(key)) writeAt(draft, [key], 'default');
    else if (typeof value === 'object' && value !== null) defaultNames(value);
  }
}

const names = ['', 'a', 'b'];
const variables = ['A', 'B', 'C', 'D'];
const texts = ['1', '2', '$(A)', '$(B)', '$(C)$(D)'];
const pod = 'spec.template.spec';
const some = <V>(pick: Pick, draw: () => V): V[] => Array.from({ length: pick([0, 1, 1, 2, 3]) }, draw);
const variablesOf = (pick: Pick) => some(pick, () => ({ name: pick(variables), value: pick(texts) }));
const app = (k: Library, name = 'app') => new k.Container(name, 'app:1');

const spreadOf = (pick: Pick) => ({
  topologyKey: pick(['zone', 'host']),
  ...pick([{}, { maxSkew: 2 }, { maxSkew: 3 }]),
  ...pick([{}, { whenUnsatisfiable: 'DoNotSchedule' }, { whenUnsatisfiable: 'ScheduleAnyway' }]),
  ...pick([{}, {}, { labelSelector: { matchLabels: { app: 'a' } } }]),
});

const variableSteps: readonly Step<builders.Container<never>>[] = [
  (b, pick) => b.env(pick(variables), pick(texts)),
  (b, pick) => b.merge({ env: variablesOf(pick) }),
  (b, pick) => edited(b, pick, 'env', variablesOf(pick), variablesOf(pick), null),
];

const fromSecret = { secretKeyRef: { name: 'mine', key: 'key' } };

/** Changes of the variable A: each adds a source, completes one, or removes one. */
const sources = [
  { value: '3' },
  { valueFrom: fromSecret },
  { valueFrom: { secretKeyRef: { name: 'mine' } } },
  { valueFrom: { configMapKeyRef: { name: 'mine', key: 'key' } } },
  { value: null },
  { valueFrom: null },
];

const sourceSteps: readonly Step<builders.Container<never>>[] = [
  (b) => b.env('A', '1'),
  (b, pick) => b.envFromSecret('A', pick(names), 'key'),
  (b, pick) => b.envFromConfigMap('A', pick(names), 'key'),
  (b, pick) => b.envAllFromSecret(pick(names)),
  (b, pick) => b.merge({ env: [{ name: 'A', ...pick(sources) }] } as never),
  (b) => b.edit(defaultNames),
];

const containerSteps: readonly Step<builders.Container<never>>[] = [
  ...variableSteps,
  (b, pick) => b.envFromSecret(pick(variables), pick(names), 'key'),
  (b, pick) => b.envAllFromConfigMap(pick(names)),
  (b, pick) => b.args(pick([[], ['a'], ['a', 'b']])),
  (b, pick) => b.port(pick([80, 81]), pick([{}, { hostPort: 0 }, { name: '' }, { name: 'http' }])),
  (b, pick, k) => b.readinessProbe(k.Probe.tcp(pick([80, 'http'])).period(pick([0, 5]))),
  (b, pick, k) => b.securityContext(new k.SecurityContext().runAsUser(pick([0, 5]))),
  (b, pick, k) => b.resources(new k.Resources().cpuLimit(pick([1, 2]))),
  (b, pick) => edited(b, pick, 'args', [], ['b'], null),
  (b, pick) => edited(b, pick, 'envFrom', [], [{ secretRef: { name: 'a' } }], null),
  (b, pick) => edited(b, pick, 'ports', [], [{ containerPort: 80, name: 'web' }], null),
  (b, pick) => edited(b, pick, 'securityContext', {}, { runAsUser: 7 }, { privileged: true }, null),
  (b, pick) => edited(b, pick, 'resources.limits', { cpu: '3' }, { memory: '1Gi' }),
];

function podSteps<B extends builders.Deployment<never> | builders.StatefulSet<never>>(): Step<B>[] {
  const steps: Step<builders.Deployment<never>>[] = [
    (b, pick) => b.namespace(pick(names)),
    (b, pick) => b.serviceAccount(pick(names)),
    (b, pick) => b.priorityClass(pick(names)),
    (b, pick) => b.imagePullSecret(pick(names)),
    (b, pick) => b.label('team', pick(names)),
    (b, pick) => b.replicas(pick([0, 2])),
    (b, pick) => b.toleration({ key: pick(names), operator: 'Exists' }),
    (b, pick) =>
      b.topologySpread(pick(['zone', 'host']), pick([{}, { maxSkew: 4 }, { whenUnsatisfiable: 'ScheduleAnyway' }])),
    (b, pick, k) => b.volume(k.Volume.emptyDir(pick(['a', 'b']))),
    (b, pick, k) => b.container(pick(containerSteps)(pick(containerSteps)(app(k, pick(['b', 'c'])), pick, k), pick, k)),
    (b, pick, k) => b.initContainer(app(k, pick(['d', 'e']))),
    (b, pick, k) => b.podSecurityContext(new k.PodSecurityContext().runAsUser(pick([0, 5]))),
    (b) => b.restricted(),
    (b) =>
      b.edit((draft) =>
        (readAt(draft, [...pod.split('.'), 'containers']) as object[]).forEach((one) => writeAt(one, ['tty'], true)),
      ),
    (b, pick) => edited(b, pick, 'spec.replicas', 1, null),
    (b, pick) => edited(b, pick, 'metadata.namespace', 'c', ''),
    (b, pick) => edited(b, pick, `${pod}.serviceAccountName`, 'c', '', null),
    (b, pick) => edited(b, pick, `${pod}.imagePullSecrets`, [], [{ name: pick(names) }], null),
    (b, pick) => edited(b, pick, `${pod}.tolerations`, [], [{ key: pick(names), operator: 'Exists' }], null),
    (b, pick) =>
      edited(
        b,
        pick,
        `${pod}.topologySpreadConstraints`,
        some(pick, () => spreadOf(pick)),
      ),
    (b, pick) =>
      edited(b, pick, `${pod}.volumes`, [], [{ name: pick(['a', 'c']), emptyDir: { medium: 'Memory' } }], null),
    (b, pick) =>
      edited(b, pick, `${pod}.containers`, [{ name: pick(['app', 'b']), image: 'app:2', env: variablesOf(pick) }]),
    (b, pick) => edited(b, pick, `${pod}.initContainers`, [], [{ name: pick(['d', 'f']), image: 'app:2' }], null),
    (b, pick) => edited(b, pick, `${pod}.securityContext`, {}, { runAsUser: 0 }, { fsGroup: 1 }, null),
    (b, pick) => edited(b, pick, `${pod}.hostUsers`, false),
  ];
  return steps as unknown as Step<B>[];
}

export const families = {
  sources: family([(k) => app(k)], sourceSteps),
  podSources: family<builders.Deployment<never>>(
    [(k, pick) => new k.Deployment('a').container(pick(sourceSteps)(app(k), pick, k))],
    [
      (b, pick, k) => b.container(pick(sourceSteps)(app(k, 'b'), pick, k)),
      (b, pick, k) => b.sidecar(pick(sourceSteps)(app(k, 'c'), pick, k)),
      (b, pick, k) => b.volume(k.Volume.emptyDir(pick(['a', 'b']))),
      (b, pick) =>
        edited(b, pick, `${pod}.containers`, [{ name: pick(['app', 'b']), env: [{ name: 'A', ...pick(sources) }] }]),
      (b, pick) =>
        edited(b, pick, `${pod}.volumes`, [{ name: 'a', ...pick([{ hostPath: { path: '/' } }, { emptyDir: null }]) }]),
      (b) => b.edit(defaultNames),
    ],
  ),
  variables: family([(k) => app(k)], variableSteps),
  container: family([(k) => app(k), (k) => k.Container.from(app(k).env('A', '1').toJSON())], containerSteps),
  deployment: family<builders.Deployment<never>>(
    [
      (k) => new k.Deployment('a').container(app(k)),
      (k) => k.Deployment.from(new k.Deployment('a').container(app(k)).toJSON()),
    ],
    [
      ...podSteps<builders.Deployment<never>>(),
      (b) => b.strategy('Recreate'),
      (b, pick) => edited(b, pick, 'spec.strategy', { type: 'RollingUpdate' }, null),
    ],
  ),
  spread: family<builders.Deployment<never>>(
    [(k) => new k.Deployment('a').container(app(k))],
    [
      (b, pick) =>
        b.topologySpread(
          pick(['zone', 'host']),
          pick([{}, { whenUnsatisfiable: 'ScheduleAnyway' }, { selector: { app: 'b' } }]),
        ),
      (b, pick) =>
        edited(
          b,
          pick,
          `${pod}.topologySpreadConstraints`,
          some(pick, () => spreadOf(pick)),
        ),
    ],
  ),
  statefulSet: family<builders.StatefulSet<never>>(
    [(k, pick) => new k.StatefulSet('a', pick(names)).container(app(k)) as builders.StatefulSet<never>],
    [
      ...podSteps<builders.StatefulSet<never>>(),
      (b, pick) => b.serviceName(pick(names)),
      (b) => b.edit(defaultNames),
      (b, pick) => b.partition(pick([0, 1])),
      (b, pick) => b.updateStrategy(pick(['OnDelete', 'RollingUpdate'] as const)),
      (b, pick, k) =>
        b.volumeClaimTemplate(new k.PersistentVolumeClaim(pick(['a', 'data']), '1Gi').storageClass(pick(names))),
      (b, pick) => edited(b, pick, 'spec.updateStrategy.rollingUpdate', { partition: 2 }, null),
    ],
  ),
  service: family<builders.Service<never>>(
    [(k) => new k.Service('a').port(80)],
    [
      (b, pick) => b.port(pick([80, 81]), 8080, pick([{}, { name: '' }, { name: 'http' }])),
      (b, pick) => b.selector(pick([{}, { app: 'b' }])),
      (b) => b.loadBalancer(),
      (b) => b.headless(),
      (b, pick) => b.ipFamilies(pick([['IPv4'], ['IPv6']] as const)),
      (b, pick) => b.loadBalancerSourceRanges(pick([[], ['10.0.0.0/8']])),
      (b, pick) => edited(b, pick, 'spec.ports', [{ port: pick([80, 82]), name: pick(names) }]),
      (b, pick) => edited(b, pick, 'spec.selector', { tier: 'a' }, null),
      (b, pick) => edited(b, pick, 'spec.ipFamilies', ['IPv4', 'IPv6'], ['IPv6']),
      (b, pick) => edited(b, pick, 'spec.loadBalancerSourceRanges', [], ['192.0.2.0/24'], null),
    ],
  ),
  ingress: family<builders.Ingress>(
    [(k) => new k.Ingress('a').defaultBackend('web', 80)],
    [
      (b, pick) => b.ingressClass(pick(names)),
      (b) => b.edit(defaultNames),
      (b, pick) => b.tls(['a.example'], pick(names)),
      (b, pick, k) => b.rule(new k.IngressRule().host(pick(['', 'a.example'])).path('/', 'web', 80)),
      (b, pick) => edited(b, pick, 'spec.ingressClassName', 'c', null),
      (b, pick) => edited(b, pick, 'spec.rules', [], [{ host: 'b.example' }], null),
    ],
  ),
  networkPolicy: family<builders.NetworkPolicy>(
    [(k) => new k.NetworkPolicy('a')],
    [
      (b) => b.denyAllIngress(),
      (b) => b.denyAllEgress(),
      (b) => b.allowAllIngress(),
      (b, pick) => b.podSelector(pick([{}, { app: 'a' }])),
      (b, pick, k) => b.allowIngress(new k.NetworkPolicyIngress().fromAnywhere().tcpPort(pick([80, 81]))),
      (b, pick, k) => b.allowEgress(new k.NetworkPolicyEgress().toAnywhere().udpPort(pick([53, 54]))),
      (b, pick) => edited(b, pick, pick(['spec.ingress', 'spec.egress']), [], [{}], [{ ports: [{ port: 82 }] }], null),
      (b, pick) => edited(b, pick, 'spec.policyTypes', [], ['Ingress'], ['Egress'], ['Egress', 'Ingress'], null),
    ],
  ),
  policyRule: family<builders.PolicyRule>(
    [(k) => new k.PolicyRule().coreApi().resources(['pods']).verbs(['get'])],
    [
      (b, pick) => b.verbs([pick(['get', 'list'])]),
      (b, pick) => b.resourceNames(some(pick, () => pick(names))),
      (b, pick) => edited(b, pick, 'verbs', ['list'], ['watch', 'get']),
      (b, pick) => edited(b, pick, 'resourceNames', [], ['a'], null),
    ],
  ),
  roleBinding: family<builders.RoleBinding<never>>(
    [(k) => new k.RoleBinding('a', 'a')],
    [
      (b, pick) => b.namespace(pick(names)),
      (b, pick) => b.user(pick(names)),
      (b, pick) => b.group(pick(names)),
      (b) => b.edit(defaultNames),
      (b, pick) => b.serviceAccount(pick(names), pick([undefined, ...names])),
      (b, pick) => edited(b, pick, 'subjects', [], [{ kind: 'Group', name: 'a' }], null),
    ],
  ),
  serviceAccount: family<builders.ServiceAccount>(
    [(k) => new k.ServiceAccount('a')],
    [
      (b, pick) => b.imagePullSecret(pick(names)),
      (b, pick) => edited(b, pick, 'imagePullSecrets', [], [{ name: pick(names) }], null),
    ],
  ),
};
