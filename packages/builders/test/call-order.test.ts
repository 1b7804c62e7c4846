/** Invariant `kept-or-rejected`: typed calls and edits in any order. */
import {
  ClusterRole,
  Container,
  Deployment,
  NetworkPolicy,
  NetworkPolicyIngress,
  PersistentVolume,
  Pod,
  PodDisruptionBudget,
  PodSecurityContext,
  Probe,
  Resources,
  SecurityContext,
  Service,
  StatefulSet,
  Volume,
} from '@k8sop/builders';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readAt } from '../src/edit/field-path.ts';
import { edited, type Way, ways } from './edited.ts';

const app = new Container('app', 'app:1');
const web = new Deployment('web').container(app);
const pod = 'spec.template.spec';
const podLabels = 'spec.template.metadata.labels';

type Web = typeof web;

/** A value at a path, or the name of an item of the list there. */
interface Effect {
  readonly path: string;
  readonly value: unknown;
  readonly isItem?: boolean;
}

interface Step {
  readonly name: string;
  readonly apply: (builder: Web) => Web;
  readonly effect: Effect;
  /** The path at and below which the step overrides earlier effects. */
  readonly replaces: string | undefined;
}

function call(effect: Effect, apply: Step['apply']): Step {
  const name = `call for ${JSON.stringify(effect)}`;
  return { name, apply, effect, replaces: effect.isItem ? undefined : effect.path };
}

function edit(way: Way, path: string, value: unknown, effect: Effect = { path, value }): Step {
  const merged = effect.isItem ? undefined : effect.path;
  const apply = (builder: Web): Web => edited(builder, way, path, value);
  return { name: `${way} ${path} ${JSON.stringify(value)}`, apply, effect, replaces: way === 'merge' ? merged : path };
}

const maps = [
  ['metadata.labels', 'labels'],
  ['metadata.annotations', 'annotations'],
  ['spec.template.metadata.annotations', 'podAnnotations'],
] as const;
const entries = ['a', 'b'].flatMap((key) => ['x', 'y'].map((value) => [key, value] as const));
const setup = (name: string) => ({ name, image: 'tools:1' });

const singleValues = [
  ...[1, 2].map((value) => call({ path: 'spec.replicas', value }, (one) => one.replicas(value))),
  ...[true, false].map((value) =>
    call({ path: `${pod}.automountServiceAccountToken`, value }, (one) => one.automountToken(value)),
  ),
  ...entries.map(([key, value]) =>
    call({ path: `${pod}.nodeSelector.${key}`, value }, (one) => one.nodeSelector(key, value)),
  ),
  ...maps.flatMap(([map, method]) =>
    entries.map(([key, value]) => call({ path: `${map}.${key}`, value }, (one) => one[method]({ [key]: value }))),
  ),
  ...['x', 'y'].map((value) => call({ path: `${podLabels}.c`, value }, (one) => one.label('c', value))),
  ...ways.flatMap((way) => [
    edit(way, `${podLabels}.c`, 'z'),
    ...[1, 3].map((value) => edit(way, 'spec.replicas', value)),
    edit(way, `${pod}.automountServiceAccountToken`, true),
    ...[`${pod}.nodeSelector`, ...maps.map(([map]) => map)].flatMap((map) => [
      edit(way, `${map}.a`, 'y'),
      edit(way, map, { b: 'z' }, { path: `${map}.b`, value: 'z' }),
    ]),
  ]),
];

const otherValues = [
  call({ path: 'spec.strategy.type', value: 'Recreate' }, (one) => one.strategy('Recreate')),
  ...[{}, { runAsUser: 5 }].map((value) =>
    call({ path: `${pod}.securityContext`, value }, (one) => one.podSecurityContext(PodSecurityContext.from(value))),
  ),
  ...['c', 'd'].flatMap((value) => [
    call({ path: `${pod}.initContainers`, value, isItem: true }, (one) =>
      one.initContainer(Container.from(setup(value))),
    ),
    call({ path: `${pod}.volumes`, value, isItem: true }, (one) => one.volume(Volume.emptyDir(value))),
  ]),
  ...ways.flatMap((way) => [
    {
      ...edit(way, `${pod}.securityContext`, { fsGroup: 1 }, { path: `${pod}.securityContext.fsGroup`, value: 1 }),
      replaces: `${pod}.securityContext`,
    },
    edit(way, 'spec.strategy', { type: 'RollingUpdate' }, { path: 'spec.strategy.type', value: 'RollingUpdate' }),
    edit(way, `${pod}.initContainers`, [setup('e')], { path: `${pod}.initContainers`, value: 'e', isItem: true }),
    edit(way, `${pod}.volumes`, [{ name: 'e', emptyDir: {} }], { path: `${pod}.volumes`, value: 'e', isItem: true }),
  ]),
];

/** It has the parents that a JSON patch needs. */
const start = maps.reduce((one, [, method]) => one[method]({ start: 'x' }), web.nodeSelector('start', 'x'));

function chainsOf(...groups: readonly Step[][]): fc.Arbitrary<Step[]> {
  return fc.array(fc.oneof(...groups.map((steps) => fc.constantFrom(...steps))), { maxLength: 10, size: 'max' });
}

/** The effects that no later step overrides, and that the object lacks. */
function lostEffects(steps: readonly Step[], object: object): readonly string[] {
  const isOverridden = ({ effect }: Step, index: number): boolean =>
    steps
      .slice(index + 1)
      .some(({ replaces }) => replaces !== undefined && `${effect.path}.`.startsWith(`${replaces}.`));
  const shows = ({ path, value, isItem }: Effect): boolean => {
    const found = readAt(object, path.split('.'));
    return isItem
      ? ((found ?? []) as { name: string }[]).some(({ name }) => name === value)
      : isDeepStrictEqual(found, value);
  };
  return steps.filter((step, index) => !isOverridden(step, index) && !shows(step.effect)).map(({ name }) => name);
}

const built = (steps: readonly Step[]): Web => steps.reduce((builder, { apply }) => apply(builder), start);

it('shows each effect that no later step overrides, for any chain of typed calls and edits', async () => {
  const property = fc.property(chainsOf(singleValues, otherValues), (steps) => {
    expect(lostEffects(steps, built(steps).unchecked())).toEqual([]);
  });
  await fc.assert(property, { numRuns: 1000 });
});

it('builds any chain of single values, labels and annotations', async () => {
  const property = fc.property(chainsOf(singleValues), (steps) => {
    expect(lostEffects(steps, built(steps).toJSON())).toEqual([]);
  });
  await fc.assert(property, { numRuns: 300 });
});

describe.each(ways)('a call after .%s()', (way) => {
  const policy = new NetworkPolicy('a').podSelector({});
  const service = new Service('a').port(80);
  const partitioned = edited(new StatefulSet('a').container(app), way, 'spec.updateStrategy', {
    rollingUpdate: { partition: 2 },
  });
  const open = edited(policy, way, 'spec.ingress', [{}]);

  it.each<[string, { unchecked(): object }, string, unknown]>([
    ['.request()', edited(new Resources(), way, 'requests', { cpu: '1' }).request('cpu', '2'), 'requests.cpu', '2'],
    [
      '.minAvailable()',
      edited(new PodDisruptionBudget('a').minAvailable(2), way, 'spec.minAvailable', 1).minAvailable(2),
      'spec.minAvailable',
      2,
    ],
    [
      '.workloadLabels()',
      edited(web, way, 'metadata.labels', { a: 'x' }).workloadLabels({ a: 'y' }),
      'metadata.labels.a',
      'y',
    ],
    ['.clusterIp()', edited(service, way, 'spec.clusterIP', 'None').clusterIp(), 'spec.clusterIP', undefined],
    ['.headless()', edited(service, way, 'spec.clusterIP', 'None').clusterIp().headless(), 'spec.clusterIP', 'None'],
    ['.args([])', edited(app, way, 'args', ['-v']).args([]), 'args', undefined],
  ])('wins if it is %s', (_, builder, path, value) => {
    expect(readAt(builder.unchecked(), path.split('.'))).toBe(value);
  });

  const port80 = { ports: [{ port: 80 }] };
  const [gpu, spot] = ['gpu', 'spot'].map((key) => ({ key, operator: 'Exists' as const }));
  const surging = edited(new StatefulSet('a').container(app), way, 'spec.updateStrategy', {
    rollingUpdate: { maxUnavailable: 2 },
  });

  it.each<[string, { unchecked(): object }, string, unknown]>([
    [
      'adds a toleration',
      edited(web, way, `${pod}.tolerations`, [gpu]).toleration(spot),
      `${pod}.tolerations`,
      [gpu, spot],
    ],
    [
      'adds a toleration that the edit has too',
      edited(web, way, `${pod}.tolerations`, [spot, gpu]).toleration(spot),
      `${pod}.tolerations`,
      [spot, gpu],
    ],
    [
      'replaces a list by a part of it',
      edited(app, way, 'command', ['sh', '-c', 'run']).command(['sh']),
      'command',
      ['sh'],
    ],
    ['denies all', open.denyAllIngress(), 'spec.ingress', []],
    [
      'denies all, and another one then allows a port',
      open.denyAllIngress().allowIngress(new NetworkPolicyIngress().port(80)),
      'spec.ingress',
      [port80],
    ],
    ['allows all', edited(policy, way, 'spec.ingress', [port80]).allowAllIngress(), 'spec.ingress', [{}]],
    [
      'needs a policy type',
      edited(policy, way, 'spec.policyTypes', ['Ingress']).denyAllEgress(),
      'spec.policyTypes',
      ['Ingress', 'Egress'],
    ],
    [
      'sets a selector',
      edited(service, way, 'spec.selector', { app: 'x' }).selector({ app: 'y' }),
      'spec.selector',
      { app: 'y' },
    ],
    [
      'repeats an object',
      edited(web.strategy('Recreate'), way, 'spec.strategy.type', 'RollingUpdate').strategy('Recreate'),
      'spec.strategy',
      { type: 'Recreate' },
    ],
    [
      'replaces an object',
      edited(app, way, 'securityContext', { privileged: true }).securityContext(SecurityContext.from({ runAsUser: 5 })),
      'securityContext',
      { runAsUser: 5 },
    ],
    [
      'selects all pods',
      edited(policy, way, 'spec.podSelector', { matchLabels: { a: 'b' } }).podSelector({}),
      'spec.podSelector',
      {},
    ],
    ['removes a selector', edited(service, way, 'spec.selector', { a: 'b' }).selector({}), 'spec.selector', undefined],
    [
      'resets a strategy',
      partitioned.updateStrategy('RollingUpdate'),
      'spec.updateStrategy',
      { type: 'RollingUpdate' },
    ],
    [
      'replaces an object, and another one then sets a part of it',
      surging.updateStrategy('RollingUpdate').partition(1),
      'spec.updateStrategy.rollingUpdate',
      { partition: 1 },
    ],
    [
      'is made on a part',
      new Pod('a').container(edited(app, way, 'args', ['a']).args(['b'])),
      'spec.containers.0.args',
      ['b'],
    ],
    [
      'sets a variable of the edit',
      edited(app, way, 'env', [{ name: 'A', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }]).env('A', '1'),
      'env',
      [{ name: 'A', value: '1' }],
    ],
    [
      'adds a volume with the name of one of the edit',
      edited(web, way, `${pod}.volumes`, [{ name: 'a', hostPath: { path: '/' } }]).volume(Volume.emptyDir('a')),
      `${pod}.volumes`,
      [{ name: 'a', emptyDir: {} }],
    ],
  ])('holds if it %s', (_, builder, path, value) => {
    expect(readAt(builder.unchecked(), path.split('.'))).toEqual(value);
  });
});

it.each<[string, { unchecked(): object }, object]>([
  [
    '.partition()',
    new StatefulSet('a').set('spec.updateStrategy.rollingUpdate.maxUnavailable', 2).partition(1),
    { spec: { updateStrategy: { rollingUpdate: { maxUnavailable: 2, partition: 1 } } } },
  ],
  [
    '.nfs()',
    new PersistentVolume('a').merge({ spec: { nfs: { readOnly: true } } }).nfs('files', '/a'),
    { spec: { nfs: { readOnly: true, server: 'files' } } },
  ],
  [
    '.aggregate()',
    new ClusterRole('a')
      .edit((role) => void role.aggregationRule?.clusterRoleSelectors?.push({}))
      .aggregate({ a: 'b' }),
    { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { a: 'b' } }, {}] } },
  ],
  [
    '.loadBalancer()',
    new Service('a').set('spec.clusterIP', '10.0.0.9').loadBalancer(),
    { spec: { clusterIP: '10.0.0.9', type: 'LoadBalancer' } },
  ],
])('%s keeps an earlier edit of another part of its object', (_, builder, expected) => {
  expect(builder.unchecked()).toMatchObject(expected);
});

describe('a later item', () => {
  const overridden = (fields: object) =>
    new Deployment('web').merge({ spec: { template: { spec: { containers: [{ name: 'app', ...fields }] } } } });
  const containerOf = (builder: Web) => builder.toJSON().spec?.template.spec?.containers[0];
  const fromConfigMap = { name: 'A', valueFrom: { configMapKeyRef: { name: 'a', key: 'key' } } };

  it("replaces the security context of an override's container whole, and keeps its other fields", () => {
    const root = overridden({ securityContext: { privileged: true, runAsUser: 0 }, workingDir: '/a' });
    const container = containerOf(root.container(app.securityContext(SecurityContext.from({ runAsUser: 5 }))));
    expect([container?.securityContext, container?.workingDir]).toEqual([{ runAsUser: 5 }, '/a']);
  });

  it('replaces a probe with another action', () => {
    const probed = overridden({ livenessProbe: { exec: { command: ['true'] } } });
    const container = containerOf(probed.container(app.livenessProbe(Probe.tcp(80))));
    expect(container?.livenessProbe).toEqual({ tcpSocket: { port: 80 } });
  });

  it('replaces the mount of its path whole', () => {
    const mounted = app.merge({ volumeMounts: [{ name: 'a', mountPath: '/v', subPath: 'a', readOnly: true }] });
    expect(mounted.volumeMount('v', '/v').toJSON().volumeMounts).toEqual([{ name: 'v', mountPath: '/v' }]);
  });

  it('replaces a variable with another kind of reference', () => {
    expect(
      app
        .merge({ env: [fromConfigMap] })
        .envFromSecret('A', 'a', 'key')
        .toJSON().env,
    ).toEqual([{ name: 'A', valueFrom: { secretKeyRef: { name: 'a', key: 'key' } } }]);
  });

  it('leaves the choice between two sources to a still later edit', () => {
    const contested = app.merge({ env: [fromConfigMap] }).env('A', '1');
    expect(contested.merge({ env: [{ name: 'A', value: null }] }).toJSON().env).toEqual([fromConfigMap]);
  });

  it("is added beside an override's narrower item only if the override has undone a call", () => {
    const [gpu, all, spot] = [
      { key: 'gpu', operator: 'Exists' },
      { operator: 'Exists' },
      { key: 'spot', value: 'a' },
    ] as const;
    const tolerant = web.merge({ spec: { template: { spec: { tolerations: [gpu] } } } }).toleration(all);
    const lists = [tolerant, tolerant.toleration(spot)].map((one) => one.toJSON().spec?.template.spec?.tolerations);
    expect(lists).toEqual([[gpu], [gpu, all, spot]]);
  });
});

it('gives the pods a label that follows an edit', () => {
  expect(web.set('spec.paused', true).label('team', 'a').toJSON().spec?.template.metadata?.labels).toMatchObject({
    team: 'a',
  });
});

it('does not let a variant change its base', () => {
  const base = web.replicas(2).set('spec.replicas', 1);
  expect([base.replicas(2), base].map((one) => one.toJSON().spec?.replicas)).toEqual([2, 1]);
});

it("keeps one tenant's variable out of the next pod, although edits share a constant", () => {
  const proxy = { name: 'proxy', image: 'proxy:1', env: [] };
  const podOf = (tenant: string) =>
    new Pod(tenant)
      .container(app)
      .edit(({ spec }) => void spec?.containers.push(proxy))
      .edit(({ spec }) => void spec?.containers[1]?.env?.push({ name: 'TENANT', value: tenant }))
      .toJSON();
  expect(['a', 'b'].map((tenant) => podOf(tenant).spec?.containers[1]?.env?.length)).toEqual([1, 1]);
});

describe('.merge() of a keyed list', () => {
  const abc = ['a', 'b', 'c'].reduce((container, name) => container.env(name, '1'), app);
  const orderOf = (env: { name: string; value?: string }[]) =>
    abc
      .merge({ env })
      .toJSON()
      .env?.map(({ name }) => name)
      .join('');

  it.each([
    ['x', 'abcx'],
    ['xy', 'abcxy'],
    ['ax', 'abcx'],
    ['xc', 'abxc'],
    ['xyb', 'axybc'],
    ['cxa', 'bcxa'],
    ['bxc', 'abxc'],
    ['xay', 'xabcy'],
    ['ca', 'bca'],
  ])('gives the items %s of the patch the order %s', (names, order) => {
    expect(orderOf(names.split('').map((name) => ({ name })))).toBe(order);
  });

  it('keeps a variable that the patch does not name behind one to which it refers', () => {
    const { env } = abc
      .merge({ env: [{ name: 'b', value: '$(a)' }] })
      .merge({ env: [{ name: 'c' }, { name: 'a' }] })
      .toJSON();
    expect(env?.map(({ name }) => name)).toEqual(['c', 'a', 'b']);
  });

  it('accepts a reference that the previous order does not resolve either', () => {
    expect(orderOf([{ name: 'a', value: '$(c)' }])).toBe('abc');
  });

  it('keeps a new variable behind one to which it refers, if the patch does not name that one', () => {
    expect(orderOf([{ name: 'x', value: '$(a)' }, { name: 'c' }])).toBe('abxc');
  });

  it('moves a new variable behind one to which it refers', () => {
    const url = { name: 'x', value: '$(c)' };
    expect(orderOf([url, { name: 'b' }])).toBe('abcx');
    expect(orderOf([url, { name: 'y', value: '$(x)' }, { name: 'b' }])).toBe('abcxy');
    expect(orderOf([{ name: 'c' }, url, { name: 'b' }])).toBe('acxb');
  });

  it.each([
    ['follows a merged variable to which it refers', '1', '$(a)', 'ab'],
    ['precedes a merged variable to which it does not refer', '1', '2', 'ba'],
    ['precedes a merged variable whose name it has escaped', '1', '$$(a)', 'ba'],
    ['stays if both refer to each other', '$(b)', '$(a)', 'ba'],
  ])('a later .env() %s', (_, merged, later, order) => {
    const { env } = app
      .merge({ env: [{ name: 'a', value: merged }] })
      .env('b', later)
      .toJSON();
    expect(env?.map(({ name }) => name).join('')).toBe(order);
  });
});

describe('a merged spread constraint', () => {
  const spread = web.topologySpread('zone');
  const [own] = spread.toJSON().spec?.template.spec?.topologySpreadConstraints ?? [];
  const mergedWith = (override: object) =>
    spread.merge({ spec: { template: { spec: { topologySpreadConstraints: [override] } } } }).toJSON().spec?.template
      .spec?.topologySpreadConstraints;

  it.each([
    { maxSkew: 2 },
    { whenUnsatisfiable: 'ScheduleAnyway' },
    { maxSkew: 2, whenUnsatisfiable: 'ScheduleAnyway' },
  ])('changes the constraint of its topologyKey if it has only %j', (change) => {
    expect(mergedWith({ topologyKey: 'zone', ...change })).toEqual([{ ...own, ...change }]);
  });

  it('gets the default selector of a later call that it would undo, and keeps its other fields', () => {
    const override = { ...own, maxSkew: 3, minDomains: 2, labelSelector: { matchLabels: { a: 'b' } } };
    const later = web
      .merge({ spec: { template: { spec: { topologySpreadConstraints: [override] } } } })
      .topologySpread('zone');
    expect(later.toJSON().spec?.template.spec?.topologySpreadConstraints).toEqual([{ ...own, minDomains: 2 }]);
  });

  it('is added if it has a labelSelector', () => {
    const soft = { topologyKey: 'zone', maxSkew: 3, whenUnsatisfiable: 'ScheduleAnyway', labelSelector: {} };
    expect(mergedWith(soft)).toEqual([own, soft]);
  });
});
