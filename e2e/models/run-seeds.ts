/**
 * The command line of every seeded model: `npm run lab -- sim NAME [--runs N] [--seed S] [--jobs J] [--shrink N] [--json]`. It runs the
 * histories of consecutive seeds, shrinks the first that violates each invariant, and prints the command that repeats it. Exits with 1 on
 * a violation, with 2 on a wrong flag, and with 130 when interrupted. With `--json`, the last line of stdout is one JSON object.
 */
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { endOfExperiment } from '../harness/end-of-experiment.ts';

export interface Violation<History = never> {
  /** Failures are counted by this name, and a smaller history must violate the same invariant. */
  readonly invariant: string;
  readonly detail: string;
  /** The history up to the violation, if the model can tell. */
  readonly history?: History;
}

type Result<History> = Violation<History> | undefined;

export type Model<History> = Partial<AsyncDisposable> & {
  generate(seed: number): History;
  /** Histories with one step or value less, boldest first. Without it, nothing is shrunk. */
  smaller?(history: History): readonly History[];
  /** The lines that show a failing history. */
  describe?(history: History): readonly string[] | Promise<readonly string[]>;
  /** Figures of the whole batch, read before any history is shrunk. `problem` fails the batch, as for a gap in coverage. */
  summary?(): { readonly problem?: string | undefined; readonly [figure: string]: unknown };
} & (
    | { run(history: History): Promise<Result<History>> }
    | {
        /** For an expensive setup: the seeds with the same `Math.floor(seed / cohortSize)` run together. */
        readonly cohortSize: number;
        runCohort(histories: readonly History[]): Promise<readonly Result<History>[]>;
      }
  );

/** Each flag with its default. A number is a whole number; `jobs` histories run concurrently, and `shrink` invariants are explained. */
type Flags = Readonly<Record<string, number | boolean | string>>;
const commonFlags = { runs: 200, seed: 1, jobs: 1, shrink: 3, json: false };
export type Settings<Own extends Flags> = typeof commonFlags & {
  readonly [Name in keyof Own]: Own[Name] extends boolean ? boolean : Own[Name] extends number ? number : string;
};

interface Failure<History> extends Violation<History> {
  readonly seed: number;
  readonly history: History;
}

const progressEveryMs = 10_000;
const listedFailures = 20;

/** `flags` has the model's own flags, and other defaults for the common ones. `signal` aborts when the command is interrupted. */
export async function runSeeds<Own extends Flags, History>(
  name: string,
  flags: Own,
  open: (settings: Settings<Own>, signal: AbortSignal) => Model<History> | Promise<Model<History>>,
): Promise<void> {
  const defaults: Flags = { ...commonFlags, ...flags };
  const settings = readFlags(name, defaults) as Settings<Own>;
  const signal = endOfExperiment(() => process.exit(130));
  const interrupted = once(signal, 'abort').then(() => Promise.reject(signal.reason as Error));
  interrupted.catch(() => {});
  let model: Model<History> | undefined;
  try {
    model = await open(settings, signal);
    // A terminal signals the control plane too, so the histories in progress may hang or fail in any way.
    signal.addEventListener('abort', () => process.on('unhandledRejection', () => {}));
    await Promise.race([interrupted, report(name, model, { settings, defaults }, signal)]);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await model?.[Symbol.asyncDispose]?.();
  }
  if (!signal.aborted) return;
  console.error('interrupted');
  process.exit(130);
}

async function report<History>(
  name: string,
  model: Model<History>,
  { settings, defaults }: { readonly settings: typeof commonFlags; readonly defaults: Flags },
  signal: AbortSignal,
): Promise<void> {
  const startMs = performance.now();
  const failures = await runAll(model, settings, signal);
  const seconds = Math.round((performance.now() - startMs) / 100) / 10;
  const { problem, ...figures } = model.summary?.() ?? {};
  const byInvariant = [...Map.groupBy(failures, ({ invariant }) => invariant)];

  for (const failure of failures.slice(0, listedFailures)) console.log(headline(failure));
  for (const [, [first]] of byInvariant.slice(0, settings.shrink)) {
    const smallest = await shrunk(model, first as Failure<History>, signal);
    const repeat = `repeat: npm run lab -- sim ${name} --runs 1 --seed ${smallest.seed}${ownFlags(settings, defaults)}`;
    console.log(
      [`\n${headline(smallest)}`, ...((await model.describe?.(smallest.history)) ?? []), repeat].join('\n  '),
    );
  }
  if (problem !== undefined) console.log(problem);
  const { seed, runs, json } = settings;
  const counts = Object.fromEntries(byInvariant.map(([invariant, { length }]) => [invariant, length]));
  const result = { sim: name, seed, runs, seconds, ...figures, failures: counts, violations: failures.length };
  if (!json && Object.keys(figures).length > 0) console.dir(figures, { depth: null, sorted: true });
  console.log(json ? JSON.stringify(result) : `${runs} runs in ${seconds} s, ${failures.length} violations`);
  if (failures.length > 0 || problem !== undefined) process.exitCode = 1;
}

function readFlags(name: string, defaults: Flags): Flags {
  const typeOf = (value: unknown) => (typeof value === 'boolean' ? 'boolean' : 'string');
  const options = Object.fromEntries(
    Object.entries(defaults).map(([flag, value]) => [flag, { type: typeOf(value) }] as const),
  );
  try {
    const given = Object.entries(parseArgs({ options }).values).map(([flag, value]) => [
      flag,
      typeof defaults[flag] === 'number' ? wholeNumber(flag, String(value)) : value,
    ]);
    return { ...defaults, ...Object.fromEntries(given) };
  } catch (error) {
    const usage = Object.entries(defaults).map(([flag, value]) =>
      typeof value === 'boolean' ? `[--${flag}]` : `[--${flag} ${value === '' ? 'TEXT' : value}]`,
    );
    console.error(`${(error as Error).message}\nusage: npm run lab -- sim ${name} ${usage.join(' ')}`);
    return process.exit(2);
  }
}

function wholeNumber(flag: string, text: string): number {
  const minimum = flag === 'runs' || flag === 'jobs' ? 1 : 0;
  if (/^\d{1,10}$/.test(text) && Number(text) >= minimum) return Number(text);
  throw new Error(`--${flag} ${text} is not a whole number of at least ${minimum}`);
}

/** The model's own flags that were given, for the command that repeats a failure. */
function ownFlags(settings: Flags, defaults: Flags): string {
  return Object.entries(settings)
    .filter(([flag, value]) => !(flag in commonFlags) && value !== defaults[flag])
    .map(([flag, value]) => (value === true ? ` --${flag}` : ` --${flag} ${JSON.stringify(value)}`))
    .join('');
}

async function runAll<History>(
  model: Model<History>,
  { seed: first, runs, jobs }: typeof commonFlags,
  signal: AbortSignal,
): Promise<Failure<History>[]> {
  const all = Array.from({ length: runs }, (_, index) => first + index);
  const cohorts = Map.groupBy(all, (seed) => Math.floor(seed / cohortSizeOf(model))).values();
  const failures: Failure<History>[] = [];
  let [done, shownMs] = [0, performance.now()];
  const work = async (): Promise<void> => {
    for (const seeds of cohorts) {
      signal.throwIfAborted();
      const histories = seeds.map((seed) => model.generate(seed));
      const results = await runTogether(model, histories).catch((cause: unknown) => {
        throw new Error(`the model itself failed with seed ${seeds.join(', ')}`, { cause });
      });
      for (const [index, violation] of results.entries()) {
        if (violation)
          failures.push({ seed: seeds[index] as number, history: histories[index] as History, ...violation });
      }
      done += seeds.length;
      if (performance.now() - shownMs < progressEveryMs) continue;
      shownMs = performance.now();
      console.error(`${done} runs, ${failures.length} violations`);
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return failures.sort((a, b) => a.seed - b.seed);
}

/** One pass over the smaller histories, which continues at the same position after each that still fails. */
async function shrunk<History>(
  model: Model<History>,
  failure: Failure<History>,
  signal: AbortSignal,
): Promise<Failure<History>> {
  let smallest = failure;
  for (let at = 0; !signal.aborted; ) {
    const candidates = model.smaller?.(smallest.history).slice(at, at + cohortSizeOf(model)) ?? [];
    if (candidates.length === 0) break;
    const results = await runTogether(model, candidates);
    const index = results.findIndex((violation) => violation?.invariant === failure.invariant);
    if (index >= 0) smallest = { ...smallest, history: candidates[index] as History, ...results[index] };
    at += index < 0 ? candidates.length : index;
  }
  return smallest;
}

function cohortSizeOf<History>(model: Model<History>): number {
  return 'run' in model ? 1 : model.cohortSize;
}

function runTogether<History>(
  model: Model<History>,
  histories: readonly History[],
): Promise<readonly Result<History>[]> {
  return 'run' in model ? Promise.all(histories.map((history) => model.run(history))) : model.runCohort(histories);
}

function headline({ seed, invariant, detail }: Failure<unknown>): string {
  return `seed ${seed}: ${invariant}: ${detail}`;
}
