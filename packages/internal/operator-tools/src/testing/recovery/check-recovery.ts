/** Runs a scenario without faults, then once with each fault, and compares the states in which the runs settle. */
import { isDeepStrictEqual } from 'node:util';
import { warn } from '../own-warnings.ts';
import { type AnyKind, redactError, RuntimeError } from '@k8sop/runtime';
import type { TestOptions } from '../test-cluster.ts';
import type { OperatorSource, OperatorTest } from '../test-operator.ts';
import { Alarm, runCases } from './alarms.ts';
import type { Path } from './align-trees.ts';
import { assertBudget, assertNames, selects, warnOfUnreadableResult } from './check-options.ts';
import type { Outcome } from './cluster-history.ts';
import { Expectation, listed } from './expectation.ts';
import {
  describeFault,
  earlyStepOf,
  type Fault,
  faultsOf,
  faultTypes,
  nameOf,
  outageMs,
  type RunLog,
  sampleOf,
} from './faults.ts';
import { describeFailure, isDeliberate, isProgrammingError } from './handler-errors.ts';
import { extraDeletions, repeatedJobs, skippedReplacements } from './lifecycles.ts';
import { type Deviation, resyncMs, type RunOptions, ScenarioRun } from './scenario-run.ts';

/** Options of `checkRecovery`. */
export interface RecoveryOptions extends TestOptions {
  /**
   * Parts of the state that may rightly differ, written as a failure names them: a field of all objects (`status.primary`), of a kind
   * (`Pod metadata.labels.role`), whole objects (`Job`, `Job default/migrate-*`), how often they are deleted and replaced (`Pod history`),
   * or a part of the scenario's result (`result.calls`).
   * @default none
   *
   * @example
   * ignore: ['status.primary', 'Pod history']
   */
  readonly ignore?: readonly string[];
  /**
   * Runs only these faults: one by its name (`crash-after-4`), or all of a type (`crash`, `lost-response`, `down`, `missed`, `delayed`,
   * `rejected-write`, `failed-read`, `outage`, `race`, `stalled`).
   * @default all
   *
   * @example
   * only: 'crash-after-4'
   */
  readonly only?: string | readonly string[];
  /**
   * Leaves out these faults, named as in `only`.
   * @default none
   *
   * @example
   * skip: ['race']
   */
  readonly skip?: string | readonly string[];
  /**
   * The number of runs for `rejected-write`, `failed-read`, `outage`, `race` and `stalled`. If the scenario has more of these faults, a
   * sample runs, which has each of them for each kind of request even if that exceeds the budget. `Infinity` runs all.
   * @default 24, and `Infinity` with `only`
   *
   * @example
   * budget: Infinity
   */
  readonly budget?: number;
  /**
   * The same seed selects the same sample.
   * @default 1
   *
   * @example
   * seed: 7
   */
  readonly seed?: number;
}

/** What a successful `checkRecovery` has covered. */
export interface RecoveryReport {
  /** The operator's writes without faults. */
  readonly writes: readonly string[];
  /** The names of the faults that were injected, one in each run. */
  readonly faults: readonly string[];
  /** Those of `faults` that showed nothing, because the scenario needs the operator between two steps that the fault moves together. */
  readonly inconclusive: readonly string[];
  /** The faults that exceeded `budget`. */
  readonly omitted: readonly string[];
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
const resyncCount = 8;
const defaultBudget = 24;

/**
 * Checks that an operator recovers from faults. The scenario runs without faults, and then in a new cluster for each fault: crashes,
 * outages, failed requests, late watch events, and steps that the operator misses or that arrive during a reconcile. Every run must
 * settle in the same state, lose no data, and skip no restart.
 *
 * The scenario resets state outside the cluster when it begins, and may return that state, or a function that returns it, to have it compared. Pass a function as
 * `operator`, so that a crash also loses its variables.
 * @throws RuntimeError `RECOVERY_FAILED` with each failed fault and its differences; `SCENARIO_UNREPEATABLE` when runs without faults differ
 */
export async function checkRecovery<K extends AnyKind>(
  operator: OperatorSource<K>,
  scenario: Scenario,
  options: RecoveryOptions = {},
): Promise<RecoveryReport> {
  assertArguments(scenario, options);
  const calledMs = performance.now();
  const { budget = options.only === undefined ? defaultBudget : Number.POSITIVE_INFINITY, seed = 1 } = options;
  const startMs = Math.floor(Date.now() / minuteMs) * minuteMs;
  const check = new RecoveryCheck(operator, scenario, {
    within: '30s',
    ...options,
    startMs,
    installed: { schemas: new Map() },
  });
  const planned = await check.addBaseline();
  await check.addBaseline();
  const wanted = selected(faultsOf(planned), options);
  const faults = sampleOf(wanted, planned, { budget, seed });
  const inconclusive: string[] = [];
  const run = async (fault: Fault, hasFailed: boolean): Promise<void> => {
    if ((await check.inject(fault, planned, hasFailed)) === 'inconclusive') inconclusive.push(nameOf(fault));
  };
  await runCases({ check: 'checkRecovery', cases: faults, nameOf, run }, calledMs);
  const omitted = wanted.filter((fault) => !faults.includes(fault)).map(nameOf);
  if (omitted.length > 0 && options.budget === undefined) {
    const remedy = 'pass { budget: Infinity } to run all, or a number to accept a sample';
    warn(
      'K8SOP_SAMPLED_FAULTS',
      `checkRecovery injected a sample of ${faults.length} of ${wanted.length} faults; ${remedy}`,
    );
  }
  return { writes: planned.writes.map(({ name }) => name), faults: faults.map(nameOf), inconclusive, omitted };
}

class RecoveryCheck<K extends AnyKind> {
  readonly #start: (deviation?: Deviation) => Promise<ScenarioRun>;
  readonly #scenario: Scenario;
  readonly #baselines: Baseline[] = [];
  /** By step, the outcome with objects that are new in that step. */
  readonly #withNewObjects = new Map<number | undefined, Outcome | 'failed'>();
  readonly #reportedJobs = new Set<string>();
  /** The kinds whose objects differ when the scenario starts later, as with a schedule. */
  #timeDependent: readonly string[] | undefined;
  /** When the first run's scenario ended. All runs count their resyncs from here. */
  #endMs: number | undefined;

  constructor(operator: OperatorSource<K>, scenario: Scenario, options: RunOptions) {
    this.#start = (deviation) => ScenarioRun.start(operator, options, deviation);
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
    const logs: RunLog[] = [];
    for (let resync = 0; resync <= resyncCount; resync++) {
      outcomes.push(await this.#outcome(run, resync, result));
      logs.push({ ...run.log, writes: [...run.log.writes], reads: [...run.log.reads] });
    }
    assertWorks(run);
    if (this.#baselines.length === 0) {
      warnOfUnreadableResult('checkRecovery', outcomes[0] as Outcome);
      warnIfNothingReconciled(run);
      warnOfFailingControllers(run);
    }
    const settledAt = outcomes.findLastIndex(({ state }) => !isDeepStrictEqual(state, outcomes.at(-1)?.state)) + 1;
    // An operator that never stops writing, as on a schedule, gets its faults during the scenario.
    const log = logs[settledAt < resyncCount ? settledAt : 0] as RunLog;
    this.#baselines.push({ log, outcomes, settledAt });
    const differences = this.#expectation(this.#settledAt).unrepeatable;
    if (differences.length > 0) throw unrepeatable(differences);
    return log;
  }

  async inject(fault: Fault, planned: RunLog, isImpatient: boolean): Promise<'passed' | 'inconclusive'> {
    await using run = await this.#start({ fault, planned, isImpatient });
    const failure = (what: string, causes: readonly string[], cause?: unknown): Alarm => {
      const message = `${describeFault(fault, run.log, planned)}, ${what}\nRepeat only this run: { only: '${nameOf(fault)}' }`;
      return new Alarm(causes, 'RECOVERY_FAILED', message, { details: { fault: nameOf(fault) }, cause });
    };
    const errors = (): string[] =>
      run.handlers.failures.filter(({ error }) => isProgrammingError(error)).map(describeFailure);
    const isExcused = (): boolean => run.hasHitPredecessor && errors().length === 0;
    const step = earlyStepOf(fault);
    const verdict = () => (this.#withNewObjects.get(step) === 'failed' ? 'inconclusive' : 'passed');
    const outcomes = new Map<number, Outcome>();
    const differences = ([resync, outcome]: [number, Outcome]) => [
      ...errors(),
      ...this.#differences(fault, resync, outcome),
    ];
    try {
      const result = await this.#play(run);
      if (run.isInconclusive) return 'inconclusive';
      for (let resync = 0; resync <= resyncCount; resync++) {
        const outcome = await this.#outcome(run, resync, result);
        if (resync < this.#settledAt) continue;
        outcomes.set(resync, outcome);
        this.#warnOfRepeatedJobs(fault, describeFault(fault, run.log, planned), outcome);
        if (differences([resync, outcome]).length === 0) return verdict();
      }
    } catch (error) {
      if (run.isInconclusive || isExcused()) return 'inconclusive';
      throw failure(`the scenario fails:\n  ${String(error)}`, String(error).split('\n', 1), error);
    }
    await run[Symbol.asyncDispose]();
    const last = outcomes.get(resyncCount) as Outcome;
    // The scenario has used a value that a replayed read returned.
    if (run.hasReplayed && this.#expectation(resyncCount).hasLeakedInto(last)) return 'inconclusive';
    // Two runs may have generated the same value by chance.
    while (this.#baselines.length < 4) await this.addBaseline();
    if (step !== undefined && !this.#withNewObjects.has(step))
      this.#withNewObjects.set(step, await this.#lastOutcome({ fault: { type: 'new-objects', step }, planned }));
    if (fault.type === 'outage' && this.#timeDependent === undefined) {
      const later = await this.#lastOutcome(undefined, outageMs);
      this.#timeDependent = later === 'failed' ? [] : this.#expectation(resyncCount).differences(later).map(kindIn);
    }
    const found = [...outcomes].map(differences);
    if (found.some(({ length }) => length === 0)) return verdict();
    if (isExcused()) return 'inconclusive';
    throw failure(`the cluster ends differently:${listed(found[0] ?? [])}${run.logged}`, found[0] ?? []);
  }

  /** This is not an error, because the Job may be idempotent. */
  #warnOfRepeatedJobs(fault: Fault, description: string, outcome: Outcome): void {
    // A Job that recurs without any fault has different counts at these two times.
    const usual = [...this.#outcomes(resyncCount / 2), ...this.#outcomes(resyncCount)].map(
      ({ lifecycles }) => lifecycles,
    );
    for (const [id, problem] of repeatedJobs(outcome.lifecycles, usual)) {
      if (this.#reportedJobs.has(id)) continue;
      this.#reportedJobs.add(id);
      const lines = [
        `checkRecovery: ${description}, ${problem}.`,
        "Keep a Job until the status has its result. If the Job is idempotent, pass { ignore: ['Job history'] }",
        `Repeat only this run: { only: '${nameOf(fault)}' }`,
      ];
      warn('K8SOP_REPEATED_JOB', lines.join('\n'));
    }
  }

  #differences(fault: Fault, resync: number, outcome: Outcome): readonly string[] {
    const expectation = this.#expectation(resync);
    const step = earlyStepOf(fault);
    // An operator cannot create anything for a state that it never saw. It must still create what a new object gets, and clean up.
    const fresh = this.#withNewObjects.get(step);
    const optional: readonly Path[] =
      fresh === undefined ? [] : fresh === 'failed' ? [[]] : expectation.missingIn(fresh);
    const mayLack = (path: Path): boolean =>
      (path.length === 1 || path[0] === 'result') &&
      optional.some((part) => part.every((key, index) => key === path[index]));
    // After an outage, an object may be created in its final form.
    const beforeStep = fault.type === 'outage' ? fault.request.step : undefined;
    const usual = this.#outcomes(resync).map(({ lifecycles }) => lifecycles);
    return [
      ...expectation.differences(outcome, { mayLack }),
      ...extraDeletions(outcome.lifecycles, usual),
      ...(step === undefined ? skippedReplacements(outcome.lifecycles, usual, beforeStep) : []),
    ].filter((difference) => fault.type !== 'outage' || this.#timeDependent?.includes(kindIn(difference)) !== true);
  }

  /** The outcome of a run that explains differences of other runs. */
  async #lastOutcome(deviation: Deviation | undefined, delayMs = 0): Promise<Outcome | 'failed'> {
    await using run = await this.#start(deviation);
    try {
      await run.outcomeAt(run.nowMs + delayMs, undefined);
      const result = await this.#scenario(run.t);
      for (let resync = 0; resync < resyncCount; resync++) await this.#outcome(run, resync, result);
      return await this.#outcome(run, resyncCount, result);
    } catch {
      return 'failed';
    }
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

  #outcomes(resync: number): readonly Outcome[] {
    return this.#baselines.flatMap(({ outcomes }) => outcomes[resync] ?? []);
  }

  #expectation(resync: number): Expectation {
    const [first, ...others] = this.#outcomes(resync);
    return new Expectation(first as Outcome, others);
  }
}

/** An operator that does nothing would end alike in all runs. */
function assertWorks({ handlers: { failures, hasSucceeded }, log, logged }: ScenarioRun): void {
  const hasWorked = hasSucceeded || log.writes.length > 0;
  const broken = failures.filter(({ error }) => isProgrammingError(error) || !(hasWorked || isDeliberate(error)));
  if (broken.length === 0) return;
  const message = `Without any fault, the operator fails:${listed(broken.map(describeFailure))}${logged}`;
  throw new RuntimeError('RECOVERY_FAILED', message, { cause: redactError(broken[0]?.error) });
}

/** This is not an error, because a scenario may fail on purpose. */
function warnOfFailingControllers({ handlers }: ScenarioRun): void {
  const problem = 'checkRecovery: all objects of a controller fail without any fault at the end of the scenario';
  const remedy = 'If that is intended, also leave an object that succeeds';
  for (const failure of handlers.controllerFailures)
    warn('K8SOP_ALL_RECONCILES_FAIL', `${problem}: ${describeFailure(failure)}. ${remedy}`);
}

/** An operator that has only webhooks watches nothing. */
function warnIfNothingReconciled({ handlers, log }: ScenarioRun): void {
  if (handlers.hasRun || log.watched.size === 0 || log.steps.length === 0) return;
  warn(
    'K8SOP_NOTHING_RECONCILED',
    'checkRecovery: the operator reconciled no object; apply one in a namespace and with labels that it selects',
  );
}

/** A difference begins with its kind, or with `result`. */
function kindIn(difference: string): string {
  return difference.split(/\W/, 1).join();
}

function selected(faults: readonly Fault[], { only, skip = [] }: RecoveryOptions): readonly Fault[] {
  const names = faults.map(nameOf);
  const isIn = (name: string, patterns: RecoveryOptions['skip']): boolean => selects(patterns, name, /-/);
  const unknown = [only ?? []].flat().find((pattern) => !names.some((name) => isIn(name, pattern)));
  if (unknown !== undefined || only?.length === 0) {
    const message = `checkRecovery: only '${unknown ?? ''}' matches no fault of this scenario; choose from ${names.join(', ')}`;
    throw new RuntimeError('OPTION_INVALID', message);
  }
  const misspelt = [skip].flat().find((pattern) => ![...faultTypes, ...names].some((name) => isIn(name, pattern)));
  if (misspelt !== undefined) {
    const message = `checkRecovery: skip '${misspelt}' matches no fault of this scenario; choose from ${faultTypes.join(', ')}, or name one fault`;
    throw new RuntimeError('OPTION_INVALID', message);
  }
  return faults.filter((fault) => (only === undefined || isIn(nameOf(fault), only)) && !isIn(nameOf(fault), skip));
}

function assertArguments(scenario: unknown, { ignore = [], budget = 0 }: RecoveryOptions): void {
  if (typeof scenario !== 'function') {
    throw new RuntimeError(
      'OPTION_INVALID',
      `checkRecovery: the scenario is ${typeof scenario}; pass a function: async (t) => { … }`,
    );
  }
  assertNames('checkRecovery: ignore', ignore, 'status.primary');
  assertBudget('checkRecovery', budget);
}

function unrepeatable(differences: readonly string[], cause?: unknown): RuntimeError {
  const fix = 'Reset outside state at the beginning of the scenario, or list what may differ in `ignore`.';
  const message = `The scenario is not repeatable: two runs without faults end differently:${listed(differences)}\n${fix}`;
  return new RuntimeError('SCENARIO_UNREPEATABLE', message, { cause });
}
