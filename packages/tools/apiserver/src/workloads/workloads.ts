/**
 * Runs workloads: controllers as in kube-controller-manager, a scheduler, and simulated nodes. Each controller watches
 * its own kind and the related kinds that it declares.
 */
import type { ApiCore } from '../rest/api-core.ts';
import { StatusError } from '../rest/reply/status-error.ts';
import { controllerWrite, systemWrite } from '../rest/write/write-context.ts';
import type { StoreEvent } from '../store/store-entry.ts';
import { autoscalers } from './autoscaler.ts';
import { Cluster } from './cluster.ts';
import type { Controller } from './controller.ts';
import { cronJobs } from './cron-job/cron-job.ts';
import { daemonSets } from './daemon-set/daemon-set.ts';
import { deployments } from './deployment/deployment.ts';
import { disruptionBudgets } from './disruption-budget.ts';
import type { Writer } from './event-recorder.ts';
import { finishedJobs } from './job/finished-jobs.ts';
import { jobs } from './job/job.ts';
import type { KindName, Kinds } from './kinds.ts';
import {
  type ContainerBehaviour,
  ContainerBehaviours,
  type ContainerMatch,
  type Simulation,
} from './node/container-behaviour.ts';
import { Kubelet } from './node/kubelet.ts';
import { nodeLifecycle } from './node/node-lifecycle.ts';
import { Scheduler } from './node/scheduler.ts';
import { newNode, simulatedNodes } from './node/simulated-node.ts';
import { TaintEviction } from './node/taint-eviction.ts';
import { ReconcileQueue } from './reconcile-queue.ts';
import { replicaSets, replicationControllers } from './replica-set.ts';
import { endpointSlices } from './service/endpoint-slices.ts';
import { endpoints } from './service/endpoints.ts';
import { loadBalancers } from './service/load-balancers.ts';
import { statefulSets } from './stateful-set/stateful-set.ts';
import { claims } from './storage/claims.ts';
import { defaultClass } from './storage/default-class.ts';
import { ephemeralClaims } from './storage/ephemeral-claims.ts';
import { volumes } from './storage/volumes.ts';

/** Options of the simulated nodes on which workloads get their pods. */
export interface WorkloadOptions {
  /**
   * Nodes that exist from the start. All nodes are simulated, also those that are created later. With 0 there is neither
   * scheduler nor kubelet: pods stay pending until the test binds them and writes their status. Integer ≥ 0. @default 1
   */
  readonly nodes?: number;
  /** Pod IPs begin at a random address of 10.244.0.0/16. @default false: they begin at 10.244.0.1 */
  readonly randomPodIps?: boolean;
}

const controllers: readonly Controller[] = [
  deployments,
  replicaSets,
  replicationControllers,
  statefulSets,
  daemonSets,
  jobs,
  finishedJobs,
  cronJobs,
  endpoints,
  endpointSlices,
  loadBalancers,
  claims,
  ephemeralClaims,
  volumes,
  disruptionBudgets,
  autoscalers,
  nodeLifecycle,
];

export class Workloads {
  readonly #behaviours: ContainerBehaviours;
  readonly #core: ApiCore;
  readonly #nodes: number;
  readonly #queue: ReconcileQueue;
  readonly #kubelet: Kubelet;
  readonly #controllers: readonly Controller[];
  readonly #clusters = new Map<Controller, Cluster>();

  constructor(core: ApiCore, { nodes = 1, randomPodIps = false }: WorkloadOptions, report: (error: unknown) => void) {
    this.#core = core;
    this.#nodes = nodes;
    this.#queue = new ReconcileQueue(core.clock, (error) => {
      if (!(error instanceof StatusError)) report(error); // rejections, such as by a quota, are expected
    });
    this.#behaviours = new ContainerBehaviours(() => this.#enqueueAll(this.#kubelet));
    this.#kubelet = new Kubelet(this.#behaviours, randomPodIps ? core.random.below(60_000) : 0);
    const simulation = nodes === 0 ? [] : [new Scheduler(), this.#kubelet, simulatedNodes];
    this.#controllers = [...controllers, new TaintEviction(), ...simulation];
    for (const controller of this.#controllers) {
      this.#clusters.set(controller, new Cluster(core, writerOf(controller)));
    }
  }

  async start(): Promise<void> {
    for (const controller of this.#controllers) this.#watch(controller);
    this.resync();
    if (this.#nodes === 0) return;
    const cluster = this.#clusterOf(this.#kubelet);
    const kind = 'storageclasses.storage.k8s.io';
    if (cluster.list(kind).length === 0) await cluster.create(kind, defaultClass);
    for (let number = 1; number <= this.#nodes; number++) {
      const name = `node-${number}`;
      if (cluster.get('nodes', undefined, name) === undefined) await cluster.create('nodes', newNode(name));
    }
  }

  /** Throws RangeError for a malformed duration, and where no node is simulated. */
  simulate(match: ContainerMatch, behaviour: ContainerBehaviour): Simulation {
    if (this.#nodes === 0) throw new RangeError('option workloads.nodes is 0, so nothing runs containers');
    return this.#behaviours.add(match, behaviour);
  }

  /** Resets all containers to their default behaviour. */
  endSimulations(): void {
    this.#behaviours.clear();
  }

  /** Requeues every object, after the store was restored. */
  resync(): void {
    this.#queue.clear();
    for (const controller of this.#controllers) {
      controller.clearCache?.();
      this.#enqueueAll(controller);
    }
  }

  stop(): void {
    this.#queue.stop();
  }

  #watch(controller: Controller): void {
    const { registry } = this.#core;
    const cluster = this.#clusterOf(controller);
    registry.builtin(controller.kind).collection.subscribe(({ entry }) => this.#enqueue(controller, entry.key));
    for (const [kind, keysOf] of Object.entries(controller.watches)) {
      registry.builtin(kind).collection.subscribe(({ entry, previous }: StoreEvent) => {
        for (const key of keysOf(entry.object, cluster)) this.#enqueue(controller, key);
        if (previous === undefined || previous.object.metadata === entry.object.metadata) return;
        for (const key of keysOf(previous.object, cluster)) this.#enqueue(controller, key);
      });
    }
  }

  #enqueueAll(controller: Controller): void {
    const { collection } = this.#core.registry.builtin(controller.kind);
    collection.forEach(undefined, ({ key }) => this.#enqueue(controller, key));
  }

  #enqueue(controller: Controller, key: string): void {
    const { kind, name } = controller;
    this.#queue.add(`${name}/${kind}/${key}`, async () => {
      const entry = this.#core.registry.builtin(kind).collection.get(key);
      const cluster = this.#clusterOf(controller);
      if (entry !== undefined) return await controller.reconcile(entry.object as unknown as Kinds[KindName], cluster);
      await controller.removed?.(key, cluster);
      return undefined;
    });
  }

  #clusterOf(controller: Controller): Cluster {
    const cluster = this.#clusters.get(controller);
    if (cluster === undefined) throw new Error(`controller ${controller.name} has no cluster`);
    return cluster;
  }
}

/** Each controller writes as its own ServiceAccount. */
function writerOf({ name: component }: Controller): Writer {
  const isManaged = component.endsWith('-controller');
  return { component, context: isManaged ? controllerWrite(component) : { ...systemWrite, manager: component } };
}
