/** Alerts for problems that need a person. docs/how-to/alerts.md explains each one. */
import type { ElectionNeeds } from '../leader-election/election.ts';
import type { Deployment } from './deploy-options.ts';

interface Alert {
  readonly alert: string;
  readonly expr: string;
  /** How long the expression must hold before the alert fires. */
  readonly wait: string;
  readonly summary: string;
}

/** What an operator has beyond its controllers. */
export interface Features {
  /** Its leader election. */
  readonly by: ElectionNeeds['by'] | undefined;
  readonly webhooks: boolean;
}

/** `pods` holds the label matchers of the operator's pods. */
export function alertsOf(deployment: Deployment, pods: string, { by, webhooks }: Features): readonly Alert[] {
  return [
    ...controllerAlerts(pods),
    ...(webhooks ? webhookAlerts(pods) : []),
    ...(by === undefined ? [] : electionAlerts(pods)),
    ...(by === 'raft' ? raftAlerts(deployment, pods) : []),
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

function webhookAlerts(pods: string): readonly Alert[] {
  return [
    {
      alert: 'WebhookCertificateExpires',
      expr: `k8sop_webhook_certificate_expiry_timestamp_seconds{${pods}} - time() < 14 * 86400`, // it rotates 30 days before
      wait: '1h',
      summary: "the webhooks' certificate was not rotated, and expires within two weeks",
    },
  ];
}

function electionAlerts(pods: string): readonly Alert[] {
  const leaders = `leader_election_master_status{${pods}}`;
  return [
    {
      alert: 'NotOneLeader',
      expr: `sum(${leaders}) != 1 or absent(${leaders})`,
      wait: '1m', // longer than a failover, and than the offset between two scrapes
      summary: 'there is no leader, or there are two',
    },
  ];
}

/** The alerts on series of kube-state-metrics and the kubelet never fire where those series are missing. */
function raftAlerts({ name, namespace }: Deployment, pods: string): readonly Alert[] {
  const set = `namespace="${namespace}",statefulset="${name}"`;
  const volumes = `namespace="${namespace}",persistentvolumeclaim=~"data-${name}-[0-9]+"`;
  return [
    {
      alert: 'ReplicaMissing',
      expr: `kube_statefulset_status_replicas_ready{${set}} < kube_statefulset_replicas{${set}}`,
      wait: '10m',
      summary: 'a replica is missing; with three, one more failure stops all reconciles',
    },
    {
      alert: 'NeedsAttention',
      expr: `increase(k8sop_raft_problems_total{${pods}}[15m]) > 0`,
      wait: '0m',
      summary: 'Raft has a problem; the log names the fix',
    },
    {
      alert: 'CertificateEnds',
      expr: `k8sop_raft_certificate_expiry_timestamp_seconds{${pods}} - time() < 14 * 86400`,
      wait: '1h',
      summary: 'a Raft peer certificate expires within two weeks',
    },
    {
      alert: 'VolumeFillsUp',
      expr: `kubelet_volume_stats_available_bytes{${volumes}} < 128 * 1024 * 1024`, // above the reserve at which writes block
      wait: '5m',
      summary: 'a volume is nearly full',
    },
  ];
}
