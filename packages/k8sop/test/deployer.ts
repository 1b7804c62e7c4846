/** Runs the steps of `k8sop deploy` for releases of `shopOperator` in the test's process, without its build and its plan. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiServer, type ApiServerOptions, manualClock, startApiServer } from '@k8sop/apiserver';
import type { KubeObject } from '@k8sop/builders';
import { MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from '@k8sop/builders/kinds';
import type { DeployOptions } from '@k8sop/operator';
import { type Clock, HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { injectCaBundle } from '../../operator/src/certificates/ca-bundle.ts';
import { Cluster } from '../src/commands/deploy/cluster.ts';
import { readInstallation, type Release, releaseOf } from '../src/commands/deploy/installation.ts';
import { checkedRollout } from '../src/commands/deploy/preflight.ts';
import { assertDeployable } from '../src/commands/deploy/refusals.ts';
import type { Step } from '../src/commands/deploy/rollout-steps.ts';
import { runSteps } from '../src/commands/deploy/run-steps.ts';
import { shopOperator } from './fixtures/shop-operator.ts';

export const signal: AbortSignal = new AbortController().signal;

export async function release(env: Record<string, string>, options: DeployOptions = {}): Promise<Release> {
  return releaseOf(await shopOperator(env).manifests({ image: 'shop:1', env, ...options }));
}

/** The steps that `k8sop deploy` would run now. */
export async function stepsFor(next: Release, cluster: Cluster, force = false): Promise<readonly Step[]> {
  const installation = await readInstallation(next, cluster);
  await assertDeployable(next, installation, cluster);
  return (await checkedRollout(next, installation, cluster, force)).steps;
}

/** Like `kubectl apply --server-side`. */
export async function applyAll(objects: readonly KubeObject[], cluster: Cluster): Promise<void> {
  for (const object of objects) await cluster.apply(object, { force: false });
}

export interface SimulatedCluster extends AsyncDisposable {
  readonly api: ApiServer;
  readonly cluster: Cluster;
  connect(user: string): Promise<Cluster>;
  run(steps: readonly Step[], force?: boolean): Promise<void>;
  deploy(next: Release, force?: boolean): Promise<void>;
}

/** An embedded API server with simulated pods. Its clock advances while a step waits. */
export async function simulatedCluster(options: ApiServerOptions = {}): Promise<SimulatedCluster> {
  const clock = manualClock();
  const api = await startApiServer({ workloads: true, clock, ...options });
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-deploy-'));
  const clients: HttpKubeClient[] = [];
  const connect = async (user?: string): Promise<Cluster> => {
    const kubeconfig = join(folder, `${clients.length}`);
    await writeFile(kubeconfig, api.kubeconfig(user));
    const client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig }) });
    clients.push(client);
    return new Cluster(client, signal);
  };
  const cluster = await connect();
  let pending = '';
  /** Simulated pods run no code, so this sets the `caBundle` for them. */
  const passTime = async (): Promise<void> => {
    const injection = { client: cluster.client, caBundle: btoa(api.ca), isOurs: () => true, signal };
    const kinds = pending.includes('caBundle') ? [MutatingWebhookConfiguration, ValidatingWebhookConfiguration] : [];
    for (const kind of kinds) await injectCaBundle({ kind, name: 'shop' }, injection);
    await clock.advance('5s');
  };
  const waiting: Clock = {
    nowMs: () => clock.nowMs(),
    wallMs: () => clock.nowMs(),
    setTimer(_, wake) {
      void passTime().then(wake);
      return { cancel() {} };
    },
  };
  const run = (steps: readonly Step[], force = false): Promise<void> =>
    runSteps(steps, cluster, { force, clock: waiting, timeoutMs: 120_000, onProgress: (what) => (pending = what) });
  return {
    api,
    cluster,
    connect,
    run,
    deploy: async (next, force) => run(await stepsFor(next, cluster, force), force),
    async [Symbol.asyncDispose]() {
      for (const client of clients) await client[Symbol.asyncDispose]();
      await api.stop();
      await rm(folder, { recursive: true });
    },
  };
}
