/** Runs `k8sop deploy` and `k8sop uninstall` for releases of `shopOperator` in the test's process, in simulated time. */
import { type ApiServer, type ApiServerOptions, manualClock, startApiServer } from '@k8sop/apiserver';
import type { KubeObject } from '@k8sop/builders';
import {
  CustomResourceDefinition,
  type Kind,
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
} from '@k8sop/builders/kinds';
import type { DeployOptions } from '@k8sop/operator';
import { type HttpKubeClient } from '@k8sop/runtime';
import { seededRandom, systemClock } from '@k8sop/runtime/internal';
import { injectCaBundle } from '../../../internal/certificates/src/ca-bundle.ts';
import type { Cluster } from '../src/commands/installation/cluster.ts';
import { type Release, releaseOf } from '../src/commands/installation/installation.ts';
import { checkedRollout } from '../src/commands/installation/preflight.ts';
import type { Step } from '../src/commands/installation/rollout-steps.ts';
import { clusterOf, deploy, uninstall } from '../../../../e2e/models/deploy/commands.ts';
import { type Running, Scheduler } from '../../../../e2e/models/deploy/scheduler.ts';
import { clientOf } from '../../../../e2e/models/deploy/world.ts';
import { shopOperator } from './fixtures/shop/shop-operator.ts';

export const signal: AbortSignal = new AbortController().signal;

export async function release(env: Record<string, string>, options: DeployOptions = {}): Promise<Release> {
  return releaseOf(await shopOperator(env).manifests({ image: 'shop:1', env, ...options }));
}

/** The steps that `k8sop deploy` would run now. */
export async function stepsFor(next: Release, cluster: Cluster, force = false): Promise<readonly Step[]> {
  return (await checkedRollout(next, cluster, force)).steps;
}

/** Like `kubectl apply --server-side`. */
export async function applyAll(objects: readonly KubeObject[], cluster: Cluster): Promise<void> {
  for (const object of objects) await cluster.apply(object, { force: false });
}

export interface SimulatedCluster extends AsyncDisposable {
  readonly api: ApiServer;
  /** For the test's own requests. */
  readonly cluster: Cluster;
  readonly scheduler: Scheduler;
  /** The output of all commands. */
  readonly lines: string[];
  connect(user: string): Cluster;
  /** Starts a deploy, which makes progress during `finish`. */
  start(next: Release, force?: boolean): Running;
  /** Runs all started commands to their end, and rejects with the error of this one. */
  finish(command: Running): Promise<void>;
  deploy(next: Release, force?: boolean): Promise<void>;
  uninstall(name?: string): Promise<void>;
}

/** An embedded API server with simulated pods. Its clock advances while all commands wait. They run as the first user. */
export async function simulatedCluster(options: ApiServerOptions = {}): Promise<SimulatedCluster> {
  const clock = manualClock();
  const api = await startApiServer({ workloads: true, tls: false, clock, ...options });
  const clients: HttpKubeClient[] = [];
  const connect = (user?: string): Cluster => {
    const client = clientOf(api, user);
    clients.push(client);
    return clusterOf({ client, clock: systemClock, signal });
  };
  const cluster = connect();
  const scheduler = new Scheduler(clock, cluster.client, seededRandom(1));
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  /** Simulated pods run no code, so this sets the `caBundle` for them. It fails during an outage, as theirs would. */
  const injectAll = async (): Promise<void> => {
    const injection = { client: cluster.client, caBundle: btoa('ca'), isOurs: () => true, signal };
    for (const kind of [
      CustomResourceDefinition,
      MutatingWebhookConfiguration,
      ValidatingWebhookConfiguration,
    ] as Kind<KubeObject>[])
      for (const { metadata } of await cluster.client.listPage(kind, { signal }).then(
        ({ items }) => items,
        () => [],
      ))
        await injectCaBundle({ kind, name: metadata.name ?? '' }, injection);
  };
  const start = (next: Release, force?: boolean): Running =>
    scheduler.start((process) => deploy(next, process, log, force));
  const finish = async ({ ended }: Running): Promise<void> => {
    await scheduler.run(injectAll);
    const error = await ended;
    if (error !== undefined) throw error;
  };
  return {
    api,
    cluster,
    scheduler,
    lines,
    connect,
    start,
    finish,
    deploy: (next, force) => finish(start(next, force)),
    uninstall: (name = 'shop') => finish(scheduler.start((process) => uninstall(name, process, log))),
    async [Symbol.asyncDispose]() {
      for (const client of clients) await client[Symbol.asyncDispose]();
      await api.stop();
    },
  };
}
