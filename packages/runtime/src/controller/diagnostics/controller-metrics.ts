/** The metrics of one controller, under the names of controller-runtime, so that existing dashboards work. */

import type { Metrics } from '../../metrics.ts';
import type { QueueObserver } from '../../queue/work-queue.ts';
import type { ReconcileResult } from '../reconcile-state/reconcile-outcome.ts';
import { appliesCounter, fencedWritesCounter, suppressedEventsCounter } from '../../write/write-metrics.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';

/** The metrics that a controller records for its reconciles. */
export interface ControllerMetrics {
  /** For the queue. */
  readonly queue: QueueObserver;
  reconciled(result: ReconcileResult, seconds: number): void;
  terminalError(): void;
  panic(): void;
  timeout(): void;
  liveRead(kind: string): void;
  activeWorkers(count: number): void;
  stuck(count: number): void;
  paused(count: number): void;
}

/** Declares the series in `metrics` and binds them to `controller`. */
export function controllerMetrics(
  metrics: Metrics,
  spec: Pick<ControllerSpec, 'name' | 'concurrency' | 'owns'>,
): ControllerMetrics {
  const { name: controller, concurrency } = spec;
  const own = { controller };
  const queueLabels = { name: controller, controller };
  const counter = (name: string, help: string, labels: readonly string[] = ['controller']) =>
    metrics.counter({ name, help, labels });
  const total = counter('controller_runtime_reconcile_total', 'Reconciles by result.', ['controller', 'result']);
  const errors = counter('controller_runtime_reconcile_errors_total', 'Reconciles that failed.');
  const terminal = counter(
    'controller_runtime_terminal_reconcile_errors_total',
    'Reconciles that threw a TerminalError.',
  );
  const panics = counter(
    'controller_runtime_reconcile_panics_total',
    'Reconciles that failed with a programming error.',
  );
  const timeouts = counter('controller_runtime_reconcile_timeouts_total', 'Reconciles that exceeded their timeout.');
  const seconds = metrics.histogram({
    name: 'controller_runtime_reconcile_time_seconds',
    help: 'Duration of reconciles.',
    labels: ['controller'],
  });
  const workers = metrics.gauge({
    name: 'controller_runtime_active_workers',
    help: 'Reconciles in progress.',
    labels: ['controller'],
  });
  const stuck = metrics.gauge({
    name: 'k8sop_reconcile_stuck',
    help: 'Reconciles that ignore their abort signal, and so block their objects.',
    labels: ['controller'],
  });
  const paused = metrics.gauge({
    name: 'k8sop_paused_objects',
    help: 'Objects that the annotation k8sop.dev/paused has paused.',
    labels: ['controller'],
  });
  const liveReads = counter('k8sop_live_reads_total', 'Reads that no cache could serve.', ['controller', 'kind']);
  metrics
    .gauge({
      name: 'controller_runtime_max_concurrent_reconciles',
      help: 'Maximum number of concurrent reconciles.',
      labels: ['controller'],
    })
    .set(concurrency, own);
  for (const result of ['success', 'error', 'requeue', 'requeue_after']) total.inc({ controller, result }, 0);
  for (const series of [errors, terminal, panics, timeouts]) series.inc(own, 0);
  for (const declaration of [fencedWritesCounter, suppressedEventsCounter]) metrics.counter(declaration).inc(own, 0);
  for (const {
    kind: { kind },
  } of spec.owns) {
    liveReads.inc({ controller, kind }, 0);
    for (const result of ['skipped', 'noop', 'created', 'updated', 'conflict', 'error']) {
      metrics.counter(appliesCounter).inc({ controller, kind, result }, 0);
    }
  }
  workers.set(0, own);
  stuck.set(0, own);
  paused.set(0, own);
  return {
    queue: queueObserver(metrics, queueLabels),
    reconciled: (result, duration) => {
      total.inc({ controller, result });
      if (result === 'error') errors.inc(own);
      seconds.observe(duration, own);
    },
    terminalError: () => terminal.inc(own),
    panic: () => panics.inc(own),
    timeout: () => timeouts.inc(own),
    liveRead: (kind) => liveReads.inc({ controller, kind }),
    activeWorkers: (count) => workers.set(count, own),
    stuck: (count) => stuck.set(count, own),
    paused: (count) => paused.set(count, own),
  };
}

function queueObserver(
  metrics: Metrics,
  labels: { readonly name: string; readonly controller: string },
): QueueObserver {
  const names = ['name', 'controller'];
  const adds = metrics.counter({ name: 'workqueue_adds_total', help: 'Keys added.', labels: names });
  const retries = metrics.counter({ name: 'workqueue_retries_total', help: 'Keys retried.', labels: names });
  const waited = metrics.histogram({
    name: 'workqueue_queue_duration_seconds',
    help: 'Time between becoming due and starting.',
    labels: names,
  });
  const worked = metrics.histogram({
    name: 'workqueue_work_duration_seconds',
    help: 'Time between starting and being done.',
    labels: names,
  });
  adds.inc(labels, 0);
  retries.inc(labels, 0);
  return {
    added: () => adds.inc(labels),
    retried: () => retries.inc(labels),
    started: (waitedMs) => waited.observe(waitedMs / 1000, labels),
    finished: (workedMs) => worked.observe(workedMs / 1000, labels),
  };
}
