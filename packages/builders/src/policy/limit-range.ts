/** LimitRange: defaults and bounds for each container, pod or claim of a namespace. */
import type { Report } from '../builder-error.ts';
import { checkQuantities } from '../check/resources.ts';
import type { V1LimitRange, V1LimitRangeItem } from '../gen/core/v1.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import { NamespacedManifest } from '../manifest.ts';
import { overlay } from '../overlay.ts';
import { compareQuantities, type QuantityValue } from '../values/quantity-value.ts';
import { type Amounts, withAmounts } from './amounts.ts';

/** The bounds of a claim's `storage`, or of other resources. */
export interface ClaimLimits {
  /** The smallest requests. */
  readonly min?: Amounts | undefined;
  /** The largest limits; for a claim, the largest request. */
  readonly max?: Amounts | undefined;
}

/** The bounds of the sum of a pod's containers. */
export interface PodLimits extends ClaimLimits {
  /** How many times its request a limit may be. */
  readonly maxLimitRequestRatio?: Amounts | undefined;
}

/** The bounds and defaults of each container. */
export interface ContainerLimits extends PodLimits {
  /** The limits of a container that sets none. @default `max` */
  readonly default?: Amounts | undefined;
  /** The requests of a container that sets none. @default `default`, or else `min` */
  readonly defaultRequest?: Amounts | undefined;
}

/** The amounts of one resource may not decrease in this order. */
const ascending = ['min', 'defaultRequest', 'default', 'max'] as const;

/**
 * A LimitRange. It applies to the objects that are created after it.
 *
 *     new LimitRange('defaults').container({ defaultRequest: { cpu: '100m' }, default: { memory: '512Mi' } })
 *
 * @see https://kubernetes.io/docs/concepts/policy/limit-range/
 */
export class LimitRange extends NamespacedManifest<V1LimitRange> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'v1';
  static readonly kind = 'LimitRange';
  static readonly plural = 'limitranges';
  static readonly namespaced = true;
  declare static readonly '~object'?: V1LimitRange;

  constructor(name: string) {
    super(name);
  }

  /** Wraps an existing manifest. Keeps unknown fields. */
  static from(object: V1LimitRange): LimitRange {
    return new LimitRange('').lift(object);
  }

  /** Defaults and bounds of each container. Further calls add resources. */
  container(limits: ContainerLimits | undefined): this {
    return this.withLimits('Container', limits);
  }

  /** Bounds of the sum of each pod's containers. Further calls add resources. */
  pod(limits: PodLimits | undefined): this {
    return this.withLimits('Pod', limits);
  }

  /** Bounds of each PersistentVolumeClaim, such as `{ max: { storage: '10Gi' } }`. */
  claim(limits: ClaimLimits | undefined): this {
    return this.withLimits('PersistentVolumeClaim', limits);
  }

  protected override check(object: V1LimitRange, report: Report): void {
    super.check(object, report);
    for (const [index, item] of (object.spec?.limits ?? []).entries()) checkItem(item, `spec.limits[${index}]`, report);
  }

  /** The API server accepts one item of each type, and no claim without a bound. */
  private withLimits(type: string, limits: ContainerLimits = {}): this {
    const { limits: items = [] } = this.specFields;
    const present = items.find((item) => item.type === type);
    const lists = Object.entries(optionsOf(limits)) as [keyof ContainerLimits, Amounts | undefined][];
    const changes = lists.map(
      ([list, amounts]) => [list, withAmounts(this.overlay, present?.[list], optionsOf(amounts ?? {}))] as const,
    );
    if (changes.every(([, amounts]) => amounts === undefined)) return this;
    const item = { type, ...overlay(present ?? {}, Object.fromEntries(changes)) };
    return this.withSpec({
      limits: present === undefined ? [...items, item] : items.with(items.indexOf(present), item),
    });
  }
}

function checkItem(item: V1LimitRangeItem, path: string, report: Report): void {
  const lists = ascending.map((list) => ({ list, amounts: amountsOf(item[list] ?? {}, `${path}.${list}`) }));
  for (const [index, { list, amounts }] of lists.entries()) {
    for (const [name, amount] of amounts) {
      const smaller = lists
        .slice(index + 1)
        .find((later) => compareQuantities(later.amounts.get(name) ?? amount, amount) < 0);
      if (smaller === undefined) continue;
      const message = `${list} ${item[list]?.[name]} is above ${smaller.list} ${item[smaller.list]?.[name]}`;
      report('QUANTITY', `${path}.${list}.${name}`, message);
    }
  }
}

/** The API server accepts a negative bound. The check of the definitions reports a value that is not a quantity. */
function amountsOf(bounds: Readonly<Record<string, string>>, path: string): ReadonlyMap<string, QuantityValue> {
  return checkQuantities(bounds, path, () => {});
}
