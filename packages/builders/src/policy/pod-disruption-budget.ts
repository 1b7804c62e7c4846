/** PodDisruptionBudget: how many pods a drain or an upgrade may evict concurrently. */
import type { Report } from '../builder-error.ts';
import { checkSelector } from '../check/label-syntax.ts';
import { type NameRule, pathSegment } from '../check/names.ts';
import { checkPodCount } from '../check/rolling-update.ts';
import type { V1PodDisruptionBudget } from '../gen/policy/v1.ts';
import type { Model } from '../kinds/model.ts';
import { NamespacedManifest } from '../manifest.ts';
import { type SelectorLike, selectorOf } from '../meta/selector.ts';
import type { SelectingWorkload } from '../workload/selecting-workload.ts';
import { attempt, type GuardedCalls } from '../guard-calls.ts';
import type { Percentage } from '../values/percentage.ts';
import { selectorLimits, selectsAll } from '../limits/selector-limits.ts';
import type { OpenEnumeration } from '../values/open-enumeration.ts';

/** A number of pods, or a percentage of them. */
export type PodCount = number | `${number}%`;

/**
 * A PodDisruptionBudget. Either `.minAvailable()` or `.maxUnavailable()` is required.
 *
 *     const web = new Deployment('web').container(new Container('app', 'nginx:1.27'));
 *     PodDisruptionBudget.for(web).maxUnavailable(1)
 *
 * @see https://kubernetes.io/docs/tasks/run-application/configure-pdb/
 */
export class PodDisruptionBudget extends NamespacedManifest<V1PodDisruptionBudget> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'policy/v1';
  static readonly kind = 'PodDisruptionBudget';
  static readonly plural = 'poddisruptionbudgets';
  static readonly namespaced = true;
  declare static readonly '~object'?: V1PodDisruptionBudget;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1PodDisruptionBudget>): PodDisruptionBudget {
    return new PodDisruptionBudget('').withModel(object);
  }

  /** A budget for the pods of a workload: its name, namespace and selector. */
  static for(workload: SelectingWorkload, name?: string): PodDisruptionBudget {
    return attempt('PodDisruptionBudget.for()', () => {
      const { metadata, spec } = workload.unchecked();
      const budget = new PodDisruptionBudget(name ?? metadata.name ?? '').withSpec({ selector: spec?.selector ?? {} });
      return metadata.namespace === undefined ? budget : budget.namespace(metadata.namespace);
    });
  }

  /** Selects the pods; `{}` selects all pods of the namespace, and a budget without a selector none. Replaces the earlier value, also an edit's. */
  selector(selector: SelectorLike | undefined): this {
    const stored = selectorOf(selector);
    const next = this.withSpec({ selector: stored });
    if (!selectsAll(stored)) return next; // a budget shares the selector of its workload, whose labels may be optional
    const call = { name: '.selector() of a budget', none: 'To select no pod, omit the budget' };
    return next.withLimitChecks(selectorLimits(call, selector, stored, ({ spec }) => spec?.selector));
  }

  /** The pods that must stay available, as a number or percentage. Unsets `.maxUnavailable()`. */
  minAvailable<P extends string>(count: PodCount | Percentage<P> | undefined): this {
    if (count === undefined) return this;
    return this.with({ spec: this.overlay(this.specFields, { minAvailable: count }, ['maxUnavailable']) });
  }

  /** The pods that may be unavailable, as a number or percentage. Unsets `.minAvailable()`. */
  maxUnavailable<P extends string>(count: PodCount | Percentage<P> | undefined): this {
    if (count === undefined) return this;
    return this.with({ spec: this.overlay(this.specFields, { maxUnavailable: count }, ['minAvailable']) });
  }

  /** `'AlwaysAllow'` allows the eviction of unready pods. @default 'IfHealthyBudget' */
  unhealthyPodEvictionPolicy<S extends string = never>(
    policy: 'IfHealthyBudget' | 'AlwaysAllow' | OpenEnumeration<S> | undefined,
  ): this {
    return this.withSpec({ unhealthyPodEvictionPolicy: policy });
  }

  protected override get nameRule(): NameRule {
    return pathSegment;
  }

  protected override check(object: V1PodDisruptionBudget, report: Report): void {
    super.check(object, report);
    const { selector, minAvailable, maxUnavailable } = object.spec ?? {};
    checkSelector(selector, 'spec.selector', report);
    // The API server accepts a budget without a number, which then blocks each drain.
    if (minAvailable === undefined && maxUnavailable === undefined && !this.state.lifted) {
      report('MISSING_CALL', 'spec', 'call .minAvailable() or .maxUnavailable()');
    }
    if (minAvailable !== undefined && maxUnavailable !== undefined) {
      report('RANGE', 'spec', 'minAvailable and maxUnavailable exclude each other');
    }
    checkPodCount(minAvailable, 'spec.minAvailable', report);
    checkPodCount(maxUnavailable, 'spec.maxUnavailable', report);
  }
}
