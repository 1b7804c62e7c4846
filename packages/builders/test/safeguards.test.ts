/** Typed calls that promise more than one field, mixed with `from()` and each kind of edit. */
import {
  ConfigMap,
  Container,
  Deployment,
  manifests,
  NetworkPolicy,
  Pod,
  Role,
  Secret,
  Service,
  Volume,
} from '@k8sop/builders';
import { describe, expect, it } from 'vitest';
import { readAt } from '../src/edit/field-path.ts';
import { edited, ways } from './edited.ts';
import { codesOf } from './problem-codes.ts';

const app = new Container('app', 'app:1');
const web = new Deployment('web').container(app);
const config = new ConfigMap('web').data('a', 'b');
const pod = 'spec.template.spec';
const annotations = 'spec.template.metadata.annotations';
const checksumOf = (builder: { toJSON(): object }) =>
  readAt(builder.toJSON(), [...annotations.split('.'), 'checksum/config']);

describe.each(ways)('with .%s()', (way) => {
  it('.restricted() hardens an added container, wherever the edit stands', () => {
    const added = (builder: typeof web) =>
      edited(builder, way, `${pod}.initContainers`, [{ name: 'setup', image: 'app:1' }]);
    const rules = { 'pod-security-restricted': 'error' } as const;
    expect(manifests(added(web).restricted()).lint({ rules })).toEqual([]);
    expect(manifests(added(web.restricted())).lint({ rules })).toEqual([]);
  });

  it('.restricted() rejects a host namespace', () => {
    expect(codesOf(edited(web.restricted(), way, `${pod}.hostPID`, true))).toEqual(['RESTRICTED']);
  });

  it('.restartOnChange() keeps its checksum', () => {
    const expected = checksumOf(web.restartOnChange(config));
    expect(checksumOf(edited(web.restartOnChange(config), way, annotations, { team: 'a' }))).toBe(expected);
    expect(checksumOf(edited(web, way, annotations, { 'checksum/config': 'old' }).restartOnChange(config))).toBe(
      expected,
    );
  });

  it.each(['data', 'stringData'])('.restartOnChange() covers the %s of a Secret', (field) => {
    const checksum = (value: string) =>
      checksumOf(web.restartOnChange(edited(new Secret('db'), way, field, { a: btoa(value) })));
    expect(checksum('old')).not.toBe(checksum('new'));
  });

  it('.data() removes only its key from an earlier stringData, and a later one wins', () => {
    const secret = edited(new Secret('db'), way, 'stringData', { password: 'a', user: '${USER}' }).data(
      'password',
      'b',
    );
    expect(secret.toJSON()).toMatchObject({ data: { password: btoa('b') } });
    expect(secret.toJSON().stringData).toEqual({ user: '${USER}' });
    expect(edited(secret, way, 'stringData.password', 'c').toJSON().stringData?.['password']).toBe('c');
  });

  it('network rules without their policy type are rejected, unless the edit switches typed rules off', () => {
    const policy = new NetworkPolicy('a');
    expect(() => edited(policy.denyAllIngress(), way, 'spec.egress', [{}]).toJSON()).toThrow(
      'policyTypes lacks Egress',
    );
    expect(codesOf(edited(policy.allowAllEgress(), way, 'spec.policyTypes', ['Ingress']))).toEqual([]);
  });

  it('an empty list of peers is rejected', () => {
    expect(codesOf(edited(new NetworkPolicy('a').denyAllIngress(), way, 'spec.ingress', [{ from: [] }]))).toEqual([
      'RULE_EMPTY',
    ]);
  });
});

describe('.restricted()', () => {
  const hardened = new Pod('web').container(app).restricted({ readOnlyRoot: true });

  it.each([
    { privileged: true, allowPrivilegeEscalation: true },
    { runAsUser: 0 },
    { capabilities: { add: ['SYS_ADMIN'] } },
    { seccompProfile: { type: 'Unconfined' } },
    { readOnlyRootFilesystem: false },
  ])('rejects %j, which the advised exception accepts', (securityContext) => {
    const patch = { spec: { containers: [{ name: 'app', securityContext }] } };
    expect(() => hardened.merge(patch).toJSON()).toThrow('set it on from(hardened.unchecked())');
    expect(codesOf(Pod.from(hardened.unchecked()).merge(patch))).toEqual([]);
  });

  it('rejects a hostPath volume', () => {
    expect(codesOf(hardened.volume(Volume.hostPath('root', '/')))).toEqual(['RESTRICTED']);
  });

  it('lets an edit see the hardened fields', () => {
    const seen = hardened.edit(
      ({ metadata, spec }) => void (metadata.name = `is-${spec?.securityContext?.runAsNonRoot}`),
    );
    expect(seen.toJSON().metadata.name).toBe('is-true');
  });
});

describe('after from()', () => {
  it('.data() replaces a placeholder in stringData', () => {
    const secret = Secret.from({ metadata: { name: 'db' }, stringData: { password: 'changeme' } });
    expect(secret.data('password', 'real').toYAML()).not.toContain('changeme');
  });

  it('.restartOnChange() gives a live object the same checksum again', () => {
    const live = web.restartOnChange(config).set('metadata.uid', 'u1');
    expect(checksumOf(Deployment.from(live.toJSON()).restartOnChange(config))).toBe(checksumOf(live));
  });

  it(".restartOnChange() adds to a chart's checksum", () => {
    const chart = (sum: string) => Deployment.from(web.podAnnotations({ 'checksum/config': sum }).toJSON());
    expect(checksumOf(chart('1').restartOnChange(config))).not.toBe(checksumOf(chart('2').restartOnChange(config)));
  });

  it('.topologySpread() needs a selector, as in a Pod', () => {
    const lifted = Deployment.from(web.toJSON());
    expect(() => lifted.topologySpread('zone').toJSON()).toThrow('Pass { selector }');
    expect(() => new Pod('a').container(app).topologySpread('zone').toJSON()).toThrow('Pass { selector }');
    expect(codesOf(lifted.topologySpread('zone', { selector: { app: 'web' } }))).toEqual([]);
  });
});

it('keeps the checksum that running pods have', () => {
  expect(checksumOf(web.restartOnChange(config))).toBe('af00dc162b63d53c');
});

it.each([
  ['a Secret without data', new Secret('db'), '1bcb3f15b0cd8765'],
  ['an empty record', new Secret('db').data({}), '1bcb3f15b0cd8765'],
  ['a key after an empty record', new Secret('db').data({}).data('a', 'b'), '77f035a83a9b8f8c'],
  [
    'an empty record and an edit that sets empty data',
    new Secret('db').data({}).merge({ data: {} }),
    'ae0ea911e608f67d',
  ],
  [
    'an empty record and an edit that fills missing data',
    new Secret('db').data({}).edit((draft) => void (draft.data ??= { a: 'Yg==' })),
    '77f035a83a9b8f8c',
  ],
  ['a lifted Secret with empty data', Secret.from({ metadata: { name: 'db' }, data: {} }), 'ae0ea911e608f67d'],
  [
    'an empty record on lifted empty data',
    Secret.from({ metadata: { name: 'db' }, data: {} }).data({}),
    'ae0ea911e608f67d',
  ],
  [
    'an empty record on a lifted Secret without data',
    Secret.from({ metadata: { name: 'db' } }).data({}),
    '1bcb3f15b0cd8765',
  ],
  ['an empty ConfigMap', new ConfigMap('db').data({}), '1bcb3f15b0cd8765'],
  [
    'a ConfigMap with strings and bytes',
    new ConfigMap('db').data({ z: '1', a: '2' }).binaryData('b', new Uint8Array([255])),
    '87104beaaa57b3dc',
  ],
])('keeps the checksum that running pods have for %s', (_, content, checksum) => {
  expect(checksumOf(web.restartOnChange(content))).toBe(checksum);
});

describe('an empty list that means "all"', () => {
  const metadata = { name: 'a' };
  const rules = [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'], resourceNames: [] }];
  const role = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'Role', metadata, rules } as const;
  const egress = { podSelector: {}, policyTypes: ['Egress'], egress: [{ to: [], ports: [{ port: 53 }] }] };
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec: egress } as const;
  const balancer = { type: 'LoadBalancer', ports: [{ port: 80 }], loadBalancerSourceRanges: [] };

  it.each<[string, () => unknown]>([
    ['names in a bundle', () => manifests(role)],
    ['names in from()', () => Role.from(role).toJSON()],
    ['names in .manifest()', () => Role.manifest('a', { rules })],
    ['peers in .manifest()', () => NetworkPolicy.manifest('a', { spec: egress })],
    ['source ranges in .manifest()', () => Service.manifest('a', { spec: balancer })],
  ])('is rejected for %s', (_, build) => {
    expect(build).toThrow('Kubernetes reads that as "all"');
  });

  it.each<[string, () => unknown]>([
    ['peers in a bundle', () => manifests(policy)],
    ['peers in from()', () => NetworkPolicy.from(policy).set('metadata.namespace', 'a').toJSON()],
    ['source ranges in from()', () => Service.from({ metadata, spec: balancer }).toJSON()],
    ["another group's Role", () => manifests({ ...role, apiVersion: 'example.com/v1' })],
  ])('is accepted for %s', (_, build) => {
    expect(build).not.toThrow();
  });
});

it('.restricted() rejects an AppArmor annotation that Pod Security denies', () => {
  const key = 'container.apparmor.security.beta.kubernetes.io/app';
  const codesFor = (profile: string) => codesOf(web.restricted().podAnnotations({ [key]: profile }));
  expect(['unconfined', 'runtime/default', 'localhost/app'].map(codesFor)).toEqual([['RESTRICTED'], [], []]);
  expect(codesOf(new Pod('a').container(app).annotation(key, 'unconfined').restricted())).toEqual(['RESTRICTED']);
});

it('from() accepts a rule without effect that has a null', () => {
  const spec = { podSelector: {}, policyTypes: ['Ingress'], egress: [{ to: null as never, ports: [{ port: 53 }] }] };
  expect(codesOf(NetworkPolicy.from(NetworkPolicy.manifest('a', { spec })))).toEqual([]);
});

it('from() keeps its empty source ranges if an edit makes the Service a load balancer', () => {
  const service = Service.from({
    metadata: { name: 'a' },
    spec: { ports: [{ port: 80 }], loadBalancerSourceRanges: [] },
  });
  expect(codesOf(service.set('spec.type', 'LoadBalancer'))).toEqual([]);
});

describe('an edit that removes a setting of .restricted()', () => {
  const hardened = new Deployment('web').container(new Container('app', 'app:1')).restricted();
  const withoutSeccomp = { securityContext: { seccompProfile: null } };

  it('leaves the pod hardened', () => {
    expect(hardened.merge({ spec: { template: { spec: withoutSeccomp } } }).toJSON()).toEqual(hardened.toJSON());
  });

  it('throws for a Windows pod, which the API server would reject', () => {
    const windows = hardened.merge({ spec: { template: { spec: { ...withoutSeccomp, os: { name: 'windows' } } } } });
    expect(() => windows.toJSON()).toThrow(/Windows pod .* from\(hardened.unchecked\(\)\)/);
  });
});
