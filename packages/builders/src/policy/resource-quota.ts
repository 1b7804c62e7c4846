/** ResourceQuota: limits on the sum of what a namespace uses. */
import type { Report } from '../builder-error.ts';
import { checkQuantity } from '../check/resources.ts';
import type { V1ResourceQuota, V1ResourceQuotaSpec } from '../gen/core/v1.ts';
import type { Model } from '../kinds/model.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import { NamespacedManifest } from '../manifest.ts';
import { appended } from '../overlay.ts';
import { type Amounts, withAmounts } from './amounts.ts';

/** The resources of a quota that need no domain. Each has a fixed name, apart from huge pages. */
const standardResources = [
  /^((requests|limits)\.)?(cpu|memory|ephemeral-storage)$/,
  /^(requests\.storage|(requests\.)?hugepages-.+)$/,
  /^(pods|configmaps|secrets|persistentvolumeclaims|replicationcontrollers|resourcequotas)$/,
  /^services(\.(nodeports|loadbalancers))?$/,
];

/**
 * A ResourceQuota. With a quota of CPU or memory, each pod has to set those requests or limits, or get them from a `LimitRange`.
 *
 *     new ResourceQuota('team').hard({ 'requests.cpu': 4, 'limits.memory': '16Gi', pods: 50 })
 *
 * @see https://kubernetes.io/docs/concepts/policy/resource-quotas/
 */
export class ResourceQuota extends NamespacedManifest<V1ResourceQuota> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'v1';
  static readonly kind = 'ResourceQuota';
  static readonly plural = 'resourcequotas';
  static readonly namespaced = true;
  declare static readonly '~object'?: V1ResourceQuota;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1ResourceQuota>): ResourceQuota {
    return new ResourceQuota('').withModel(object);
  }

  /** Adds limits by resource, such as `requests.cpu`, `pods` or `count/jobs.batch`. A resource that exists is replaced. */
  hard(amounts: Amounts | undefined): this {
    return this.withSpec({ hard: withAmounts(this.overlay, this.specFields.hard, optionsOf(amounts ?? {})) });
  }

  /** Counts only the objects in this scope, such as `NotTerminating`. Further calls narrow it. Immutable. */
  scope(scope: NonNullable<V1ResourceQuotaSpec['scopes']>[number] | undefined): this {
    if (scope === undefined) return this;
    return this.withSpec({ scopes: appended(this.specFields.scopes, scope) });
  }

  protected override check(object: V1ResourceQuota, report: Report): void {
    super.check(object, report);
    for (const [name, amount] of Object.entries(object.spec?.hard ?? {})) {
      const path = `spec.hard.${name}`;
      checkQuantity(amount, path, report);
      if (name.includes('/') || standardResources.some((pattern) => pattern.test(name))) continue;
      report(
        'NAME',
        path,
        `a quota has no resource "${name}"; write requests.cpu, limits.memory or pods, or count objects as in count/deployments.apps`,
      );
    }
  }
}
