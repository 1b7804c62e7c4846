/**
 * How long `k8sop plan` takes for a large cluster, and how much memory it needs.
 *
 *     npm run bench -- plan [--objects 10000] [--restarts 100] [--json]
 *
 * Each object has two children. `ratio` compares with the bench `reconcile` for as many objects, which runs first; the goal is at most 5.
 * `peakRssMb` adds the peaks of the command and of its handler process, as Linux reports them; the goal is less than 1,500.
 */
import { type ChildProcess, execFileSync, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { customResource } from '@k8sop/operator';
import type { Plan } from '@k8sop/operator/testing';
import { Type } from 'typebox';
import { here } from './as-installed.ts';
import { type Access, Load } from './reconcile-load.ts';

const { values: options } = parseArgs({
  options: {
    objects: { type: 'string', default: '10000' },
    restarts: { type: 'string', default: '100' },
    json: { type: 'boolean', default: false },
  },
});
const objects = Number(options.objects);
const restarts = Math.min(objects, Number(options.restarts));
const beside = (file: string): string => join(import.meta.dirname, file);
const fromSource = ['--conditions=@k8sop/source'];

const reconcileSeconds = benchReconcile(); // this also builds the package
const directory = await mkdtemp(join(tmpdir(), 'k8sop-bench-'));
const env = { KUBECONFIG: join(directory, 'kubeconfig'), K8SOP_LOG_LEVEL: 'error', NODE_ENV: 'production' };
const server = fork(beside('reconcile-server.ts'), { execArgv: fromSource });
try {
  const [access] = (await once(server, 'message')) as [Access];
  await writeFile(env.KUBECONFIG, access.kubeconfig);
  await fillCluster(access);
  const { seconds, peakRssMb } = await measurePlan();
  const ratio = Math.round((100 * seconds) / reconcileSeconds) / 100;
  const result = { bench: 'plan', objects, restarts, seconds, reconcileSeconds, ratio, peakRssMb };
  console.log(options.json ? JSON.stringify(result) : result);
} finally {
  server.disconnect();
  await rm(directory, { recursive: true });
}

function benchReconcile(): number {
  const args = [...fromSource, beside('reconcile.ts'), '--objects', String(objects), '--json'];
  const output = execFileSync(process.execPath, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
  return (JSON.parse(output) as { runs: [{ seconds: number }] }).runs[0].seconds;
}

/** Creates the objects, and lets the installed version create their children. */
async function fillCluster(access: Access): Promise<void> {
  const load = new Load(access);
  const spec = Type.Object({ image: Type.String(), replicas: Type.Integer({ minimum: 0 }) });
  const crd = customResource({ group: 'example.com', version: 'v1', kind: 'WebApp', spec }).crd().toJSON();
  await load.call({ method: 'POST', path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', body: crd });
  await load.createWebApps(objects);
  const installed = spawn(process.execPath, [beside('plan-operator.mjs')], { env, stdio: ['ignore', 2, 2] });
  const exited = once(installed, 'exit');
  while (installed.exitCode === null && (await load.childCount()) < objects) await delay(200);
  installed.kill();
  await Promise.all([exited, load.close()]);
}

async function measurePlan(): Promise<{ seconds: number; peakRssMb: number }> {
  const args = [
    join(here, 'dist/bin/k8sop.js'),
    'plan',
    beside('plan-operator.mjs'),
    `--env=RESTARTS=${restarts}`,
    '--json',
  ];
  const startedMs = performance.now();
  const command = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const [output, peakRssMb] = await Promise.all([text(command.stdout), peakRssMbOf(command)]);
  const seconds = Math.round((performance.now() - startedMs) / 10) / 100;
  const { findings } = JSON.parse(output) as Plan;
  if (findings.length !== restarts || findings.some(({ action }) => action !== 'restarts')) {
    throw new Error(`expected ${restarts} restarts, but the plan has ${findings.length} findings`);
  }
  return { seconds, peakRssMb };
}

async function peakRssMbOf(command: ChildProcess): Promise<number> {
  const read = (path: string): Promise<string> => readFile(`/proc/${path}`, 'utf8').catch(() => '');
  const peaksKb = new Map<string, number>();
  for (const { pid } = command; command.exitCode === null && command.signalCode === null; await delay(50)) {
    const children = (await read(`${pid}/task/${pid}/children`)).match(/\d+/g) ?? [];
    for (const one of [String(pid), ...children]) {
      const peakKb = /^VmHWM:\s*(\d+)/m.exec(await read(`${one}/status`))?.[1];
      if (peakKb !== undefined) peaksKb.set(one, Number(peakKb));
    }
  }
  return Math.round([...peaksKb.values()].reduce((sum, kb) => sum + kb, 0) / 1024);
}
