/**
 * Mutating admission: adds default classes, priorities, tolerations and the service account token before validation.
 * These fields have no manager.
 *
 * Not here: schema defaults (`schema/builtin`).
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { ApiCore } from '../rest/api-core.ts';
import { StatusError } from '../rest/reply/status-error.ts';
import { withDefaults } from '../rest/write/conform-to-schema.ts';
import type { ObjectRequest } from '../rest/write/write-context.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { withDefaultIngressClass, withDefaultStorageClass } from './default-classes.ts';
import { withDefaultLimits } from './limit-ranger.ts';
import { keepPriority, rejectSecondDefault, withPriority } from './pod-priority.ts';
import { withRuntimeClass } from './pod-runtime-class.ts';
import { withAccount } from './pod-service-account.ts';
import { runMutatingPolicies } from './policies/mutating-policies.ts';
import { withNodeTolerations } from './pod-tolerations.ts';
import { Reinvocation } from './reinvocation.ts';
import { hasDynamicAdmission } from './dynamic-admission.ts';
import { runMutatingWebhooks } from './webhooks/mutating-webhooks.ts';

/** @throws StatusError 403 if the plugin denies the request. */
type MutatingPlugin = (object: KubeObject, core: ApiCore, old: KubeObject | undefined) => KubeObject;

/** By resource, in Kubernetes' order. */
const onCreate = new Map<string, readonly MutatingPlugin[]>([
  ['pods', [withDefaultLimits, withAccount, withPriority, withNodeTolerations, withRuntimeClass]],
  ['persistentvolumeclaims', [withDefaultStorageClass]],
  ['ingresses.networking.k8s.io', [withDefaultIngressClass]],
  ['priorityclasses.scheduling.k8s.io', [rejectSecondDefault]],
]);

const onUpdate = new Map<string, readonly MutatingPlugin[]>([
  ['pods', [keepPriority, withNodeTolerations]],
  ['priorityclasses.scheduling.k8s.io', [rejectSecondDefault]],
]);

/**
 * Runs the built-in mutating plugins, then policies and webhooks, and returns the mutated object.
 * @throws StatusError when one of them denies the request.
 */
export function mutateObject(core: ApiCore, request: ObjectRequest, warnings: string[] | undefined): KubeObject {
  if (!hasDynamicAdmission(core.store)) return runBuiltinPlugins(core, request);
  const reinvocation = new Reinvocation();
  const runDynamicPlugins = (object: KubeObject): KubeObject => {
    const changed = runMutatingPolicies(core, { ...request, object }, reinvocation);
    return runMutatingWebhooks(core, { ...request, object: changed }, reinvocation, warnings);
  };
  const first = runDynamicPlugins(runBuiltinPlugins(core, request));
  if (!reinvocation.isNeeded) return first;
  reinvocation.beginSecond();
  const again = runBuiltinPlugins(core, { ...request, object: first });
  if (!sameJson(again, first)) reinvocation.changed();
  return runDynamicPlugins(again);
}

/** What the next webhook receives after one has returned `object`. An object that the server would reject is returned as it is. */
export function defaultedObject(core: ApiCore, object: KubeObject, plugins: boolean): KubeObject {
  const served = core.registry.findKind(object.apiVersion, object.kind);
  const decoded = served?.rules?.decode(object);
  if (served === undefined || decoded?.ok !== true) return object;
  const whole = withDefaults(served, decoded.value);
  try {
    const request = { served, subresource: undefined, object: whole, old: undefined };
    return plugins ? defaultedObject(core, runBuiltinPlugins(core, request), false) : whole;
  } catch (error) {
    if (error instanceof StatusError) return whole;
    throw error;
  }
}

function runBuiltinPlugins(
  core: ApiCore,
  { served, subresource, object, old }: Pick<ObjectRequest, 'served' | 'subresource' | 'object' | 'old'>,
): KubeObject {
  const plugins = (old === undefined ? onCreate : onUpdate).get(served.qualifiedName);
  if (plugins === undefined || subresource !== undefined) return object;
  return plugins.reduce((next, plugin) => plugin(next, core, old), object);
}
