/** A scenario for each operator of the manual and the samples that writes something. */
import { ConfigMap, Container, Deployment, Namespace, Pod, Secret } from '@k8sop/builders';
import { type AnyKind, customResource, type KubeObject } from '@k8sop/operator';
import type { OperatorTest, RecoveryOptions } from '@k8sop/operator/testing';
import { Type } from 'typebox';

// oxlint-disable-next-line typescript/no-explicit-any -- a code block has no types here
export type Declarations = Readonly<Record<string, any>>;

export interface RecoveryCase {
  readonly file: string;
  /** Identifies the code block of a page. */
  readonly marker?: string;
  /** The name of its constant. @default 'operator' */
  readonly operator?: string;
  readonly options?: RecoveryOptions;
  readonly scenario: (t: OperatorTest, declared: Declarations) => Promise<unknown>;
}

function put(
  t: OperatorTest,
  { apiVersion, kind }: AnyKind,
  spec: object,
  name = 'main',
  namespace = 'default',
): Promise<unknown> {
  return t.apply({ apiVersion, kind, metadata: { name, namespace }, spec });
}

/** Applies each spec to one object of the kind. */
const edits =
  (kind: string, ...specs: readonly object[]): RecoveryCase['scenario'] =>
  async (t, declared) => {
    for (const spec of specs) await put(t, declared[kind], spec);
  };
const workloads = { workloads: true };
const webApps = edits('WebApp', { image: 'nginx:1', replicas: 2 }, { image: 'nginx:2', replicas: 1 });
const lateSecret: RecoveryCase['scenario'] = async (t, { Site }) => {
  await put(t, Site, { image: 'nginx', secret: 'key' });
  await t.apply(new Secret('key').data('key', 'x'));
  await t.until(Deployment, 'main');
};
const patterns = 'docs/how-to/patterns.md';
const runTimeKinds = 'docs/how-to/run-time-kinds.md';
const policyType = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' };
const policy = (namespace: string, app: string) => ({
  ...policyType,
  metadata: { namespace, name: 'web' },
  spec: { podSelector: { matchLabels: { app } } },
});
const Issuer = customResource({ group: 'cert-manager.io', version: 'v1', kind: 'Issuer', spec: Type.Object({}) });
const Pool = customResource({ group: 'metallb.io', version: 'v1', kind: 'Pool', spec: Type.Object({}) });

export const recoveryCases: readonly RecoveryCase[] = [
  {
    file: 'apps/webapp-operator/src/operator.ts',
    options: workloads,
    async scenario(t, declared) {
      await webApps(t, declared);
      await put(t, declared['WebApp'], { image: 'nginx:1', replicas: 1 }, 'other');
      await t.delete(declared['WebApp'], 'other');
    },
  },
  {
    file: 'apps/ha-webapp-operator/src/operator.ts',
    scenario: (t) => webApps(t, { WebApp: { apiVersion: 'example.com/v1', kind: 'WebApp' } }),
  },
  {
    file: 'apps/sidecar-injector/src/operator.ts',
    options: workloads,
    async scenario(t) {
      await t.apply(new Pod('shop').label('example.com/inject', 'true').container(new Container('app', 'shop:1')));
    },
  },
  {
    file: runTimeKinds,
    marker: 'Operator.for(Bundle)',
    options: { kinds: [Issuer] },
    scenario: edits(
      'Bundle',
      { objects: [Issuer.manifest('web', { spec: {} })] },
      { objects: [policy('default', 'a')] },
    ),
  },
  {
    file: runTimeKinds,
    marker: 'Operator.for(Addon)',
    options: { kinds: [Pool] },
    async scenario(t, { Addon }) {
      const controller = new Deployment('controller').container(new Container('main', 'controller:1'));
      const pool = (finalizers: string[]) => Pool.manifest('main', { metadata: { finalizers }, spec: {} });
      await put(t, Addon, { objects: [controller.toJSON(), pool([])] });
      await t.until(Pool, 'main');
      await t.apply(pool(['metallb.io/cleanup']));
      await t.delete(Addon, 'main');
      await t.until(Pool, 'main', ({ metadata }) => metadata.deletionTimestamp !== undefined);
      await t.until(Deployment, 'controller');
      await t.apply(pool([]));
    },
  },
  {
    file: runTimeKinds,
    marker: 'Operator.for(Floor)',
    async scenario(t, { Floor }) {
      await put(t, Floor, { targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, replicas: 3 });
      await t.apply(new Deployment('web').container(new Container('web', 'nginx:1')));
      await t.until(Deployment, 'web', ({ spec }) => spec?.replicas === 3);
    },
  },
  {
    file: runTimeKinds,
    marker: 'Operator.for(Mirror)',
    async scenario(t, { Mirror }) {
      await t.apply(new Namespace('platform'));
      for (const team of ['a', 'b']) await t.apply(new Namespace(`team-${team}`).label('example.com/team', team));
      await t.apply(policy('platform', 'a'));
      await put(t, Mirror, { source: { ...policyType, name: 'web' } }, 'main', 'platform');
      await t.apply(policy('platform', 'b'));
    },
  },
  { file: 'docs/guide/first-operator.md', marker: 'Operator.for(WebApp)', scenario: webApps },
  {
    file: 'docs/guide/children.md',
    marker: 'ctx.prune(ConfigMap)',
    scenario: edits(
      'Site',
      { pages: ['a', 'b'], public: true },
      { pages: ['b', 'c'], public: false },
      { pages: ['c'], public: true },
    ),
  },
  {
    file: patterns,
    marker: 'volumeClaimTemplate',
    operator: 'stores',
    options: workloads,
    scenario: edits('Store', { gigabytes: 1 }, { gigabytes: 2 }),
  },
  {
    file: patterns,
    marker: 'millicores',
    operator: 'workers',
    scenario: edits('Worker', { millicores: 100 }, { millicores: 200 }),
  },
  {
    file: patterns,
    marker: 'const sharing',
    operator: 'sharing',
    async scenario(t, { Site }) {
      for (const name of ['a', 'b']) await put(t, Site, {}, name);
      await t.delete(Site, 'a');
    },
  },
  {
    file: patterns,
    marker: 'Operator.for(Grant)',
    operator: 'grants',
    scenario: edits('Grant', { user: 'ada', role: 'edit', minutes: 60 }, { user: 'ada', role: 'view', minutes: 60 }),
  },
  { file: patterns, marker: 'randomUUID', scenario: edits('Database', {}) },
  {
    file: patterns,
    marker: 'PodTemplate()',
    scenario: edits('Broker', { override: {} }, { override: { spec: { hostname: 'a' } } }),
  },
  { file: 'docs/guide/watches.md', marker: 'SecretMissing', options: workloads, scenario: lateSecret },
  {
    file: 'docs/guide/watches.md',
    marker: 'Operator.for(Router)',
    async scenario(t, { Router }) {
      await t.apply(new Namespace('shop'));
      await t.apply(new ConfigMap('route').namespace('shop').label('router', 'main').data('host', 'shop.example.com'));
      const namespaceSelector = { matchLabels: { team: 'shop' } };
      await put(t, Router, { selector: { matchLabels: { router: 'main' } }, namespaceSelector });
      await t.apply(new Namespace('shop').label('team', 'shop'));
    },
  },
  {
    file: 'docs/reference/reconciling.md',
    marker: 'ctx.list(Backup)',
    async scenario(t, { Site, Backup }) {
      await put(t, Site, {});
      await put(t, Backup, { site: 'main' });
    },
  },
  {
    file: patterns,
    marker: 'last-backup',
    options: workloads,
    async scenario(t, { Database }) {
      await put(t, Database, { image: 'db' });
      await t.delete(Database, 'main');
      await t.untilGone(Database, 'main');
    },
  },
  { file: 'docs/concepts/reconciling.md', marker: 'const right', operator: 'right', scenario: edits('Team', {}) },
  { file: 'docs/reference/tests.md', marker: 'Operator.for(Check)', scenario: edits('Check', {}) },
  {
    file: 'docs/guide/changing-a-kind.md',
    marker: '.owns(PersistentVolumeClaim)',
    scenario: edits('Database', { storage: { size: '1Gi' } }),
  },
  {
    file: 'docs/guide/webhooks.md',
    marker: 'cannot shrink',
    scenario: edits('Site', { gigabytes: 1 }, { gigabytes: 2 }),
  },
  {
    file: 'docs/how-to/from-go.md',
    marker: 'Operator.for(Memcached)',
    scenario: edits('Memcached', { size: 3 }, { size: 1 }),
  },
  {
    file: 'docs/how-to/several-controllers.md',
    marker: 'const directory',
    operator: 'sites',
    async scenario(t, { Site }) {
      await t.apply(new Namespace('sites'));
      await t.apply(new ConfigMap('directory').namespace('sites'));
      await put(t, Site, { host: 'a' }, 'a', 'sites');
      await put(t, Site, { host: 'b' }, 'b', 'sites');
      await t.delete(Site, 'a', { namespace: 'sites' });
    },
  },
  {
    file: 'docs/how-to/sharding.md',
    marker: '.namespaceSelector(',
    async scenario(t, { Site }) {
      await t.apply(new Namespace('shop'));
      await put(t, Site, {}, 'web', 'shop');
      await t.apply(new Namespace('shop').label('shard', 'a'));
    },
  },
  {
    file: 'docs/how-to/external-resources.md',
    marker: 'Operator.for(Bucket)',
    async scenario(t, { Bucket, buckets }) {
      buckets.clear();
      await put(t, Bucket, {});
      await t.delete(Bucket, 'main');
      return buckets;
    },
  },
  {
    file: 'docs/how-to/external-resources.md',
    marker: 'holdOf',
    async scenario(t, { User, users }) {
      users.clear();
      await t.apply(new Namespace('team'));
      await t.apply(new Secret('admin').namespace('team').data('token', 'x'));
      const user = (deletionPolicy: string) =>
        put(t, User, { role: 'reader', credentials: 'admin', deletionPolicy }, deletionPolicy.toLowerCase(), 'team');
      await user('Retain');
      for (const retained of users.values()) retained.role = 'drifted';
      await t.advance('6m');
      await user('Delete');
      await t.delete(Namespace, 'team');
      await t.untilGone(Namespace, 'team');
      return users;
    },
  },
  {
    file: patterns,
    marker: 'everyMinutes',
    operator: 'reports',
    options: workloads,
    async scenario(t, { Report }) {
      await put(t, Report, { image: 'report', everyMinutes: 60, keep: 1 });
      await t.advance('1h');
    },
  },
  {
    file: patterns,
    marker: 'primary',
    operator: 'databases',
    options: workloads,
    async scenario(t, declared) {
      await edits('Database', { image: 'db', instances: 2 }, { image: 'db', instances: 1 })(t, declared);
      const { metadata } = (await t.list(Pod))[0] as KubeObject;
      await t.setStatus(Pod, metadata.name ?? '', { phase: 'Failed', reason: 'Evicted' });
      await t.until(Pod, metadata.name ?? '', (pod) => pod.metadata.uid !== metadata.uid);
    },
  },
  {
    file: patterns,
    marker: 'generateName',
    operator: 'pools',
    scenario: edits('Pool', { image: 'worker', size: 3 }, { image: 'worker', size: 1 }),
  },
  {
    file: patterns,
    marker: 'migratedTo',
    operator: 'shops',
    options: workloads,
    scenario: edits('Shop', { version: 1 }, { version: 2 }),
  },
  {
    file: patterns,
    marker: '.source(',
    operator: 'mirrors',
    async scenario(t, { Mirror, heads, git }) {
      heads.set('shop', 'a1');
      await put(t, Mirror, { repository: 'shop' });
      heads.set('shop', 'b2');
      git.emit('push', 'shop');
      await t.idle();
    },
  },
];
