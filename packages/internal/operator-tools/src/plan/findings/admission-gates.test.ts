import type { KubeObject } from '@k8sop/runtime';
import { expect, it } from 'vitest';
import { AdmissionGates, type PlannedWrite } from './admission-gates.ts';

const object = (kind: string, spec: object = {}, apiVersion = 'v1', namespace = 'shop'): KubeObject =>
  ({ apiVersion, kind, metadata: { name: 'a', namespace }, spec }) as KubeObject;
const create = (resource: string, apiVersion?: string): PlannedWrite => ({
  object: object('Any', {}, apiVersion),
  resource,
  operation: 'CREATE',
});
const update = (resource: string, before: object, after: object): PlannedWrite => ({
  object: object('Any', after),
  before: object('Any', before),
  resource,
  operation: 'UPDATE',
});
const claim = (storage: string): object => ({ resources: { requests: { storage } } });
const quota = (key: string, namespace?: string): KubeObject =>
  object('ResourceQuota', { hard: { [key]: '1' } }, 'v1', namespace);
const enforcing = (level: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: 'shop', labels: { 'pod-security.kubernetes.io/enforce': level } },
});
const resourceRules = [{ apiGroups: [''], operations: ['CREATE'], resources: ['secrets'] }];
const policy = object(
  'MutatingAdmissionPolicy',
  { matchConstraints: { resourceRules } },
  'admissionregistration.k8s.io/v1beta1',
);
const growth = update('persistentvolumeclaims', claim('1Gi'), claim('2Gi'));

it.each<[string, KubeObject, PlannedWrite, readonly string[]]>([
  ['a MutatingAdmissionPolicy', policy, create('secrets'), ['MutatingAdmissionPolicy a']],
  ['a policy for another resource', policy, create('services'), []],
  ['an object count', quota('count/deployments.apps'), create('deployments', 'apps/v1'), ['ResourceQuota a']],
  ['a quota of another namespace', quota('secrets', 'blog'), create('secrets'), []],
  ['a CPU quota and a Secret', quota('requests.cpu'), create('secrets'), []],
  ['a CPU quota and a pod', quota('requests.cpu'), create('pods'), ['ResourceQuota a']],
  ['a storage quota', quota('requests.storage'), growth, ['its StorageClass', 'ResourceQuota a']],
  [
    'a Service that gets a node port',
    quota('services.nodeports'),
    update('services', {}, { type: 'NodePort' }),
    ['ResourceQuota a'],
  ],
  ['a claim of the same size', object('LimitRange'), update('persistentvolumeclaims', claim('1Gi'), claim('1Gi')), []],
  ['a LimitRange', object('LimitRange'), create('pods'), ['LimitRange a']],
  ['the Pod Security level baseline', enforcing('baseline'), create('pods'), ['Pod Security']],
  ['the Pod Security level privileged', enforcing('privileged'), create('pods'), []],
])('finds what can deny a write: %s', (_, gate, write, names) => {
  const gates = new AdmissionGates({ source: '', objects: [gate], coverage: undefined }, 'shop-operator');
  expect(gates.of(write).map(({ name }) => name)).toEqual(names);
});

it('names the kinds that it may not list, and those that an older snapshot does not cover', () => {
  const coverage = Object.entries({
    MutatingWebhookConfiguration: 'copied',
    ValidatingWebhookConfiguration: 'forbidden',
    ValidatingAdmissionPolicy: 'absent',
  } as const).map(([kind, result]) => ({
    kind: `${kind}.admissionregistration.k8s.io`,
    namespaces: [],
    names: [],
    result,
  }));
  const gates = new AdmissionGates({ source: '', objects: [], coverage }, 'shop-operator');
  expect(gates.gaps([])).toEqual([]);
  expect(gates.gaps([create('secrets')]).map(({ summary }) => summary)).toEqual([
    'cannot list ValidatingWebhookConfigurations (forbidden); they may deny writes',
    'the snapshot does not cover MutatingAdmissionPolicies, ResourceQuotas, LimitRanges; save it again',
  ]);
});
