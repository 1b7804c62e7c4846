import { expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { Condition } from './condition.ts';

const child = (kind: string, spec: object, status: object, generation = 2): KubeObject =>
  ({ apiVersion: 'apps/v1', kind, metadata: { name: 'web', generation }, spec, status }) as KubeObject;
const deployed = { observedGeneration: 2, replicas: 3, updatedReplicas: 3, availableReplicas: 3 };
const onNodes = { observedGeneration: 2, desiredNumberScheduled: 3, updatedNumberScheduled: 3, numberAvailable: 3 };
const withoutPods = (name: string, hash: string): KubeObject => ({
  ...child('StatefulSet', { replicas: 3 }, { observedGeneration: 2, updateRevision: `${name}-${hash}` }),
  metadata: { name, generation: 2 },
});
const longName = 'a'.repeat(53);
const nameTooLong = `False RollingOut StatefulSet ${longName} cannot create pods: its name has 53 characters, so their label controller-revision-hash exceeds 63; use a name of at most 52 characters`;
const deadline = { type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded', message: 'timed out' };
const certificate = (conditions: object[], status: object = {}): KubeObject =>
  ({
    apiVersion: 'cert-manager.io/v1',
    kind: 'Certificate',
    metadata: { name: 'c', generation: 2 },
    status: { conditions, ...status },
  }) as KubeObject;
const builtIn = (apiVersion: string, kind: string, body: object = {}): KubeObject => ({
  apiVersion,
  kind,
  metadata: { name: 'x' },
  ...body,
});
const job = (...conditions: object[]): KubeObject => builtIn('batch/v1', 'Job', { status: { conditions } });
const crd = (...conditions: object[]): KubeObject =>
  builtIn('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { status: { conditions } });
const apiService = (available: object): KubeObject =>
  builtIn('apiregistration.k8s.io/v1', 'APIService', { status: { conditions: [{ type: 'Available', ...available }] } });
const balanced = { spec: { type: 'LoadBalancer' } };

it.each([
  [job(), 'False Running Job x has not completed yet'],
  [
    job({ type: 'Suspended', status: 'False' }, { type: 'Complete', status: 'True' }),
    'True Complete Job x is complete',
  ],
  [job({ type: 'Suspended', status: 'True' }), 'False Suspended Job x is suspended'],
  [
    job({ type: 'Failed', status: 'True', reason: 'DeadlineExceeded', message: 'too slow' }),
    'False DeadlineExceeded Job x: too slow',
  ],
  [builtIn('v1', 'PersistentVolumeClaim'), 'False Pending PersistentVolumeClaim x is pending'],
  [
    builtIn('v1', 'PersistentVolumeClaim', { status: { phase: 'Bound' } }),
    'True ChildrenReady PersistentVolumeClaim x is bound',
  ],
  [builtIn('v1', 'ConfigMap'), 'True Exists ConfigMap x exists'],
  [builtIn('v1', 'Service'), 'True Exists Service x exists'],
  [builtIn('v1', 'Service', balanced), 'False Pending Service x has no load balancer address yet'],
  [
    builtIn('v1', 'Service', { ...balanced, status: { loadBalancer: { ingress: [{}] } } }),
    'True ChildrenReady Service x has a load balancer address',
  ],
  [builtIn('serving.knative.dev/v1', 'Service'), 'False Pending Service x has no Ready condition yet'],
  [child('Deployment', { replicas: 3 }, deployed), 'True RolledOut Deployment web has 3 of 3 pods available'],
  [child('Deployment', { replicas: 3 }, deployed, 3), 'False RollingOut Deployment web has not started its rollout'],
  [child('Deployment', {}, {}), 'False RollingOut Deployment web has not started its rollout'],
  [
    child('Deployment', { replicas: 3 }, { ...deployed, updatedReplicas: 1, replicas: 4 }),
    'False RollingOut Deployment web has 1 of 3 pods up to date',
  ],
  [
    child('Deployment', { replicas: 3 }, { ...deployed, availableReplicas: 2 }),
    'False RollingOut Deployment web has 2 of 3 pods available',
  ],
  [
    child('Deployment', { replicas: 3 }, { ...deployed, replicas: 4 }),
    'False RollingOut Deployment web still has 4 pods instead of 3',
  ],
  [
    child('Deployment', { replicas: 3 }, { ...deployed, availableReplicas: 2, conditions: [deadline] }),
    'False ProgressDeadlineExceeded Deployment web: timed out',
  ],
  [
    child('Deployment', { replicas: 0 }, { observedGeneration: 2 }),
    'True RolledOut Deployment web has 0 of 0 pods available',
  ],
  [child('StatefulSet', { replicas: 3 }, deployed), 'True RolledOut StatefulSet web has 3 of 3 pods available'],
  [
    child(
      'StatefulSet',
      { replicas: 3, updateStrategy: { rollingUpdate: { partition: 2 } } },
      { ...deployed, updatedReplicas: 1 },
    ),
    'True RolledOut StatefulSet web has 3 of 3 pods available',
  ],
  [
    child('StatefulSet', { replicas: 3, updateStrategy: { type: 'OnDelete' } }, { ...deployed, updatedReplicas: 0 }),
    'True UpdatePending StatefulSet web has 3 of 3 pods available, and 0 up to date',
  ],
  [
    child('StatefulSet', { replicas: 3, updateStrategy: { type: 'OnDelete' } }, deployed),
    'True RolledOut StatefulSet web has 3 of 3 pods available',
  ],
  [
    child('DaemonSet', { updateStrategy: { type: 'OnDelete' } }, { ...onNodes, updatedNumberScheduled: 2 }),
    'True UpdatePending DaemonSet web has 3 of 3 pods available, and 2 up to date',
  ],
  [withoutPods(longName, '5d4f7b9c8d'), nameTooLong],
  [builtIn('apps/v1', 'StatefulSet', { metadata: { name: longName, generation: 1 } }), nameTooLong],
  [withoutPods(longName, '5d4f7b9c8'), `False RollingOut StatefulSet ${longName} has 0 of 3 pods up to date`],
  [child('DaemonSet', {}, onNodes), 'True RolledOut DaemonSet web has 3 of 3 pods available'],
  [
    child('DaemonSet', {}, { ...onNodes, updatedNumberScheduled: 2 }),
    'False RollingOut DaemonSet web has 2 of 3 pods up to date',
  ],
  [child('ReplicaSet', { replicas: 3 }, deployed), 'True RolledOut ReplicaSet web has 3 of 3 pods available'],
  [crd(), 'False Pending CustomResourceDefinition x is not established yet'],
  [crd({ type: 'Established', status: 'True' }), 'True ChildrenReady CustomResourceDefinition x is established'],
  [
    crd({ type: 'NamesAccepted', status: 'False', reason: 'KindConflict', message: '"Queue" is in use' }),
    'False KindConflict CustomResourceDefinition x is not established: "Queue" is in use',
  ],
  [apiService({ status: 'True', reason: 'Passed', message: 'ok' }), 'True ChildrenReady APIService x: ok'],
  [apiService({ status: 'False', reason: 'MissingEndpoints' }), 'False MissingEndpoints APIService x: False'],
  [
    builtIn('v1', 'Pod', { status: { phase: 'Failed', reason: 'Evicted', message: 'low on memory' } }),
    'False Evicted Pod x has failed: Evicted: low on memory',
  ],
  [builtIn('v1', 'Pod', { status: { phase: 'Failed' } }), 'False PodFailed Pod x has failed'],
  [
    builtIn('v1', 'Pod', { spec: { restartPolicy: 'Never' }, status: { phase: 'Succeeded' } }),
    'True Complete Pod x is complete',
  ],
  [builtIn('v1', 'Pod', { status: { phase: 'Succeeded' } }), 'False Pending Pod x has no Ready condition yet'],
  [
    builtIn('v1', 'PersistentVolume', { status: { phase: 'Released' } }),
    'False Released PersistentVolume x is released',
  ],
  [certificate([]), 'False Pending Certificate c has no Ready condition yet'],
  [
    certificate([{ type: 'Ready', status: 'False', reason: 'Issuing', message: 'waits for the issuer' }]),
    'False Issuing Certificate c: waits for the issuer',
  ],
  [certificate([{ type: 'Ready', status: 'True' }]), 'True ChildrenReady Certificate c: True'],
  [certificate([{ type: 'Ready', status: 'True', observedGeneration: 2 }]), 'True ChildrenReady Certificate c: True'],
  [
    certificate([{ type: 'Ready', status: 'True', observedGeneration: 1 }]),
    'False Pending Certificate c has not reported on its generation 2 yet',
  ],
  [
    certificate([{ type: 'Ready', status: 'True' }], { observedGeneration: 1 }),
    'False Pending Certificate c has not reported on its generation 2 yet',
  ],
  [
    certificate([{ type: 'Ready', status: 'False', reason: '429 quota-exceeded.' }]),
    'False QuotaExceeded Certificate c: False',
  ],
  [job({ type: 'Failed', status: 'True', reason: '?', message: 'no' }), 'False Failed Job x: no'],
  [
    builtIn('v1', 'Namespace', { metadata: { name: 'x', deletionTimestamp: '2026-01-01T00:00:00Z' } }),
    'False Terminating Namespace x is being deleted',
  ],
])("an owner's Ready condition follows that of its child: %j", (object, expected) => {
  const { type, status, reason, message } = Condition.readyAs(object);
  expect(type).toBe('Ready');
  expect(`${status} ${reason} ${message}`).toBe(expected);
});

it.each([
  'admissionregistration.k8s.io/v1 MutatingWebhookConfiguration',
  'admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration',
  'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy',
  'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding',
  'networking.k8s.io/v1 IngressClass',
  'networking.k8s.io/v1 NetworkPolicy',
  'node.k8s.io/v1 RuntimeClass',
  'rbac.authorization.k8s.io/v1 ClusterRole',
  'rbac.authorization.k8s.io/v1 RoleBinding',
  'scheduling.k8s.io/v1 PriorityClass',
  'storage.k8s.io/v1 CSIDriver',
  'storage.k8s.io/v1 StorageClass',
  'v1 LimitRange',
  'v1 ServiceAccount',
])('%s is ready when it exists', (type) => {
  expect(Condition.readyAs(builtIn(...(type.split(' ') as [string, string]))).status).toBe('True');
});

it('several children are ready together, and the first that is not ready is named', () => {
  const [ready, claim] = [child('Deployment', { replicas: 3 }, deployed), builtIn('v1', 'PersistentVolumeClaim')];
  expect(Condition.readyAs(ready, ready)).toMatchObject({ status: 'True', message: 'all 2 children are ready' });
  expect(Condition.readyAs(ready, claim, job())).toMatchObject({
    status: 'False',
    message: 'PersistentVolumeClaim x is pending',
  });
});

it('evaluates each child separately as the callback of map', () => {
  expect([builtIn('v1', 'Secret'), job()].map(Condition.readyAs).map(({ status }) => status)).toEqual([
    'True',
    'False',
  ]);
});

const denied = { type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message: 'exceeded quota: pods' };

it.each([
  [{ availableReplicas: 1, conditions: [denied] }, 'False', 'FailedCreate', 'exceeded quota: pods'],
  [
    { availableReplicas: 1, conditions: [denied, deadline] },
    'False',
    'ProgressDeadlineExceeded',
    'timed out exceeded quota',
  ],
  [{ conditions: [denied] }, 'True', 'RolledOut', 'Deployment web'],
])('reports a ReplicaFailure only while the workload lacks pods: %j', (fields, status, reason, message) => {
  const condition = Condition.readyAs(child('Deployment', { replicas: 3 }, { ...deployed, ...fields }));
  expect(condition).toMatchObject({ status, reason, message: expect.stringContaining(message) });
});
