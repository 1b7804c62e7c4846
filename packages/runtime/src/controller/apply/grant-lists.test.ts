import { expect, it } from 'vitest';
import { withGrantLists, withoutAggregatedRules } from './grant-lists.ts';

const metadata = { name: 'shop' };
const rbac = (kind: string, body: object = {}) => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind,
  metadata,
  ...body,
});
const policy = (spec: object) => ({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec });
const aggregationRule = { clusterRoleSelectors: [{ matchLabels: { part: 'shop' } }] };

it.each([
  [rbac('ClusterRole'), rbac('ClusterRole', { rules: [] })],
  [rbac('ClusterRoleBinding', { subjects: null }), rbac('ClusterRoleBinding', { subjects: [] })],
  [rbac('ClusterRole', { aggregationRule }), rbac('ClusterRole', { aggregationRule })],
  [policy({}), policy({ ingress: [] })],
  [policy({ policyTypes: ['Egress'] }), policy({ policyTypes: ['Egress'], egress: [] })],
])('applies only the omitted lists that are its own as empty: %j', (manifest, applied) => {
  expect(withGrantLists(manifest)).toEqual(applied);
});

it('leaves the rules of an aggregated ClusterRole to Kubernetes', () => {
  expect(withoutAggregatedRules(rbac('ClusterRole', { aggregationRule, rules: [] }))).toEqual(
    rbac('ClusterRole', { aggregationRule }),
  );
});
