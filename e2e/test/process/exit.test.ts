/** How real signals end a process that would not exit on its own. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { webApp } from '../../../packages/internal/operator-core/test/fixtures/web-app.ts';
import { paths, type TestCluster } from '../../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { startWithWebApps } from '../../../packages/internal/operator-core/test/web-apps.ts';
import { nodeArguments } from '../../harness/package-sources.ts';
import { Replica } from '../../harness/replica.ts';
import { startProgram } from './start-program.ts';

const program = './exit-main.ts';
const pidNamespace = ['--map-root-user', '--pid', '--fork', '--kill-child'];
const hasPidNamespaces = spawnSync('unshare', [...pidNamespace, 'true']).status === 0;
const skipNote = hasPidNamespaces ? '' : ' (skipped: unshare cannot create a PID namespace)';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startWithWebApps();
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** `await using` would leave the process running after a timeout. */
function start(env: Readonly<Record<string, string>>): Replica {
  const replica = startProgram(program, env);
  onTestFinished(() => replica[Symbol.asyncDispose]());
  return replica;
}

function startAsPid1(command: readonly string[], env: Readonly<Record<string, string>> = {}): Replica {
  const replica = new Replica({ ordinal: 0, prefix: ['unshare', ...pidNamespace], command, env });
  replica.start();
  onTestFinished(() => replica[Symbol.asyncDispose]());
  return replica;
}

/** Signals the process group: `unshare` blocks SIGTERM, and exits with the code of its child. */
function terminatePid1(replica: Replica): Promise<number | null> {
  process.kill(-replica.pid, 'SIGTERM');
  return replica.ended();
}

function preloadOfImage(): string {
  const text = readFileSync(new URL('../../../apps/webapp-operator/Containerfile', import.meta.url), 'utf8');
  const flag = /"(--import=[^"]+)"/.exec(text)?.[1];
  if (flag === undefined) throw new Error('the Containerfile has no --import');
  return flag;
}

describe('after SIGTERM', () => {
  it('fails /readyz and passes /healthz while a reconcile drains', async () => {
    await cluster.create(paths.webapps, webApp('a'));
    const child = start({ KUBECONFIG: cluster.kubeconfig });
    await child.logged(({ msg }) => msg === 'hangs');
    await expect.poll(() => child.probe()).toBe(true);
    const url = await child.probeUrl();
    child.signal('SIGTERM');
    await child.logged(({ msg }) => msg === 'manager stops');
    expect((await fetch(`${url}/readyz`)).ok).toBe(false);
    expect((await fetch(`${url}/healthz`)).ok).toBe(true);
  });

  it('exits with 1 and logs the cause if the shutdown misses its deadline', async () => {
    await cluster.create(paths.webapps, webApp('a'));
    const child = start({ KUBECONFIG: cluster.kubeconfig, STUCK: 'until the deadline' });
    await child.logged(({ msg }) => msg === 'hangs');
    expect((await child.stop()).code).toBe(1);
    expect(child.tail).toContain('shutdown did not finish within its deadline');
  });

  it('exits with 0 at the deadline if the program leaves a socket open', async () => {
    const child = start({ KUBECONFIG: cluster.kubeconfig, STUCK: 'after run' });
    await child.leads();
    expect((await child.stop()).code).toBe(0);
    expect(child.tail).toContain('run() resolved');
  });
});

describe.skipIf(!hasPidNamespaces)(`SIGTERM to PID 1${skipNote}`, () => {
  const command = [...nodeArguments, join(import.meta.dirname, program)];

  it('exits with 143 before run() is called', async () => {
    const child = startAsPid1(command, { STUCK: 'before run' });
    expect(await child.logged(({ msg }) => msg === 'hangs')).toMatchObject({ pid: 1 });
    expect(await terminatePid1(child)).toBe(143);
  });

  it("exits with 143 before k8sop is loaded, with the Containerfile's --import", async () => {
    const loading = "console.log(JSON.stringify({ msg: 'loads', pid: process.pid })); setInterval(() => {}, 1000);";
    const child = startAsPid1([preloadOfImage(), '--eval', loading]);
    expect(await child.logged(({ msg }) => msg === 'loads')).toMatchObject({ pid: 1 });
    expect(await terminatePid1(child)).toBe(143);
  });

  it("shuts down gracefully during run(), with the Containerfile's --import", async () => {
    const env = { KUBECONFIG: cluster.kubeconfig, STUCK: 'after run' };
    const child = startAsPid1([preloadOfImage(), ...command], env);
    await child.leads();
    expect(await terminatePid1(child)).toBe(0);
    expect(await child.logged(({ msg }) => msg === 'run() resolved')).toMatchObject({ pid: 1 });
  });
});
