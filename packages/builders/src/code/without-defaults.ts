/** The API server's defaults, which `kubectl get -o yaml` prints together with the fields of the manifest. */
import type { V1PodSpec } from '../gen/core/v1.ts';
import { anyDefinitionOf } from '../schema/further-definitions.ts';
import { sameJson } from '../syntax/same-json.ts';

const files = { defaultMode: 0o644 };
const port = { protocol: 'TCP' };
const webhook = {
  failurePolicy: 'Fail',
  matchPolicy: 'Equivalent',
  namespaceSelector: {},
  objectSelector: {},
  timeoutSeconds: 10,
};

/** By type, in the grammar of `definitions.ts`; an empty object is what remains of one that holds defaults alone. */
const defaults: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  '@admissionregistration.MutatingWebhook': { ...webhook, reinvocationPolicy: 'Never' },
  '@admissionregistration.RuleWithOperations': { scope: '*' },
  '@admissionregistration.ServiceReference': { port: 443 },
  '@admissionregistration.ValidatingWebhook': webhook,
  '@apps.DaemonSetSpec': { revisionHistoryLimit: 10, updateStrategy: {} },
  '@apps.DaemonSetUpdateStrategy': { rollingUpdate: {}, type: 'RollingUpdate' },
  '@apps.DeploymentSpec': { progressDeadlineSeconds: 600, revisionHistoryLimit: 10, strategy: {} },
  '@apps.DeploymentStrategy': { rollingUpdate: {}, type: 'RollingUpdate' },
  '@apps.RollingUpdateDaemonSet': { maxSurge: 0, maxUnavailable: 1 },
  '@apps.RollingUpdateDeployment': { maxSurge: '25%', maxUnavailable: '25%' },
  '@apps.RollingUpdateStatefulSetStrategy': { maxUnavailable: 1, partition: 0 },
  '@apps.StatefulSetPersistentVolumeClaimRetentionPolicy': { whenDeleted: 'Retain', whenScaled: 'Retain' },
  '@apps.StatefulSetSpec': {
    persistentVolumeClaimRetentionPolicy: {},
    podManagementPolicy: 'OrderedReady',
    revisionHistoryLimit: 10,
    updateStrategy: {},
  },
  '@apps.StatefulSetUpdateStrategy': { rollingUpdate: {}, type: 'RollingUpdate' },
  '@batch.CronJobSpec': {
    concurrencyPolicy: 'Allow',
    failedJobsHistoryLimit: 1,
    successfulJobsHistoryLimit: 3,
    suspend: false,
  },
  '@batch.JobSpec': {
    backoffLimit: 6,
    completionMode: 'NonIndexed',
    manualSelector: false,
    podReplacementPolicy: 'TerminatingOrFailed',
    suspend: false,
  },
  '@core.ConfigMapVolumeSource': files,
  '@core.Container': {
    resources: {},
    terminationMessagePath: '/dev/termination-log',
    terminationMessagePolicy: 'File',
  },
  '@core.ContainerPort': port,
  '@core.DownwardAPIVolumeSource': files,
  '@core.HTTPGetAction': { scheme: 'HTTP' },
  '@core.HostPathVolumeSource': { type: '' },
  '@core.Namespace': { spec: {} },
  '@core.NamespaceSpec': { finalizers: ['kubernetes'] },
  '@core.ObjectFieldSelector': { apiVersion: 'v1' },
  '@core.PersistentVolumeClaim': { status: { phase: 'Pending' } }, // of a template
  '@core.PersistentVolumeClaimSpec': { volumeMode: 'Filesystem' },
  '@core.PersistentVolumeSpec': { persistentVolumeReclaimPolicy: 'Retain', volumeMode: 'Filesystem' },
  '@core.PodSpec': {
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    schedulerName: 'default-scheduler',
    securityContext: {},
    terminationGracePeriodSeconds: 30,
  },
  '@core.Probe': { failureThreshold: 3, periodSeconds: 10, successThreshold: 1, timeoutSeconds: 1 },
  '@core.ProjectedVolumeSource': files,
  '@core.SecretVolumeSource': files,
  '@core.ServicePort': port,
  '@core.ServiceSpec': {
    externalTrafficPolicy: 'Cluster',
    internalTrafficPolicy: 'Cluster',
    sessionAffinity: 'None',
  },
};

/** A value of `type` without its defaults. */
export function withoutDefaults<V>(value: V, type: string): V {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => withoutDefaults(item, type.slice(1))) as V;
  const fields = anyDefinitionOf(type)?.fields;
  if (fields === undefined) return value;
  const preset = { ...defaults[type], ...copies(value, type) };
  return Object.fromEntries(
    Object.entries(value)
      .map(([name, field]) => [name, withoutDefaults<unknown>(field, fields.get(name)?.type ?? 'a')] as const)
      .filter(([name, field]) => !Object.hasOwn(preset, name) || !sameJson(field, preset[name])),
  ) as V;
}

/** The deprecated alias of a field, which has the same value. */
function copies(value: object, type: string): object {
  return type === '@core.PodSpec' ? { serviceAccount: (value as V1PodSpec).serviceAccountName } : {};
}
