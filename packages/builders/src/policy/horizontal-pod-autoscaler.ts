/** HorizontalPodAutoscaler (autoscaling/v2): replicas follow load. */
import { appended } from '../overlay.ts';
import type { Report } from '../builder-error.ts';
import { checkAutoscaler } from '../check/autoscaler.ts';
import type {
  V2CrossVersionObjectReference,
  V2HorizontalPodAutoscaler,
  V2HorizontalPodAutoscalerBehavior,
  V2MetricSpec,
} from '../gen/autoscaling/v2.ts';
import type { KindToken } from '../kinds/kind-token.ts';
import type { Model } from '../kinds/model.ts';
import { NamespacedManifest } from '../manifest.ts';
import type { SelectingWorkload } from '../workload/selecting-workload.ts';
import { attempt, type GuardedCalls } from '../guard-calls.ts';
import { plainCopy } from '../plain-copy.ts';

/** Calls a HorizontalPodAutoscaler needs. */
export type HorizontalPodAutoscalerCalls = '.target()' | '.maxReplicas()';

class HorizontalPodAutoscalerBuilder<
  M extends HorizontalPodAutoscalerCalls = HorizontalPodAutoscalerCalls,
> extends NamespacedManifest<V2HorizontalPodAutoscaler, M> {
  static readonly apiVersion = 'autoscaling/v2';
  static readonly kind = 'HorizontalPodAutoscaler';
  static readonly plural = 'horizontalpodautoscalers';
  static readonly namespaced = true;

  protected static override readonly guardedCalls: GuardedCalls = {};

  constructor(name: string) {
    super(name);
  }

  static from(object: Model<V2HorizontalPodAutoscaler>): HorizontalPodAutoscaler<never> {
    return new HorizontalPodAutoscalerBuilder<never>('').withModel(object);
  }

  static for(workload: SelectingWorkload, name?: string): HorizontalPodAutoscaler<'.maxReplicas()'> {
    return attempt('HorizontalPodAutoscaler.for()', () => {
      const { metadata } = workload.unchecked();
      const scaler = new HorizontalPodAutoscalerBuilder<'.maxReplicas()'>(name ?? metadata.name ?? '');
      const placed = metadata.namespace === undefined ? scaler : scaler.namespace(metadata.namespace);
      return placed.target(workload);
    });
  }

  /** The workload to scale, as a builder or a reference. If the workload sets `replicas`, each apply undoes the scaling, which `lint()` reports. */
  target(target: SelectingWorkload | V2CrossVersionObjectReference): HorizontalPodAutoscaler<Exclude<M, '.target()'>> {
    if (!('unchecked' in target)) return this.withSpec({ scaleTargetRef: { ...target } }) as never;
    const { apiVersion, kind, metadata } = target.unchecked();
    return this.withSpec({ scaleTargetRef: { apiVersion, kind, name: metadata.name ?? '' } }) as never;
  }

  /** The minimum number of replicas. @default 1 */
  minReplicas(count: number | undefined): this {
    return this.withSpec({ minReplicas: count });
  }

  /** The maximum number of replicas. */
  maxReplicas(count: number): HorizontalPodAutoscaler<Exclude<M, '.maxReplicas()'>> {
    return this.withSpec({ maxReplicas: count }) as never;
  }

  /** Keeps average CPU at this percentage of the requests. */
  cpu(percent: number | undefined): this {
    if (percent === undefined) return this;
    return this.utilization('cpu', percent);
  }

  /** Keeps average memory at this percentage of the requests. */
  memory(percent: number | undefined): this {
    if (percent === undefined) return this;
    return this.utilization('memory', percent);
  }

  /** Adds any metric; the metric that asks for the most replicas wins. */
  metric(metric: V2MetricSpec | undefined): this {
    return this.withSpec({ metrics: appended(this.specFields.metrics, plainCopy(metric)) });
  }

  /** Limits how fast it scales up and down. Replaces the earlier value, also an edit's. */
  behavior(behavior: V2HorizontalPodAutoscalerBehavior | undefined): this {
    return this.withSpec({ behavior: structuredClone(behavior) });
  }

  protected override check(object: V2HorizontalPodAutoscaler, report: Report): void {
    super.check(object, report);
    checkAutoscaler(object.spec, report);
  }

  private utilization(name: 'cpu' | 'memory', percent: number): this {
    const target = { type: 'Utilization', averageUtilization: percent };
    return this.metric({ type: 'Resource', resource: { name, target } });
  }
}

/**
 * A HorizontalPodAutoscaler. `.target()` and `.maxReplicas()` are required. Its target should not set `replicas`.
 *
 *     const web = new Deployment('web').container(new Container('app', 'nginx:1.27'));
 *     HorizontalPodAutoscaler.for(web).minReplicas(2).maxReplicas(10).cpu(80)
 *
 * @see https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/
 */
export type HorizontalPodAutoscaler<M extends HorizontalPodAutoscalerCalls = HorizontalPodAutoscalerCalls> =
  HorizontalPodAutoscalerBuilder<M>;
export const HorizontalPodAutoscaler: KindToken<V2HorizontalPodAutoscaler> & {
  new (name: string): HorizontalPodAutoscaler;
  /** An autoscaler for a workload: its name and namespace, and the workload as target. */
  for(workload: SelectingWorkload, name?: string): HorizontalPodAutoscaler<'.maxReplicas()'>;
  /** Wraps a manifest or a client-node model. Adds no defaults and keeps unknown fields. */
  from(object: Model<V2HorizontalPodAutoscaler>): HorizontalPodAutoscaler<never>;
} = HorizontalPodAutoscalerBuilder as never;
