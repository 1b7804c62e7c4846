/** The generated alerts and dashboard, evaluated by a real Prometheus that scrapes running operators. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Secret, Service } from '@k8sop/builders';
import { LeaseElection, RaftConfig } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';
import { Condition } from '@k8sop/runtime';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { requireProgram } from '../../../../tools/apiserver/test/find-program.ts';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';
import { Authority, writeSecret } from '../../../../raft-grpc/test/certificates.ts';
import { WebApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { paths } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { startWithWebApps, webApps } from '../web-apps.ts';

const prometheus = requireProgram('prometheus');
const patience = { timeout: 50_000, interval: 250 };
const raft = new RaftConfig('web').serviceName('peers');
const alone = (port: number): RaftConfig =>
  raft
    .nodeId(0)
    .host('127.0.0.1')
    .peers({ 0: `127.0.0.1:${port}` });
const app = (name: string) => WebApp.manifest(name, { spec: { image: 'nginx', replicas: 1 } });

/** The rules and the dashboard of the operator `web` in `namespace`. */
async function monitoringOf(namespace: string) {
  const operator = Operator.for(WebApp).reconcile(async () => {});
  const leased = operator.withLeaderElection(new LeaseElection('web'));
  const elected = { leased, hooked: leased.validate(() => undefined) }[namespace] ?? operator.withLeaderElection(raft);
  const { objects } = await elected.manifests({ namespace, monitoring: true });
  const find = (kind: string) => JSON.parse(JSON.stringify(objects.find((object) => object.kind === kind)));
  const rules: { alert: string; expr: string }[] = find('PrometheusRule').spec.groups[0].rules;
  const dashboard: { panels: { targets: { expr: string }[] }[] } = JSON.parse(
    find('ConfigMap').data[`${namespace}-web.json`],
  );
  return { rules, dashboard };
}

/** Stands in for kube-state-metrics and the kubelet. */
const clusterSeries = [
  ['healthy', 3, 2 ** 30],
  ['sick', 2, 2 ** 20],
]
  .map(
    ([namespace, ready, free]) => `kube_statefulset_replicas{namespace="${namespace}",statefulset="web"} 3
kube_statefulset_status_replicas_ready{namespace="${namespace}",statefulset="web"} ${ready}
kubelet_volume_stats_available_bytes{namespace="${namespace}",persistentvolumeclaim="data-web-0"} ${free}
kubelet_volume_stats_available_bytes{namespace="${namespace}",persistentvolumeclaim="data-web-admin-0"} 0\n`,
  )
  .join('');

/** Pods that had counted a problem before their first scrape: one has just started, and one a week ago. */
const earlyProblems = Object.entries({ recent: 0, old: 7 * 24 * 3600 })
  .map(
    ([namespace, ageSeconds]) => `k8sop_raft_problems_total{namespace="${namespace}",pod="web-0"} 1
process_start_time_seconds{namespace="${namespace}",pod="web-0"} ${Date.now() / 1000 - ageSeconds}\n`,
  )
  .join('');

describe('with Prometheus', () => {
  const cleanups: (() => unknown)[] = [];
  let [folder, url, sickPeerPort] = ['', '', 0];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'k8sop-prometheus-'));
    cleanups.push(() => rm(folder, { recursive: true }));
    const [
      port = 0,
      healthyPeer = 0,
      sickPeer = 0,
      healthyProbe = 0,
      sickProbe = 0,
      exporterPort = 0,
      hookedProbe = 0,
    ] = await freePorts(7);
    [url, sickPeerPort] = [`http://127.0.0.1:${port}`, sickPeer];
    const exporter = createServer((_, response) => response.end(clusterSeries + earlyProblems)).listen(
      exporterPort,
      '127.0.0.1',
    );
    cleanups.push(() => exporter.close());

    const [calm, troubled] = [await startWithWebApps(), await startWithWebApps()];
    cleanups.push(() => Promise.all([calm[Symbol.asyncDispose](), troubled[Symbol.asyncDispose]()]));
    await calm.create(paths.webapps, app('shop'));
    for (const name of ['throws', 'hangs', 'unready']) await troubled.create(paths.webapps, app(name));
    troubled.api.inject({ verb: 'list', resource: 'secrets' }, { status: 403 });
    troubled.api.inject({ verb: 'watch', resource: 'services' }, { status: 500 });

    const healthy = webApps((ctx) => ctx.setCondition(Condition.ready(true, 'Serving')))
      .requeueAfter('200ms')
      .withLeaderElection(alone(healthyPeer));
    const hang = Promise.withResolvers<void>();
    const signer = await Authority.create('expires tomorrow');
    const secret = await writeSecret(join(folder, 'tls'), { signer, trusts: [signer], names: ['localhost'] });
    const files = {
      certFile: join(secret, 'tls.crt'),
      keyFile: join(secret, 'tls.key'),
      caFile: join(secret, 'ca.crt'),
    };
    const sick = webApps((ctx) => {
      if (ctx.name === 'unready') return ctx.setCondition(Condition.ready(false, 'WrongImage'));
      return ctx.name === 'hangs' ? hang.promise : Promise.reject(new Error('no database'));
    })
      .timeout('100ms')
      .errorRequeue('500ms')
      .owns(Service)
      .watches(Secret, () => [])
      .withLeaderElection(alone(sickPeer).tls(TlsConfig.mtls(files)));
    const { certificate, key } = await signer.issue(['web-webhooks.default.svc']);
    const stringData = { 'tls.crt': certificate, 'tls.key': key };
    await calm.create('/api/v1/namespaces/default/secrets', { metadata: { name: 'web-webhooks-tls' }, stringData });
    vi.stubEnv('K8SOP_WEBHOOK_NAME', 'web');
    vi.stubEnv('K8SOP_WEBHOOK_ADDRESS', '127.0.0.1:0');
    vi.stubEnv('K8SOP_WEBHOOK_CERTIFICATES', 'external');
    cleanups.push(() => vi.unstubAllEnvs());
    const hooked = webApps(async () => {}).validate(() => undefined);
    const running = [
      RunningOperator.launch(calm.kubeconfig, hooked.probes({ port: hookedProbe, host: '127.0.0.1' })),
      RunningOperator.launch(calm.kubeconfig, healthy.probes({ port: healthyProbe, host: '127.0.0.1' })),
      RunningOperator.launch(troubled.kubeconfig, sick.probes({ port: sickProbe, host: '127.0.0.1' })),
    ];
    cleanups.push(() => Promise.all(running.map((operator) => operator.stop())), hang.resolve);
    await Promise.all(running.map((operator) => operator.leads()));

    const groups = await Promise.all(
      ['healthy', 'leased', 'sick', 'gone', 'hooked'].map(async (name) => ({
        name,
        rules: (await monitoringOf(name)).rules,
      })),
    );
    const target = (probe: number, labels = {}) => ({ targets: [`127.0.0.1:${probe}`], labels });
    const targets = [
      target(healthyProbe, { namespace: 'healthy', pod: 'web-0' }),
      target(healthyProbe, { namespace: 'healthy', pod: 'web-admin-0' }),
      target(healthyProbe, { namespace: 'leased', pod: 'web-7d9f8b6c5-x2x4z' }),
      target(healthyProbe, { namespace: 'leased', pod: 'web-admin-7d9f8b6c5-x2x4z' }),
      target(healthyProbe, { namespace: 'split', pod: 'web-0' }),
      target(healthyProbe, { namespace: 'split', pod: 'web-1' }),
      target(sickProbe, { namespace: 'sick', pod: 'web-0' }),
      target(hookedProbe, { namespace: 'hooked', pod: 'web-7d9f8b6c5-x2x4z' }),
      target(exporterPort),
    ];
    const configuration = {
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: ['*.rules'],
      scrape_configs: [{ job_name: 'pods', static_configs: targets }],
    };
    for (const group of groups)
      await writeFile(join(folder, `${group.name}.rules`), JSON.stringify({ groups: [group] }));
    await writeFile(join(folder, 'prometheus.yml'), JSON.stringify(configuration));
    const server = spawn(prometheus, [`--web.listen-address=127.0.0.1:${port}`], { cwd: folder, stdio: 'ignore' });
    const exited = once(server, 'exit');
    cleanups.push(() => server.kill('SIGKILL') && exited);
  });

  afterAll(async () => {
    for (const cleanup of cleanups.reverse()) await cleanup();
  });

  const ask = async (path: string) => JSON.parse(await (await fetch(`${url}/api/v1/${path}`)).text()).data;
  const hasData = async (expr: string): Promise<boolean> => {
    const { result } = await ask(`query?query=${encodeURIComponent(expr.replaceAll('$__rate_interval', '1m'))}`);
    return result.some(({ value }: { value: [number, string] }) => value[1] !== 'NaN');
  };

  /** The alerts whose expression holds, or cannot be evaluated yet. */
  async function active(namespace: string): Promise<string[]> {
    const groups: { name: string; rules: Record<string, string>[] }[] = (await ask('rules')).groups;
    const rules = groups.filter(({ name }) => name === namespace).flatMap((group) => group.rules);
    return rules
      .filter(({ state, health }) => state !== 'inactive' || health !== 'ok')
      .map(({ name, health }) => `${name} ${health}`);
  }

  /** The namespace of each series for which the alert's expression holds. */
  async function namespacesOf(alert: string, namespace: string): Promise<unknown[]> {
    const { expr = '' } = (await monitoringOf(namespace)).rules.find((rule) => rule.alert === alert) ?? {};
    const { result } = await ask(`query?query=${encodeURIComponent(expr)}`);
    return result.map(({ metric }: { metric: Record<string, string> }) => metric['namespace']);
  }

  it('every query of the dashboard has data', async () => {
    const queries = (await monitoringOf('healthy')).dashboard.panels.flatMap(({ targets }) =>
      targets.map(({ expr }) => expr),
    );
    expect(queries.length).toBeGreaterThan(15);
    for (const expr of queries) await expect.poll(() => hasData(expr), { ...patience, message: expr }).toBe(true);
  });

  it.each(['healthy', 'leased'])(
    'no alert is active for the operator in %s, next to one called web-admin',
    async (namespace) => {
      // The test's own process is the operator's, and a busy machine delays it.
      const others = async () => (await active(namespace)).filter((alert) => alert !== 'MainThreadIsBusy ok');
      await expect.poll(others, patience).toEqual([]);
    },
  );

  it('an operator without pods has no leader and is not ready', async () => {
    await expect.poll(() => active('gone'), patience).toEqual(['PodNotReady ok', 'NotOneLeader ok']);
  });

  it('NotOneLeader has the label namespace, both without a leader and with two', async () => {
    await expect
      .poll(() => hasData('count(leader_election_master_status{namespace="split"}) == 2'), patience)
      .toBe(true);
    for (const namespace of ['gone', 'split'])
      await expect.poll(() => namespacesOf('NotOneLeader', namespace), patience).toEqual([namespace]);
  });

  it('NeedsAttention holds for a problem from before the first scrape, unless the process is old', async () => {
    await expect.poll(() => namespacesOf('NeedsAttention', 'recent'), patience).toEqual(['recent']);
    expect(await namespacesOf('NeedsAttention', 'old')).toEqual([]);
  });

  it('a webhook certificate that expires tomorrow raises its alert', async () => {
    await expect.poll(() => active('hooked'), patience).toContain('WebhookCertificateExpires ok');
  });

  it('every other alert is active for an operator with that problem', async () => {
    const expected = (await monitoringOf('sick')).rules.filter(({ alert }) => alert !== 'NotOneLeader');
    const disturb = async (): Promise<string[]> => {
      await fetch(`http://127.0.0.1:${sickPeerPort}`).catch(() => {}); // plaintext on a TLS port
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400); // blocks the event loop
      return await active('sick');
    };
    await expect.poll(disturb, patience).toEqual(expected.map(({ alert }) => `${alert} ok`));
  });
});
