/** `npm run test:release -- versions`: runs the short set and a batch of each model on a real control plane of each version. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, open, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { endOfExperiment } from '../harness/end-of-experiment.ts';
import { serverPrograms, usePrograms } from '../harness/kubernetes-programs.ts';
import { isKubernetesBefore, parseKubernetes, versionOf } from '../harness/kubernetes-version.ts';
import { batchesOn, versions } from './suites.ts';

const usage = `Usage: npm run test:release -- versions [VERSION|FOLDER]… [--only SUITE]…

Runs every suite on every version, or those that you name. The logs are in results/versions.

  VERSION        ${versions.join(', ')}
  FOLDER         has kube-apiserver and kube-controller-manager of any version
  --only SUITE   short, runtime-kinds, or the name of a model`;

interface Suite {
  /** A version or a folder. */
  readonly kubernetes: string;
  readonly name: string;
  readonly command: readonly string[];
}

const root = resolve(import.meta.dirname, '../..');
const signal = endOfExperiment();

try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { help: { type: 'boolean' }, only: { type: 'string', multiple: true } },
  });
  const selected = positionals.length === 0 ? versions : positionals.map(parseKubernetes);
  if (values.help) console.log(usage);
  else await runAll(select(selected.flatMap(suitesOn), values.only ?? []));
} catch (error) {
  console.error(`versions: ${signal.aborted ? 'interrupted' : (error as Error).message}`);
  process.exitCode = 2;
}

function suitesOn(kubernetes: string): Suite[] {
  const sim = [process.execPath, '--conditions=@k8sop/source', 'scripts/sim.ts'];
  return [
    { kubernetes, name: 'short', command: ['vitest', 'run', '--project=short set'] },
    ...batchesOn(kubernetes).map((batch) => {
      const [model = '', ...flags] = batch.split(' ');
      const name = flags.includes('--kinds') ? `${model}-kinds` : model;
      return { kubernetes, name, command: [...sim, model, ...flags] };
    }),
  ];
}

function select(suites: readonly Suite[], wanted: readonly string[]): readonly Suite[] {
  const known = [...new Set(suites.map(({ name }) => name))];
  const unknown = wanted.find((value) => !known.includes(value));
  if (unknown !== undefined) throw new Error(`${unknown} is not one of ${known.join(', ')}`);
  return suites.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
}

async function runAll(suites: readonly Suite[]): Promise<void> {
  usePrograms();
  for (const { kubernetes } of suites) serverPrograms(kubernetes);
  await mkdir(join(root, 'results/versions'), { recursive: true });
  const table: Record<string, Record<string, string>> = {};
  for (const suite of suites) {
    const { kubernetes, name } = suite;
    const version = versionOf(kubernetes);
    const log = `results/versions/${version}-${name}.log`;
    const beganMs = performance.now();
    const hasPassed = await passes(suite, join(root, log));
    const result = `${hasPassed ? 'ok' : 'FAILED'} (${Math.round((performance.now() - beganMs) / 1_000)} s)`;
    (table[version] ??= {})[name] = result;
    console.log(`${version} ${name}: ${result}`);
    if (hasPassed) continue;
    process.exitCode = 1;
    console.log(`${(await readFile(join(root, log), 'utf8')).slice(-3_000)}\nThe whole log is ${log}.`);
  }
  console.table(table);
}

async function passes({ kubernetes, command: [program = '', ...args] }: Suite, log: string): Promise<boolean> {
  await using file = await open(log, 'w');
  const standsIn = isKubernetesBefore('1.26', kubernetes) && { K8SOP_SKIP_VERSION_CHECK: 'true' };
  const env = { ...process.env, NO_COLOR: '1', K8SOP_TEST_KUBERNETES: kubernetes, ...standsIn };
  const child = spawn(program, args, { cwd: root, env, signal, stdio: ['ignore', file.fd, file.fd] });
  const [code] = await once(child, 'exit');
  return code === 0;
}
