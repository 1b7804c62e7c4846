/**
 * The total requests and limits of a pod: the sum of its containers, or its pod-level resources.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers
 * @see https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/#pod-level-resource-specification
 */
import { compareQuantities, formatQuantity, type QuantityValue } from '@k8sop/builders/internal/quantity';
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import { quantityOf } from '../../rules/quantity-checks.ts';
import { addQuantities } from '../../rules/quantity-sums.ts';
import { isHugePages } from '../resource-names.ts';

/** By name, such as `cpu`. */
export type Amounts = ReadonlyMap<string, QuantityValue>;

type List = 'requests' | 'limits';

export function amountsOf(list: JsonObject): Amounts {
  return new Map(Object.entries(list).map(([name, value]) => [name, quantityOf(value)]));
}

export function toJson(amounts: Amounts): JsonObject {
  return Object.fromEntries([...amounts].map(([name, amount]) => [name, formatQuantity(amount)]));
}

export function sum(a: Amounts, b: Amounts): Amounts {
  return combined(a, b, addQuantities);
}

function larger(a: Amounts, b: Amounts): Amounts {
  return combined(a, b, (one, other) => (compareQuantities(one, other) < 0 ? other : one));
}

function combined(a: Amounts, b: Amounts, combine: (a: QuantityValue, b: QuantityValue) => QuantityValue): Amounts {
  const all = new Map(a);
  for (const [name, amount] of b) {
    const known = all.get(name);
    all.set(name, known === undefined ? amount : combine(known, amount));
  }
  return all;
}

/** Containers run together, with the sidecars; the other init containers run before, one by one. */
export function containerTotals(spec: JsonObject, list: List): Amounts {
  const amounts = (container: JsonObject): Amounts => amountsOf(objectAt(container, 'resources', list));
  let sidecars: Amounts = new Map();
  let starting: Amounts = new Map();
  for (const container of objectsAt(spec, 'initContainers')) {
    const own = sum(sidecars, amounts(container));
    if (textAt(container, 'restartPolicy') === 'Always') sidecars = own;
    starting = larger(starting, own);
  }
  const running = objectsAt(spec, 'containers').map(amounts).reduce(sum, sidecars);
  return larger(running, starting);
}

/** Whether a resource can be set at pod level. */
export function isPodResource(name: string): boolean {
  return name === 'cpu' || name === 'memory' || isHugePages(name);
}

/** Whether the pod has pod-level resources. */
export function hasPodResources(spec: JsonObject): boolean {
  const { limits, requests } = objectAt(spec, 'resources');
  return Object.keys({ ...(limits as JsonObject), ...(requests as JsonObject) }).some(isPodResource);
}

/** Pod-level resources replace the sum of the containers. */
export function podAmounts(spec: JsonObject, list: List): Amounts {
  return new Map([...containerTotals(spec, list), ...amountsOf(objectAt(spec, 'resources', list))]);
}

/** The same plus the pod overhead, which is added to a limit only if that limit is set. */
export function podTotals(spec: JsonObject, list: List): Amounts {
  const amounts = podAmounts(spec, list);
  const overhead = [...amountsOf(objectAt(spec, 'overhead'))];
  return sum(amounts, new Map(overhead.filter(([name]) => list === 'requests' || amounts.has(name))));
}
