/** Finds, selects and runs the scenarios. Each module of `scenarios/` exports `scenarios`. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import type { Cluster } from './cluster.ts';
import { type Figures, Install } from './install.ts';
import { Workers } from './workers.ts';

export interface Scenario {
  /** A DNS label of at most 30 characters. */
  readonly name: string;
  readonly needsPreviousRelease?: boolean;
  /** It runs the package `k8sop`, whose image only the own nodes get. */
  readonly usesAllInOne?: boolean;
  /** It builds images, and pushes them to the registry of the own nodes. */
  readonly needsRegistry?: boolean;
  /** It adds StorageClasses or copies volumes on the own nodes. */
  readonly needsOwnVolumes?: boolean;
  /** It sends signals to containers from their node. */
  readonly needsSignals?: boolean;
  /** It opens the `Workers`, which one scenario at a time may do. All other scenarios share one node. */
  readonly needsAllNodes?: boolean;
  /** Both namespaces of `install` exist. Everything is removed afterwards. */
  run(install: Install): Promise<void>;
}

export interface Results {
  /** The figures of the scenarios that passed, by name. */
  readonly passed: Record<string, Figures>;
  readonly failed: string[];
}

/**
 * The scenarios whose name contains one of the words, or all of them. An existing cluster's nodes are never drained or lost.
 * @throws Error for a word that selects none
 */
export async function selectScenarios(words: readonly string[], hasOwnNodes: boolean): Promise<readonly Scenario[]> {
  const folder = join(import.meta.dirname, 'scenarios');
  const files = (await readdir(folder)).filter((file) => file.endsWith('.ts')).sort();
  const modules = await Promise.all(
    files.map((file) => import(join(folder, file)) as Promise<{ scenarios: readonly Scenario[] }>),
  );
  const all = modules
    .flatMap(({ scenarios }) => scenarios)
    .filter(
      ({ needsAllNodes, needsRegistry, needsOwnVolumes, needsSignals, usesAllInOne }) =>
        hasOwnNodes || !(needsAllNodes || needsRegistry || needsOwnVolumes || needsSignals || usesAllInOne),
    );
  const unknown = words.find((word) => !all.some(({ name }) => name.includes(word)));
  if (unknown !== undefined) throw new Error(`no scenario has "${unknown}" in its name; --list prints the names`);
  return all.filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)));
}

/** Prints one line per scenario. */
export async function runScenarios(
  cluster: Cluster,
  scenarios: readonly Scenario[],
  concurrency: number,
): Promise<Results> {
  const results: Results = { passed: {}, failed: [] };
  const work = async (waiting: Scenario[]): Promise<void> => {
    for (let next; (next = waiting.shift()) !== undefined && !cluster.options.signal.aborted; ) {
      const { name } = next;
      const figures = await runScenario(cluster, next).catch((error: Error) =>
        console.log(`FAILED to clean up after ${name}: ${error.message}`),
      );
      if (figures === undefined) results.failed.push(name);
      else results.passed[name] = figures;
    }
  };
  if (cluster.options.node !== undefined) await Workers.reset(cluster);
  const onOneNode = scenarios.filter(({ needsAllNodes }) => !needsAllNodes);
  await Promise.all([
    work(scenarios.filter(({ needsAllNodes }) => needsAllNodes)).then(() => work(onOneNode)),
    ...Array.from({ length: concurrency - 1 }, () => work(onOneNode)),
  ]);
  return results;
}

/** Undefined if the scenario fails. */
async function runScenario(cluster: Cluster, scenario: Scenario): Promise<Figures | undefined> {
  await using install = new Install(cluster, scenario.name);
  const beganMs = performance.now();
  const line = (result: string): string =>
    [`${result} ${scenario.name} (${Math.round((performance.now() - beganMs) / 1_000)} s)`, ...install.notes].join(
      '; ',
    );
  try {
    await install.createNamespaces();
    await scenario.run(install);
    console.log(line('ok    '));
    return install.figures;
  } catch (error) {
    if (!cluster.options.signal.aborted)
      console.log(`${line('FAILED')}\n${inspect(error)}\n${await install.describe()}`);
    return undefined;
  }
}
