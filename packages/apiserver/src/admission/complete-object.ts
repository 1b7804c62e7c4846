/**
 * What the cluster adds to objects before it validates them, from what else it holds: classes, priorities, tolerations,
 * the token of an account. These fields have no manager.
 *
 * Not here: defaults that an object has by itself (`schema/builtin`).
 */
import { sameJson } from '@k8sop/builders/syntax';
import type { ApiCore } from '../rest/api-core.ts';
import type { ObjectRequest } from '../rest/write/write-context.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { withDefaultIngressClass, withDefaultStorageClass } from './default-classes.ts';
import { withDefaultLimits } from './limit-ranger.ts';
import { keepPriority, refuseSecondDefault, withPriority } from './pod-priority.ts';
import { withRuntimeClass } from './pod-runtime-class.ts';
import { withAccount } from './pod-service-account.ts';
import { changeByPolicies } from './policies/change-by-policies.ts';
import { withNodeTolerations } from './pod-tolerations.ts';
import { Reinvocation } from './reinvocation.ts';
import { hasReviewers } from './reviewers.ts';
import { changeByWebhooks } from './webhooks/change-by-webhooks.ts';

/** @throws StatusError 403 for what the cluster doesn't take. */
type Completion = (object: KubeObject, core: ApiCore, old: KubeObject | undefined) => KubeObject;

/** By resource, in Kubernetes' order. */
const ofNew = new Map<string, readonly Completion[]>([
  ['pods', [withDefaultLimits, withAccount, withPriority, withNodeTolerations, withRuntimeClass]],
  ['persistentvolumeclaims', [withDefaultStorageClass]],
  ['ingresses.networking.k8s.io', [withDefaultIngressClass]],
  ['priorityclasses.scheduling.k8s.io', [refuseSecondDefault]],
]);

const ofChanged = new Map<string, readonly Completion[]>([
  ['pods', [keepPriority, withNodeTolerations]],
  ['priorityclasses.scheduling.k8s.io', [refuseSecondDefault]],
]);

/**
 * The object that is written, with what the server makes of it, then the cluster's policies and webhooks.
 * @throws StatusError when one of them refuses it.
 */
export function completeObject(core: ApiCore, request: ObjectRequest, warnings: string[] | undefined): KubeObject {
  if (!hasReviewers(core.store)) return byServer(core, request);
  const rounds = new Reinvocation();
  const byUsers = (object: KubeObject): KubeObject => {
    const changed = changeByPolicies(core, { ...request, object }, rounds);
    return changeByWebhooks(core, { ...request, object: changed }, rounds, warnings);
  };
  const first = byUsers(byServer(core, request));
  if (!rounds.isNeeded) return first;
  rounds.beginSecond();
  const again = byServer(core, { ...request, object: first });
  if (!sameJson(again, first)) rounds.changed();
  return byUsers(again);
}

function byServer(core: ApiCore, { served, subresource, object, old }: ObjectRequest): KubeObject {
  const completions = (old === undefined ? ofNew : ofChanged).get(served.qualifiedName);
  if (completions === undefined || subresource !== undefined) return object;
  return completions.reduce((next, complete) => complete(next, core, old), object);
}
