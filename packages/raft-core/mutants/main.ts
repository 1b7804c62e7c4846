/**
 * `npm run lab -- mutants [--only TEXT] [--jobs J] [--simulate SECONDS] [--places] [--json]`: breaks the rules of the core and of
 * the log store one by one and reports which test or simulation noticed, and after how many milliseconds. `--places` only looks for
 * their places.
 *
 * Each mutant must be killed by the test that it names. Exits 1 when one survives, when only another test or the
 * simulator notices, or when a mutant finds no place. Under `--json` the last line of stdout is one JSON object.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { judge, type JudgeOptions, type Verdict } from './judge.ts';
import { type Mutant, type PackageName, packageNames, packageOf } from './mutant.ts';
import { type Place, Places } from './places.ts';
import { directoryOf, openSandbox } from './sandbox.ts';
import { mutants } from './table.ts';

interface Settings extends JudgeOptions {
  readonly mutants: readonly Mutant[];
  readonly jobs: number;
  readonly placesOnly: boolean;
  readonly json: boolean;
}

type Result = Verdict & { readonly mutant: Mutant };

const usage = 'usage: npm run lab -- mutants [--only TEXT] [--jobs J] [--simulate SECONDS] [--places] [--json]';

process.exitCode = await main();

async function main(): Promise<number> {
  const settings = readSettings();
  if (typeof settings === 'string') {
    process.stderr.write(`${settings}\n${usage}\n`);
    return 2;
  }
  const results: Result[] = [];
  const startedMs = performance.now();
  for (const name of packageNames) {
    const ofPackage = settings.mutants.filter((mutant) => packageOf(mutant) === name);
    const placed = place(name, ofPackage, results);
    const queue = settings.placesOnly ? [] : [...placed];
    await Promise.all(Array.from({ length: settings.jobs }, () => work(name, queue, settings, results)));
  }
  return report(results, settings, Math.round(performance.now() - startedMs));
}

function readSettings(): Settings | string {
  const options = {
    only: { type: 'string', default: '' },
    jobs: { type: 'string', default: '1' },
    simulate: { type: 'string', default: '12' },
    places: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  } as const;
  try {
    const { values } = parseArgs({ options, strict: true });
    const chosen = mutants.filter(({ name, rule }) => `${rule} ${name}`.includes(values.only));
    if (chosen.length === 0) return `--only ${values.only} names no mutant`;
    return {
      mutants: chosen,
      jobs: wholeNumber('jobs', values.jobs, { min: 1, max: 64 }),
      simulationSeconds: wholeNumber('simulate', values.simulate, { min: 0, max: 3600 }),
      deadlineMs: 60_000 + 2000 * wholeNumber('simulate', values.simulate, { min: 0, max: 3600 }),
      placesOnly: values.places,
      json: values.json,
    };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function wholeNumber(name: string, text: string, { min, max }: { min: number; max: number }): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  throw new Error(`--${name} ${text} is not a whole number from ${min} to ${max}`);
}

type Placed = readonly [Mutant, Place];

/** Finds where each mutant belongs; reports those that find no place. */
function place(name: PackageName, all: readonly Mutant[], results: Result[]): readonly Placed[] {
  const places = new Places(join(directoryOf(name), 'src'));
  return all.flatMap((mutant) => {
    try {
      return [[mutant, places.find(mutant)] as const];
    } catch (error) {
      const result: Result = { mutant, by: 'no place', killer: (error as Error).message, tookMs: 0 };
      results.push(result);
      process.stderr.write(`${line(result)}\n`);
      return [];
    }
  });
}

/** One worker: its own copy of the sources, mutants from the common queue until it is empty. */
async function work(name: PackageName, queue: Placed[], settings: Settings, results: Result[]): Promise<void> {
  if (queue.length === 0) return;
  const sandbox = await openSandbox(name);
  try {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const [mutant, where] = next;
      const result = { mutant, ...(await judge(sandbox, mutant, where, settings)) };
      results.push(result);
      process.stderr.write(`${line(result)}\n`);
    }
  } finally {
    await sandbox.remove();
  }
}

function line({ mutant, by, killer, tookMs }: Result): string {
  const subject = `${mutant.rule}: ${mutant.name}`;
  return `${by.padEnd(10)} ${String(tookMs).padStart(6)} ms  ${subject.padEnd(70)}  ${killer.split('\n')[0] ?? ''}`;
}

function report(results: readonly Result[], { json, placesOnly, mutants: chosen }: Settings, tookMs: number): number {
  const names = (wanted: (result: Result) => boolean): string[] =>
    results.filter(wanted).map(({ mutant }) => `${mutant.rule}: ${mutant.name}`);
  const survived = names(({ by }) => by === 'survived');
  const broken = names(({ by }) => by === 'broken');
  const lost = names(({ by }) => by === 'no place');
  const elsewhere = names(({ by }) => by === 'other test' || by === 'simulation' || by === 'hang');
  const killed = results.length - survived.length - broken.length - lost.length;
  process.stderr.write(`${chosen.length - lost.length} of ${chosen.length} mutants have a place in the sources\n`);
  if (!placesOnly)
    process.stderr.write(`${killed} of ${chosen.length} mutants killed in ${Math.round(tookMs / 1000)} s\n`);
  if (json) {
    process.stdout.write(
      `${JSON.stringify({ mutants: chosen.length, killed, survived, killedElsewhere: elsewhere, broken, lost, tookMs })}\n`,
    );
  }
  return survived.length + broken.length + elsewhere.length + lost.length === 0 ? 0 : 1;
}
