/** The reference of metrics is generated from what a running operator registers: `vitest run FILE -u` rewrites it. */
import { RaftConfig } from '@k8sop/leader-election';
import { PrometheusMetrics } from '@k8sop/runtime/internal';
import { expect, it, vi } from 'vitest';
import { Authority } from '../../../../raft-grpc/test/certificates.ts';
import { RunningOperator } from '../running-operator.ts';
import { startWithWebApps, webApps } from '../web-apps.ts';

interface Series {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly labelNames: readonly string[];
}

const head = `# Metrics

The [probe port](environment.md#probe-port) serves these series on \`/metrics\`, together with [your own](environment.md#export-your-own-metrics).
Series that controller-runtime or client-go also have use the same names, so their dashboards work. Labels never hold object names.
\`k8sop_raft_*\` exists only with \`RaftConfig\`, and \`k8sop_webhook_*\` only with [webhooks](../guide/webhooks.md).
See also [alerts and the dashboard](../how-to/alerts.md).

| Series | Type | Labels | Meaning |
| --- | --- | --- | --- |
`;

it('docs/reference/metrics.md has each series of an operator', async () => {
  await using cluster = await startWithWebApps();
  const { certificate, key } = await (await Authority.create('ca')).issue(['web-webhooks.default.svc']);
  const stringData = { 'tls.crt': certificate, 'tls.key': key };
  await cluster.create('/api/v1/namespaces/default/secrets', { metadata: { name: 'web-webhooks-tls' }, stringData });
  vi.stubEnv('K8SOP_WEBHOOK_NAME', 'web');
  vi.stubEnv('K8SOP_WEBHOOK_ADDRESS', '127.0.0.1:0');
  vi.stubEnv('K8SOP_WEBHOOK_CERTIFICATES', 'external');
  const { registry } = new PrometheusMetrics();
  const operator = webApps(async () => {})
    .validate(() => undefined)
    .metrics(registry)
    .withLeaderElection(new RaftConfig('metrics').nodeId(0).peers({ 0: '127.0.0.1:1' }).port(0));
  await using running = await RunningOperator.start(cluster, operator);
  await expect.poll(() => running.probe('/readyz'), { timeout: 30_000 }).toMatchObject({ status: 200 });
  const all = registry.getMetricsAsArray() as unknown as readonly Series[];
  const types = new Map((await registry.getMetricsAsJSON()).map(({ name, type }) => [name, String(type)]));
  const rows = all
    .map(({ name, help, labelNames }) => `| \`${name}\` | ${types.get(name)} | ${labelNames.join(', ')} | ${help} |\n`)
    .sort();
  await expect(head + rows.join('')).toMatchFileSnapshot('../../../../../docs/reference/metrics.md');
});
