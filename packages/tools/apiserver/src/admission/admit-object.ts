/**
 * Validating admission of a defaulted and valid object, in Kubernetes' order: the built-in plugins, then policies and
 * webhooks, then ResourceQuota.
 */
import type { ApiCore } from '../rest/api-core.ts';
import type { ObjectRequest } from '../rest/write/write-context.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt } from '../store/read-member.ts';
import { checkClaimResize } from './claim-resize.ts';
import { checkLimits } from './limit-ranger.ts';
import { podTemplatePath } from './pod-template-path.ts';
import { checkPodSecurity, checkSecurityLabels } from './pod-security.ts';
import { runValidatingPolicies } from './policies/validating-policies.ts';
import { reserveQuota } from './resource-quota.ts';
import { hasDynamicAdmission } from './dynamic-admission.ts';
import { runValidatingWebhooks } from './webhooks/validating-webhooks.ts';

/** Requests that can change the spec, as opposed to the status or other subresources. */
const specSubresources = new Set([undefined, 'ephemeralcontainers', 'resize']);

/**
 * @returns A callback to run once the object is stored.
 * @throws StatusError 403.
 */
export function admitObject(
  core: ApiCore,
  request: ObjectRequest,
  warnings: string[] | undefined,
): (() => void) | undefined {
  const { served, subresource, object } = request;
  const isChecked = specSubresources.has(subresource) && object.metadata.deletionTimestamp === undefined;
  if (isChecked) runBuiltinValidators(core, request, warnings);
  if (hasDynamicAdmission(core.store)) {
    runValidatingPolicies(core, request, warnings);
    runValidatingWebhooks(core, request, warnings);
  }
  return isChecked && served.info.namespaced && mayIncreaseUsage(request) ? reserveQuota(request, core) : undefined;
}

/** Whether the write can increase quota usage: a create, an update of a PVC or Service, or a pod resize. */
function mayIncreaseUsage({ served, subresource, old }: ObjectRequest): boolean {
  if (old === undefined || subresource === 'resize') return true;
  return served.qualifiedName === 'persistentvolumeclaims' || served.qualifiedName === 'services';
}

function runBuiltinValidators(core: ApiCore, request: ObjectRequest, warnings: string[] | undefined): void {
  const { served, object, old } = request;
  const { info, qualifiedName } = served;
  if (qualifiedName === 'namespaces') checkSecurityLabels(object, old, core, warnings);
  if (served.custom !== undefined) return;
  if (['pods', 'persistentvolumeclaims'].includes(qualifiedName) && mayIncreaseUsage(request))
    checkLimits(info, object, core);
  if (qualifiedName === 'persistentvolumeclaims' && old !== undefined) checkClaimResize(info, object, old, core);
  const path = podTemplatePath(qualifiedName);
  const isPod = path?.length === 0;
  if (path !== undefined && (old === undefined || !isPod || hasNewContainers(object, old))) {
    checkPodSecurity(info, object, path, core, warnings);
  }
}

/** `kubectl debug` adds ephemeral containers to a running pod. */
function hasNewContainers(pod: KubeObject, old: KubeObject): boolean {
  const count = (object: KubeObject): number => objectsAt(objectAt(object, 'spec'), 'ephemeralContainers').length;
  return count(pod) > count(old);
}
