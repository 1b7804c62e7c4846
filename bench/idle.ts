/**
 * How much memory an operator takes while it has nothing to do.
 *
 *     npm run bench -- idle [--rounds 3] [--against ../other-clone] [--json]
 *
 * Each round starts bare Node, an operator that always leads and one with Raft, and lets them reconcile one object. All then rest for
 * more than two minutes, after which V8 has given back what it needed to start, and their resident memory is read. Results are medians
 * in MB. `--against` measures another clone in the same rounds; it must be built (`pnpm build`). More memory than before means that something is loaded
 * or kept that an idle operator does not need.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { startApiServer } from '@k8sop/apiserver';
import { customResource } from '@k8sop/operator';
import { Type } from 'typebox';
import { buildPackages } from '../scripts/packages.ts';
import { here, median, startOptions } from './as-installed.ts';
import { Load } from './reconcile-load.ts';

const restMs = 130_000;
const webApp = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'WebApp',
  spec: Type.Object({ image: Type.String(), replicas: Type.Integer() }),
});

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    against: { type: 'string' },
    json: { type: 'boolean', default: false },
  },
});

buildPackages();

const program = fileURLToPath(new URL('idle-operator.mjs', import.meta.url));
/** Arguments of Node. */
const programs = new Map([['node', ['--eval', "console.log('ready'); setInterval(() => {}, 60_000)"]]]);
for (const clone of [here, ...(options.against === undefined ? [] : [resolve(options.against)])]) {
  const start = [...(await startOptions(clone)), program, clone];
  const suffix = clone === here ? '' : ' before';
  programs.set(`operator${suffix}`, [...start, 'none']).set(`raft${suffix}`, [...start, 'raft']);
}

await using api = await startApiServer({ controllers: 'none', traceSize: 0 });
const directory = await mkdtemp(join(tmpdir(), 'k8sop-bench-'));
const kubeconfig = join(directory, 'kubeconfig');
await writeFile(kubeconfig, api.kubeconfig());
const load = new Load({ url: api.url, ca: api.ca, token: api.token(), kubeconfig });
await load.call({
  method: 'POST',
  path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
  body: webApp.crd().toJSON(),
});
await load.createWebApps(1);
await load.close();

const running = new Map([...programs.keys()].map((name): [string, ChildProcess[]] => [name, []]));
for (let round = 0; round < Number(options.rounds); round++) {
  for (const [name, args] of programs) running.get(name)?.push(await start(args));
}
await delay(restMs);
const readings = new Map([...running].map(([name, processes]) => [name, processes.map(residentMb)]));
for (const child of [...running.values()].flat()) {
  child.kill();
  await once(child, 'exit');
}
await rm(directory, { recursive: true });
const medians = Object.fromEntries([...readings].map(([name, values]) => [name, median(values)]));
if (!options.json) console.table(Object.fromEntries([...readings].map(([name, values]) => [name, values])));
console.log(JSON.stringify({ bench: 'idle', unit: 'MB resident', node: process.version, medians }));

/** Resolves with the program's first line. */
async function start(args: readonly string[]): Promise<ChildProcess> {
  const child = spawn(process.execPath, args, {
    env: { PATH: process.env['PATH'], KUBECONFIG: kubeconfig, NODE_ENV: 'production', K8SOP_LOG_LEVEL: 'warn' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
  return child;
}

/** As the system counts it. */
function residentMb({ pid }: ChildProcess): number {
  const { stdout } = spawnSync('ps', ['-o', 'rss=', '-p', String(pid)], { encoding: 'utf8' });
  return Math.round(Number(stdout) / 97.65625) / 10; // from KiB
}
