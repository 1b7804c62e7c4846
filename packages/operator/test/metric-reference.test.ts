/** The reference of metrics is written from what a running operator registers: `vitest run FILE -u` rewrites it. */
import { RaftConfig } from '@k8sop/operator';
import { PrometheusMetrics } from '@k8sop/runtime';
import { expect, it } from 'vitest';
import { RunningOperator } from './running-operator.ts';
import { startWithWebApps, webApps } from './web-apps.ts';

interface Series {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly labelNames: readonly string[];
}

const head = `# Metrics

The [probe port](environment.md#probe-port) serves these series on \`/metrics\`, together with those of a registry passed to \`.metrics()\`.
Series that controller-runtime or client-go also have use the same names, so their dashboards work. Labels never hold object names.
\`k8sop_raft_*\` exists only with \`RaftConfig\`, and [webhooks](../guide/webhooks.md#in-the-cluster) add \`k8sop_webhook_*\`.
See also [alerts and the dashboard](../how-to/alerts.md).

| Series | Type | Labels | Meaning |
| --- | --- | --- | --- |
`;

it('docs/reference/metrics.md has each series of an operator', async () => {
  await using cluster = await startWithWebApps();
  const { registry } = new PrometheusMetrics();
  const operator = webApps(async () => {})
    .metrics(registry)
    .withLeaderElection(new RaftConfig('metrics').nodeId(0).peers({ 0: '127.0.0.1:1' }).port(0));
  await using running = await RunningOperator.start(cluster, operator);
  expect((await running.probe('/metrics')).status).toBe(200);
  const all = registry.getMetricsAsArray() as unknown as readonly Series[];
  const types = new Map((await registry.getMetricsAsJSON()).map(({ name, type }) => [name, String(type)]));
  const rows = all
    .map(({ name, help, labelNames }) => `| \`${name}\` | ${types.get(name)} | ${labelNames.join(', ')} | ${help} |\n`)
    .sort();
  await expect(head + rows.join('')).toMatchFileSnapshot('../../../docs/reference/metrics.md');
});
