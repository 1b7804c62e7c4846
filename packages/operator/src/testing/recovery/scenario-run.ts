/** One run of a scenario in a new cluster, with at most one fault. Each step returns once the operator has settled. */
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { type AnyKind, type KubeObject, parseDuration, RuntimeError, systemClock } from '@k8sop/runtime';
import { partsOf } from '../../operator-settings.ts';
import { MovableClock } from '../movable-clock.ts';
import type { Interference } from '../operator-client.ts';
import { startTestCluster, type TestCluster, type TestOptions } from '../test-cluster.ts';
import { instanceOf, type OperatorSource, type OperatorTest, runOperator } from '../test-operator.ts';
import { ClusterHistory, type Outcome } from './cluster-history.ts';
import type { Fault, RunLog } from './faults.ts';

export interface RunOptions extends TestOptions {
  readonly ignore?: readonly string[];
  /** The wall time at which all runs start, so that schedules agree. */
  readonly startMs: number;
}

/** A change has reached the operator after this many turns of the event loop, which the server and the operator share. */
const quietTurns = 12;
/** Longer than the first backoffs, and than the delay of watch events. */
const tickMs = 1_000;
const watchDelayMs = 500;
/** An operator that only retries has settled after this many ticks, each twice as long as the last. */
const maxRetryTicks = 6;
/** For an operator that keeps changing the cluster. */
const maxTicks = 20;
/** `t.until` waits for up to 17 minutes of virtual time. */
const maxUntilTicks = 10;

export class ScenarioRun implements AsyncDisposable {
  readonly log: RunLog = { writes: [], steps: [], watched: new Set() };
  /** The scenario's view of the cluster. */
  readonly t: OperatorTest;
  /** Whether the operator is down until the next step. */
  isDown = false;
  readonly #cluster: TestCluster;
  readonly #history: ClusterHistory;
  readonly #fault: Fault | undefined;
  readonly #operator: ReturnType<typeof runOperator>;
  #restarted: Promise<void> | undefined;
  #lastStep: Promise<unknown> = Promise.resolve();

  static async start<K extends AnyKind>(
    source: OperatorSource<K>,
    options: RunOptions,
    fault?: Fault,
  ): Promise<ScenarioRun> {
    const first = instanceOf(source);
    const history = new ClusterHistory(
      options.ignore ?? [],
      partsOf(first).controllers.map(({ spec }) => spec.kind.kind),
    );
    const behindMs = Date.now() - options.startMs;
    const clock = new MovableClock({ ...systemClock, wallMs: () => Date.now() - behindMs });
    let isSetUp = false;
    // TLS would take most of a run's time.
    const cluster = await startTestCluster(first, options, clock, {
      tls: false,
      onChange: (change) => isSetUp && history.record(change),
    });
    isSetUp = true;
    return new ScenarioRun(cluster, history, fault, (interference) =>
      runOperator(cluster, first, source, interference),
    );
  }

  private constructor(
    cluster: TestCluster,
    history: ClusterHistory,
    fault: Fault | undefined,
    start: (interference: Interference) => ReturnType<typeof runOperator>,
  ) {
    this.#cluster = cluster;
    this.#history = history;
    this.#fault = fault;
    this.#operator = start({
      write: (name, send) => this.#write(name, send),
      watch: ({ plural }) => {
        this.log.watched.add(plural);
        return fault?.type === 'delayed' && fault.resource === plural ? watchDelayMs : 0;
      },
    });
    const { t } = this.#operator;
    this.t = {
      ...t,
      apply: async (manifest) => {
        const { kind, metadata } = JSON.parse(JSON.stringify(manifest)) as KubeObject;
        return this.#step(`apply ${kind} ${metadata.name}`, () => t.apply(manifest));
      },
      delete: (kind, name, ...rest) => this.#step(`delete ${kind.kind} ${name}`, () => t.delete(kind, name, ...rest)),
      setStatus: (kind, name, ...rest) =>
        this.#step(`setStatus ${kind.kind} ${name}`, () => t.setStatus(kind, name, ...rest)),
      advance: (by) => this.#step(`advance ${by}`, async () => cluster.clock.advance(parseDuration(by, 'advance'))),
      restart: () => this.#step('restart', () => t.restart()),
      idle: () => this.settle(),
      get: (...args) => this.#read(() => t.get(...args)),
      list: (...args) => this.#read(() => t.list(...args)),
      until: (kind, name, condition, options) =>
        this.#read(
          () => t.until(kind, name, condition, options),
          () =>
            t
              .get(kind, name, options)
              .then((object) => object !== undefined && (condition === undefined || condition(object))),
        ),
      untilGone: (kind, name, options) =>
        this.#read(
          () => t.untilGone(kind, name, options),
          async () => (await t.get(kind, name, options)) === undefined,
        ),
      [Symbol.asyncDispose]: async () => {},
    };
  }

  get nowMs(): number {
    return this.#cluster.clock.wallMs();
  }

  /** The operator's latest warnings and errors, as lines of a message. */
  get logged(): string {
    return this.#cluster.log.text;
  }

  /** Advances the clock to `wallMs`, and lets the operator settle. */
  async outcomeAt(wallMs: number, result: unknown): Promise<Outcome> {
    if (wallMs > this.nowMs) this.#cluster.clock.advance(wallMs - this.nowMs);
    await this.settle();
    return this.#history.outcome(result);
  }

  /** Advances the clock in ticks until one causes no work, so that backoffs pass. */
  async settle(): Promise<void> {
    let before = await this.#quiet();
    for (let ticks = 0, retries = 0; ticks < maxTicks && retries < maxRetryTicks; ticks++) {
      const { changeCount } = this.#history;
      this.#cluster.clock.advance(tickMs * 2 ** retries);
      const after = await this.#quiet();
      if (after === before) return;
      before = after;
      retries = this.#history.changeCount === changeCount ? retries + 1 : 0;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#restarted?.catch(() => {}); // thrown by the step that waited for it
    await this.#operator.current().crash();
    await this.#operator.t[Symbol.asyncDispose]();
  }

  /** Steps run one after the other, also those of a `Promise.all`. */
  #step<T>(name: string, change: () => Promise<T>): Promise<T> {
    const step = this.#lastStep.then(() => this.#runStep(name, change));
    this.#lastStep = step.catch(() => {});
    return step;
  }

  async #runStep<T>(name: string, change: () => Promise<T>): Promise<T> {
    const number = this.log.steps.push({ name, isRead: false });
    const fault = this.#fault;
    const wasDown = this.isDown;
    const goesDown = fault !== undefined && 'step' in fault && fault.step === number;
    if (goesDown) this.#operator.current().stepDown();
    this.isDown ||= goesDown;
    try {
      const result = await change();
      if (wasDown) this.isDown = false;
      return result;
    } finally {
      if (fault?.type === 'down') this.isDown = false;
      if (!this.isDown && (goesDown || wasDown)) {
        await this.#quiet(); // the cluster's own controllers finish their work unobserved
        await this.#operator.t.restart();
      }
      await this.settle();
    }
  }

  /** Virtual time passes until `isMet`. */
  async #read<T>(read: () => Promise<T>, isMet: () => Promise<unknown> = async () => true): Promise<T> {
    if (this.isDown) throw new RuntimeError('SHUTTING_DOWN', 'the scenario reads while the operator is down');
    const step = this.log.steps.at(-1);
    if (step !== undefined) step.isRead = true;
    for (let ticks = 0; ticks < maxUntilTicks && !(await isMet().catch(() => false)); ticks++) {
      this.#cluster.clock.advance(tickMs * 2 ** ticks);
      await this.settle();
    }
    return read();
  }

  async #write(name: string, send: () => Promise<unknown>): Promise<unknown> {
    const { steps, writes } = this.log;
    const group = `${steps.length} ${name.split(' ', 2).join(' ')} `;
    const id = group + writes.filter((earlier) => earlier.id.startsWith(group)).length;
    writes.push({ name, id });
    const fault = this.#fault;
    if (fault === undefined || !('write' in fault) || fault.id !== id) return send();
    if (fault.type !== 'crash-before') await send().catch(() => {});
    if (fault.type === 'lost-response') {
      throw new RuntimeError(
        'WRITE_OUTCOME_UNKNOWN',
        `${name} may have been carried out, but checkRecovery dropped its response`,
      );
    }
    this.#restarted = this.#operator.t.restart();
    this.#restarted.catch(() => {}); // thrown by the next wait
    return undefined;
  }

  /** Resolves when neither the operator nor the cluster's controllers have work, with a value that changes with all their work. */
  async #quiet(): Promise<string> {
    const deadline = AbortSignal.timeout(this.#cluster.withinMs);
    const activity = async (): Promise<string | undefined> => {
      await this.#restarted;
      const count = await this.#operator.current().activity();
      return count === undefined ? undefined : `${count} ${this.#history.changeCount}`;
    };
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
      `the operator was still busy after ${this.#cluster.withinMs} ms: ${fix}${this.logged}`,
    );
  }
}
