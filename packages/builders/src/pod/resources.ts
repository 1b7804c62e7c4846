/** Resource requests and limits. */
import { type GuardedCalls } from '../guard-calls.ts';
import { appended } from '../overlay.ts';
import { checkResources } from '../check/resources.ts';
import type { Report } from '../builder-error.ts';
import { Fluent } from '../fluent.ts';
import type { V1ResourceRequirements } from '../gen/core/v1.ts';
import { type Quantity, quantityText } from '../values/quantity.ts';

/**
 * Requests and limits of a container. Quantities are strings such as `'100m'` or `'1.5Gi'`, or numbers.
 *
 *     new Resources().cpu('100m', '500m').memory('128Mi', '512Mi')
 *
 * @see https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
 */
export class Resources extends Fluent<V1ResourceRequirements> {
  protected static override readonly guardedCalls: GuardedCalls = { request: 2, limit: 2 };

  constructor() {
    super({});
  }

  /** Wraps a plain value unchanged. */
  static from(resources: V1ResourceRequirements): Resources {
    return new Resources().lift(resources);
  }

  /** The CPU request, in cores. */
  cpuRequest<const Q extends string | number>(cpu: Quantity<Q> | number | undefined): this {
    return this.request('cpu', cpu);
  }

  /** The CPU limit, in cores. The container is throttled above it. */
  cpuLimit<const Q extends string | number>(cpu: Quantity<Q> | number | undefined): this {
    return this.limit('cpu', cpu);
  }

  /** The memory request, in bytes. */
  memoryRequest<const Q extends string | number>(memory: Quantity<Q> | number | undefined): this {
    return this.request('memory', memory);
  }

  /** The memory limit, in bytes. The container is OOM-killed above it. */
  memoryLimit<const Q extends string | number>(memory: Quantity<Q> | number | undefined): this {
    return this.limit('memory', memory);
  }

  /** Request and limit of CPU. */
  cpu<const R extends string | number, const L extends string | number>(
    request: Quantity<R> | number | undefined,
    limit: Quantity<L> | number | undefined,
  ): this {
    return this.request('cpu', request).limit('cpu', limit);
  }

  /** Request and limit of memory. */
  memory<const R extends string | number, const L extends string | number>(
    request: Quantity<R> | number | undefined,
    limit: Quantity<L> | number | undefined,
  ): this {
    return this.request('memory', request).limit('memory', limit);
  }

  /** Request of any resource, such as `ephemeral-storage` or `example.com/gpu`. */
  request<const Q extends string | number>(name: string, amount: Quantity<Q> | number | undefined): this {
    if (amount === undefined) return this;
    return this.with({ requests: this.overlay(this.state.fields.requests ?? {}, { [name]: quantityText(amount) }) });
  }

  /** Limit of any resource. Extended resources need request and limit to be equal, or only a limit. */
  limit<const Q extends string | number>(name: string, amount: Quantity<Q> | number | undefined): this {
    if (amount === undefined) return this;
    return this.with({ limits: this.overlay(this.state.fields.limits ?? {}, { [name]: quantityText(amount) }) });
  }

  /** Uses a claim that the pod declares, for dynamic resource allocation. */
  claim(name: string | undefined): this {
    if (name === undefined) return this;
    return this.with({ claims: appended(this.state.fields.claims, { name }) });
  }

  protected override check(resources: V1ResourceRequirements, report: Report): void {
    checkResources(resources, '', report);
  }

  protected override get apiType(): string {
    return '@core.ResourceRequirements';
  }

  protected override subject(): string {
    return 'Resources';
  }
}
