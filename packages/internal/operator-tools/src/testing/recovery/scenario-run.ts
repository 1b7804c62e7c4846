/**
 * One run of a scenario in a new cluster, with at most one fault. Each step returns once the operator has settled.
 *
 * In some faults the scenario gets ahead of the operator, which has not handled a step when the next one comes. Between these two steps
 * the scenario cannot wait for the operator, so its reads return what they returned in the run without faults.
 */
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { partsOf } from '@k8sop/operator-core';
import { type AnyKind, type KubeObject, RuntimeError, StatusError } from '@k8sop/runtime';
import { parseDuration, systemClock } from '@k8sop/runtime/internal';
import { MovableClock } from '../movable-clock.ts';
import type { Interference } from '../operator-client.ts';
import { kindsOf } from '../rbac-report.ts';
import { type ClusterOptions, startTestCluster, type TestCluster } from '../test-cluster.ts';
import type { ObjectOptions, WaitOptions } from '../test-objects.ts';
import { instanceOf, type OperatorSource, type OperatorTest, runOperator } from '../test-operator.ts';
import { ClusterHistory, type HistoryOptions, type Outcome } from './cluster-history.ts';
import { type Fault, outageMs, type Request, type RunLog, type Step } from './faults.ts';
import { HandlerResults } from './handler-results.ts';

export interface RunOptions extends ClusterOptions, Pick<HistoryOptions, 'view'> {
  readonly ignore?: readonly string[];
  /** The wall time at which all runs start, so that schedules agree. */
  readonly startMs: number;
}

/** How a run deviates from `planned`, a run without faults. */
export interface Deviation {
  /** `new-objects`: the operator is down until after the step, and each object is created with the manifest that it has by then. */
  readonly fault: Fault | { readonly type: 'new-objects'; readonly step: number };
  readonly planned: RunLog;
  /** After its virtual time, `t.until` waits only briefly in real time, so that a check with many failed runs ends soon. */
  readonly isImpatient?: boolean;
}

/** Longer than the default requeue of five minutes with its jitter. */
export const resyncMs = 360_000;
/** A change has reached the operator after this many turns of the event loop, which the server and the operator share. */
const quietTurns = 12;
/** Longer than the first backoffs, the delay of watch events, and a requeue after one second with its jitter. */
const tickMs = 1_200;
const watchDelayMs = 500;
/** An operator that only retries has settled after this many ticks, each twice as long as the last. */
const maxRetryTicks = 6;
/** For an operator that keeps changing the cluster. */
const maxTicks = 20;
/** `t.until` waits for up to 20 minutes of virtual time. */
const maxUntilTicks = 10;
const outageTicks = 10;
/** After each step, time stops at this many requeues, and at fewer of an operator that polls without any change. */
const maxRequeues = 200;
const maxIdleRequeues = 30;

export class ScenarioRun implements AsyncDisposable {
  readonly log: RunLog = { writes: [], reads: [], steps: [], watched: new Set() };
  /** The scenario's view of the cluster. */
  readonly t: OperatorTest;
  readonly history: ClusterHistory;
  readonly handlers: HandlerResults;
  /** Whether a read has returned its result in the run without faults. */
  hasReplayed = false;
  /** Whether a race has set a status on a predecessor of the object that the scenario means. A failure then shows nothing. */
  hasHitPredecessor = false;
  readonly #cluster: TestCluster;
  readonly #fault: Deviation['fault'] | undefined;
  readonly #planned: readonly Step[];
  readonly #wait: WaitOptions;
  readonly #operator: ReturnType<typeof runOperator>;
  /** The longest time for which `.queue()` holds back a reconcile. */
  readonly #pacingMs: number;
  /** Requeues since the last step, and since the compared state last changed. */
  #requeues = { inStep: 0, idle: 0 };
  /** The step that the scenario makes without waiting for the operator, until that step has happened. */
  #earlyStep: number | undefined;
  #hasDiverged = false;
  #stall: PromiseWithResolvers<void> | undefined;
  #heldWrite: PromiseWithResolvers<void> | undefined;
  #restarted: Promise<void> | undefined;
  #lastStep: Promise<unknown> = Promise.resolve();

  static async start<K extends AnyKind>(
    source: OperatorSource<K>,
    options: RunOptions,
    deviation?: Deviation,
  ): Promise<ScenarioRun> {
    const first = instanceOf(source);
    const specs = partsOf(first).controllers.map(({ spec }) => spec);
    const { ignore = [], view } = options;
    const history = new ClusterHistory({
      ignore,
      view,
      reconciled: specs.map(({ kind }) => kind),
      known: [...specs.flatMap(kindsOf), ...(options.kinds ?? [])],
    });
    const behindMs = Date.now() - options.startMs;
    const clock = new MovableClock({ ...systemClock, wallMs: () => Date.now() - behindMs });
    let isSetUp = false;
    // TLS would take most of a run's time.
    const cluster = await startTestCluster(first, options, clock, {
      tls: false,
      workloads: { randomPodIps: true },
      onChange: (change) => isSetUp && history.record(change),
    });
    isSetUp = true;
    const pacingMs = Math.max(
      ...specs.flatMap(({ pacing }) => [pacing?.debounce?.quietMs ?? 0, pacing?.rateLimit?.perMs ?? 0]),
    );
    return new ScenarioRun({ cluster, history, pacingMs, deviation }, (interference) =>
      runOperator(cluster, first, source, {
        ...interference,
        schemas: options.installed?.schemas,
        numbersWrites: true,
      }),
    );
  }

  private constructor(
    {
      cluster,
      history,
      pacingMs,
      deviation,
    }: { cluster: TestCluster; history: ClusterHistory; pacingMs: number; deviation: Deviation | undefined },
    start: (interference: Interference) => ReturnType<typeof runOperator>,
  ) {
    const fault = deviation?.fault;
    this.#cluster = cluster;
    this.history = history;
    this.handlers = new HandlerResults(history);
    this.#pacingMs = pacingMs;
    this.#fault = fault;
    this.#wait = deviation?.isImpatient === true ? { within: '1s' } : {};
    this.#planned = deviation?.planned.steps ?? [];
    this.#operator = start({
      write: (name, send) => this.#request(this.log.writes, name, send),
      read: (name, send) => this.#request(this.log.reads, name, send),
      watch: ({ plural }) => {
        this.log.watched.add(plural);
        return fault?.type === 'delayed' && fault.resource === plural ? watchDelayMs : 0;
      },
      stall: ({ plural }) =>
        fault?.type === 'stalled' && fault.resource !== plural ? undefined : this.#stall?.promise,
      handled: (object, result) => this.handlers.record(object, result, this.nowMs),
    });
    this.t = this.#scenarioView(this.#operator.t);
  }

  get nowMs(): number {
    return this.#cluster.clock.wallMs();
  }

  /** The operator's latest warnings and errors, as lines of a message. */
  get logged(): string {
    return this.#cluster.log.text;
  }

  /** Whether the scenario needs the operator between two steps that the fault has moved together, so that the run shows nothing. */
  get isInconclusive(): boolean {
    return this.#earlyStep !== undefined || this.#hasDiverged;
  }

  /** A step that replaces the spec of `object`. */
  replaceSpec(object: KubeObject, spec: unknown): Promise<void> {
    return this.#step('edit', () => this.#cluster.objects.replaceSpec(object, spec), object);
  }

  /** Advances the clock to `wallMs`, and lets the operator settle. `result` may be a function that returns it. */
  async outcomeAt(wallMs: number, result: unknown): Promise<Outcome> {
    do await this.#advanceTowards(wallMs);
    while (this.nowMs < wallMs);
    return this.history.outcome(typeof result === 'function' ? await result() : result);
  }

  /** Advances the clock in ticks until one causes no work, so that backoffs and debouncing pass. */
  async settle(): Promise<void> {
    let before = await this.#quiet();
    for (
      let ticks = 0, retries = 0;
      ticks < maxTicks && retries < maxRetryTicks && this.#heldWrite === undefined;
      ticks++
    ) {
      const { changeCount } = this.history;
      this.#cluster.clock.advance(Math.max(tickMs * 2 ** retries, this.#pacingMs));
      const after = await this.#quiet();
      if (after === before) return;
      before = after;
      retries = this.history.changeCount === changeCount ? retries + 1 : 0;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#restarted?.catch(() => {}); // thrown by the step that waited for it
    await this.#operator.current().crash();
    await this.#operator.t[Symbol.asyncDispose]();
  }

  /** Stops at the next requeue, because one jump of the clock would run only one reconcile of an operator that polls. */
  async #advanceTowards(wallMs: number): Promise<void> {
    const { inStep, idle } = this.#requeues;
    const { progressCount } = this.history;
    const isFollowed = inStep < maxRequeues && idle < maxIdleRequeues;
    const stopMs = Math.min(wallMs, isFollowed ? this.handlers.nextRequeueMs(this.nowMs) : wallMs);
    if (stopMs > this.nowMs) this.#cluster.clock.advance(stopMs - this.nowMs);
    await this.settle();
    const count = Number(stopMs < wallMs);
    this.#requeues = { inStep: inStep + count, idle: this.history.progressCount === progressCount ? idle + count : 0 };
  }

  #scenarioView(t: OperatorTest): OperatorTest {
    const target = (
      { apiVersion, kind }: Pick<AnyKind, 'apiVersion' | 'kind'>,
      name = '',
      { namespace = 'default' }: ObjectOptions = {},
    ) => ({
      apiVersion,
      kind,
      metadata: { name, namespace },
    });
    return {
      ...t,
      apply: async (manifest, options) => {
        const object = JSON.parse(JSON.stringify(manifest)) as KubeObject;
        return this.#step(
          'apply',
          () => t.apply(manifest, options),
          target(object, object.metadata.name, object.metadata),
        );
      },
      delete: (kind, name, options) =>
        this.#step('delete', () => t.delete(kind, name, options), target(kind, name, options)),
      setStatus: (kind, name, status, options) =>
        this.#step('setStatus', () => t.setStatus(kind, name, status, options), target(kind, name, options)),
      advance: (by) =>
        this.#step(`advance ${by}`, async () => this.#cluster.clock.advance(parseDuration(by, 'advance'))),
      // An operator that is down starts after the early step.
      restart: () =>
        this.#step('restart', async () =>
          this.#earlyStep !== undefined && this.#stall === undefined ? undefined : t.restart(),
        ),
      idle: () => this.settle(),
      get: (...args) => this.#read(() => t.get(...args)),
      list: (...args) => this.#read(() => t.list(...args)),
      until: (kind, name, condition, options) =>
        this.#read(
          () => t.until(kind, name, condition, { ...this.#wait, ...options }),
          () =>
            t
              .get(kind, name, options)
              .then((object) => object !== undefined && (condition === undefined || condition(object))),
        ),
      untilGone: (kind, name, options) =>
        this.#read(
          () => t.untilGone(kind, name, { ...this.#wait, ...options }),
          async () => (await t.get(kind, name, options)) === undefined,
        ),
      [Symbol.asyncDispose]: async () => {},
    };
  }

  /** Steps run one after the other, also those of a `Promise.all`. */
  #step<T>(verb: string, change: () => Promise<T>, object?: KubeObject): Promise<T> {
    const done = this.#lastStep.then(() => {
      const name = object === undefined ? verb : `${verb} ${object.kind} ${object.metadata.name}`;
      const target = object && this.history.idOf(object);
      const ids = [target, target?.replace(/ .*\//, ' ')]; // a kind of the cluster has no namespace
      const existed = ids.some((id = '') => this.history.stored.has(id));
      const creations = Math.max(...ids.map((id = '') => this.history.creations.get(id) ?? 0));
      return this.#runStep({ name, target, existed, creations, reads: [] }, change);
    });
    this.#lastStep = done.catch(() => {});
    return done;
  }

  async #runStep<T>(step: Step, change: () => Promise<T>): Promise<T> {
    const number = this.log.steps.push(step);
    const planned = this.#planned[number - 1];
    const fault = this.#fault;
    this.history.step = number;
    this.#requeues = { inStep: 0, idle: 0 };
    if (fault !== undefined && 'step' in fault && number === (fault.type === 'new-objects' ? 1 : fault.step)) {
      this.#earlyStep = fault.type === 'missed' || fault.type === 'stalled' ? number + 1 : fault.step;
      if (fault.type === 'stalled') this.#stall = Promise.withResolvers();
      else this.#operator.current().stepDown();
    }
    const earlyStep = this.#earlyStep;
    try {
      step.result = {
        value: await (fault?.type === 'new-objects' && earlyStep !== undefined ? this.#asNew(change) : change()),
      };
      return step.result.value as T;
    } finally {
      if (number === earlyStep) {
        const isAsPlanned =
          step.existed === planned?.existed && (step.result === undefined) === (planned.result === undefined);
        this.#hasDiverged = !isAsPlanned && fault?.type !== 'new-objects' && fault?.type !== 'down';
        this.hasHitPredecessor =
          fault?.type === 'race' &&
          step.name.startsWith('setStatus ') &&
          (step.creations ?? 0) < (planned?.creations ?? 0);
        await this.#catchUp();
      }
      await this.settle();
    }
  }

  /** Leaves out a manifest that a later step replaces, and a change of an object that the operator has yet to create. */
  async #asNew(change: () => Promise<unknown>): Promise<unknown> {
    const [planned, ...later] = this.#planned.slice(this.log.steps.length - 1, this.#earlyStep);
    if (planned?.result === undefined) return change();
    const isReplaced = later.some(
      ({ name, target, result }) => name.startsWith('apply ') && target === planned.target && result !== undefined,
    );
    const { value } = planned.result;
    return isReplaced ? value : change().catch(() => value);
  }

  /** Ends the fault after the early step. */
  async #catchUp(): Promise<void> {
    await this.#clusterQuiet(); // the cluster's own controllers finish their work unobserved
    this.#earlyStep = undefined;
    if (this.#stall === undefined) return this.#operator.t.restart();
    this.#heldWrite?.resolve();
    this.#heldWrite = undefined;
    await (this.#fault?.type === 'race' ? this.#quiet() : this.settle());
    this.#stall.resolve();
    this.#stall = undefined;
  }

  /** Virtual time passes until `isMet`. */
  async #read<T>(read: () => Promise<T>, isMet: () => Promise<unknown> = async () => true): Promise<T> {
    const { steps } = this.log;
    const entry: Step['reads'][number] = {};
    const index = (steps.at(-1)?.reads.push(entry) ?? 0) - 1;
    const planned = this.#planned[steps.length - 1]?.reads[index]?.result;
    const isWaiting = async (): Promise<boolean> =>
      this.#earlyStep === undefined && !(await isMet().catch(() => false));
    for (let ticks = 0, endMs = this.nowMs + tickMs; ticks < maxUntilTicks && (await isWaiting()); ) {
      await this.#advanceTowards(endMs);
      if (this.nowMs >= endMs) endMs = this.nowMs + tickMs * 2 ** ++ticks;
    }
    if (this.#earlyStep === undefined) {
      const value = await read();
      entry.result = { value: structuredClone(value) };
      return value;
    }
    if (planned === undefined)
      throw new RuntimeError('WAIT_TIMEOUT', 'the scenario reads while the operator is paused');
    this.hasReplayed = true;
    return structuredClone(planned.value) as T;
  }

  async #request(log: Request[], name: string, send: () => Promise<unknown>): Promise<unknown> {
    const step = this.log.steps.length;
    const group = `${step} ${name.split(' ', 2).join(' ')} `;
    const id = group + log.filter((earlier) => earlier.id.startsWith(group)).length;
    log.push({ name, id, step });
    const fault = this.#fault;
    if (fault === undefined || !('request' in fault) || fault.request.id !== id) return send();
    const { type } = fault;
    if (type === 'rejected-write' || type === 'failed-read') {
      throw new StatusError(`Internal error occurred: checkRecovery failed the request ${name}`, {
        code: 500,
        reason: 'InternalError',
      });
    }
    if (type === 'race') {
      // The reconcile finishes before the operator learns of the step.
      this.#earlyStep = step + 1;
      this.#stall = Promise.withResolvers();
      this.#heldWrite = Promise.withResolvers();
      return this.#heldWrite.promise.then(send);
    }
    if (type !== 'crash-before') await send().catch(() => {});
    if (type === 'lost-response') {
      throw new RuntimeError(
        'WRITE_OUTCOME_UNKNOWN',
        `${name} may have been carried out, but checkRecovery dropped its response`,
      );
    }
    this.#restarted = type === 'outage' ? this.#outage() : this.#operator.t.restart();
    this.#restarted.catch(() => {}); // thrown by the next wait
    return undefined;
  }

  async #outage(): Promise<void> {
    await this.#operator.current().crash();
    for (let ticks = 0; ticks < outageTicks; ticks++) {
      await this.#clusterQuiet();
      this.#cluster.clock.advance(outageMs / outageTicks);
    }
    await this.#clusterQuiet();
    await this.#operator.t.restart();
  }

  /** Resolves when the cluster's controllers have no work. */
  #clusterQuiet(): Promise<string> {
    return this.#whenUnchanged(async () => `${this.history.changeCount}`);
  }

  /** Resolves when neither the operator nor the cluster's controllers have work, with a value that changes with all their work. */
  #quiet(): Promise<string> {
    return this.#whenUnchanged(async () => {
      await this.#restarted;
      if (this.#heldWrite !== undefined) return 'held';
      const count = await this.#operator.current().activity();
      return count === undefined ? undefined : `${count} ${this.history.changeCount}`;
    });
  }

  async #whenUnchanged(activity: () => Promise<string | undefined>): Promise<string> {
    const deadline = AbortSignal.timeout(this.#cluster.withinMs);
    while (!deadline.aborted) {
      await Promise.race([this.#operator.current().failed, delay(1)]); // timers that became due fire first
      const before = await activity();
      if (before === undefined) continue;
      for (let turn = 0; turn < quietTurns; turn++) await nextTurn();
      if (before === (await activity())) return before;
    }
    const fix = 'a reconcile hangs or keeps triggering the next one; if it is only slow, raise `within`';
    throw new RuntimeError(
      'WAIT_TIMEOUT',
      `the operator was still busy after ${this.#cluster.withinMs} ms: ${fix}${this.#cluster.log.textWithReconciles}`,
    );
  }
}
