/** Invariant `accepted-builds` for single values that users write. `npm run lab -- sim values` asks an API server about many more. */
import {
  Container,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  IngressRule,
  Job,
  type KubeObject,
  type Manifestable,
  manifests,
  NetworkPolicy,
  PersistentVolumeClaim,
  PodDisruptionBudget,
  Probe,
  RoleBinding,
  Service,
  ServiceAccount,
  StatefulSet,
} from '@k8sop/builders';
import { describe, expect, it } from 'vitest';
import { codesOf } from './problem-codes.ts';

interface Builder {
  toJSON(): object;
}

const app = new Container('app', 'app:1');
const web = new Deployment('web').container(app);
const claim = new PersistentVolumeClaim('data', '1Gi');
const withPod = (spec: object) => web.merge({ spec: { template: { spec } } });

interface Editable extends Builder {
  merge(patch: {}): Builder;
}

it.each<[string, (name: string | undefined) => Editable]>([
  ['.namespace()', (name) => web.namespace(name)],
  ['.serviceAccount()', (name) => web.serviceAccount(name)],
  ['a second .serviceAccount()', (name) => web.serviceAccount('web').serviceAccount(name)],
  ['.priorityClass()', (name) => web.priorityClass(name)],
  ['.imagePullSecret()', (name) => web.imagePullSecret(name)],
  ['.imagePullSecret() of an account', (name) => new ServiceAccount('a').imagePullSecret('a').imagePullSecret(name)],
  ['.ingressClass()', (name) => new Ingress('a').defaultBackend('web', 80).ingressClass(name)],
  ['.serviceName()', (name) => new StatefulSet('db').container(app).serviceName(name as string)],
  ['new StatefulSet()', (name) => new StatefulSet('db', name as string).container(app)],
  ['.user()', (name) => new RoleBinding('a', 'a').user(name)],
])("%s treats the name '' as undefined, with or without an edit", (_, build) => {
  expect(build('').merge({}).toJSON()).toStrictEqual(build(undefined).toJSON());
  expect(build('').toJSON()).toStrictEqual(build(undefined).toJSON());
});

describe('an edit sees an empty name', () => {
  const withEnv = (container: Container<never>, ...env: object[]) =>
    new Deployment('web')
      .container(container)
      .merge({ spec: { template: { spec: { containers: [{ name: 'app', env }] } } } } as never)
      .toJSON().spec?.template.spec?.containers[0]?.env;
  const unset = app.envFromSecret('PW', '', 'key').env('URL', 'db://$(PW)');
  const url = { name: 'URL', value: 'db://$(PW)' };

  it("of a container's source, and can supply it", () => {
    expect(withEnv(unset, { name: 'PW', valueFrom: { secretKeyRef: { name: 'mine' } } })).toEqual([
      { name: 'PW', valueFrom: { secretKeyRef: { name: 'mine', key: 'key' } } },
      url,
    ]);
  });
});

describe.each<[string, (container: Container<never>) => Container<never>]>([
  ['.envFromSecret()', (container) => container.envFromSecret('PW', '', 'key')],
  ['an optional .envFromSecret()', (container) => container.envFromSecret('PW', '', 'key', { optional: true })],
  ['.envFromConfigMap()', (container) => container.envFromConfigMap('PW', '', 'key')],
  ['.envAllFromSecret()', (container) => container.envAllFromSecret('')],
  ['.envAllFromConfigMap()', (container) => container.envAllFromConfigMap('')],
])("%s with the name ''", (_, nameless) => {
  it.each<[string, Builder]>([
    ['a container', nameless(app)],
    ['an edited container', nameless(app.merge({ env: [{ name: 'A', value: 'a' }] }))],
    ['a workload', new Deployment('web').container(nameless(app))],
    ['an init container', web.initContainer(nameless(new Container('init', 'init:1')))],
    ['a sidecar', web.sidecar(nameless(new Container('proxy', 'proxy:1')))],
  ])('is rejected in %s, so that no pod starts without the variable', (__, builder) => {
    expect(codesOf(builder)).toEqual(['NAME']);
  });
});

it("keeps an edit's subjects after a call with the name ''", () => {
  const subjects = [{ kind: 'User', name: 'u' }];
  expect(new RoleBinding('a', 'a').merge({ subjects }).user('').toJSON().subjects).toEqual(subjects);
});

it("gives an account with the namespace '' the namespace of its binding", () => {
  const binding = new RoleBinding('a', 'a').namespace('shop').serviceAccount(new ServiceAccount('a').namespace(''));
  expect(binding.toJSON().subjects).toEqual([{ kind: 'ServiceAccount', name: 'a', namespace: 'shop' }]);
});

it("misses no Service for an edited StatefulSet with the service name ''", () => {
  const findings = manifests(new StatefulSet('db', '').container(app).merge({})).lint();
  expect(JSON.stringify(findings)).not.toContain('missing-service');
});

it("changes a Service's port with the protocol '' like a TCP port", () => {
  const { spec } = new Service('a')
    .port(80, 80, { protocol: '' as never })
    .port(80, 81)
    .toJSON();
  expect(spec?.ports).toMatchObject([{ port: 80, targetPort: 81 }]);
});

it("says that an override's second spread constraint needs a labelSelector", () => {
  const topologySpreadConstraints = ['DoNotSchedule', 'ScheduleAnyway'].map((whenUnsatisfiable) => ({
    topologyKey: 'zone',
    maxSkew: 2,
    whenUnsatisfiable,
  }));
  const spread = web
    .topologySpread('zone')
    .merge({ spec: { template: { spec: { topologySpreadConstraints } } } } as never);
  expect(() => spread.toJSON()).toThrow(/a spread constraint for zone .* labelSelector in an edit/);
});

it("names a Service's port with the protocol '' like a TCP port", () => {
  const { spec } = new Service('a')
    .port(80)
    .ports([{ port: 90, protocol: '' as never }])
    .toJSON();
  expect(spec?.ports?.map(({ name }) => name)).toEqual(['port-80', 'port-90']);
});

it("keeps the '' of .storageClass(), which means no class", () => {
  expect(claim.storageClass('').toJSON().spec?.storageClassName).toBe('');
});

it.each<[string, Builder]>([
  ['an edit', withPod({ priorityClassName: 'high' }).priorityClass('')],
  ['from()', Deployment.from(web.priorityClass('high').toJSON()).priorityClass('')],
])("keeps the name that %s has set before a call with ''", (_, builder) => {
  expect(builder.toJSON()).toMatchObject({ spec: { template: { spec: { priorityClassName: 'high' } } } });
});

it.each<[string, Builder]>([
  ['hostPort: 0', app.port(80, { hostPort: 0 })],
  ['a probe period of 0', app.readinessProbe(Probe.tcp(80).period(0))],
  ['a pull secret with a capital', withPod({ imagePullSecrets: [{ name: 'Registry' }] })],
  ['an empty projection', withPod({ volumes: [{ name: 'a', projected: { sources: [{}] } }] })],
  ['a host without paths', new Ingress('a').rule(new IngressRule().host('a.example'))],
  [
    'externalTrafficPolicy with externalIPs',
    new Service('a').port(80).set('spec.externalIPs', ['192.0.2.1']).externalTrafficLocal(),
  ],
  ['an empty dataSource', claim.merge({ spec: { dataSource: {} } })],
  [
    'an empty podFailurePolicy and selector',
    new Job('a').container(app).merge({ spec: { podFailurePolicy: {}, selector: {} } }),
  ],
  [
    'unused options of a rolling update',
    new DaemonSet('a').container(app).updateStrategy('OnDelete').set('spec.updateStrategy.rollingUpdate.maxSurge', ''),
  ],
])('accepts %s', (_, builder) => {
  expect(codesOf(builder)).toEqual([]);
});

it('rejects a dataSource without a kind, which the API server would drop', () => {
  expect(codesOf(claim.merge({ spec: { dataSource: { name: 'backup' } } }))).toEqual(['REQUIRED']);
});

it('accepts egress: [] in a policy that limits only ingress, and leaves egress open', () => {
  const { spec } = new NetworkPolicy('db')
    .denyAllIngress()
    .merge({ spec: { egress: [] } })
    .toJSON();
  expect(spec?.policyTypes).toEqual(['Ingress']);
});

describe('only lint() reports', () => {
  const probed = new Deployment('web').container(app.readinessProbe(Probe.tcp('http')));
  const fixed = web.replicas(2);

  it.each<[string, (Builder & Manifestable<KubeObject>)[]]>([
    ['probe-port', [probed]],
    ['replicas-with-autoscaler', [fixed, HorizontalPodAutoscaler.for(fixed).maxReplicas(3)]],
    ['budget-selects-nothing', [new PodDisruptionBudget('a').minAvailable(1)]],
  ])('%s', (rule, builders) => {
    expect(builders.flatMap(codesOf)).toEqual([]);
    expect(manifests(...builders).lint()).toContainEqual(expect.objectContaining({ rule }));
  });
});

describe('.restricted()', () => {
  const root = { runAsUser: 0, runAsNonRoot: false };

  it('allows user 0 only with hostUsers: false', () => {
    expect(codesOf(withPod({ hostUsers: false, securityContext: root }).restricted())).toEqual([]);
    expect(codesOf(withPod({ hostUsers: true, securityContext: root }).restricted())).toContain('RESTRICTED');
  });

  it('still sets runAsNonRoot with hostUsers: false', () => {
    const { spec } = withPod({ hostUsers: false }).restricted().toJSON();
    expect(spec?.template.spec?.securityContext?.runAsNonRoot).toBe(true);
  });

  const asRoot = { hostUsers: false, securityContext: { runAsUser: 0 } };

  it.each([
    ['an edit', withPod(asRoot)],
    ['from()', Deployment.from(withPod(asRoot).toJSON())],
  ])('omits runAsNonRoot for a user 0 that comes from %s', (_, builder) => {
    expect(JSON.stringify(builder.restricted())).not.toContain('runAsNonRoot');
  });

  it('sets runAsNonRoot only on the containers that do not run as user 0', () => {
    const initContainers = [{ name: 'init', image: 'init:1', securityContext: { runAsUser: 0 } }];
    const pod = withPod({ hostUsers: false, initContainers }).restricted().toJSON().spec?.template.spec;
    const holders = [pod, pod?.initContainers?.[0], pod?.containers[0]];
    expect(holders.map((holder) => holder?.securityContext?.runAsNonRoot)).toEqual([undefined, undefined, true]);
  });

  it('keeps a runAsNonRoot that the author has set beside user 0', () => {
    const { spec } = withPod({ securityContext: { runAsNonRoot: true } })
      .restricted()
      .merge({ spec: { template: { spec: asRoot } } })
      .toJSON();
    expect(spec?.template.spec?.securityContext?.runAsNonRoot).toBe(true);
  });

  it.each(['net.ipv4.tcp_slow_start_after_idle', 'net.ipv4.tcp_notsent_lowat'])('allows the sysctl %s', (name) => {
    expect(codesOf(withPod({ securityContext: { sysctls: [{ name, value: '1' }] } }).restricted())).toEqual([]);
  });
});

it("omits the volume of a claim for '', because an apply of it fails once the claim is bound", () => {
  expect(new PersistentVolumeClaim('data', '1Gi').volumeName('').toJSON().spec).not.toHaveProperty('volumeName');
});

it("uses the namespace of a service account's builder for ''", () => {
  const binding = new RoleBinding('a').role('a').serviceAccount(new ServiceAccount('a').namespace('team'), '');
  expect(binding.toJSON().subjects).toMatchObject([{ namespace: 'team' }]);
});
