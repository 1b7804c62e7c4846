/** The counters of the write layer. They are declared here so that a controller can start its own series at 0. */
import type { MetricDeclaration } from '../metrics.ts';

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
