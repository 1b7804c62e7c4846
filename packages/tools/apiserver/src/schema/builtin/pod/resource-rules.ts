/** core/v1 ResourceRequirements: the requests and limits of a container. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textOf } from '../../../store/read-member.ts';
import { dns1123Label } from '../../name-rules.ts';
import { compareQuantities, formatQuantity, parseQuantity } from '@k8sop/builders/internal/quantity';
import { isMultipleOf } from '../../rules/quantity-sums.ts';
import type { JsonValue } from '../../schema-node.ts';
import { absent, type Check, fields, type ObjectCheck } from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { amounts, compareAmounts, isWhole, nonNegativeQuantity, quantityOf } from '../../rules/quantity-checks.ts';
import { containerResourceName, isCountedInWholes, isHugePages, isOvercommitAllowed } from '../resource-names.ts';
import type { PodFacts } from './pod-facts.ts';
import { containerTotals, isPodResource } from './pod-totals.ts';

/** An amount of the named resource: not negative, and an integer for counts and extended resources. */
export function plainAmountOf(name: string): Check {
  return (value, at) => {
    nonNegativeQuantity(value, at);
    if (isCountedInWholes(name) && !isWhole(value)) at.invalid(value, 'must be an integer');
  };
}

/** Like `plainAmountOf`, and huge pages must be whole pages. */
export function amountOf(name: string): Check {
  return (value, at) => {
    plainAmountOf(name)(value, at);
    if (isHugePages(name) && !isMultipleOfPage(name, value)) {
      at.invalid(value, `${textOf(value)} is not positive integer multiple of ${name}`);
    }
  };
}

function isMultipleOfPage(name: string, value: JsonValue | undefined): boolean {
  const page = parseQuantity(name.slice('hugepages-'.length));
  return page === undefined || page.amount <= 0n || isMultipleOf(quantityOf(value), page);
}

const requestsWithinLimits: ObjectCheck = (resources, at) => {
  const limits = objectAt(resources, 'limits');
  for (const [name, request] of Object.entries(objectAt(resources, 'requests'))) {
    const limit = limits[name];
    if (limit === undefined) {
      if (!isOvercommitAllowed(name)) {
        at.field('limits').required('Limit must be set for non overcommitable resources');
      }
      continue;
    }
    const difference = compareAmounts(request, limit);
    const relation = isOvercommitAllowed(name) ? 'less than or equal' : 'equal';
    if (difference > 0 || (difference < 0 && relation === 'equal')) {
      at.field('requests').invalid(request, `must be ${relation} to ${name} limit of ${textOf(limit)}`);
    }
  }
};

/** Huge pages require a CPU or memory request or limit. */
const hugePagesNeedOthers: ObjectCheck = (resources, at) => {
  const names = Object.keys({ ...objectAt(resources, 'limits'), ...objectAt(resources, 'requests') });
  if (names.some(isHugePages) && !names.includes('cpu') && !names.includes('memory')) {
    at.forbidden('HugePages require cpu or memory');
  }
};

function claimsOfPod(resources: JsonObject, at: Place<PodFacts>): void {
  const seen = new Set<string>();
  for (const [index, claim] of objectsAt(resources, 'claims').entries()) {
    const place = at.field('claims').index(index);
    const [name, request] = [textAt(claim, 'name'), textAt(claim, 'request')];
    if (name === '') {
      place.required();
      continue;
    }
    if (request !== '') for (const problem of dns1123Label(request)) place.field('request').invalid(request, problem);
    const entry = request === '' ? name : `${name}/${request}`;
    const isCovered = request === '' && [...seen].some((other) => other.startsWith(`${name}/`));
    if (seen.has(name) || isCovered) place.duplicate(name);
    else if (seen.has(entry)) place.duplicate(entry);
    seen.add(entry);
    if (!at.about.claims.has(name)) {
      const known = [...at.about.claims].toSorted().join(', ');
      const detail = 'must be one of the names in pod.spec.resourceClaims';
      place.notFound(name, known === '' ? `${detail} which is empty` : `${detail}: ${known}`);
    }
  }
}

const quantities = amounts(containerResourceName, amountOf);

export const resourceRequirements: Check<PodFacts> = fields<PodFacts>(
  { limits: quantities, requests: quantities },
  requestsWithinLimits,
  hugePagesNeedOthers,
  claimsOfPod,
);

/** The pod overhead of a RuntimeClass. */
export const overhead: Check = (value, at) => quantities(value, at.field('limits'));

/** Huge pages are matched by their prefix. */
const podResources = ['cpu', 'hugepages-', 'memory'];

/** core/v1 PodSpec.resources: for all containers together. */
export const podLevelResources: Check = fields(
  {
    claims: absent('claims cannot be set for Resources at pod-level'),
    limits: amounts(podLevelResourceName, amountOf),
    requests: amounts(podLevelResourceName, amountOf),
  },
  requestsWithinLimits,
);

function podLevelResourceName(name: unknown, at: Place): void {
  if (typeof name === 'string' && !isPodResource(name)) at.notSupported(name, podResources);
}

/** The containers must fit into the pod-level requests and limits. */
export const containersFitPod: ObjectCheck = (spec, at) => {
  const total = objectAt(spec, 'resources');
  for (const list of ['requests', 'limits'] as const) {
    for (const [name, needed] of containerTotals(spec, list)) {
      const given = objectAt(total, list)[name];
      const isSummed = list === 'requests' || isHugePages(name); // other limits may add up to more
      if (given === undefined || !isSummed || compareQuantities(needed, quantityOf(given)) <= 0) continue;
      const detail = `must be greater than or equal to aggregate container ${list} of ${formatQuantity(needed)}`;
      at.field('resources').field(list).key(name).invalid(given, detail);
    }
  }
  for (const [index, container] of objectsAt(spec, 'containers').entries()) {
    for (const [name, limit] of Object.entries(objectAt(container, 'resources', 'limits'))) {
      const whole = objectAt(total, 'limits')[name];
      if (whole === undefined || compareAmounts(limit, whole) <= 0) continue;
      const place = at.field('resources.containers').index(index).key(name).field('limits');
      place.invalid(limit, `must be less than or equal to pod limits of ${textOf(whole)}`);
    }
  }
};
