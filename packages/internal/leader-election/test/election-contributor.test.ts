/** What each election asks of the manifests. */
import type { Contribution, ContributionTarget } from '@k8sop/runtime/internal';
import { expect, it } from 'vitest';
import { contributorOf } from '../src/election-contributor.ts';
import type { ElectionNeeds } from '../src/election.ts';
import { LeaseElection } from '../src/lease/lease-election.ts';
import { RaftConfig } from '../src/raft/raft-config.ts';

const target: ContributionTarget = {
  name: 'shop',
  namespace: 'shop',
  certificates: 'secret',
  hostNetwork: false,
  env: [],
  probePort: 8081,
};
const raft = new RaftConfig('shop').serviceName('peers').needs();

function contributionOf(needs: ElectionNeeds, change: Partial<ContributionTarget> = {}): Contribution {
  return contributorOf(needs)!.contribute({ ...target, ...change }, []);
}

const resourcesOf = ({ rules }: Contribution): string[] => [
  ...new Set(rules.flatMap((rule) => rule.toJSON().resources ?? [])),
];

it('asks only for permissions on Leases with a Lease', () => {
  const contribution = contributionOf(new LeaseElection('shop').needs());
  expect(contribution).toEqual({ role: 'lease', rules: expect.anything() });
  expect(resourcesOf(contribution)).toEqual(['leases']);
});

it('asks for Secrets with Raft only if the replicas manage their certificates', () => {
  expect(resourcesOf(contributionOf(raft))).toEqual(['configmaps', 'statefulsets']);
  expect(resourcesOf(contributionOf(raft, { certificates: 'managed' }))).toContain('secrets');
});

it("rejects needs() of an unknown kind instead of granting Raft's permissions", () => {
  const needs = { by: 'etcd', name: 'shop' } as unknown as ElectionNeeds;
  expect(() => contributorOf(needs)).toThrow('has by: "etcd"; return "lease" or "raft"');
});
