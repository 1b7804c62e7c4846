/** Status conditions of the objects that controllers manage. */
import type { JsonObject } from '../store/kube-object.ts';

export interface Condition {
  readonly type: string;
  readonly holds: boolean;
  readonly reason: string;
  readonly message: string;
}

/** Builds a condition. `lastTransitionTime` changes only when the status does. */
export function conditionAt(now: string, before: readonly JsonObject[], condition: Condition): JsonObject {
  const { type, holds, reason, message } = condition;
  const status = holds ? 'True' : 'False';
  const old = before.find((one) => one['type'] === type && one['status'] === status);
  return { type, status, lastTransitionTime: old?.['lastTransitionTime'] ?? now, reason, message };
}

/** All conditions: changed ones in their place, new ones last. */
export function withConditions(
  now: string,
  before: readonly JsonObject[],
  changed: readonly Condition[],
): JsonObject[] {
  const next = [...before];
  for (const condition of changed) {
    const place = next.findIndex(({ type }) => type === condition.type);
    next.splice(place === -1 ? next.length : place, 1, conditionAt(now, before, condition));
  }
  return next;
}
