import { expect, it } from 'vitest';
import type { FieldChange, PlanAction } from '../plan.ts';
import { assertHarmlessEntries, Harmless } from './harmless.ts';

const harmless = new Harmless({
  entries: ['team', 'example.com/*', 'Ingress:spec.rules', 'PodDisruptionBudget:create'],
  finalizers: ['example.com/shop'],
  ownKinds: ['Shop.example.com'],
});

/** `type` is such as `apps/v1 Deployment`. */
function actionOf(action: PlanAction, type: string, ...fields: FieldChange[]): PlanAction {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return harmless.judge({ action, subject: { apiVersion, kind, name: 'a' }, summary: '', fields }).action;
}

const crd = 'apiextensions.k8s.io/v1 CustomResourceDefinition';
const spec = 'spec.versions[v1].schema.openAPIV3Schema.properties.spec';
const none = undefined;

it.each<[PlanAction, string, string, unknown, unknown]>([
  ['changes', 'apps/v1 Deployment', 'spec.replicas', 2, 3],
  ['unknown', 'example.org/v1 Deployment', 'spec.replicas', 2, 3],
  ['unknown', 'apps/v1 ReplicaSet', 'spec.replicas', 3, 2],
  ['unknown', 'apps/v1 Deployment', 'spec.revisionHistoryLimit', 10, 0],
  ['unknown', 'batch/v1 CronJob', 'spec.jobTemplate.spec.template.spec.containers[app].image', 'a', 'b'],
  ['changes', 'v1 Service', 'metadata.labels["app.kubernetes.io/version"]', '1', '2'],
  ['unknown', 'v1 Pod', 'metadata.labels["app.kubernetes.io/name"]', 'a', 'b'],
  ['unknown', 'v1 Namespace', 'metadata.labels["pod-security.kubernetes.io/enforce"]', none, 'restricted'],
  ['unknown', 'v1 Service', 'metadata.annotations["service.beta.kubernetes.io/aws-load-balancer-type"]', none, 'nlb'],
  ['changes', 'v1 Service', 'spec.ports[https]', none, { port: 443 }],
  ['unknown', 'v1 Service', 'spec.ports[https]', { port: 443 }, none],
  ['unknown', 'v1 Service', 'spec.selector.app', 'a', 'b'],
  ['changes', 'v1 ConfigMap', 'data.mode', 'slow', 'fast'],
  ['unknown', 'v1 ConfigMap', 'data.mode', 'slow', none],
  ['unknown', 'v1 Secret', 'data.password', 'YQ==', 'Yg=='],
  ['changes', 'example.com/v1 Shop', 'status.phase', 'Pending', 'Ready'],
  ['unknown', 'v1 Node', 'status.conditions[Ready].status', 'True', 'False'],
  ['changes', 'example.com/v1 Shop', 'metadata.finalizers[example.com/shop]', none, 'example.com/shop'],
  ['unknown', 'v1 Secret', 'metadata.finalizers[example.com/other]', 'example.com/other', none],
  ['unknown', 'v1 Secret', 'metadata.ownerReferences[a]', none, { name: 'a' }],
  ['changes', crd, `${spec}.properties.size.maximum`, 9, 5],
  ['changes', crd, `${spec}.properties.size.default`, none, 1],
  ['unknown', crd, `${spec}.properties.size.default`, 1, 2],
  ['unknown', crd, `${spec}.x-kubernetes-validations`, none, [{ rule: 'self == oldSelf' }]],
  ['unknown', crd, 'spec.versions[v1].served', true, false],
  ['unknown', crd, 'spec.versions[v1]', { served: true }, none],
  ['changes', crd, 'spec.versions[v1]', { served: false }, none],
  ['changes', 'v1 Service', 'metadata.labels.team', 'a', none],
  ['unknown', 'v1 Service', 'metadata.labels.teams', 'a', 'b'],
  ['changes', 'v1 Service', 'metadata.annotations["example.com/note"]', 'a', 'b'],
  ['changes', 'networking.k8s.io/v1 Ingress', 'spec.rules[0].host', 'a', 'b'],
  ['unknown', 'networking.k8s.io/v1 Ingress', 'spec.tls', [], none],
])('is %s for %s %s: %j → %j', (action, type, path, before, after) => {
  expect(actionOf('changes', type, { path, before, after })).toBe(action);
});

it.each<[PlanAction, string]>([
  ['creates', 'apps/v1 Deployment'],
  ['creates', 'example.com/v1 Shop'],
  ['creates', 'policy/v1 PodDisruptionBudget'],
  ['unknown', 'networking.k8s.io/v1 NetworkPolicy'],
  ['unknown', 'v1 ResourceQuota'],
  ['unknown', 'v1 LimitRange'],
  ['unknown', 'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding'],
  ['unknown', 'cert-manager.io/v1 Certificate'],
])('is %s for a new %s', (action, type) => {
  expect(actionOf('creates', type)).toBe(action);
});

it('is unknown if one field of several is not listed, and leaves a disruptive finding as it is', () => {
  const team = { path: 'metadata.labels.team', after: 'a' };
  expect(actionOf('changes', 'v1 Service', team, { path: 'spec.type', after: 'NodePort' })).toBe('unknown');
  expect(actionOf('restarts', 'apps/v1 Deployment', team)).toBe('restarts');
});

it('names an entry that has none of the three forms', () => {
  expect(() => assertHarmlessEntries(['team', 'team=a'], '--harmless')).toThrow('--harmless: "team=a" must be a label');
});
