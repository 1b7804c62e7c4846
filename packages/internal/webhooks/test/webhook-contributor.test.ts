/** What webhooks ask of the manifests, also beside an election. */
import { PersistentVolume } from '@k8sop/builders/kinds';
import { desiredStateChanged } from '@k8sop/runtime';
import { type Contribution, type ContributionTarget, controllerDefaults } from '@k8sop/runtime/internal';
import { expect, it } from 'vitest';
import { admissionRule } from '../src/admission/admission-rule.ts';
import { webhookContributor } from '../src/manifests/webhook-contributor.ts';
import type { WebhookSpec } from '../src/admission/webhook-needs.ts';

const target: ContributionTarget = {
  name: 'shop',
  namespace: 'shop',
  certificates: 'secret',
  hostNetwork: false,
  env: [],
  probePort: 8081,
};
const spec: WebhookSpec = {
  ...controllerDefaults,
  name: 'volumes',
  fieldManager: 'volumes',
  kind: PersistentVolume,
  owns: [],
  watches: [],
  indexes: [],
  namespaces: [],
  predicate: desiredStateChanged,
  reconcile: async () => {},
  rules: [admissionRule('validate', PersistentVolume, { on: ['CREATE'] }, () => undefined)],
};

const contribution = (port?: number, earlier: Partial<Contribution> = {}): Contribution =>
  webhookContributor([spec], port).contribute(target, [{ role: 'lease', rules: [], ...earlier }]);

it('asks for its port, and for a sysctl if that is privileged', () => {
  expect(contribution()).toMatchObject({
    ports: [{ name: 'webhooks', port: 9443 }],
    workload: { staysAvailable: true },
  });
  expect(contribution().workload?.sysctls).toBeUndefined();
  expect(contribution(443).workload?.sysctls).toEqual({ 'net.ipv4.ip_unprivileged_port_start': '0' });
});

it('rejects the port of another part', () => {
  expect(() => contribution(7946, { ports: [{ name: 'gossip', port: 7946 }] })).toThrow("the pods' port for gossip");
});

it('rejects a rule that could block the volumes of another part', () => {
  const volumes = [{ name: 'votes', path: '/votes', source: 'claim' }] as const;
  expect(() => contribution(undefined, { volumes })).toThrow('needs persistentvolumes in order to start');
});
