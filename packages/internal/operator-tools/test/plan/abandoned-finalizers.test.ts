/** Objects that hold a finalizer of the installed release, and that the next release no longer watches. */
import { startApiServer } from '@k8sop/apiserver';
import { customResource } from '@k8sop/builders/crd';
import { ConfigMap, Namespace } from '@k8sop/builders/kinds';
import { Manager, Operator } from '@k8sop/operator-core';
import { planUpdate } from '@k8sop/operator-tools/testing';
import type { AnyKind, KubeObject } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it } from 'vitest';

const [Site, Backup] = ['Site', 'Backup'].map((kind) =>
  customResource({ group: 'example.com', version: 'v1', kind, spec: Type.Object({}) }),
) as unknown as [AnyKind, AnyKind];
const plain = (kind: AnyKind): Operator<AnyKind, never> => Operator.for(kind).reconcile(async () => {});
const sites = plain(Site).withFinalizer();
const all = (...operators: Operator<AnyKind, never>[]): Manager =>
  operators.reduce((manager, operator) => manager.add(operator), new Manager({ name: 'sites' }));

const held = ({ apiVersion, kind }: AnyKind, namespace: string, ...finalizers: string[]): object => ({
  apiVersion,
  kind,
  metadata: { name: 'shop', namespace, finalizers },
  ...(kind === 'ConfigMap' ? {} : { spec: {} }),
});
const objects = [
  ...['a', 'b'].map((name) => ({
    apiVersion: 'v1',
    kind: Namespace.kind,
    metadata: { name, labels: { shard: name } },
  })),
  held(Site, 'a', 'site.example.com/finalizer', 'site.example.com/dns'),
  held(Site, 'b', 'site.example.com/finalizer'),
  held(Backup, 'a', 'backup.example.com/finalizer', 'example.org/other'),
  held(ConfigMap, 'a', 'configmap.core/finalizer'),
];

interface Installed {
  /** Its workload has no annotations. */
  readonly isOld?: boolean;
  /** Further manifests. */
  readonly beside?: readonly KubeObject[];
  /** A resource that the plan may not read. */
  readonly forbidden?: string;
}

async function findings(
  installed: Manager,
  next: Manager,
  { isOld, beside = [], forbidden = 'none' }: Installed = {},
): Promise<string[]> {
  const crds = (await all(plain(Site), plain(Backup)).manifests()).objects.filter(({ kind }) =>
    kind.endsWith('Definition'),
  );
  const manifests = (await installed.manifests()).objects
    .filter(({ kind }) => !kind.endsWith('Definition'))
    .map((one) => (isOld ? { ...one, metadata: { ...one.metadata, annotations: {} } } : one));
  await using api = await startApiServer({ objects: [...crds, ...manifests, ...beside, ...objects] });
  api.inject({ resource: forbidden }, { status: 403 });
  const plan = await planUpdate(next, { from: { api }, for: '1s' });
  return plan.findings
    .filter(({ summary }) => /hangs|may be its|abandon/.test(summary))
    .map(
      ({ action, subject, summary }) =>
        `${action} ${subject?.kind} ${subject?.namespace} ${/\S+\/\w+/.exec(summary)?.[0] ?? null}`,
    );
}

const inB = 'Site b site.example.com/finalizer';
const backups = plain(Backup).withFinalizer();

it.each<[string, Manager, Manager, string[]]>([
  ['a first list of namespaces', all(sites), all(sites.namespaces('a')), [`fails ${inB}`]],
  ['a namespace that left the list', all(sites.namespaces('a', 'b')), all(sites.namespaces('a')), [`fails ${inB}`]],
  ['a first namespace selector', all(sites), all(sites.namespaceSelector('shard=a')), [`fails ${inB}`]],
  [
    'a narrower namespace selector',
    all(sites.namespaceSelector('shard')),
    all(sites.namespaceSelector('shard=a')),
    [`fails ${inB}`],
  ],
  ['a dropped kind', all(sites, backups), all(sites), ['fails Backup a backup.example.com/finalizer']],
  [
    'a dropped built-in kind',
    all(sites, plain(ConfigMap).withFinalizer('configmap.core/finalizer')),
    all(sites),
    ['fails ConfigMap a configmap.core/finalizer'],
  ],
  [
    'a kind that is only watched now',
    all(sites, backups),
    all(sites.watches(Backup, () => [])),
    ['fails Backup a backup.example.com/finalizer'],
  ],
  [
    'a dropped second controller of a kind',
    all(sites, sites.named('dns')),
    all(sites),
    ['fails Site a site.example.com/dns'],
  ],
  ['nothing for an adopted namespace', all(sites), all(sites.namespaces('a').adoptFrom({ namespaces: ['b'] })), []],
  [
    'nothing for an unchanged namespace selector',
    all(sites.namespaceSelector('shard=a')),
    all(sites.namespaceSelector('shard=a')),
    [],
  ],
  ['nothing for a dropped kind of children', all(sites.owns(Backup)), all(sites), []],
])('reports %s', async (_, installed, next, expected) => {
  expect(await findings(installed, next)).toEqual(expected);
});

it.each<[string, Manager, Manager, string[]]>([
  [
    'a dropped kind',
    all(sites, backups),
    all(sites),
    ['fails Backup a backup.example.com/finalizer', 'unknown Backup a example.org/other'],
  ],
  [
    'a namespace selector',
    all(sites.namespaceSelector('shard')),
    all(sites.namespaceSelector('shard=a')),
    [`unknown ${inB}`],
  ],
  ['nothing for a dropped kind of children', all(sites.owns(Backup)), all(sites), []],
])('after a release that did not record its finalizers, reports %s', async (_, installed, next, expected) => {
  expect(await findings(installed, next, { isOld: true })).toEqual(expected);
});

it('reports nothing in the namespace of a shard with the same name', async () => {
  const beside = (await all(sites.namespaces('b')).manifests({ namespace: 'b' })).objects.filter(
    ({ kind }) => !kind.endsWith('Definition'),
  );
  expect(await findings(all(sites.namespaces('a')), all(sites.namespaces('a')), { beside })).toEqual([]);
});

it.each(['roles.rbac.authorization.k8s.io', 'backups.example.com'])(
  'gives no all-clear if it may not read %s',
  async (forbidden) => {
    expect(await findings(all(sites, backups.namespaces('a')), all(sites), { forbidden })).toEqual([
      expect.stringMatching(/^unknown/),
    ]);
  },
);
