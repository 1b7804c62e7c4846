/** `npm run test:cluster`: runs operators in real pods. `README.md` has the requirements. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { endOfExperiment } from '../harness/end-of-experiment.ts';
import { type Build, Cluster } from './cluster.ts';
import { OwnNode } from './own-node.ts';
import { writeAllInOneProject, writeCurrentProject, writePreviousProject } from './project.ts';
import { runScenarios, type Scenario, selectScenarios } from './scenario.ts';

const usage = `Usage: npm run test:cluster -- [WORD…] [options]

Runs the scenarios whose name contains one of the words, or all of them.

  --list                   print the names of the scenarios
  --concurrency N          how many scenarios run concurrently (default: 4)
  --keep DIR               keep the cluster running, with its files in DIR; the next run with DIR reuses it
  --no-build               with --keep: reuse the projects and images too
  --down                   with --keep: only stop the cluster
  --projects-only          with --keep: only write DIR/current and DIR/previous, to build their images yourself
  --previous FILE          the packed file of the previous release (default: build it from the git history)
  --kubeconfig FILE        use this cluster instead of starting one
  --image IMAGE            with --kubeconfig: the image of DIR/current
  --previous-image IMAGE   with --kubeconfig: the image of DIR/previous`;

const flag = { type: 'boolean', default: false } as const;
const string = { type: 'string' } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    help: flag,
    list: flag,
    concurrency: { ...string, default: '4' },
    keep: string,
    'no-build': flag,
    down: flag,
    'projects-only': flag,
    previous: string,
    kubeconfig: string,
    image: string,
    'previous-image': string,
  },
});
const signal = endOfExperiment();

try {
  const scenarios = await selectScenarios(positionals, values.kubeconfig === undefined);
  if (values.help) console.log(usage);
  else if (values.list) console.log(scenarios.map(({ name }) => name).join('\n'));
  else await inFolder(scenarios);
} catch (error) {
  console.error(`test:cluster: ${signal.aborted ? 'interrupted' : (error as Error).message}`);
  process.exitCode = 2;
}

function assertOptions(scenarios: readonly Scenario[]): void {
  const { keep, kubeconfig, image, concurrency } = values;
  if (!/^[1-9]\d?$/.test(concurrency)) throw new Error(`--concurrency ${concurrency} is not a number from 1 to 99`);
  const needsKeep = (['no-build', 'down', 'projects-only'] as const).find((name) => values[name]);
  if (needsKeep !== undefined && keep === undefined) throw new Error(`--${needsKeep} needs --keep DIR`);
  if ((kubeconfig === undefined) !== (image === undefined)) throw new Error('--kubeconfig and --image need each other');
  if (kubeconfig === undefined) return;
  if (!existsSync(kubeconfig)) throw new Error(`--kubeconfig ${kubeconfig} does not exist`);
  const older = scenarios.find(({ needsPreviousRelease }) => needsPreviousRelease);
  if (older !== undefined && values['previous-image'] === undefined)
    throw new Error(`the scenario ${older.name} needs --previous-image; pass it, or select other scenarios`);
}

async function inFolder(scenarios: readonly Scenario[]): Promise<void> {
  assertOptions(scenarios);
  const folder = values.keep === undefined ? await mkdtemp(join(tmpdir(), 'k8sop-cluster-')) : resolve(values.keep);
  const node = values.kubeconfig === undefined && !values['projects-only'] ? new OwnNode(folder) : undefined;
  if (values.down) return await node?.down();
  if (values.keep === undefined) await chmod(folder, 0o755);
  else await mkdir(folder, { recursive: true });
  try {
    await test(scenarios, folder, node);
  } finally {
    if (values.keep === undefined) {
      await node?.down();
      await rm(folder, { recursive: true, force: true });
    }
  }
}

async function test(scenarios: readonly Scenario[], folder: string, node: OwnNode | undefined): Promise<void> {
  const beganMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - beganMs) / 1_000);
  const say = (text: string): void => console.log(`${text} after ${seconds()} s`);
  const needsPrevious = scenarios.some(({ needsPreviousRelease }) => needsPreviousRelease);
  const needsAllInOne = node !== undefined && scenarios.some(({ usesAllInOne }) => usesAllInOne);
  const isBuilt = values['no-build'];
  // Settled, not all: nothing may still write into the folder when it is removed.
  const prepared = await Promise.allSettled([
    node?.up(signal),
    isBuilt || writeCurrentProject(folder, signal),
    isBuilt || !needsAllInOne || writeAllInOneProject(folder, signal),
    isBuilt || !needsPrevious || writePreviousProject(folder, values.previous && resolve(values.previous), signal),
  ]);
  for (const result of prepared) if (result.status === 'rejected') throw result.reason;
  if (values['projects-only']) return;
  const build = async (name: string, given: string | undefined): Promise<Build> => {
    const project = join(folder, name);
    if (!isBuilt) await node?.build(project, `lab:${name}`, signal);
    return { project, image: given ?? `localhost/lab:${name}` };
  };
  const current = await build('current', values.image);
  const previous = needsPrevious ? await build('previous', values['previous-image']) : undefined;
  const allInOne = needsAllInOne ? await build('all-in-one', undefined) : undefined;
  say('the cluster and the images are ready');
  const kubeconfig = node?.kubeconfig ?? resolve(values.kubeconfig ?? '');
  await using cluster = await Cluster.open({ kubeconfig, node, current, previous, allInOne, signal });
  const { passed, failed } = await runScenarios(cluster, scenarios, Number(values.concurrency));
  signal.throwIfAborted();
  say(failed.length === 0 ? `all ${scenarios.length} scenarios passed` : `FAILED: ${failed.join(', ')};`);
  console.log(JSON.stringify({ seconds: seconds(), failed, passed }));
  if (failed.length > 0) process.exitCode = 1;
}
