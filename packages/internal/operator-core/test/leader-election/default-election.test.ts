/** An operator that chooses no election has one writer: among its generated pods, and beside a process outside the cluster. */
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import { LeaseElection } from '@k8sop/leader-election';
import { Manager } from '@k8sop/operator-core';
import { openGate, silentLogger } from '@k8sop/runtime/internal';
import { describe, expect, it, vi } from 'vitest';
import { paths, type TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { webApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { managedWebApps, startWithWebApps, webApps } from '../web-apps.ts';

const idle = webApps(async () => {});

async function deploymentOf(operator: Pick<Manager, 'manifests'>): Promise<V1Deployment> {
  const { objects } = await operator.manifests({ namespace: 'default' });
  return objects.find(({ kind }) => kind === 'Deployment') as V1Deployment;
}

/** The Lease is then in the cluster of the kubeconfig, also if this test runs in a pod. */
function stubDefaultLease(): void {
  vi.stubEnv('K8SOP_LEASE', 'webapp-operator').stubEnv('KUBERNETES_SERVICE_HOST', undefined);
}

describe('the generated pods', () => {
  it('are one replica with Recreate, and may use the Lease that K8SOP_LEASE names', async () => {
    const { spec } = await deploymentOf(idle);
    expect(spec).toMatchObject({ replicas: 1, strategy: { type: 'Recreate' } });
    expect(spec?.template.spec?.containers[0]?.env).toContainEqual({ name: 'K8SOP_LEASE', value: 'webapp-operator' });
    const { objects } = await idle.manifests();
    const role = objects.find(({ kind }) => kind === 'Role');
    expect(role).toMatchObject({ rules: [{ verbs: ['create'] }, { resourceNames: ['webapp-operator'] }] });
  });

  it('lead one at a time', async () => {
    await using cluster = await startWithWebApps();
    stubDefaultLease();
    vi.stubEnv('POD_NAME', 'old');
    const otherProcess = idle.withLeaderElection(new LeaseElection('webapp-operator'));
    await using old = await RunningOperator.start(cluster, otherProcess);
    vi.stubEnv('POD_NAME', 'replacement');
    await using replacement = RunningOperator.launch(cluster.kubeconfig, idle);
    const { holder } = await replacement.log.logged(({ msg }) => msg === 'lease: another replica holds it');
    expect(holder).toMatch(/^old_/);
    await old.stop();
    await replacement.leads();
  });

  it('reject a second run() in one process until the first has ended, and name Manager', async () => {
    await using cluster = await startWithWebApps();
    stubDefaultLease();
    await using first = await RunningOperator.start(cluster, idle);
    await using second = RunningOperator.launch(cluster.kubeconfig, idle.named('second'));
    await expect(second.done).rejects.toThrow(/compete for the Lease webapp-operator.*one Manager/);
    await first.stop();
    await using later = RunningOperator.launch(cluster.kubeconfig, idle);
    await later.leads();
  });
});

it('pods without K8SOP_LEASE all lead, as those of a DaemonSet must', async () => {
  await using cluster = await startWithWebApps();
  vi.stubEnv('K8SOP_LEASE', undefined);
  await using first = RunningOperator.launch(cluster.kubeconfig, idle);
  await using second = RunningOperator.launch(cluster.kubeconfig, idle);
  await Promise.all([first.leads(), second.leads()]);
  expect(await cluster.get('/apis/coordination.k8s.io/v1/namespaces/default/leases/webapp-operator')).toBeUndefined();
});

describe('run() outside a pod', () => {
  type Runnable = Pick<Manager, 'manifests' | 'run'>;
  type Definition = (operator: typeof idle) => Runnable;
  const deployments = '/apis/apps/v1/namespaces/default/deployments';

  async function deploy(cluster: TestCluster, operator: Runnable, readyReplicas: number): Promise<void> {
    const deployment = await deploymentOf(operator);
    await cluster.create(deployments, deployment);
    await cluster.patch(`${deployments}/${deployment.metadata.name}/status`, {
      status: { replicas: 1, readyReplicas },
    });
  }

  /** Resolves after the first reconcile. */
  async function runBeside(define: Definition, readyReplicas: number): Promise<string> {
    await using cluster = await startWithWebApps();
    vi.stubEnv('KUBERNETES_SERVICE_HOST', undefined);
    vi.stubEnv('POD_NAMESPACE', 'default'); // a developer's shell may set it
    const stop = new AbortController();
    const operator = define(webApps(async () => stop.abort()).logger(silentLogger));
    await deploy(cluster, operator, readyReplicas);
    await cluster.create(paths.webapps, webApp('shop'));
    await operator.run({ kubeconfig: cluster.kubeconfig, signal: stop.signal });
    return 'reconciled';
  }

  it.each<[string, Definition]>([
    ['webapp-operator', (operator) => operator],
    ['shop', (operator) => operator.deployAs('shop')],
    ['turns', (operator) => operator.withLeaderElection(new LeaseElection('turns'))],
    ['both', () => new Manager({ name: 'both' }).logger(silentLogger).add(managedWebApps(async () => {}))],
  ])('throws while the Deployment %s has a ready pod, and names the command that stops it', async (name, define) => {
    await expect(runBeside(define, 1)).rejects.toThrow(
      `kubectl scale deployment ${name} --namespace default --replicas 0`,
    );
  });

  it.each<[string, Definition, number]>([
    ['the Deployment has no ready pod', (operator) => operator, 0],
    ['it has namespaces of its own', (operator) => operator.namespaces('default'), 1],
    ['a gate decides, as under k8sop dev', (operator) => operator.withLeaderElection(openGate), 1],
  ])('reconciles if %s', async (_, define, readyReplicas) => {
    expect(await runBeside(define, readyReplicas)).toBe('reconciled');
  });

  it('waits as a standby if the deployed pod holds its Lease, and throws if it would use another', async () => {
    await using cluster = await startWithWebApps();
    vi.stubEnv('KUBERNETES_SERVICE_HOST', undefined).stubEnv('POD_NAMESPACE', 'default');
    const electing = (lease: string) => idle.deployAs('shop').withLeaderElection(new LeaseElection(lease));
    vi.stubEnv('POD_NAME', 'shop-5c6b-k8');
    await using pod = await RunningOperator.start(cluster, electing('turns'));
    await deploy(cluster, electing('turns'), 1);
    vi.stubEnv('POD_NAME', 'laptop');
    const { kubeconfig } = cluster;
    await expect(electing('other').logger(silentLogger).run({ kubeconfig })).rejects.toThrow('runs in this cluster');

    const stop = new AbortController();
    const lines: string[] = [];
    const note = (_: string, fields?: object): void => void lines.push(JSON.stringify(fields));
    const logger = { ...silentLogger, info: note, child: () => logger };
    const running = electing('turns').logger(logger).probes(false).run({ kubeconfig, signal: stop.signal });
    await Promise.race([running, vi.waitFor(() => expect(lines.join()).toContain('shop-5c6b-k8'), 30_000)]);
    await pod[Symbol.asyncDispose]();
    await expect
      .poll(() => cluster.get('/apis/coordination.k8s.io/v1/namespaces/default/leases/turns'), { timeout: 30_000 })
      .toMatchObject({ spec: { holderIdentity: expect.stringMatching(/^laptop_/) } });
    stop.abort();
    await running;
  });
});
