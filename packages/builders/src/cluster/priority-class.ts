/** PriorityClass: which pods are scheduled first, and which are preempted. */
import type { Report } from '../builder-error.ts';
import { checkWhole } from '../check/numbers.ts';
import type { V1PriorityClass } from '../gen/scheduling.k8s.io/v1.ts';
import type { KindToken } from '../kinds/kind-token.ts';
import type { Model } from '../kinds/model.ts';
import { ClusterManifest } from '../manifest.ts';
import { attempt, type GuardedCalls } from '../guard-calls.ts';
import type { OpenEnumeration } from '../values/open-enumeration.ts';

/** Calls a PriorityClass needs. */
export type PriorityClassCalls = '.value()';

/** Highest value outside of the classes of the system. */
const maxValue = 1_000_000_000;

const systemClasses: readonly string[] = ['system-cluster-critical', 'system-node-critical'];

class PriorityClassBuilder<M extends PriorityClassCalls = PriorityClassCalls> extends ClusterManifest<
  V1PriorityClass,
  M
> {
  static readonly apiVersion = 'scheduling.k8s.io/v1';
  static readonly kind = 'PriorityClass';
  static readonly plural = 'priorityclasses';
  static readonly namespaced = false;

  protected static override readonly guardedCalls: GuardedCalls = {};

  constructor(name: string) {
    super(name);
  }

  static from(object: Model<V1PriorityClass>): PriorityClass<never> {
    return attempt('PriorityClass.from()', () => new PriorityClassBuilder<never>('').withModel(object));
  }

  /** The priority; pods with a higher one are scheduled first. At most 1,000,000,000. Immutable. */
  value(value: number): PriorityClass<never> {
    return this.with({ value }) as never;
  }

  /** Makes this the class of pods that name none. A cluster has at most one default. */
  globalDefault(on = true): this {
    return this.with({ globalDefault: on });
  }

  /** Describes when to use the class. */
  description(text: string | undefined): this {
    return this.with({ description: text });
  }

  /** `'Never'` makes pods wait for capacity instead of preempting others. @default 'PreemptLowerPriority' */
  preemptionPolicy<S extends string = never>(
    policy: 'PreemptLowerPriority' | 'Never' | OpenEnumeration<S> | undefined,
  ): this {
    return this.with({ preemptionPolicy: policy });
  }

  protected override check(object: V1PriorityClass, report: Report): void {
    super.check(object, report);
    const system = (object.metadata.name ?? '').startsWith('system-');
    if (!system) checkWhole(object.value, 'value', report, -(2 ** 31), maxValue);
    else if (!systemClasses.includes(object.metadata.name ?? '')) {
      report('NAME', 'metadata.name', "the prefix 'system-' is reserved for Kubernetes");
    }
  }
}

/**
 * A PriorityClass. `.value()` is required.
 *
 *     new PriorityClass('important').value(100_000)
 *
 * @see https://kubernetes.io/docs/concepts/scheduling-eviction/pod-priority-preemption/
 */
export type PriorityClass<M extends PriorityClassCalls = PriorityClassCalls> = PriorityClassBuilder<M>;
export const PriorityClass: KindToken<V1PriorityClass> & {
  new (name: string): PriorityClass;
  /** Wraps a manifest or a client-node model. Adds no defaults and keeps unknown fields. */
  from(object: Model<V1PriorityClass>): PriorityClass<never>;
} = PriorityClassBuilder as never;
