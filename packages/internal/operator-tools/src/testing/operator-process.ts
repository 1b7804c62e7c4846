/** One life of an operator under test, from its start to its shutdown or crash. It leads from the start, without an election. */
import { once } from 'node:events';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { RaftConfig } from '@k8sop/leader-election';
import { type MetricsRegistry, type ProcessParts, reconciles, runControllers } from '@k8sop/operator-core';
import { type ControllerSpec, openGate, PrometheusMetrics } from '@k8sop/runtime/internal';
import type { KubeObject, LeadershipGate } from '@k8sop/runtime';
import { MovableClock } from './movable-clock.ts';
import { type Interference, operatorClient, type Traffic } from './operator-client.ts';
import type { TestCluster } from './test-cluster.ts';

const pollMs = 5;
/** A change of the test reaches the operator through its watches, some turns of their common event loop later. */
const quietPolls = 5;
/** Longer than each wait of a shutdown. */
const shutdownStepMs = 60_000;

export class OperatorProcess {
  /** Rejects if the operator fails, so that every wait fails with it. Never resolves. */
  readonly failed: Promise<never>;
  readonly #traffic: Traffic = { inFlight: 0, total: 0 };
  readonly #leadership = new AbortController();
  readonly #stop = new AbortController();
  readonly #crash = new AbortController();
  /** Runs ahead of the cluster's clock after a crash, so that the shutdown waits for nothing. */
  readonly #clock: MovableClock;
  readonly #registry: MetricsRegistry;
  readonly #authorsMetrics: ReadonlySet<string>;
  readonly #ended: Promise<void>;
  readonly #isLeading: () => boolean;
  /** After this long the operator counts as started, because a kind that it cannot watch would block a controller forever. */
  readonly #startLimit: AbortSignal;
  #isStarted = false;
  #hasEnded = false;

  constructor(
    cluster: Pick<TestCluster, 'log' | 'auth' | 'webhooks' | 'withinMs' | 'clock' | 'raft' | 'confine'>,
    { controllers, settings }: ProcessParts,
    interference?: Interference,
  ) {
    const { log, auth, webhooks } = cluster;
    const leadingBefore = log.leadingCount;
    this.#isLeading = () =>
      log.leadingCount >= leadingBefore + controllers.filter(({ spec }) => reconciles(spec)).length;
    this.#startLimit = AbortSignal.timeout(cluster.withinMs);
    this.#clock = new MovableClock(cluster.clock);
    this.#registry = new PrometheusMetrics(settings.metrics as MetricsRegistry | undefined).registry;
    this.#authorsMetrics = new Set(this.#metricNames());
    const crashed = this.#crash.signal;
    const isDown = (): boolean => this.#leadership.signal.aborted && webhooks === undefined;
    const gate = gateUntil(this.#leadership.signal, interference?.gate);
    const ports = {
      election: settings.election instanceof RaftConfig ? cluster.raft.election(gate, crashed) : gate,
      logger: log.loggerUntil(crashed),
      metrics: this.#registry,
      webhooks,
    };
    const inTurn = interference?.numbersWrites === true && { applyAllConcurrency: 1 };
    const run = cluster.confine(() =>
      runControllers(
        controllers.map(({ spec }) => ({ spec: { ...observed(spec, interference), ...inTurn } })),
        { ...settings, ...ports, probes: false, stopsOnSignals: false },
        { signal: this.#stop.signal },
        this.#clock,
        {
          auth,
          random: interference?.random,
          Client: operatorClient({ traffic: this.#traffic, crashed, isDown, clock: this.#clock, interference }),
        },
      ),
    );
    this.failed = run.then(() => new Promise<never>(() => {}));
    this.failed.catch(() => {});
    this.#ended = run.catch(() => {}).then(() => void (this.#hasEnded = true));
  }

  /** Resolves once the operator has started, and no reconcile is due or in progress. */
  async idle(): Promise<void> {
    for (let quiet = 0; quiet < quietPolls && !this.#stop.signal.aborted; quiet++) {
      await Promise.race([this.failed, delay(pollMs)]);
      if (await this.#isBusy()) quiet = -1;
    }
  }

  /** Whether `idle` has stopped waiting for a controller that still has not started. */
  get isBlocked(): boolean {
    return this.#startLimit.aborted && !this.#stop.signal.aborted && !this.#isLeading();
  }

  /** A number that rises with each request, watch event and reconcile. Undefined while one of them is in progress. */
  async activity(): Promise<number | undefined> {
    const reconciles = await this.#sum('controller_runtime_reconcile_total');
    const isBusy = (await this.#isBusy()) || this.#traffic.inFlight > 0 || this.#crash.signal.aborted;
    return isBusy ? undefined : reconciles + this.#traffic.total;
  }

  /** Stops reconciling and watching. Webhooks continue, as on another replica, and keep their caches current. */
  stepDown(): void {
    this.#leadership.abort(new Error('the operator is down'));
  }

  /** Blocks all writes and aborts `ctx.signal` before it returns. Resolves when the process has released its resources. */
  async crash(): Promise<void> {
    const reason = new Error('the operator has crashed');
    for (const controller of [this.#crash, this.#stop, this.#leadership]) controller.abort(reason);
    for (await nextTurn(); !this.#hasEnded; await Promise.race([this.#ended, delay(1)]))
      this.#clock.advance(shutdownStepMs);
    for (const name of this.#metricNames()) {
      if (!this.#authorsMetrics.has(name)) this.#registry.removeSingleMetric(name);
    }
  }

  /** Shuts down as after SIGTERM. */
  stop(): Promise<void> {
    this.#stop.abort(new Error('the test is over'));
    return this.#ended;
  }

  async #isBusy(): Promise<boolean> {
    // Controllers lead after the first list. Until the watch is open, too, a change made since that list is not in the queue.
    this.#isStarted ||= this.#startLimit.aborted || (this.#isLeading() && this.#traffic.inFlight === 0);
    return (
      !this.#isStarted ||
      (await this.#sum('workqueue_depth')) + (await this.#sum('controller_runtime_active_workers')) > 0
    );
  }

  async #sum(name: string): Promise<number> {
    const series = await this.#registry.getSingleMetric(name)?.get();
    return series?.values.reduce((sum, { value }) => sum + value, 0) ?? 0;
  }

  #metricNames(): readonly string[] {
    return this.#registry.getMetricsAsArray().map(({ name }) => name);
  }
}

/** `spec` with handlers that report how they end. */
function observed(spec: ControllerSpec, interference: Interference | undefined): ControllerSpec {
  if (interference?.handled === undefined) return spec;
  const observe =
    (handler: ControllerSpec['reconcile']): ControllerSpec['reconcile'] =>
    async (ctx) => {
      const object = ctx.resource as KubeObject;
      try {
        const action = await handler(ctx);
        interference.handled?.(object, { action });
        return action;
      } catch (error) {
        if (!ctx.signal.aborted) interference.handled?.(object, { error });
        throw error;
      }
    };
  const { reconcile, onDelete } = spec;
  return { ...spec, reconcile: observe(reconcile), ...(onDelete === undefined ? {} : { onDelete: observe(onDelete) }) };
}

/** A gate that is open until `lost` aborts. */
function gateUntil(lost: AbortSignal, gate: LeadershipGate = openGate): LeadershipGate {
  return {
    ...gate,
    async run(lead, { signal }) {
      await gate.run(lead, { signal: AbortSignal.any([signal, lost]) });
      if (lost.aborted && !signal.aborted) await once(signal, 'abort');
    },
  };
}
