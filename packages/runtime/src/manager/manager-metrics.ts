/**
 * Series read at scrape time: depths and ages, which would be stale if they were set when they change.
 */

import type { InformerStatus } from '../cache/informer-registry.ts';
import type { ConditionCount } from '../controller/diagnostics/condition-counts.ts';
import type { QueueStats } from '../queue/work-queue.ts';
import { declareProcessMetrics } from './process-metrics.ts';
import type { PrometheusMetrics } from './prometheus-metrics.ts';

export interface ManagerMetricsSource {
  readonly queues: () => readonly { readonly name: string; readonly stats: QueueStats }[];
  readonly objects: () => readonly { readonly name: string; readonly counts: readonly ConditionCount[] }[];
  readonly leading: () => boolean;
  /** Name of the leader election, if there is one. */
  readonly election: string | undefined;
  readonly ready: () => boolean;
  readonly informers: () => readonly InformerStatus[];
}

/** Declares the series; the result records one event-loop lag in milliseconds. */
export function declareManagerMetrics(
  metrics: PrometheusMetrics,
  source: ManagerMetricsSource,
): (lagMs: number) => void {
  declareQueueGauges(metrics, source.queues);
  metrics.collectedGauge({
    name: 'leader_election_master_status',
    help: '1 while this process is the leader and can reconcile.',
    labels: ['name'],
    collect: (set) => set(source.leading() ? 1 : 0, { name: 'k8sop' }),
  });
  metrics.collectedGauge({
    name: 'k8sop_election_leader',
    help: '1 while this process is the leader of the named election.',
    labels: ['election'],
    collect: (set) => {
      if (source.election !== undefined) set(source.leading() ? 1 : 0, { election: source.election });
    },
  });
  metrics.collectedGauge({
    name: 'k8sop_ready',
    help: '1 while /readyz responds with 200.',
    labels: [],
    collect: (set) => set(source.ready() ? 1 : 0),
  });
  metrics.collectedGauge({
    name: 'k8sop_objects',
    help: 'Reconciled objects by the status of Ready and Degraded: True, False, Unknown or None (no such condition, or a finished pod). Only the leader has it.',
    labels: ['controller', 'condition', 'status'],
    collect: (set) => {
      for (const { name, counts } of source.objects()) {
        for (const { count, ...labels } of counts) set(count, { controller: name, ...labels });
      }
    },
  });
  declareWatchGauge(metrics, source.informers);
  declareProcessMetrics(metrics);
  const lag = metrics.histogram({
    name: 'k8sop_event_loop_lag_seconds',
    help: 'How late the event loop was, measured every 500 ms.',
    labels: [],
  });
  return (lagMs) => lag.observe(lagMs / 1000);
}

function declareWatchGauge(metrics: PrometheusMetrics, informers: ManagerMetricsSource['informers']): void {
  const stateOf = ({ state }: InformerStatus): string =>
    state.phase === 'synced' && state.lastError !== undefined ? 'stalled' : state.phase;
  metrics.collectedGauge({
    name: 'k8sop_watches',
    help: 'Watches by state: syncing, synced, stalled (cannot reconnect), denied (by RBAC) or absent (the kind is not served).',
    labels: ['kind', 'state'],
    collect: (set) => {
      for (const [kind, watches] of Map.groupBy(informers(), (status) => status.kind.kind)) {
        for (const state of ['syncing', 'synced', 'stalled', 'denied', 'absent']) {
          set(watches.filter((watch) => stateOf(watch) === state).length, { kind, state });
        }
      }
    },
  });
}

function declareQueueGauges(metrics: PrometheusMetrics, queues: ManagerMetricsSource['queues']): void {
  metrics.collectedGauge({
    name: 'workqueue_depth',
    help: 'Keys that are due for a reconcile; 0 on a standby.',
    labels: ['name', 'controller', 'priority'],
    collect: (set) => {
      for (const { name, stats } of queues()) {
        if (stats.ready === 0) set(0, { name, controller: name, priority: '0' });
        for (const [priority, count] of stats.readyByPriority) {
          set(count, { name, controller: name, priority: String(priority) });
        }
      }
    },
  });
  metrics.collectedGauge({
    name: 'workqueue_unfinished_work_seconds',
    help: 'Sum of the ages of all reconciles in progress.',
    labels: ['name', 'controller'],
    collect: (set) => {
      for (const { name, stats } of queues()) set(stats.unfinishedMs / 1000, { name, controller: name });
    },
  });
  metrics.collectedGauge({
    name: 'workqueue_longest_running_processor_seconds',
    help: 'Age of the oldest reconcile in progress.',
    labels: ['name', 'controller'],
    collect: (set) => {
      for (const { name, stats } of queues()) set(stats.longestRunningMs / 1000, { name, controller: name });
    },
  });
}
