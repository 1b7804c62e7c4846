/**
 * How much of a quota an object uses, and which quotas it falls under.
 *
 * @see https://kubernetes.io/docs/concepts/policy/resource-quotas/
 */
import { parseQuantity, type QuantityValue } from '@k8sop/builders/internal/quantity';
import { isHugePages } from '../schema/builtin/resource-names.ts';
import { roundUp } from '../schema/rules/quantity-sums.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import { type Amounts, amountsOf, hasPodResources, podTotals } from '../schema/builtin/pod/pod-totals.ts';

const one = count(1);
const classSuffix = '.storageclass.storage.k8s.io/';
const computed = ['cpu', 'memory', 'ephemeral-storage'];
/** Kinds that quotas also count by their bare name. */
const countedByName = new Set(['configmaps', 'secrets', 'replicationcontrollers', 'resourcequotas']);

function count(items: number): QuantityValue {
  return parseQuantity(`${items}`) as QuantityValue;
}

/** By the names that quotas use; `resource` is the plural with its group. */
export function usageOf(resource: string, object: KubeObject): Amounts {
  const usage = new Map([[`count/${resource}`, one]]);
  if (countedByName.has(resource)) usage.set(resource, one);
  if (resource === 'pods') addPod(usage, object);
  if (resource === 'services') addService(usage, objectAt(object, 'spec'));
  if (resource === 'persistentvolumeclaims') addClaim(usage, object);
  return usage;
}

/** A terminated pod counts only for `count/pods`. */
function addPod(usage: Map<string, QuantityValue>, pod: KubeObject): void {
  if (['Succeeded', 'Failed'].includes(textAt(objectAt(pod, 'status'), 'phase'))) return;
  usage.set('pods', one);
  const spec = objectAt(pod, 'spec');
  for (const [name, amount] of containerUsage(podTotals(spec, 'requests'), podTotals(spec, 'limits'))) {
    usage.set(name, amount);
  }
}

/** Requests count under the bare name, too, except those of extended resources. */
function containerUsage(requests: Amounts, limits: Amounts): Amounts {
  const usage = new Map<string, QuantityValue>();
  for (const [name, amount] of requests) {
    usage.set(`requests.${name}`, amount);
    if (computed.includes(name) || isHugePages(name)) usage.set(name, amount);
  }
  for (const [name, amount] of limits) if (computed.includes(name)) usage.set(`limits.${name}`, amount);
  return usage;
}

function addService(usage: Map<string, QuantityValue>, spec: JsonObject): void {
  usage.set('services', one);
  const ports = objectsAt(spec, 'ports');
  const isBalanced = spec['type'] === 'LoadBalancer';
  if (isBalanced) usage.set('services.loadbalancers', one);
  if (!isBalanced && spec['type'] !== 'NodePort') return;
  const isAllocated = spec['allocateLoadBalancerNodePorts'] !== false;
  const taken = isBalanced && !isAllocated ? ports.filter(({ nodePort }) => Number(nodePort ?? 0) > 0) : ports;
  usage.set('services.nodeports', count(taken.length));
}

function addClaim(usage: Map<string, QuantityValue>, claim: KubeObject): void {
  const spec = objectAt(claim, 'spec');
  const storage = amountsOf(objectAt(spec, 'resources', 'requests')).get('storage');
  const annotated = claim.metadata.annotations?.['volume.beta.kubernetes.io/storage-class'];
  const storageClass = annotated ?? textAt(spec, 'storageClassName');
  for (const prefix of ['', ...(storageClass === '' ? [] : [`${storageClass}${classSuffix}`])]) {
    usage.set(`${prefix}persistentvolumeclaims`, one);
    if (storage !== undefined) usage.set(`${prefix}requests.storage`, roundUp(storage, 0)); // whole bytes
  }
}

const podNames = new Set([
  'pods',
  'count/pods',
  ...computed.flatMap((name) => [name, `requests.${name}`, `limits.${name}`]),
]);

/** Whether a quota for `name` covers objects of this resource. */
export function coversResource(resource: string, name: string): boolean {
  if (name === `count/${resource}`) return true;
  switch (resource) {
    case 'pods':
      return podNames.has(name) || isHugePages(name) || /^requests\.(hugepages-|.*\/)/.test(name);
    case 'services':
      return name === 'services' || name.startsWith('services.');
    case 'persistentvolumeclaims':
      return name === resource || name === 'requests.storage' || name.includes(classSuffix);
    default:
      return countedByName.has(resource) && name === resource;
  }
}

/**
 * Lists containers that lack a CPU or memory amount required by the quota, unless the pod sets pod-level resources:
 * `requests.cpu for: main`.
 */
export function missingAmounts(pod: KubeObject, names: readonly string[]): string {
  const wanted = names.filter((name) => /^((requests|limits)\.)?(cpu|memory)$/.test(name)).toSorted();
  const spec = objectAt(pod, 'spec');
  if (hasPodResources(spec)) return '';
  const containers = [...objectsAt(spec, 'containers'), ...objectsAt(spec, 'initContainers')];
  const lacking = (name: string): string[] =>
    containers
      .filter((container) => {
        const list = (of: string): Amounts => amountsOf(objectAt(container, 'resources', of));
        return !containerUsage(list('requests'), list('limits')).has(name);
      })
      .map((container) => textAt(container, 'name'));
  return wanted
    .flatMap((name) => {
      const containersWithout = lacking(name);
      return containersWithout.length === 0 ? [] : `${name} for: ${containersWithout.toSorted().join(',')}`;
    })
    .join('; ');
}

/** Whether the object is within all scopes of a quota. Only pods and claims have any. */
export function isInScope(resource: string, object: KubeObject, quota: KubeObject): boolean {
  const spec = objectAt(quota, 'spec');
  const names = Array.isArray(spec['scopes']) ? spec['scopes'].map(String) : [];
  const plain = names.map((scopeName): JsonObject => ({ scopeName, operator: 'Exists' }));
  const selected = objectsAt(objectAt(spec, 'scopeSelector'), 'matchExpressions');
  return [...plain, ...selected].every((expression) => matchesScope(resource, object, expression));
}

function matchesScope(resource: string, object: KubeObject, expression: JsonObject): boolean {
  const spec = objectAt(object, 'spec');
  const scope = textAt(expression, 'scopeName');
  if (resource === 'persistentvolumeclaims' && scope === 'VolumeAttributesClass') {
    return selects(expression, textAt(spec, 'volumeAttributesClassName'));
  }
  if (resource !== 'pods') return false;
  const ends = typeof spec['activeDeadlineSeconds'] === 'number';
  const isBestEffort = objectAt(object, 'status')['qosClass'] === 'BestEffort';
  switch (scope) {
    case 'Terminating':
      return ends;
    case 'NotTerminating':
      return !ends;
    case 'BestEffort':
      return isBestEffort;
    case 'NotBestEffort':
      return !isBestEffort;
    case 'PriorityClass':
      return selects(expression, textAt(spec, 'priorityClassName'));
    case 'CrossNamespacePodAffinity':
      return hasForeignAffinity(objectAt(spec, 'affinity'));
    default:
      return false;
  }
}

function selects(expression: JsonObject, value: string): boolean {
  const values = Array.isArray(expression['values']) ? expression['values'] : [];
  switch (textAt(expression, 'operator')) {
    case 'In':
      return values.includes(value);
    case 'NotIn':
      return !values.includes(value);
    case 'DoesNotExist':
      return value === '';
    default:
      return value !== '';
  }
}

function hasForeignAffinity(affinity: JsonObject): boolean {
  return ['podAffinity', 'podAntiAffinity'].some((kind) => {
    const rules = objectAt(affinity, kind);
    const preferred = objectsAt(rules, 'preferredDuringSchedulingIgnoredDuringExecution');
    const terms = [
      ...objectsAt(rules, 'requiredDuringSchedulingIgnoredDuringExecution'),
      ...preferred.map((term) => objectAt(term, 'podAffinityTerm')),
    ];
    return terms.some(({ namespaces, namespaceSelector }) => {
      return (Array.isArray(namespaces) && namespaces.length > 0) || (namespaceSelector ?? null) !== null;
    });
  });
}
