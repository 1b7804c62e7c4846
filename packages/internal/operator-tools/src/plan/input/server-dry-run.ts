/** Sends the writes that a plan predicts to the real cluster, with `dryRun=All`. This is the only code of a plan that sends writes there. */
import { type ClusterAuth, HttpKubeClient, isStatusError, type KubeObject, type ResourceKind } from '@k8sop/runtime';
import { serverTexts } from '@k8sop/runtime/internal';
import type { OperatorNeeds } from './operator-needs.ts';

export const writeVerbs = ['create', 'apply', 'jsonPatch', 'mergePatch', 'delete'] as const;

/** A call of a `KubeClient`, as plain data that can cross a process boundary. */
export interface WriteRequest {
  readonly verb: (typeof writeVerbs)[number];
  readonly kind: ResourceKind;
  /** The arguments between the kind and the options. */
  readonly args: readonly unknown[];
  readonly options: { readonly subresource?: string };
}

/** What the real cluster responded to the dry run of one write. Only for k8sop's own packages. */
export type DryRunResult =
  /** `asUser`: it was not sent as the operator's service account. */
  | { readonly outcome: 'accepted'; readonly object?: KubeObject | undefined; readonly asUser: boolean }
  | { readonly outcome: 'denied' | 'unchecked'; readonly reason: string };

/** Resolves with one result for each request. */
export type DryRun = (requests: readonly WriteRequest[]) => Promise<readonly DryRunResult[]>;

const concurrency = 8;
/** Others, such as `proxy` and `exec`, ignore `dryRun`. */
const subresources = new Set([undefined, 'status', 'scale', 'eviction']);

/**
 * Each request is sent as the service account of `workload`. If the user may not impersonate it, or it lacks a permission that only the
 * new release grants, the request is sent as the user.
 */
export function serverDryRun(auth: ClusterAuth, workload: OperatorNeeds['workload'], signal: AbortSignal): DryRun {
  return async (requests) => {
    const account = impersonating(auth, `system:serviceaccount:${workload.namespace}:${workload.name}`);
    await using operator = new HttpKubeClient({ auth: account, userAgent: 'k8sop-plan' });
    await using user = new HttpKubeClient({ auth, userAgent: 'k8sop-plan' });
    const send = async (client: HttpKubeClient, request: WriteRequest): Promise<DryRunResult> => {
      const { verb, kind, args, options } = request;
      const isPatch = verb === 'jsonPatch' || verb === 'mergePatch';
      if (!writeVerbs.includes(verb) || !subresources.has(options.subresource)) {
        return { outcome: 'unchecked', reason: `${options.subresource ?? verb} has no dry run` };
      }
      try {
        const [objectOrKey, patch] = args;
        const parameters = [kind, objectOrKey, ...(isPatch ? [patch] : []), { ...options, dryRun: true, signal }];
        const { object } = (await Reflect.apply(client[verb], client, parameters)) as { readonly object?: KubeObject };
        return { outcome: 'accepted', object, asUser: client === user };
      } catch (error) {
        signal.throwIfAborted();
        const reason = (error as Error).message;
        if (client === operator && isStatusError(error, 403) && isByRbac(reason)) return send(user, request);
        return { outcome: isDenial(error, request) ? 'denied' : 'unchecked', reason };
      }
    };
    const results: DryRunResult[] = [];
    const queue = requests.entries();
    const work = async (): Promise<void> => {
      for (const [index, request] of queue) results[index] = await send(operator, request);
    };
    await Promise.all(Array.from({ length: concurrency }, work));
    return results;
  };
}

/** False if the object has changed since it was copied, or if the request needs an object that an earlier write would create. */
function isDenial(error: unknown, { verb }: WriteRequest): boolean {
  const { notFound, noDryRun, denied, webhookFailed, invalid } = serverTexts;
  if (!isStatusError(error) || notFound.test(error.message) || noDryRun.test(error.message)) return false;
  if (denied.test(error.message) || webhookFailed.test(error.message)) return true;
  if (error.code === 403) return !isByRbac(error.message);
  // A JSON patch also gets a 422 if its `test` of the copied state fails.
  return (error.code === 400 || error.code === 422) && (verb !== 'jsonPatch' || invalid.test(error.message));
}

function isByRbac(message: string): boolean {
  const { forbidden, escalation, ownerChange, blockedOwnerDeletion } = serverTexts;
  return [forbidden, escalation, ownerChange, blockedOwnerDeletion].some((text) => text.test(message));
}

function impersonating(auth: ClusterAuth, user: string): ClusterAuth {
  return {
    async credentials(options) {
      const { server, tls, headers } = await auth.credentials(options);
      const { 'impersonate-uid': _, ...rest } = headers;
      return { server, tls, headers: { ...rest, 'impersonate-user': user } };
    },
    refresh: async (_, options) => auth.refresh(await auth.credentials(options), options),
  };
}
