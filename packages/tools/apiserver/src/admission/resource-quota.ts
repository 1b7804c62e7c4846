/**
 * The ResourceQuota plugin: rejects writes that would exceed a quota, and charges those it admits. A quota takes effect
 * once the quota controller has filled in its status.
 */
import { compareQuantities, formatQuantity } from '@k8sop/builders/internal/quantity';
import type { ApiCore } from '../rest/api-core.ts';
import { forbidden } from '../rest/reply/status-error.ts';
import type { ObjectRequest } from '../rest/write/write-context.ts';
import { quantityOf } from '../schema/rules/quantity-checks.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt } from '../store/read-member.ts';
import type { StoreEntry } from '../store/store-entry.ts';
import { type Amounts, amountsOf, sum, toJson } from '../schema/builtin/pod/pod-totals.ts';
import { coversResource, isInScope, missingAmounts, usageOf } from './quota-usage.ts';

/**
 * @returns A callback to run once the object is stored; `undefined` when no quota counts it.
 * @throws StatusError 403 naming the first quota that would be exceeded.
 */
export function reserveQuota({ served, object, old }: ObjectRequest, { store }: ApiCore): (() => void) | undefined {
  const quotas = store.collection('resourcequotas');
  const name = served.qualifiedName;
  if (quotas.size === 0) return undefined;
  const deny = (detail: string): Error => forbidden(served.info, object.metadata.name, detail);
  const added = usageAdded(name, object, old);
  const counted: { readonly entry: StoreEntry; readonly used: Amounts }[] = [];
  quotas.forEach(object.metadata.namespace, (entry) => {
    const { hard, used } = objectAt(entry.object, 'status') as { hard?: JsonObject; used?: JsonObject };
    const names = Object.keys(hard ?? {}).filter((one) => coversResource(name, one));
    if (names.length === 0 || !isInScope(name, object, entry.object)) return;
    const quota = entry.object.metadata.name ?? '';
    const missing = name === 'pods' ? missingAmounts(object, names) : '';
    if (missing !== '') throw deny(`failed quota: ${quota}: must specify ${missing}`);
    const unknown = names.filter((one) => used?.[one] === undefined).toSorted();
    if (unknown.length > 0) throw deny(`status unknown for quota: ${quota}, resources: ${unknown.join(',')}`);
    const requested: Amounts = new Map([...added].filter(([one]) => names.includes(one)));
    if (requested.size === 0) return;
    const before = amountsOf(used ?? {});
    const after = sum(before, requested);
    const limits = amountsOf(hard ?? {});
    const over = [...requested.keys()].filter(
      (one) => compareQuantities(amountOf(after, one), amountOf(limits, one)) > 0,
    );
    if (over.length > 0) {
      const list = (amounts: Amounts): string => show(amounts, over);
      const detail = `requested: ${list(requested)}, used: ${list(before)}, limited: ${list(limits)}`;
      throw deny(`exceeded quota: ${quota}, ${detail}`);
    }
    counted.push({ entry, used: after });
  });
  if (counted.length === 0) return undefined;
  return () => {
    for (const { entry, used } of counted) {
      const status = { ...objectAt(entry.object, 'status'), used: toJson(used) };
      quotas.update(entry, { ...entry.object, status });
    }
  };
}

/** The usage that the write adds. */
function usageAdded(resource: string, object: KubeObject, old: KubeObject | undefined): Amounts {
  const now = usageOf(resource, object);
  const before = old === undefined ? new Map() : usageOf(resource, old);
  const added = new Map();
  for (const [name, amount] of now) {
    const known = amountOf(before, name);
    const more = sum(new Map([[name, amount]]), new Map([[name, { ...known, amount: -known.amount }]]));
    if (amountOf(more, name).amount > 0n) added.set(name, amountOf(more, name));
  }
  return added;
}

function amountOf(amounts: Amounts, name: string): ReturnType<typeof quantityOf> {
  return amounts.get(name) ?? quantityOf(undefined);
}

function show(amounts: Amounts, names: readonly string[]): string {
  return names
    .toSorted()
    .map((name) => `${name}=${formatQuantity(amountOf(amounts, name))}`)
    .join(',');
}
