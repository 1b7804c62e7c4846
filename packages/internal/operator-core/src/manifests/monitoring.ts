/** Monitoring objects: a PodMonitor and a PrometheusRule for the Prometheus operator, and a dashboard for Grafana's sidecar. */
import { ConfigMap, type KubeObject, type ManifestsInput } from '@k8sop/builders';
import { alertsOf } from './alerts.ts';
import { type Contributions, workloadNeeds } from './contributions.ts';
import { dashboardOf } from './dashboard.ts';
import type { Deployment } from './deploy-options.ts';

export function monitoringOf(deployment: Deployment, contributions: Contributions): readonly ManifestsInput[] {
  const { name, namespace, monitoringLabels: labels } = deployment;
  const isStatefulSet = workloadNeeds(contributions).peers !== undefined;
  // Exactly the pod names of this workload: `web-.*` would also match those of `web-admin`. A long name costs a Deployment's pods the dash.
  const pods = `namespace="${namespace}",pod=~"${name}-${isStatefulSet ? '[0-9]+' : '[a-z0-9]+-?[a-z0-9]{5}'}"`;
  const rules = alertsOf(pods, contributions).map(({ alert, expr, wait, summary }) => ({
    alert,
    expr,
    for: wait,
    labels: { namespace, severity: 'warning' }, // an AlertmanagerConfig routes only the alerts of its own namespace
    annotations: { summary: `${name}: ${summary}` },
  }));
  const object = (kind: string, spec: object): KubeObject =>
    ({ apiVersion: 'monitoring.coreos.com/v1', kind, metadata: { name, namespace, labels }, spec }) as KubeObject;
  return [
    object('PodMonitor', {
      selector: { matchLabels: { app: name } },
      podMetricsEndpoints: [{ port: 'probes', interval: '15s' }],
    }),
    object('PrometheusRule', { groups: [{ name, rules }] }),
    new ConfigMap(`${name}-dashboard`)
      .namespace(namespace)
      .label('grafana_dashboard', '1')
      .data(`${namespace}-${name}.json`, JSON.stringify(dashboardOf(`${name} (${namespace})`, pods))),
  ];
}
