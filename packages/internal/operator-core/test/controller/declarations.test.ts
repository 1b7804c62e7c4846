/** Each declaration holds, or is rejected before the operator runs. */
import { Secret, Service } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { kindWithCrd } from '@k8sop/builders/kinds';
import { LeaseElection } from '@k8sop/leader-election';
import { Manager, Operator } from '@k8sop/operator-core';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';

const kindOf = (group: string, kind: string, spec = Type.Object({})) =>
  customResource({ group, version: 'v1', kind, spec });
const Site = kindOf('example.com', 'Site');
const idle = async () => {};
const other = async () => {};
const none = () => [];
const sites = Operator.for(Site).reconcile(idle);

it.each<[string, () => unknown]>([
  ['a second .reconcile()', () => sites.reconcile(other)],
  ['a second .onDelete()', () => sites.onDelete(idle).onDelete(other)],
  ['a second .selector()', () => sites.selector('env!=prod').selector('env!=test')],
  ['a second .selector()', () => sites.selector('', 'metadata.name!=a').selector('', 'metadata.name!=b')],
  ['a second .namespaceSelector()', () => sites.namespaceSelector('a').namespaceSelector('b')],
  ['a second .adoptFrom()', () => sites.adoptFrom({ fieldManagers: ['a'] }).adoptFrom({ fieldManagers: ['b'] })],
  ['already has an index "host"', () => sites.index('host', none).index(Site, 'host', () => ['b'])],
  ['.uses() has no option resourceNames', () => sites.uses(Secret, ['get'], { resourceNames: ['a'] } as never)],
  ['.watches() has no option namespace', () => sites.watches(Secret, none, { namespace: 'a' } as never)],
  ['.owns() has no option label', () => sites.owns({ kind: Secret, label: 'a' } as never)],
  ['options as in .owns({ kind', () => sites.owns(Secret, { deletable: true } as never)],
  [
    'has .withLeaderElection(); configure the Manager',
    () => new Manager({ name: 'a' }).add(sites.withLeaderElection(new LeaseElection('a'))),
  ],
])('rejects a declaration that would be dropped: %s', (message, declare) => {
  expect(declare).toThrow(message);
});

it.each([
  ['labels and fields in two calls', sites.selector('tier=web').selector('', 'metadata.name!=a')],
  ['the same handler twice', sites.reconcile(idle)],
  [
    'one index name for two kinds',
    sites
      .owns(Service)
      .index('host', none)
      .index(Service, 'host', () => ['b']),
  ],
])('accepts %s', async (_, operator) => {
  await expect(operator.manifests()).resolves.toBeDefined();
});

describe('the CRDs of the manifests', () => {
  const Certificate = kindOf('example.org', 'Certificate');

  it("never replace that of another project's kind", async () => {
    await expect(sites.owns(Certificate).manifests()).rejects.toThrow('would replace the CRD certificates.example.org');
  });

  it('never choose between two definitions', async () => {
    const Larger = kindOf('example.com', 'Site', Type.Object({ host: Type.String() }));
    await expect(sites.watches(Larger, none).manifests()).rejects.toThrow(
      'two definitions of the CRD sites.example.com',
    );
  });

  it.each([
    ['of the same domain', kindOf('config.example.com', 'Setting')],
    ['that states its ownership', kindWithCrd(Certificate.crd().toJSON(), 'v1')],
  ])('include a watched kind %s', async (_, kind) => {
    const { objects } = await sites.owns(kind).manifests();
    expect(objects.filter((object) => object.kind === 'CustomResourceDefinition')).toHaveLength(2);
  });
});
