/** Runs a scenario without faults, then once with each fault, and compares the states in which the runs settle. */
import { isDeepStrictEqual } from 'node:util';
import { type AnyKind, RuntimeError } from '@k8sop/runtime';
import type { TestOptions } from '../test-cluster.ts';
import type { OperatorSource, OperatorTest } from '../test-operator.ts';
import type { Outcome } from './cluster-history.ts';
import { Expectation } from './expectation.ts';
import { describeFault, type Fault, faultsOf, nameOf, type RunLog } from './faults.ts';
import { type RunOptions, ScenarioRun } from './scenario-run.ts';

/** Options of `checkRecovery`. */
export interface RecoveryOptions extends TestOptions {
  /**
   * Parts of the state that may rightly differ, written as a failure names them: a field of all objects (`status.primary`), of a kind
   * (`Pod metadata.labels.role`), whole objects (`Job`, `Job default/migrate-*`), or a part of the scenario's result (`result.calls`).
   * @default none
   */
  readonly ignore?: readonly string[];
  /**
   * Runs only these faults: one by its name (`crash-after-4`), or all of a type (`crash`, `lost-response`, `down`, `missed`, `delayed`).
   * @default all
   */
  readonly only?: string | readonly string[];
}

/** What a successful `checkRecovery` has covered. */
export interface RecoveryReport {
  /** The operator's writes without faults. */
  readonly writes: readonly string[];
  /** The names of the faults that were injected, one in each run. */
  readonly faults: readonly string[];
}

type Scenario = (t: OperatorTest) => Promise<unknown>;

/** A run without faults. Its outcome is noted at the end of the scenario, and after each of `resyncCount` resyncs. */
interface Baseline {
  readonly log: RunLog;
  readonly outcomes: readonly Outcome[];
  /** The first resync after which the state no longer changes. */
  readonly settledAt: number;
}

const minuteMs = 60_000;
/** Longer than the default requeue of five minutes with its jitter. */
const resyncMs = 6 * minuteMs;
const resyncCount = 8;
const maxShownDifferences = 10;

/**
 * Checks that an operator recovers from faults. The scenario runs without faults, and then in a new cluster for each of these: a crash
 * before each write of the operator, a crash after it, a lost response to it, the operator down during each step of the scenario and
 * during each two steps, and delayed watch events of each kind. Every run must settle in the same state.
 *
 * The scenario resets state outside the cluster when it begins, and may return that state to have it compared. Pass a function as
 * `operator`, so that a crash also loses its variables.
 * @throws RuntimeError `RECOVERY_FAILED` with the fault and the differences; `SCENARIO_UNREPEATABLE` when runs without faults differ
 */
export async function checkRecovery<K extends AnyKind>(
  operator: OperatorSource<K>,
  scenario: Scenario,
  options: RecoveryOptions = {},
): Promise<RecoveryReport> {
  assertArguments(scenario, options);
  const startMs = Math.floor(Date.now() / minuteMs) * minuteMs;
  const check = new RecoveryCheck(operator, scenario, { within: '30s', ...options, startMs });
  const planned = await check.addBaseline();
  await check.addBaseline();
  const faults = selected(faultsOf(planned), options.only);
  for (const fault of faults) await check.inject(fault, planned);
  return { writes: planned.writes.map(({ name }) => name), faults: faults.map(nameOf) };
}

class RecoveryCheck<K extends AnyKind> {
  readonly #start: (fault?: Fault) => Promise<ScenarioRun>;
  readonly #scenario: Scenario;
  readonly #baselines: Baseline[] = [];
  /** When the first run's scenario ended. All runs count their resyncs from here. */
  #endMs: number | undefined;

  constructor(operator: OperatorSource<K>, scenario: Scenario, options: RunOptions) {
    this.#start = (fault) => ScenarioRun.start(operator, options, fault);
    this.#scenario = scenario;
  }

  async addBaseline(): Promise<RunLog> {
    await using run = await this.#start();
    const result = await this.#play(run).catch((error: unknown) => {
      throw this.#baselines.length === 0
        ? error
        : unrepeatable([`it passed once, and then threw ${String(error)}`], error);
    });
    this.#endMs ??= run.nowMs;
    const outcomes: Outcome[] = [];
    const writeCounts: number[] = [];
    for (let resync = 0; resync <= resyncCount; resync++) {
      outcomes.push(await this.#outcome(run, resync, result));
      writeCounts.push(run.log.writes.length);
    }
    const settledAt = outcomes.findLastIndex(({ state }) => !isDeepStrictEqual(state, outcomes.at(-1)?.state)) + 1;
    // An operator that never stops writing, as on a schedule, gets its faults during the scenario.
    const log = { ...run.log, writes: run.log.writes.slice(0, writeCounts[settledAt < resyncCount ? settledAt : 0]) };
    this.#baselines.push({ log, outcomes, settledAt });
    const differences = this.#expectation(this.#settledAt).unrepeatable;
    if (differences.length > 0) throw unrepeatable(differences);
    return log;
  }

  async inject(fault: Fault, planned: RunLog): Promise<void> {
    await using run = await this.#start(fault);
    const failure = (what: string, cause?: unknown): RuntimeError => {
      const message = `${describeFault(fault, run.log, planned)}, ${what}\nRepeat only this run: { only: '${nameOf(fault)}' }`;
      return new RuntimeError('RECOVERY_FAILED', message, { details: { fault: nameOf(fault) }, cause });
    };
    // An operator that never saw a state cannot create anything for it. It must still clean up.
    const mayLack = fault.type === 'missed';
    const outcomes = new Map<number, Outcome>();
    const differences = ([resync, outcome]: [number, Outcome]) =>
      this.#expectation(resync).differences(outcome, mayLack);
    try {
      const result = await this.#play(run);
      if (run.isDown) return;
      for (let resync = 0; resync <= resyncCount; resync++) {
        const outcome = await this.#outcome(run, resync, result);
        if (resync < this.#settledAt) continue;
        outcomes.set(resync, outcome);
        if (differences([resync, outcome]).length === 0) return;
      }
    } catch (error) {
      if (run.isDown) return; // the scenario needs the operator between these two steps
      throw failure(`the scenario fails:\n  ${String(error)}`, error);
    }
    await run[Symbol.asyncDispose]();
    // Two runs may have generated the same value by chance.
    while (this.#baselines.length < 4) await this.addBaseline();
    const found = [...outcomes].map(differences);
    if (found.every(({ length }) => length > 0))
      throw failure(`the cluster ends differently:${listed(found[0] ?? [])}${run.logged}`);
  }

  get #settledAt(): number {
    return Math.max(...this.#baselines.map(({ settledAt }) => settledAt));
  }

  async #play(run: ScenarioRun): Promise<unknown> {
    await run.settle();
    return this.#scenario(run.t);
  }

  #outcome(run: ScenarioRun, resync: number, result: unknown): Promise<Outcome> {
    return run.outcomeAt(resync === 0 ? 0 : (this.#endMs ?? 0) + resync * resyncMs, result);
  }

  #expectation(resync: number): Expectation {
    const [first, ...others] = this.#baselines.flatMap(({ outcomes }) => outcomes[resync] ?? []);
    return new Expectation(first as Outcome, others);
  }
}

function selected(faults: readonly Fault[], only: RecoveryOptions['only']): readonly Fault[] {
  if (only === undefined) return faults;
  const matches = (fault: Fault, name: string): boolean => `${nameOf(fault)}-`.startsWith(`${name}-`);
  const names = [only].flat();
  const unknown = names.find((name) => !faults.some((fault) => matches(fault, name)));
  if (unknown === undefined && names.length > 0)
    return faults.filter((fault) => names.some((name) => matches(fault, name)));
  const message = `checkRecovery: only '${unknown ?? ''}' matches no fault of this scenario; choose from ${faults.map(nameOf).join(', ')}`;
  throw new RuntimeError('OPTION_INVALID', message);
}

function assertArguments(scenario: unknown, { ignore = [] }: RecoveryOptions): void {
  if (typeof scenario !== 'function') {
    throw new RuntimeError(
      'OPTION_INVALID',
      `checkRecovery: the scenario is ${typeof scenario}; pass a function: async (t) => { … }`,
    );
  }
  if (!Array.isArray(ignore) || !ignore.every((path) => typeof path === 'string' && path !== '')) {
    throw new RuntimeError(
      'OPTION_INVALID',
      `checkRecovery: ignore is ${JSON.stringify(ignore)}; pass a list of paths, such as ['status.primary']`,
    );
  }
}

function unrepeatable(differences: readonly string[], cause?: unknown): RuntimeError {
  const fix = 'Reset outside state at the beginning of the scenario, or list what may differ in `ignore`.';
  const message = `The scenario is not repeatable: two runs without faults end differently:${listed(differences)}\n${fix}`;
  return new RuntimeError('SCENARIO_UNREPEATABLE', message, { cause });
}

function listed(differences: readonly string[]): string {
  const more = differences.length - maxShownDifferences;
  return [...differences.slice(0, maxShownDifferences), ...(more > 0 ? [`and ${more} more`] : [])]
    .map((line) => `\n  ${line}`)
    .join('');
}
