/**
 * The fields of a spec in which the API server replaces an empty list or map, as Helm charts write them. Pure. A field that is missing here
 * costs one request per object after a start. `e2e/models/history` finds such fields, and its `rule-pairs.ts` has each row.
 */
import { isObject } from '@k8sop/builders/internal';
import { fieldType } from '@k8sop/builders/internal/schema';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { asJson, type JsonObject, type JsonValue, type KubeObject } from '../object/kube-object.ts';

/** Whether `stored` is what the API server has made of the empty value. `spec` is the stored one. */
type IsReplacement = (stored: JsonValue | undefined, spec: JsonObject) => boolean;

const cpuTarget = {
  type: 'Resource',
  resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } },
};
const nodeTolerations = ['not-ready', 'unreachable'].map((taint) => ({
  key: `node.kubernetes.io/${taint}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 300,
}));
const isKeptByUpdates: IsReplacement = (stored) => stored !== undefined;

/** By the type of a spec and the name of its field. */
const replacements: Readonly<Record<string, IsReplacement>> = {
  '@autoscaling/v2.HorizontalPodAutoscalerSpec metrics': (stored) => sameJson(stored, [cpuTarget]),
  '@batch.JobSpec selector': (stored, { manualSelector }) => stored !== undefined && manualSelector !== true,
  '@core.NamespaceSpec finalizers': isKeptByUpdates,
  '@core.PersistentVolumeClaimSpec dataSource': (stored) => stored === undefined,
  '@core.PodSpec tolerations': (stored) => sameJson(stored, nodeTolerations),
  '@core.ServiceSpec clusterIPs': isKeptByUpdates,
  '@core.ServiceSpec ipFamilies': isKeptByUpdates,
  '@core.ServiceSpec sessionAffinityConfig': (stored, { sessionAffinity }) =>
    stored === undefined && sessionAffinity === 'None',
  '@networking.NetworkPolicySpec policyTypes': (stored, { egress }) =>
    sameJson(stored, Array.isArray(egress) && egress.length > 0 ? ['Ingress', 'Egress'] : ['Ingress']),
};

/** Whether `applied` is empty, and `live` has at `path` what the API server stores in its place. */
export function isReplacedEmpty(live: KubeObject, path: readonly string[], applied: JsonValue): boolean {
  const [top, name = ''] = path;
  const { spec } = asJson(live);
  if (top !== 'spec' || path.length !== 2 || !isObject(spec) || !holdsNothing(applied)) return false;
  return replacements[`${fieldType(live, ['spec'])} ${name}`]?.(spec[name], spec) === true;
}

function holdsNothing(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return value === undefined || (isObject(value) && Object.values(value).every(holdsNothing));
}
