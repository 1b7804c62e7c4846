/** An experiment that is interrupted exits, and leaves no process, no namespace and no file, at whatever stage. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeArguments } from '../harness/package-sources.ts';

const { PATH, NODE_COMPILE_CACHE } = process.env;

/** A program of this app, where everything it makes can be found. */
interface Experiment {
  readonly pid: number;
  readonly scratch: string;
}

let scratch: string;

beforeEach(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'k8sop-interrupted-'));
});

afterEach(async () => {
  for (const pid of await processesOf(scratch)) process.kill(pid, 'SIGKILL');
  await rm(scratch, { recursive: true, force: true });
});

/** The stages: each counts the evidence that it was reached, 0 at first. */
const moments = {
  'its first namespace, or what comes next': async ({ pid, scratch: within }: Experiment) =>
    [...(await namespacesOf(pid)), ...(await readdir(within))].length,
  'its directory': async ({ scratch: within }: Experiment) => (await readdir(within)).length,
  'its API server': async ({ scratch: within }: Experiment) => (await kubeconfigsOf(within)).length,
  'its replicas': async ({ scratch: within }: Experiment) => (await processesOf(`KUBECONFIG=${within}`)).length,
};

it.each([
  { program: '../demo/quick-start.ts', options: ['--once'], signal: 'SIGINT', moment: 'its directory' },
  { program: '../demo/high-availability.ts', options: ['--once'], signal: 'SIGINT', moment: 'its directory' },
  { program: 'chaos/main.ts', options: [], signal: 'SIGHUP', moment: 'its first namespace, or what comes next' },
  { program: 'chaos/main.ts', options: [], signal: 'SIGTERM', moment: 'its directory' },
  { program: 'chaos/main.ts', options: [], signal: 'SIGINT', moment: 'its replicas' },
  { program: '../bench/failover.ts', options: [], signal: 'SIGTERM', moment: 'its API server' },
] as const)(
  '$program leaves nothing behind after a $signal at $moment',
  async (row) => {
    const program = fileURLToPath(new URL(`../${row.program}`, import.meta.url));
    const child = spawn(process.execPath, [...nodeArguments, program, ...row.options], {
      env: { PATH, NODE_COMPILE_CACHE, TMPDIR: scratch },
      stdio: 'ignore',
    });
    const exited = once(child, 'exit');
    const experiment = { pid: Number(child.pid), scratch };
    await expect.poll(() => moments[row.moment](experiment), { interval: 20, timeout: 100_000 }).toBeGreaterThan(0);
    child.kill(row.signal);
    expect(await exited).toEqual([1, null]);
    expect(await namespacesOf(experiment.pid)).toEqual([]);
    expect(await processesOf(scratch)).toEqual([]);
    expect(await readdir(scratch)).toEqual([]);
  },
  120_000,
);

it.each([
  { target: 'the model', signal: 'SIGINT' },
  { target: 'npm', signal: 'SIGTERM' },
] as const)('a model stops its real control plane after a $signal to $target', async ({ target, signal }) => {
  const env = { PATH, NODE_COMPILE_CACHE, TMPDIR: scratch };
  const npm = spawn('sleep', ['600'], { env });
  const program = fileURLToPath(new URL('../../scripts/sim.ts', import.meta.url));
  const model = spawn(process.execPath, [...nodeArguments, program, 'runtime', '--real'], {
    env: { ...env, K8SOP_PARENT: String(npm.pid) },
    stdio: 'ignore',
  });
  const exited = once(model, 'exit');
  await expect.poll(() => kubeconfigsOf(scratch), { timeout: 40_000 }).not.toEqual([]);
  ({ npm, 'the model': model })[target].kill(signal);
  expect(await exited).toEqual([130, null]);
  npm.kill();
  await expect.poll(() => processesOf(scratch), { timeout: 10_000 }).toEqual([]);
  expect(await readdir(scratch)).toEqual([]);
});

/** Polling rarely hits the instant after a directory is created, so this preload sends the signal from within the process. */
const interruptAfterMkdtemp = `
  import fs from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  const { mkdtempSync } = fs;
  fs.mkdtempSync = (prefix) => {
    const directory = mkdtempSync(prefix);
    process.kill(process.pid, 'SIGINT');
    return directory;
  };
  syncBuiltinESMExports();`;

it('the quick start demo handles signals before it creates its directory', async () => {
  const program = fileURLToPath(new URL('../../demo/quick-start.ts', import.meta.url));
  const preload = `--import=data:text/javascript,${encodeURIComponent(interruptAfterMkdtemp)}`;
  const child = spawn(process.execPath, [...nodeArguments, preload, program, '--once'], {
    env: { PATH, NODE_COMPILE_CACHE, TMPDIR: scratch },
    stdio: 'ignore',
  });
  expect(await once(child, 'exit')).toEqual([1, null]);
  expect(await readdir(scratch)).toEqual([]);
});

async function namespacesOf(pid: number): Promise<readonly string[]> {
  const places = ['/run/netns', '/etc/netns'].map((place) => readdir(place).catch(() => [])); // not on every system
  return (await Promise.all(places)).flat().filter((name) => `${name}-`.startsWith(`k8sop-${pid}-`));
}

/** Whose environment or command has that text. */
async function processesOf(mark: string): Promise<readonly number[]> {
  const pids = (await readdir('/proc')).map(Number).filter((pid) => pid > 0);
  const texts = await Promise.all(pids.map(async (pid) => ({ pid, text: await told(pid) })));
  return texts.filter(({ text }) => text.includes(mark)).map(({ pid }) => pid);
}

async function told(pid: number): Promise<string> {
  const files = ['environ', 'cmdline'].map((file) => readFile(`/proc/${pid}/${file}`, 'latin1').catch(() => '')); // it exited
  return (await Promise.all(files)).join('\0');
}

async function kubeconfigsOf(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { recursive: true }).catch(() => []); // something in it went away meanwhile
  return entries.filter((entry) => entry.endsWith('/kubeconfig'));
}
