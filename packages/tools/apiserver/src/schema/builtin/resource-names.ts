/**
 * The classes of resource names: `cpu`, `hugepages-2Mi`, `example.com/gpu`.
 *
 * @see https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
 */
import type { Check } from '../rules/checks.ts';
import { qualified } from '../rules/text-checks.ts';
import { qualifiedName } from '../name-rules.ts';

const containerResources = new Set(['cpu', 'memory', 'ephemeral-storage']);

/** Resources that are counted in integers. */
const objectCounts = new Set([
  'pods',
  'resourcequotas',
  'services',
  'replicationcontrollers',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'services.nodeports',
  'services.loadbalancers',
]);

const quotaResources = new Set([
  ...containerResources,
  ...objectCounts,
  ...['cpu', 'memory', 'ephemeral-storage'].flatMap((name) => [`requests.${name}`, `limits.${name}`]),
  'requests.storage',
]);

export function isHugePages(name: string): boolean {
  return name.startsWith('hugepages-');
}

/** Part of Kubernetes itself, not of a device plugin or the like. */
function isNative(name: string): boolean {
  return !name.includes('/') || name.includes('kubernetes.io/');
}

function isExtended(name: string): boolean {
  return !isNative(name) && !name.startsWith('requests.') && qualifiedName(`requests.${name}`).length === 0;
}

export function isCountedInWholes(name: string): boolean {
  return objectCounts.has(name) || isExtended(name);
}

/** Only native resources other than huge pages can be overcommitted. */
export function isOvercommitAllowed(name: string): boolean {
  return isNative(name) && !isHugePages(name);
}

export function isQuotaResource(name: string): boolean {
  return quotaResources.has(name) || isHugePages(name) || name.startsWith('requests.hugepages-');
}

/** Validates a resource name, which is a map key. Reports whether the name is well-formed. */
function resourceName(name: string, at: Parameters<Check>[1]): boolean {
  if (qualifiedName(name).length > 0) {
    qualified(name, at);
    return false;
  }
  if (!name.includes('/') && !isQuotaResource(name) && name !== 'storage') {
    at.invalid(name, 'must be a standard resource type or fully qualified');
  }
  return true;
}

export const anyResourceName: Check = (name, at) => {
  if (typeof name === 'string') resourceName(name, at);
};

export const containerResourceName: Check = (name, at) => {
  if (typeof name !== 'string') return;
  resourceName(name, at);
  if (!name.includes('/')) {
    if (!containerResources.has(name) && !isHugePages(name)) {
      at.invalid(name, 'must be a standard resource for containers');
    }
  } else if (!isNative(name) && !isExtended(name)) at.invalid(name, "doesn't follow extended resource name standard");
};

export const quotaResourceName: Check = (name, at) => {
  if (typeof name !== 'string') return;
  resourceName(name, at);
  if (!name.includes('/') && !isQuotaResource(name)) at.invalid(name, 'must be a standard resource for quota');
};
