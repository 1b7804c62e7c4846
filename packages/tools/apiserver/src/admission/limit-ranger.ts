/**
 * The LimitRanger plugin: default requests and limits for containers, and bounds for containers, pods and PVCs.
 *
 * @see https://kubernetes.io/docs/concepts/policy/limit-range/
 */
import { compareQuantities, formatQuantity, type QuantityValue } from '@k8sop/builders/internal/quantity';
import type { ApiCore } from '../rest/api-core.ts';
import { forbidden, type ResourceName } from '../rest/reply/status-error.ts';
import { changeEach } from '../schema/builtin/fill.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import { type Amounts, amountsOf, podAmounts } from '../schema/builtin/pod/pod-totals.ts';

const annotation = 'kubernetes.io/limit-ranger';

function limitsOf({ store }: ApiCore, namespace: string | undefined): readonly JsonObject[][] {
  const ranges = store.collection('limitranges');
  const found: JsonObject[][] = [];
  if (ranges.size > 0)
    ranges.forEach(namespace, ({ object }) => found.push(objectsAt(objectAt(object, 'spec'), 'limits')));
  return found;
}

/** Adds the namespace's default requests and limits to the pod's containers. */
export function withDefaultLimits(pod: KubeObject, core: ApiCore): KubeObject {
  const items = limitsOf(core, pod.metadata.namespace)
    .flat()
    .filter(({ type }) => type === 'Container');
  if (items.length === 0) return pod;
  const merged = (list: string): JsonObject =>
    Object.assign({}, ...items.toReversed().map((item) => objectAt(item, list))) as JsonObject;
  const defaults = { requests: merged('defaultRequest'), limits: merged('default') };
  const notes: string[] = [];
  const fill = (called: string, container: JsonObject): JsonObject => {
    const resources = { ...objectAt(container, 'resources') };
    for (const list of ['requests', 'limits'] as const) {
      const given = objectAt(resources, list);
      const missing = Object.keys(defaults[list]).filter((name) => given[name] === undefined);
      if (missing.length === 0) continue;
      resources[list] = { ...given, ...Object.fromEntries(missing.map((name) => [name, defaults[list][name] ?? ''])) };
      const names = missing.toSorted().join(', ');
      notes.push(`${names} ${list.slice(0, -1)} for ${called} ${textAt(container, 'name')}`);
    }
    return { ...container, resources };
  };
  const filled = changeEach(objectAt(pod, 'spec'), 'containers', (container) => fill('container', container));
  const spec = changeEach(filled, 'initContainers', (container) => fill('init container', container));
  if (notes.length === 0) return pod;
  const annotations = { ...pod.metadata.annotations, [annotation]: `LimitRanger plugin set: ${notes.join('; ')}` };
  return { ...pod, metadata: { ...pod.metadata, annotations }, spec };
}

/** @throws StatusError 403 for pods and claims outside the bounds of their namespace. */
export function checkLimits(resource: ResourceName, object: KubeObject, core: ApiCore): void {
  const check = resource.plural === 'pods' ? podProblems : claimProblems;
  for (const items of limitsOf(core, object.metadata.namespace)) {
    const problems = [...new Set(items.flatMap((item) => check(item, objectAt(object, 'spec'))))];
    if (problems.length === 0) continue;
    const detail = problems.length === 1 ? (problems[0] ?? '') : `[${problems.join(', ')}]`;
    throw forbidden(resource, object.metadata.name, detail);
  }
}

function podProblems(item: JsonObject, spec: JsonObject): string[] {
  if (item['type'] === 'Pod') return problems(item, podAmounts(spec, 'requests'), podAmounts(spec, 'limits'));
  if (item['type'] !== 'Container') return [];
  return [...objectsAt(spec, 'containers'), ...objectsAt(spec, 'initContainers')].flatMap((container) => {
    const amounts = (list: string): Amounts => amountsOf(objectAt(container, 'resources', list));
    return problems(item, amounts('requests'), amounts('limits'));
  });
}

/** PVCs have requests only. */
function claimProblems(item: JsonObject, spec: JsonObject): string[] {
  if (item['type'] !== 'PersistentVolumeClaim') return [];
  const requests = amountsOf(objectAt(spec, 'resources', 'requests'));
  return [...minProblems(item, requests, new Map()), ...maxProblems(item, 'request', requests, new Map())];
}

function problems(item: JsonObject, requests: Amounts, limits: Amounts): string[] {
  return [
    ...minProblems(item, requests, limits),
    ...maxProblems(item, 'limit', limits, requests),
    ...ratioProblems(item, requests, limits),
  ];
}

function minProblems(item: JsonObject, requests: Amounts, limits: Amounts): string[] {
  return bounds(item, 'min', (name, bound, usage) => {
    const [request, limit] = [requests.get(name), limits.get(name)];
    const rule = `minimum ${usage} is ${formatQuantity(bound)}`;
    if (request === undefined) return `${rule}.  No request is specified`;
    if (compareQuantities(request, bound) < 0) return `${rule}, but request is ${formatQuantity(request)}`;
    if (limit === undefined || compareQuantities(limit, bound) >= 0) return undefined;
    return `${rule}, but limit is ${formatQuantity(limit)}`;
  });
}

/** @param first Which list is required. */
function maxProblems(item: JsonObject, first: 'limit' | 'request', amounts: Amounts, others: Amounts): string[] {
  return bounds(item, 'max', (name, bound, usage) => {
    const [amount, other] = [amounts.get(name), others.get(name)];
    const rule = `maximum ${usage} is ${formatQuantity(bound)}`;
    if (amount === undefined) return `${rule}.  No ${first} is specified`;
    if (compareQuantities(amount, bound) > 0) return `${rule}, but ${first} is ${formatQuantity(amount)}`;
    if (other === undefined || compareQuantities(other, bound) <= 0) return undefined;
    return `${rule}, but request is ${formatQuantity(other)}`;
  });
}

function ratioProblems(item: JsonObject, requests: Amounts, limits: Amounts): string[] {
  return bounds(item, 'maxLimitRequestRatio', (name, bound) => {
    const [request, limit] = [numberOf(requests.get(name)), numberOf(limits.get(name))];
    const rule = `${name} max limit to request ratio per ${textAt(item, 'type')} is ${formatQuantity(bound)}, but`;
    if (request === 0) return `${rule} no request is specified or request is 0`;
    if (limit === 0) return `${rule} no limit is specified or limit is 0`;
    const ratio = limit / request;
    return ratio > numberOf(bound) ? `${rule} provided ratio is ${ratio.toFixed(6)}` : undefined;
  });
}

function bounds(
  item: JsonObject,
  list: string,
  check: (name: string, bound: QuantityValue, usage: string) => string | undefined,
): string[] {
  return [...amountsOf(objectAt(item, list))].flatMap(
    ([name, bound]) => check(name, bound, `${name} usage per ${textAt(item, 'type')}`) ?? [],
  );
}

function numberOf(quantity: QuantityValue | undefined): number {
  return quantity === undefined ? 0 : Number(quantity.amount) * 10 ** quantity.exponent;
}
