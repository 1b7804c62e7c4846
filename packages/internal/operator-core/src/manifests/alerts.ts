/** Alerts for problems that need a person. docs/how-to/alerts.md explains each one. */
import type { Alert } from '@k8sop/runtime/internal';
import type { Contributions } from './contributions.ts';

/** `pods` holds the label matchers of the operator's pods. */
export function alertsOf(pods: string, { election, others }: Contributions): readonly Alert[] {
  return [
    ...controllerAlerts(pods),
    ...others.flatMap((other) => other.alerts?.(pods) ?? []),
    ...(election === undefined ? [] : [...electionAlerts(pods), ...(election.alerts?.(pods) ?? [])]),
  ];
}

function controllerAlerts(pods: string): readonly Alert[] {
  const lag = `rate(k8sop_event_loop_lag_seconds_bucket{${pods}}[10m])`;
  const unready = `k8sop_objects{${pods},condition="Ready",status=~"False|Unknown"}`;
  return [
    {
      alert: 'ReconcileFailing',
      // The window spans the longest retry, 5 minutes. The wait exceeds the window, so that one failure never fires.
      expr: `sum by (namespace, controller) (increase(controller_runtime_reconcile_errors_total{${pods}}[7m])) > 0`,
      wait: '15m',
      summary: 'reconciles have kept failing for 15 minutes',
    },
    {
      alert: 'ObjectsNotReady',
      // Only the leader has the series. The window spans a failover, which must not restart the wait.
      expr: `max by (namespace, controller) (max_over_time(${unready}[2m])) > 0`,
      wait: '15m',
      summary: 'objects have not been ready for 15 minutes',
    },
    {
      alert: 'ReconcileStuck',
      expr: `k8sop_reconcile_stuck{${pods}} > 0`,
      wait: '10m',
      summary: 'a reconcile ignores its abort signal and blocks its object',
    },
    {
      alert: 'WatchDenied',
      expr: `k8sop_watches{${pods},state="denied"} > 0`,
      wait: '5m',
      summary: 'RBAC forbids a watch, so changes of that kind go unnoticed',
    },
    {
      alert: 'WatchStalled',
      expr: `k8sop_watches{${pods},state=~"syncing|stalled"} > 0`,
      wait: '5m',
      summary: 'a watch cannot sync or reconnect, so the cache is stale',
    },
    {
      alert: 'PodNotReady',
      expr: `k8sop_ready{${pods}} == 0 or up{${pods}} == 0 or absent(up{${pods}})`,
      wait: '10m',
      summary: 'a pod is not ready or cannot be scraped',
    },
    {
      alert: 'MainThreadIsBusy',
      expr: `histogram_quantile(0.99, sum by (pod, le) (${lag})) > 0.1`,
      wait: '10m',
      summary: 'the event loop lags, so reconciles are late',
    },
  ];
}

/** The runtime exports this series, whichever election it has. */
function electionAlerts(pods: string): readonly Alert[] {
  const leaders = `leader_election_master_status{${pods}}`;
  return [
    {
      alert: 'NotOneLeader',
      expr: `sum by (namespace) (${leaders}) != 1 or absent(${leaders})`,
      wait: '1m', // longer than a failover, and than the offset between two scrapes
      summary: 'there is no leader, or there are two',
    },
  ];
}
