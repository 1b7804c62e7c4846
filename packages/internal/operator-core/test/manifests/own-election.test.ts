/** The manifests of an election other than the two public ones, such as that of a test. */
import type { KubeObject } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { type Election, LeaseElection, RaftConfig } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { expect, it } from 'vitest';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: { type: 'object' } });
const sites = Operator.for(Site).reconcile(async () => {});
const open = (): Promise<never> => Promise.reject(new Error('manifests open no election'));

async function objectsWith(election: Omit<Election, '~election'>): Promise<readonly KubeObject[]> {
  return (await sites.withLeaderElection(election as Election).manifests({ monitoring: true })).objects;
}

it('gives an election without needs() a Deployment, and no Role', async () => {
  const kinds = (await objectsWith({ open })).map(({ kind }) => kind);
  expect(kinds).toContain('Deployment');
  expect(kinds).not.toContain('Role');
});

it.each([new LeaseElection('sites'), new RaftConfig('sites').serviceName('peers')])(
  'gives an election with needs() the manifests of the built-in one (%#)',
  async (builtIn) => {
    expect(await objectsWith({ open, needs: () => builtIn.needs() })).toEqual(await objectsWith(builtIn));
  },
);
