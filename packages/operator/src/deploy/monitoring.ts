/** For the Prometheus operator: a PodMonitor, and alerts for problems that a person has to solve. docs/how-to/alerts.md explains each alert. */
import type { KubeObject } from '@k8sop/builders';
import type { ElectionNeeds } from '../leader-election/election.ts';

interface Alert {
  readonly alert: string;
  readonly expr: string;
  /** How long it has to last. */
  readonly wait: string;
  readonly summary: string;
}

/** `by`: how its leader is elected, if there are several pods. */
export function monitoringOf(
  name: string,
  namespace: string,
  by: ElectionNeeds['by'] | undefined,
): readonly KubeObject[] {
  const alerts = [
    ...alertsOfRuns(`namespace="${namespace}",pod=~"${name}-.*"`),
    ...(by === undefined ? [] : alertsOfElections(`namespace="${namespace}",pod=~"${name}-.*"`)),
    ...(by === 'raft' ? alertsOfReplicas(name, namespace) : []),
  ];
  const rules = alerts.map(({ alert, expr, wait, summary }) => ({
    alert,
    expr,
    for: wait,
    labels: { severity: 'warning' },
    annotations: { summary: `${name}: ${summary}` },
  }));
  const object = (kind: string, spec: object): KubeObject =>
    ({ apiVersion: 'monitoring.coreos.com/v1', kind, metadata: { name, namespace }, spec }) as KubeObject;
  return [
    object('PodMonitor', {
      selector: { matchLabels: { app: name } },
      podMetricsEndpoints: [{ port: 'probes', interval: '15s' }],
    }),
    object('PrometheusRule', { groups: [{ name, rules }] }),
  ];
}

function alertsOfRuns(pods: string): readonly Alert[] {
  const lag = `rate(k8sop_event_loop_lag_seconds_bucket{${pods}}[10m])`;
  return [
    {
      alert: 'ReconcileStuck',
      expr: `k8sop_reconcile_stuck{${pods}} > 0`,
      wait: '10m',
      summary: 'a run ignores its abort signal and blocks its object',
    },
    {
      alert: 'MainThreadIsBusy',
      expr: `histogram_quantile(0.99, sum by (pod, le) (${lag})) > 0.1`,
      wait: '10m',
      summary: 'its runs are late, because something keeps the processor',
    },
  ];
}

function alertsOfElections(pods: string): readonly Alert[] {
  const leaders = `leader_election_master_status{${pods}}`;
  return [
    {
      alert: 'NotOneLeader',
      expr: `sum(${leaders}) != 1 or absent(${leaders})`,
      wait: '1m', // longer than a hand-over, and than one scrape is older than another
      summary: 'no replica leads, or two do',
    },
  ];
}

/** Those of kube-state-metrics and of the kubelet never fire where their series are missing. */
function alertsOfReplicas(name: string, namespace: string): readonly Alert[] {
  const pods = `namespace="${namespace}",pod=~"${name}-.*"`;
  const set = `namespace="${namespace}",statefulset="${name}"`;
  const volumes = `namespace="${namespace}",persistentvolumeclaim=~"data-${name}-.*"`;
  return [
    {
      alert: 'ReplicaMissing',
      expr: `kube_statefulset_status_replicas_ready{${set}} < kube_statefulset_replicas{${set}}`,
      wait: '10m',
      summary: 'a replica is missing; of three, one more loss stops the work',
    },
    {
      alert: 'NeedsAttention',
      expr: `increase(k8sop_raft_problems_total{${pods}}[15m]) > 0`,
      wait: '0m',
      summary: 'its log says what to change',
    },
    {
      alert: 'CertificateEnds',
      expr: `k8sop_raft_certificate_expiry_timestamp_seconds{${pods}} - time() < 14 * 86400`,
      wait: '1h',
      summary: 'a certificate of the peers ends within two weeks',
    },
    {
      alert: 'VolumeFillsUp',
      expr: `kubelet_volume_stats_available_bytes{${volumes}} < 128 * 1024 * 1024`, // above the reserve at which writes wait
      wait: '5m',
      summary: 'a volume is nearly full',
    },
  ];
}
