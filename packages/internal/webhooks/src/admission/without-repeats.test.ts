import { customResource } from '@k8sop/builders/crd';
import { Ingress, NetworkPolicy, Pod, RoleBinding, Service, StatefulSet } from '@k8sop/builders/kinds';
import type { AnyKind } from '@k8sop/runtime';
import * as fc from 'fast-check';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { shapeOfKind } from './shape.ts';
import { withoutRepeats } from './without-repeats.ts';

const Foreign = { apiVersion: 'example.org/v1', kind: 'Rollout', plural: 'rollouts', namespaced: true };
const route = Type.Object({ host: Type.String(), weight: Type.Optional(Type.Integer({ default: 1 })) });
const Site = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Site',
  spec: Type.Object({
    routes: Type.Array(route),
    hosts: Type.Array(route, { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['host'] }),
  }),
});

/** The list at `path` after a mutator has pushed `item`. A `0` in the path is a list with one item. */
function pushed(kind: AnyKind, path: string, old: unknown, item: unknown): unknown {
  const steps = path.split('.');
  const within = (list: unknown) =>
    steps.reduceRight((value, step) => (step === '0' ? [value] : { [step]: value }), list);
  const result = withoutRepeats(within([old]), within([old, item]), shapeOfKind(kind));
  return steps.reduce((value, step) => (value as Record<string, unknown>)[step], result);
}

const [env, ports] = ['spec.containers.0.env', 'spec.containers.0.ports'];
const proxy = { name: 'proxy', image: 'proxy:1' };
const path = { path: '/', pathType: 'Prefix' };
type Case = [kind: AnyKind, path: string, old: unknown, item: unknown];
const titled = (cases: Case[]) => cases.map((one) => [one[1], one[3], one[2], one[0]] as const);

it('finds a repeated item in a long list, also with an omitted default', () => {
  const many = Array.from({ length: 300 }, (_, port) => ({ port, protocol: 'TCP' }));
  const policy = (list: readonly object[]) => ({ spec: { ingress: [{ ports: list }] } });
  const after = policy([...many, { port: 7 }, { port: 7, protocol: 'UDP' }, { port: 300 }, { port: 300 }]);
  expect(withoutRepeats(policy(many), after, shapeOfKind(NetworkPolicy))).toEqual(
    policy([...many, { port: 7, protocol: 'UDP' }, { port: 300 }]),
  );
});

it.each(
  titled([
    [Pod, 'spec.containers', proxy, { ...proxy, image: 'proxy:2' }],
    [Pod, ports, { containerPort: 80, hostPort: 80, protocol: 'TCP' }, { containerPort: 80 }],
    [Pod, 'spec.volumes', { name: 'a', secret: { defaultMode: 0o644 } }, { name: 'a', secret: {} }],
    [Pod, env, { name: 'PATH', value: '$(PATH):/opt' }, { name: 'PATH', value: '$(PATH):/opt' }],
    [Pod, 'metadata.finalizers', 'example.com/a', 'example.com/a'],
    [Service, 'spec.ports', { name: 'a', port: 80, protocol: 'TCP', targetPort: 80 }, { name: 'a', port: 80 }],
    [NetworkPolicy, 'spec.ingress', { ports: [{ port: 80, protocol: 'TCP' }] }, { ports: [{ port: 80 }], from: [] }],
    [
      RoleBinding,
      'subjects',
      { apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'a' },
      { kind: 'User', name: 'a' },
    ],
    [Ingress, 'spec.rules.0.http.paths', path, path],
    [StatefulSet, 'spec.volumeClaimTemplates', { metadata: { name: 'a' }, status: {} }, { metadata: { name: 'a' } }],
    [Site, 'spec.hosts', { host: 'a', weight: 1 }, { host: 'a' }],
    [Foreign, 'spec.template.spec.containers', proxy, { ...proxy, image: 'proxy:2' }],
  ]),
)('does not add to %s the item %j beside %j', (at, item, old, kind) => {
  expect(pushed(kind, at, old, item)).toEqual([old]);
});

it.each(
  titled([
    [Pod, env, { name: 'A', value: '1' }, { name: 'A' }],
    [Pod, ports, { containerPort: 53, protocol: 'UDP' }, { containerPort: 53 }],
    [Pod, ports, { name: 'http', containerPort: 80, protocol: 'TCP' }, { name: 'metrics', containerPort: 80 }],
    [Pod, 'spec.containers.0.args', '-v', '-v'],
    [Pod, 'spec.hostAliases', { ip: '10.0.0.1', hostnames: ['a'] }, { ip: '10.0.0.1', hostnames: ['b'] }],
    [NetworkPolicy, 'spec.ingress.0.from', { podSelector: {} }, { podSelector: {}, namespaceSelector: {} }],
    [Pod, 'spec.volumes', { name: 'a', secret: {} }, { name: 'a', configMap: {} }],
    [Pod, ports, { name: 'http', containerPort: 80, protocol: 'TCP' }, { containerPort: 80 }],
    [Service, 'spec.ports', { name: 'a', port: 80, protocol: 'TCP', targetPort: 8080 }, { name: 'a', port: 80 }],
    [Site, 'spec.hosts', { host: 'a', weight: 1 }, { host: 'a', weight: 2 }],
    [Site, 'spec.routes', { host: 'a' }, { host: 'a' }],
    [Foreign, 'spec.steps', { name: 'a', pause: 1 }, { name: 'a' }],
  ]),
)('adds to %s the item %j beside %j', (at, item, old, kind) => {
  expect(pushed(kind, at, old, item)).toEqual([old, item]);
});

const inPod = (before: object, after: object) => withoutRepeats({ spec: before }, { spec: after }, shapeOfKind(Pod));

it('leaves an item in its place if a mutator puts it in front again', () => {
  const [a, b] = [{ key: 'a' }, { key: 'b' }];
  expect(inPod({ tolerations: [b, a] }, { tolerations: [a, b, a] })).toEqual({ spec: { tolerations: [b, a] } });
});

it('adds an equal variable only where it changes a value', () => {
  const [ip, url, other] = [
    { name: 'IP', value: '1' },
    { name: 'URL', value: '$(IP)' },
    { name: 'IP', value: '2' },
  ];
  const withEnv = (...variables: object[]) => ({ containers: [{ ...proxy, env: variables }] });
  expect(inPod(withEnv(other, ip), withEnv(ip, url, other, ip))).toEqual({ spec: withEnv(ip, url, other, ip) });
  expect(inPod(withEnv(ip, url, ip), withEnv(ip, url, ip, url, ip))).toEqual({ spec: withEnv(ip, url, ip) });
  expect(inPod(withEnv(ip, other), withEnv(ip, other, ip))).toEqual({ spec: withEnv(ip, other, ip) });
});

it('never shortens a list of a custom resource whose items a mutator only edits', async () => {
  const item = fc.record({ name: fc.constantFrom('a', 'b'), host: fc.constantFrom('a', 'b') }, { requiredKeys: [] });
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(item, item), { maxLength: 4 }),
      fc.constantFrom<AnyKind>(Site, Foreign),
      (pairs, kind) => {
        const [before, after] = [0, 1]
          .map((side) => pairs.map((pair) => pair[side]))
          .map((list) => ({ spec: { routes: list, hosts: list } }));
        expect(withoutRepeats(before, after, shapeOfKind(kind))).toEqual(after);
      },
    ),
    { numRuns: 300 },
  );
});

it('leaves it to the API server to reject an edit that duplicates a name', () => {
  const withPorts = (fields: object) => ({
    containers: [{ ports: [80, 81].map((containerPort) => ({ containerPort, ...fields })) }],
  });
  expect(inPod(withPorts({}), withPorts({ name: 'http' }))).toEqual({ spec: withPorts({ name: 'http' }) });
});

it('does not take a repeated item for an edit of the item that the mutator removes', () => {
  const containers = [proxy, { name: 'legacy', image: 'legacy:1' }];
  expect(inPod({ containers }, { containers: [proxy, { ...proxy, image: 'proxy:2' }] })).toEqual({
    spec: { containers: [proxy] },
  });
});

it('keeps a quantity that a mutator only spells differently', () => {
  const spec = { overhead: { cpu: '500m', memory: '1Gi' } };
  expect(inPod(spec, { overhead: { cpu: '0.5', memory: '1024Mi' } })).toEqual({ spec });
});

it('lets a mutator replace a container, or move it to another list', () => {
  const next = { ...proxy, image: 'proxy:2' };
  for (const spec of [{ containers: [next] }, { containers: [], initContainers: [next] }]) {
    expect(inPod({ containers: [proxy] }, spec)).toEqual({ spec });
  }
});
