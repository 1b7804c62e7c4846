/** Table cells of built-in kinds; longer ones are in `pod-cells.ts` and `admin-cells.ts`. */
import type { JsonValue } from '../schema/schema-node.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt } from '../store/read-member.ts';
import { ageOf, humanDuration } from './human-duration.ts';
import { selectorText } from './selector-text.ts';

export function spec(object: JsonObject): JsonObject {
  return objectAt(object, 'spec');
}

export function status(object: JsonObject): JsonObject {
  return objectAt(object, 'status');
}

export function numberAt(object: JsonObject, name: string): number {
  const value = object[name];
  return typeof value === 'number' ? value : 0;
}

export function count(value: JsonValue | undefined): number {
  return isJsonObject(value) ? Object.keys(value).length : 0;
}

export function shown(value: JsonValue): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function agoOr(fallback: string, timestamp: JsonValue | undefined, nowMs: number): string {
  return typeof timestamp === 'string' ? ageOf(timestamp, nowMs) : fallback;
}

export function cronTemplate(object: KubeObject): JsonObject {
  return objectAt(spec(object), 'jobTemplate', 'spec', 'template', 'spec');
}

export function containerNames(podSpec: JsonObject): string {
  return objectsAt(podSpec, 'containers')
    .map((container) => textAt(container, 'name'))
    .join(',');
}

export function images(podSpec: JsonObject): string {
  return objectsAt(podSpec, 'containers')
    .map((container) => textAt(container, 'image'))
    .join(',');
}

export function selectorOrNone(selector: JsonValue | undefined): string {
  return selectorText(selector) || '<none>';
}

export function fewText(values: readonly string[], empty: string, limit = 3): string {
  if (values.length === 0) return empty;
  const few = values.slice(0, limit).join(',');
  return values.length > limit ? `${few} + ${values.length - limit} more...` : few;
}

function conditionTrue(object: KubeObject, type: string): boolean {
  return objectsAt(status(object), 'conditions').some(
    (condition) => condition['type'] === type && condition['status'] === 'True',
  );
}

export function jobStatus(object: KubeObject): string {
  if (conditionTrue(object, 'Complete')) return 'Complete';
  if (conditionTrue(object, 'Failed')) return 'Failed';
  if (object.metadata.deletionTimestamp !== undefined) return 'Terminating';
  if (conditionTrue(object, 'Suspended')) return 'Suspended';
  if (conditionTrue(object, 'FailureTarget')) return 'FailureTarget';
  return conditionTrue(object, 'SuccessCriteriaMet') ? 'SuccessCriteriaMet' : 'Running';
}

export function jobCompletions(object: KubeObject): string {
  const succeeded = numberAt(status(object), 'succeeded');
  const { completions, parallelism } = spec(object);
  if (typeof completions === 'number') return `${succeeded}/${completions}`;
  const parallel = typeof parallelism === 'number' ? parallelism : 0;
  return parallel > 1 ? `${succeeded}/1 of ${parallel}` : `${succeeded}/1`;
}

export function jobDuration(object: KubeObject, nowMs: number): string {
  const { startTime, completionTime } = status(object);
  if (typeof startTime !== 'string') return '';
  const end = typeof completionTime === 'string' ? Date.parse(completionTime) : nowMs;
  return humanDuration(end - Date.parse(startTime));
}

export function externalAddress(object: KubeObject): string {
  const external = textsAt(spec(object), 'externalIPs');
  switch (textAt(spec(object), 'type')) {
    case 'LoadBalancer': {
      const balanced = loadBalancerAddresses(status(object));
      const all = [...(balanced === '' ? [] : [balanced]), ...external];
      return all.length === 0 ? '<pending>' : all.join(',');
    }
    case 'ExternalName':
      return textAt(spec(object), 'externalName');
    default:
      return external.length === 0 ? '<none>' : external.join(',');
  }
}

export function loadBalancerAddresses(state: JsonObject): string {
  return objectsAt(objectAt(state, 'loadBalancer'), 'ingress')
    .map((ingress) => textAt(ingress, 'ip') || textAt(ingress, 'hostname'))
    .filter((address) => address !== '')
    .join(',');
}

export function servicePorts(object: KubeObject): string {
  const ports = objectsAt(spec(object), 'ports').map((port) => {
    const node = numberAt(port, 'nodePort');
    return `${numberAt(port, 'port')}${node === 0 ? '' : `:${node}`}/${textAt(port, 'protocol')}`;
  });
  return ports.length === 0 ? '<none>' : ports.join(',');
}

export function ingressHosts(object: KubeObject): string {
  const hosts = objectsAt(spec(object), 'rules').map((rule) => textAt(rule, 'host'));
  const named = hosts.filter((host) => host !== '');
  return named.length === 0 ? '*' : fewText(named, '*');
}

export function parametersText(parameters: JsonObject): string {
  const kind = textAt(parameters, 'kind');
  if (kind === '') return '<none>';
  const group = textAt(parameters, 'apiGroup');
  return `${kind}${group === '' ? '' : `.${group}`}/${textAt(parameters, 'name')}`;
}

export function endpointsText(subsets: readonly JsonObject[]): string {
  const addresses = subsets.flatMap((subset) => {
    const ips = objectsAt(subset, 'addresses').map((address) => textAt(address, 'ip'));
    const ports = objectsAt(subset, 'ports');
    return ports.length === 0 ? ips : ports.flatMap((port) => ips.map((ip) => `${ip}:${numberAt(port, 'port')}`));
  });
  return fewText(addresses, '<none>');
}

export function nodeStatus(object: KubeObject): string {
  const ready = objectsAt(status(object), 'conditions').find((condition) => condition['type'] === 'Ready');
  const words = [ready === undefined ? 'Unknown' : ready['status'] === 'True' ? 'Ready' : 'NotReady'];
  if (spec(object)['unschedulable'] === true) words.push('SchedulingDisabled');
  return words.join(',');
}

const rolePrefix = 'node-role.kubernetes.io/';

export function nodeRoles(object: KubeObject): string {
  const roles = Object.entries(object.metadata.labels ?? {}).flatMap(([label, value]) => {
    if (label.startsWith(rolePrefix) && label.length > rolePrefix.length) return [label.slice(rolePrefix.length)];
    return label === 'kubernetes.io/role' && value !== '' ? [value] : [];
  });
  return roles.length === 0 ? '<none>' : [...new Set(roles)].toSorted().join(',');
}

export function nodeAddress(object: KubeObject, type: string): string {
  const found = objectsAt(status(object), 'addresses').find((address) => address['type'] === type);
  return found === undefined ? '<none>' : textAt(found, 'address');
}

export function nodeInfo(object: KubeObject, name: string): string {
  return textAt(objectAt(status(object), 'nodeInfo'), name) || '<unknown>';
}

const modeTexts: Readonly<Record<string, string>> = {
  ReadWriteOnce: 'RWO',
  ReadOnlyMany: 'ROX',
  ReadWriteMany: 'RWX',
  ReadWriteOncePod: 'RWOP',
};

export function accessModes(claim: JsonObject): string {
  return textsAt(claim, 'accessModes')
    .map((mode) => modeTexts[mode] ?? mode)
    .join(',');
}

export function referenceText(reference: JsonObject): string {
  return `${textAt(reference, 'kind')}/${textAt(reference, 'name')}`;
}

export function metricsText(object: KubeObject): string {
  const parts = objectsAt(spec(object), 'metrics').map(metricText);
  const few = parts.slice(0, 2).join(', ');
  return parts.length > 2 ? `${few} + ${parts.length - 2} more...` : few;
}

/** `cpu: <unknown>/80%` for resources, `<unknown>/5` for other metric sources. */
function metricText(metric: JsonObject): string {
  const type = textAt(metric, 'type');
  const source = objectAt(metric, type.charAt(0).toLowerCase() + type.slice(1));
  const { averageUtilization, averageValue, value } = objectAt(source, 'target');
  if (type === 'Resource' || type === 'ContainerResource') {
    const wanted = averageUtilization === undefined ? shown(averageValue ?? '<auto>') : `${shown(averageUtilization)}%`;
    return `${textAt(source, 'name')}: <unknown>/${wanted}`;
  }
  const isShared = averageValue !== undefined && type !== 'Pods';
  return `<unknown>/${shown(averageValue ?? value ?? '<auto>')}${isShared ? ' (avg)' : ''}`;
}

export function roleText(object: KubeObject): string {
  return referenceText(objectAt(object, 'roleRef'));
}
