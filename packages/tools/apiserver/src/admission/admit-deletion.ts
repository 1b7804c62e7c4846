/** Runs the admission policies and webhooks for a DELETE. */
import type { ApiCore } from '../rest/api-core.ts';
import type { ServedResource } from '../rest/resource/served-resource.ts';
import type { DeleteOptions } from '../rest/write/delete-options.ts';
import { deletionOf, type WriteContext } from '../rest/write/write-context.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { runValidatingPolicies } from './policies/validating-policies.ts';
import { Reinvocation } from './reinvocation.ts';
import { hasDynamicAdmission } from './dynamic-admission.ts';
import { runMutatingWebhooks } from './webhooks/mutating-webhooks.ts';
import { runValidatingWebhooks } from './webhooks/validating-webhooks.ts';

/** @throws StatusError when one of them denies it. */
export function admitDeletion(
  core: ApiCore,
  served: ServedResource,
  object: KubeObject,
  options: DeleteOptions,
  context: WriteContext,
): void {
  if (!hasDynamicAdmission(core.store)) return;
  const request = deletionOf(served, object, options, context);
  runMutatingWebhooks(core, request, new Reinvocation(), context.warnings);
  runValidatingPolicies(core, request, context.warnings);
  runValidatingWebhooks(core, request, context.warnings);
}
