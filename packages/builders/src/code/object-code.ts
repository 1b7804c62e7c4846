/** Whole objects as builder calls, by kind. */
import type { V1DaemonSet, V1Deployment, V1StatefulSet } from '../gen/apps/v1.ts';
import type { V2HorizontalPodAutoscaler, V2MetricSpec } from '../gen/autoscaling/v2.ts';
import type { V1CronJob, V1Job, V1JobSpec } from '../gen/batch/v1.ts';
import type { V1ConfigMap, V1Pod, V1Secret, V1Service, V1ServiceAccount } from '../gen/core/v1.ts';
import type { V1Ingress, V1IngressBackend, V1IngressRule } from '../gen/networking.k8s.io/v1.ts';
import type { V1PodDisruptionBudget } from '../gen/policy/v1.ts';
import type { RbacV1Subject, V1ClusterRole, V1PolicyRule, V1RoleBinding } from '../gen/rbac.authorization.k8s.io/v1.ts';
import type { Kind, KubeObject } from '../kinds/kind.ts';
import { canonical } from '../render/canonical.ts';
import { policyBindingCode, policyCode, webhooksCode } from './admission-code.ts';
import { duration, filled } from './container-code.ts';
import { exact } from './exact.ts';
import { type Argument, builders, Expression } from './expression.ts';
import { type Complete, objectCode, selectorCode } from './metadata-code.ts';
import { networkPolicyCode } from './network-policy-code.ts';
import { withPodLabels, withPods } from './pod-code.ts';
import { claimCode, volumeCode } from './storage-code.ts';

type Converter = (object: never) => Expression;

/** Builders by `apiVersion kind`. */
const converters: Readonly<Record<string, Converter>> = {
  'v1 ConfigMap': configMapCode,
  'v1 Secret': secretCode,
  'v1 Service': serviceCode,
  'v1 ServiceAccount': accountCode,
  'v1 PersistentVolume': volumeCode,
  'v1 PersistentVolumeClaim': claimCode,
  'v1 Namespace': (object: KubeObject) => objectCode('Namespace', object),
  'v1 Pod': podCode,
  'apps/v1 Deployment': deploymentCode,
  'apps/v1 StatefulSet': statefulSetCode,
  'apps/v1 DaemonSet': daemonSetCode,
  'batch/v1 Job': jobCode,
  'batch/v1 CronJob': cronJobCode,
  'networking.k8s.io/v1 Ingress': ingressCode,
  'networking.k8s.io/v1 NetworkPolicy': networkPolicyCode,
  'autoscaling/v2 HorizontalPodAutoscaler': autoscalerCode,
  'policy/v1 PodDisruptionBudget': budgetCode,
  'rbac.authorization.k8s.io/v1 Role': roleCode,
  'rbac.authorization.k8s.io/v1 ClusterRole': roleCode,
  'rbac.authorization.k8s.io/v1 RoleBinding': bindingCode,
  'rbac.authorization.k8s.io/v1 ClusterRoleBinding': bindingCode,
  'admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration': webhooksCode,
  'admissionregistration.k8s.io/v1 MutatingWebhookConfiguration': webhooksCode,
  'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy': policyCode,
  'admissionregistration.k8s.io/v1 MutatingAdmissionPolicy': policyCode,
  'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding': policyBindingCode,
  'admissionregistration.k8s.io/v1 MutatingAdmissionPolicyBinding': policyBindingCode,
};

/** Code that builds the object: builder calls, `from` for other kinds with a builder, the plain object for the rest. */
export function codeOf(object: KubeObject): Argument {
  const { apiVersion, kind, metadata } = object;
  const converter = converters[`${apiVersion} ${kind}`];
  if (metadata.name !== undefined && converter !== undefined) {
    try {
      return exact(converter(object as never), object);
    } catch {
      // an object without its required fields is kept unchanged; running the code reports the problem
    }
  }
  const builder = builders[kind] as Kind<KubeObject> | undefined;
  return builder?.apiVersion === apiVersion ? new Expression(`${kind}.from`, [canonical(object)]) : object;
}

function withoutLabels({ metadata: { labels: _labels, ...metadata }, ...object }: KubeObject): KubeObject {
  return { ...object, metadata };
}

type Selecting = Complete<V1Deployment | V1StatefulSet | V1DaemonSet>;

function selectingCode(target: string, object: Selecting, args: readonly Argument[] = []): Expression {
  const { selector, template, minReadySeconds, revisionHistoryLimit } = object.spec;
  const start = objectCode(target, withoutLabels(object), args)
    .call('selector', selectorCode(selector, object.metadata.name))
    .call('minReady', duration(minReadySeconds))
    .call('revisionHistory', revisionHistoryLimit);
  return withPods(withPodLabels(start, object, template, selector.matchLabels ?? {}), template);
}

function deploymentCode(object: Complete<V1Deployment>): Expression {
  const { replicas, strategy, progressDeadlineSeconds, paused } = object.spec;
  const code = selectingCode('Deployment', object)
    .call('replicas', replicas)
    .call('progressDeadline', duration(progressDeadlineSeconds))
    .call('paused', paused);
  return strategy?.rollingUpdate === undefined
    ? code.call('strategy', strategy?.type)
    : code.call('rollingUpdate', strategy.rollingUpdate);
}

function statefulSetCode(object: Complete<V1StatefulSet>): Expression {
  const { spec } = object;
  return selectingCode('StatefulSet', object, [spec.serviceName])
    .call('replicas', spec.replicas)
    .callIf(spec.podManagementPolicy === 'Parallel', 'parallelPodManagement')
    .call('updateStrategy', spec.updateStrategy?.type)
    .call('partition', spec.updateStrategy?.rollingUpdate?.partition)
    .call('retention', spec.persistentVolumeClaimRetentionPolicy)
    .call('ordinalsStart', spec.ordinals?.start)
    .callEach(spec.volumeClaimTemplates, 'volumeClaimTemplate', (claim) => [
      claimCode(claim as Complete<typeof claim>),
    ]);
}

function daemonSetCode(object: Complete<V1DaemonSet>): Expression {
  const { type, rollingUpdate } = object.spec.updateStrategy ?? {};
  return selectingCode('DaemonSet', object).call('updateStrategy', type, rollingUpdate);
}

function podCode(object: Complete<V1Pod>): Expression {
  return withPods(objectCode('Pod', object), { spec: object.spec })
    .callIf(object.spec.restartPolicy === 'Always', 'restartAlways')
    .callIf(object.spec.restartPolicy === 'Never', 'restartNever')
    .callIf(object.spec.restartPolicy === 'OnFailure', 'restartOnFailure');
}

function jobCode(object: Complete<V1Job>): Expression {
  const start = withJob(objectCode('Job', withoutLabels(object)), object.spec).call('suspend', object.spec.suspend);
  return withJobPods(start, object, object.spec);
}

function cronJobCode(object: Complete<V1CronJob>): Expression {
  const { spec } = object;
  const { successfulJobsHistoryLimit: succeeded, failedJobsHistoryLimit: failed, concurrencyPolicy } = spec;
  const code = objectCode('CronJob', withoutLabels(object), [spec.schedule])
    .call('timeZone', spec.timeZone)
    .callIf(concurrencyPolicy === 'Forbid', 'forbidConcurrent')
    .callIf(concurrencyPolicy === 'Replace', 'replaceConcurrent')
    .call('suspend', spec.suspend)
    .call('startingDeadline', duration(spec.startingDeadlineSeconds))
    .callWith('historyLimits', succeeded === undefined || failed === undefined ? [] : [succeeded, failed]);
  const job = spec.jobTemplate.spec;
  return job === undefined ? code : withJobPods(withJob(code, job), object, job);
}

function withJob(code: Expression, spec: V1JobSpec): Expression {
  return code
    .call('completions', spec.completions)
    .call('parallelism', spec.parallelism)
    .callIf(spec.completionMode === 'Indexed', 'indexed')
    .call('backoffLimit', spec.backoffLimit)
    .call('activeDeadline', duration(spec.activeDeadlineSeconds))
    .call('ttlAfterFinished', duration(spec.ttlSecondsAfterFinished))
    .call('podFailurePolicy', spec.podFailurePolicy?.rules)
    .callIf(spec.template.spec?.restartPolicy === 'OnFailure', 'restartOnFailure');
}

function withJobPods(code: Expression, object: KubeObject, { template }: V1JobSpec): Expression {
  return withPods(withPodLabels(code, object, template, { app: object.metadata.name ?? '' }), template);
}

function serviceCode(object: Complete<V1Service>): Expression {
  const { spec, metadata } = object;
  const { app, ...labels } = metadata.labels ?? {};
  const own = app === metadata.name ? labels : { ...metadata.labels };
  return objectCode('Service', withoutLabels(object))
    .call('labels', filled(own))
    .callEach(spec.ports, 'port', ({ port, targetPort, ...options }) => [port, targetPort, filled(options)])
    .callIf(spec.clusterIP === 'None', 'headless')
    .callIf(spec.type === 'ClusterIP' && spec.clusterIP === undefined, 'clusterIp')
    .callIf(spec.type === 'LoadBalancer', 'loadBalancer')
    .callIf(spec.type === 'NodePort', 'nodePort')
    .call('externalName', spec.externalName)
    .call('selector', selectorCode({ matchLabels: spec.selector ?? {} }, metadata.name))
    .callIf(spec.externalTrafficPolicy === 'Local', 'externalTrafficLocal')
    .callWith('ipFamilies', spec.ipFamilies === undefined ? [] : [spec.ipFamilies, spec.ipFamilyPolicy])
    .call('sessionAffinity', spec.sessionAffinity, duration(spec.sessionAffinityConfig?.clientIP?.timeoutSeconds))
    .callIf(spec.publishNotReadyAddresses === true, 'publishNotReadyAddresses');
}

function configMapCode(object: KubeObject & V1ConfigMap): Expression {
  return withData(objectCode('ConfigMap', object), Object.entries(object.data ?? {})).call(
    'immutable',
    object.immutable,
  );
}

/** Each `.data()` call copies the keys before it, so a longer chain would take quadratic time. */
const maxDataCalls = 50;

function withData(code: Expression, entries: readonly (readonly [string, string | undefined])[]): Expression {
  if (entries.length > maxDataCalls) return code.call('data', Object.fromEntries(entries));
  return code.callEach(entries, 'data', (entry) => entry);
}

/** UTF-8 content is printed as a plain string, so that it is readable. */
function secretCode(object: KubeObject & V1Secret): Expression {
  const entries = Object.entries(object.data ?? {}).map(([key, value]) => [key, decoded(value)] as const);
  const code = objectCode('Secret', object).call('type', object.type).call('immutable', object.immutable);
  return entries.some(([, text]) => text === undefined) ? code : withData(code, entries);
}

function decoded(value: string): string | undefined {
  const bytes = Buffer.from(value, 'base64');
  const text = bytes.toString('utf8');
  // oxlint-disable-next-line no-control-regex
  return Buffer.from(text).equals(bytes) && !/[\u0000-\u0008\u000b\u000c\u000e-\u001f]/.test(text) ? text : undefined;
}

function accountCode(object: KubeObject & V1ServiceAccount): Expression {
  return objectCode('ServiceAccount', object)
    .call('automountToken', object.automountServiceAccountToken)
    .callEach(object.imagePullSecrets, 'imagePullSecret', ({ name }) => [name]);
}

function ingressCode(object: Complete<V1Ingress>): Expression {
  const { ingressClassName, rules, tls, defaultBackend } = object.spec;
  return objectCode('Ingress', object)
    .call('ingressClass', ingressClassName)
    .callWith('defaultBackend', backendArguments(defaultBackend))
    .callEach(rules, 'rule', (rule) => [ingressRuleCode(rule)])
    .callEach(tls, 'tls', ({ hosts = [], secretName }) => [hosts, secretName]);
}

function ingressRuleCode(rule: V1IngressRule): Expression {
  const start = new Expression('IngressRule').call('host', rule.host);
  const code = (rule.http?.paths ?? []).reduce((before, { path = '/', pathType, backend }) => {
    return before.call(pathType === 'Exact' ? 'exactPath' : 'path', path, ...backendArguments(backend));
  }, start);
  return exact(code, rule);
}

function backendArguments(backend: V1IngressBackend | undefined): readonly Argument[] {
  const service = backend?.service;
  return service === undefined ? [] : [service.name, service.port?.name ?? service.port?.number];
}

function autoscalerCode(object: Complete<V2HorizontalPodAutoscaler>): Expression {
  const { spec } = object;
  const code = objectCode('HorizontalPodAutoscaler', object)
    .call('target', spec.scaleTargetRef)
    .call('minReplicas', spec.minReplicas)
    .call('maxReplicas', spec.maxReplicas);
  return (spec.metrics ?? []).reduce(withMetric, code).call('behavior', spec.behavior);
}

function withMetric(code: Expression, metric: V2MetricSpec): Expression {
  const { name, target } = metric.resource ?? {};
  const isBasic = (name === 'cpu' || name === 'memory') && target?.type === 'Utilization';
  return isBasic ? code.call(name, target.averageUtilization) : code.call('metric', metric);
}

function budgetCode(object: Complete<V1PodDisruptionBudget>): Expression {
  const { selector, minAvailable, maxUnavailable } = object.spec;
  const isWhole = selector !== undefined && (minAvailable ?? maxUnavailable) !== undefined;
  if (!isWhole) return new Expression('PodDisruptionBudget.from', [canonical(object)]); // the builder calls require both
  return objectCode('PodDisruptionBudget', object)
    .call('selector', selector && selectorCode(selector))
    .call('minAvailable', minAvailable)
    .call('maxUnavailable', maxUnavailable);
}

function roleCode(object: KubeObject & V1ClusterRole): Expression {
  return objectCode(object.kind, object).callEach(object.rules, 'rule', (rule) => [ruleCode(rule)]);
}

function ruleCode(rule: V1PolicyRule): Expression {
  // `.resourceNames()` reports a list that limits nothing, so such a list becomes an edit.
  const isLimited = Boolean(rule.resourceNames?.length) && rule.resourceNames?.includes('') === false;
  const code = new Expression('PolicyRule')
    .call('apiGroups', rule.apiGroups)
    .call('resources', rule.resources)
    .call('resourceNames', isLimited ? rule.resourceNames : undefined)
    .call('nonResourceUrls', rule.nonResourceURLs)
    .call('verbs', rule.verbs);
  return exact(code, rule);
}

/** Calls by kind of the subject. */
const subjectMethods: Readonly<Record<string, string>> = { ServiceAccount: 'serviceAccount', Group: 'group' };

function bindingCode(object: KubeObject & V1RoleBinding): Expression {
  const { kind, name } = object.roleRef;
  const { namespace } = object.metadata;
  // Builders give an account the namespace of the binding.
  const hasCall = (subject: RbacV1Subject): boolean =>
    subject.kind !== 'ServiceAccount' || subject.namespace !== undefined || namespace === undefined;
  const start = objectCode(object.kind, object).call(kind === 'Role' ? 'role' : 'clusterRole', name);
  const subjects = object.subjects?.every(hasCall) === true ? object.subjects : []; // otherwise an edit sets them all
  return subjects.reduce((code, subject) => {
    const method = subjectMethods[subject.kind] ?? 'user';
    return code.call(method, subject.name, subject.namespace === namespace ? undefined : subject.namespace);
  }, start);
}
