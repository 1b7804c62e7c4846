/** `pods/eviction`: deletes a pod unless a PodDisruptionBudget forbids it, as `kubectl drain` requests. */
import { selectorMatches } from '../../schema/builtin/selector-rules.ts';
import { timestamp } from '../../store/clock.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { type ReplyFormat, successReply } from '../reply/encode-reply.ts';
import { internalError, StatusError } from '../reply/status-error.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { existing } from '../resource/served-resource.ts';
import { decodeNamed } from '../write/decode-object.ts';
import { admitSubresource } from './admit-subresource.ts';
import { checkPreconditions, removeObject } from '../write/delete-object.ts';
import { readDeleteOptions } from '../write/delete-options.ts';

/** Terminated and pending pods don't count against a budget. */
const exemptPhases = new Set(['Succeeded', 'Failed', 'Pending']);

/** @throws StatusError 429 while the pod's budget allows no disruption. */
export function handleEviction(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { info } = request;
  const eviction = decodeNamed(request, 'Eviction');
  const options = readDeleteOptions(eviction['deleteOptions'], info.query);
  const entry = existing(served, info.namespace, info.name ?? '');
  admitSubresource(core, served, request, eviction, { dryRun: options.dryRun, given: {} });
  const { object } = entry;
  checkPreconditions(served, object, options);
  const free = exemptPhases.has(textAt(objectAt(object, 'status'), 'phase'));
  if (!free && object.metadata.deletionTimestamp === undefined) useBudget(core, object, options.dryRun);
  const marked = options.dryRun ? entry : markEvicted(core, served, entry);
  removeObject(core, served, marked, { ...options, resourceVersion: undefined });
  return successReply(format);
}

/** Sets the DisruptionTarget condition, which a Job's pod failure policy can match. */
function markEvicted(core: ApiCore, served: ServedResource, entry: StoreEntry): StoreEntry {
  const type = 'DisruptionTarget';
  const lastTransitionTime = timestamp(core.clock.nowMs());
  const reason = 'EvictionByEvictionAPI';
  const target = { type, status: 'True', lastTransitionTime, reason, message: 'Eviction API: evicting' };
  const status = objectAt(entry.object, 'status');
  const others = objectsAt(status, 'conditions').filter((condition) => condition['type'] !== type);
  const marked = { ...entry.object, status: { ...status, conditions: [...others, target] } };
  const result = served.collection.update(entry, marked);
  return result.ok ? result.entry : entry;
}

/** Takes one disruption from the budget that covers the pod, if one does. */
function useBudget(core: ApiCore, pod: KubeObject, dryRun: boolean): void {
  const { metadata } = pod;
  const budgets = core.registry.builtin('poddisruptionbudgets.policy').collection;
  const covering: StoreEntry[] = [];
  budgets.forEach(metadata.namespace, (budget) => {
    if (selectorMatches(objectAt(budget.object, 'spec')['selector'], metadata.labels ?? {})) covering.push(budget);
  });
  const [budget, another] = covering;
  if (budget === undefined) return;
  if (another !== undefined) {
    throw internalError(
      'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.',
    );
  }
  const status = objectAt(budget.object, 'status');
  if (canEvictUnhealthy(pod, budget.object)) return;
  const { name, generation = 0 } = budget.object.metadata;
  if (countIn(status, 'observedGeneration') < generation) {
    throw budgetError(`The disruption budget ${name} is still being processed by the server.`, 10);
  }
  const allowed = countIn(status, 'disruptionsAllowed');
  if (allowed <= 0) throw budgetError(`The disruption budget ${name} ${shortage(status)}`);
  if (!dryRun) budgets.update(budget, { ...budget.object, status: { ...status, disruptionsAllowed: allowed - 1 } });
}

function countIn(status: JsonObject, name: string): number {
  return Number(status[name] ?? 0);
}

/** An unready pod may be evicted if enough others are healthy, or always under `AlwaysAllow`. */
function canEvictUnhealthy(pod: KubeObject, budget: KubeObject): boolean {
  const conditions = objectsAt(objectAt(pod, 'status'), 'conditions');
  if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) return false;
  if (objectAt(budget, 'spec')['unhealthyPodEvictionPolicy'] === 'AlwaysAllow') return true;
  const status = objectAt(budget, 'status');
  const needed = countIn(status, 'desiredHealthy');
  return needed > 0 && countIn(status, 'currentHealthy') >= needed;
}

function shortage(status: JsonObject): string {
  const failure = objectsAt(status, 'conditions').find(({ reason }) => reason === 'SyncFailed');
  if (failure !== undefined) {
    return `does not allow evicting pods currently because it failed sync: ${textAt(failure, 'message')}`;
  }
  const [needed, healthy] = [countIn(status, 'desiredHealthy'), countIn(status, 'currentHealthy')];
  return healthy <= needed
    ? `needs ${needed} healthy pods and has ${healthy} currently`
    : 'does not allow evicting pods currently';
}

function budgetError(message: string, retryAfterSeconds?: number): StatusError {
  return new StatusError(429, 'TooManyRequests', "Cannot evict pod as it would violate the pod's disruption budget.", {
    causes: [{ reason: 'DisruptionBudget', message }],
    retryAfterSeconds,
  });
}
