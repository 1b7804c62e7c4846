/** The counters of the write layer. They are declared here so that a controller can start its own series at 0. */
import { isRuntimeError } from '../errors.ts';
import type { Counter, MetricDeclaration, Metrics } from '../metrics.ts';
import type { KubeObject } from '../object/kube-object.ts';
import type { ApplyOutcome, ApplyRequest, WriteOptions } from './object-writer.ts';

export const appliesCounter: MetricDeclaration = {
  name: 'k8sop_apply_total',
  help: 'Applies by result: skipped sent no request, and noop changed nothing.',
  labels: ['controller', 'kind', 'result'],
};

export const fencedWritesCounter: MetricDeclaration = {
  name: 'k8sop_fenced_writes_total',
  help: 'Writes that were blocked or aborted because leadership was lost.',
  labels: ['controller'],
};

export const suppressedEventsCounter: MetricDeclaration = {
  name: 'k8sop_own_events_suppressed_total',
  help: "Watch events of a reconcile's own writes, which did not requeue its object.",
  labels: ['controller'],
};

export class WriteMetrics {
  readonly #applies: Counter;
  readonly #fenced: Counter;

  constructor(metrics: Metrics) {
    this.#applies = metrics.counter(appliesCounter);
    this.#fenced = metrics.counter(fencedWritesCounter);
  }

  countApply<T extends KubeObject>(
    { controller, kind }: ApplyRequest<T>,
    result: ApplyOutcome | 'conflict' | 'error',
  ): void {
    this.#applies.inc({ controller, kind: kind.kind, result });
  }

  countIfFenced({ controller }: WriteOptions, error: unknown): void {
    if (isRuntimeError(error, 'LEADERSHIP_LOST')) this.#fenced.inc({ controller });
  }
}
