/** How an operator's process starts and stops when something is wrong. */
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { Action, Manager, Operator } from '@k8sop/operator';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { webApp, WebApp } from '../../../packages/internal/operator-core/test/fixtures/web-app.ts';
import type { LogLine } from '../../harness/replica.ts';
import { startProgram } from './start-program.ts';
import { CapturedLog, RunningOperator } from '../../../packages/internal/operator-core/test/running-operator.ts';
import { Tally } from '../../../packages/internal/operator-core/test/tally.ts';
import { paths, type TestCluster } from '../../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { startWithWebApps } from '../../../packages/internal/operator-core/test/web-apps.ts';

const program = './operator-main.ts';
const probes = { port: 0, host: '127.0.0.1' };

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startWithWebApps();
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** A kubeconfig whose server does not exist. */
async function deadKubeconfig(): Promise<string> {
  const file = `${cluster.kubeconfig}-dead`;
  const text = await readFile(cluster.kubeconfig, 'utf8');
  await writeFile(file, text.replace(/https:\/\/\S+/, 'https://127.0.0.1:1'));
  return file;
}

/** The line about a promise that the reconcile of `key` did not await. */
const strayOf =
  (key: string) =>
  (line: LogLine): boolean =>
    line.msg.startsWith('a promise that a reconcile did not await') && line['key'] === key;

describe('startup', () => {
  it('installs its signal handlers first, and removes them when it fails', async () => {
    const before = process.listenerCount('SIGTERM');
    const operator = Operator.for(WebApp).reconcile(async () => Action.awaitChange());
    const running = operator.run({ kubeconfig: '/nowhere/kubeconfig' });
    expect(process.listenerCount('SIGTERM')).toBe(before + 1);
    await expect(running).rejects.toMatchObject({ code: 'KUBECONFIG_INVALID' });
    expect(process.listenerCount('SIGTERM')).toBe(before);
  }, 20_000);

  it('reconciles nothing if the signal is already aborted', async () => {
    const runs = new Tally<string>();
    await cluster.create(paths.webapps, webApp('a'));
    const operator = Operator.for(WebApp)
      .reconcile(async ({ name }) => runs.add(name))
      .probes(probes);
    const quiet = operator.logger(new CapturedLog().logger());
    await quiet.run({ kubeconfig: cluster.kubeconfig, signal: AbortSignal.abort() });
    expect(runs.seen).toEqual([]);
  }, 20_000);

  it('can run the same operator again after it has stopped', async () => {
    const runs = new Tally<string>();
    await cluster.create(paths.webapps, webApp('a'));
    const operator = Operator.for(WebApp)
      .reconcile(async ({ name }) => runs.add(name))
      .probes(probes);
    for (const times of [1, 2]) {
      const running = await RunningOperator.start(cluster, operator);
      await runs.atLeast(times);
      await running.stop();
    }
    expect(runs.seen).toEqual(['a', 'a']);
  }, 20_000);

  it.each([
    { env: { KUBECONFIG: '/nowhere/kubeconfig' }, message: 'KUBECONFIG_INVALID' },
    { env: { K8SOP_PROBE_PORT: 'http' }, message: 'K8SOP_PROBE_PORT: "http" is not a port' },
  ])('exits with 1 for $env', async ({ env, message }) => {
    await using child = startProgram(program, env);
    expect(await child.ended()).toBe(1);
    expect(child.stderr).toContain(message);
  });

  it('names the probe port that is in use, and exits with 1', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    await using child = startProgram(program, {
      KUBECONFIG: cluster.kubeconfig,
      K8SOP_PROBE_PORT: String(port),
    });
    expect(await child.ended()).toBe(1);
    expect(child.stderr).toContain(`probe port ${port} cannot be opened (EADDRINUSE)`);
    other.close();
  }, 20_000);

  it('survives a promise that a handler did not await, and logs the key of its object', async () => {
    await cluster.create(paths.webapps, webApp('a'));
    await using child = startProgram('./forgetful-main.ts', { KUBECONFIG: cluster.kubeconfig });
    expect(await child.logged(strayOf('default/a'))).toMatchObject({ level: 'error' });
    await cluster.create(paths.webapps, webApp('b'));
    expect(await child.logged(strayOf('default/b'))).toBeDefined();
    await cluster.create(paths.webapps, webApp('c'));
    expect(await child.logged(strayOf('default/c'))).toBeDefined();
  }, 20_000);

  it.each(['the module', 'the first reconcile'])(
    'logs a forgotten request with its own object, on a socket that %s has opened',
    async (opener) => {
      await using child = startProgram('./shared-socket-main.ts', {
        KUBECONFIG: cluster.kubeconfig,
        OPENED_BY: opener,
      });
      for (const name of ['first', 'second', 'chained', 'thenable']) {
        await cluster.create(paths.webapps, webApp(name));
        expect(await child.logged(strayOf(`default/${name}`))).toMatchObject({ err: { message: `rejected ${name}` } });
      }
    },
  );

  it.each([
    { to: 'Node, which exits', listener: '', code: 1 },
    { to: "the program's own listener", listener: 'yes', code: 7 },
  ])('leaves a rejection outside any reconcile to $to', async ({ listener, code }) => {
    const env = { KUBECONFIG: cluster.kubeconfig, OPENED_BY: 'the module', OWN_LISTENER: listener };
    await using child = startProgram('./shared-socket-main.ts', env);
    await child.logged(({ msg }) => msg === 'controller leads');
    child.signal('SIGUSR2');
    expect(await child.ended()).toBe(code);
  });

  it('delays only the controller whose kind the server cannot list', async () => {
    const broken = cluster.api.inject({ resource: 'widgets' }, { status: 500 });
    const Widget = { apiVersion: 'example.com/v1', kind: 'Widget', plural: 'widgets', namespaced: true };
    const runs = new Tally<string>();
    const manager = new Manager({ name: 'two' })
      .add(Operator.for(WebApp).reconcile(async ({ name }) => runs.add(name)))
      .add(Operator.for(Widget).reconcile(async () => Action.awaitChange()))
      .probes(probes);
    await using running = new RunningOperator(manager, cluster.kubeconfig);
    await cluster.create(paths.webapps, webApp('a'));
    await runs.atLeast(1);
    expect((await running.probe('/readyz?verbose')).text).toContain('[-]watch/widgets failed');
    broken.remove();
  }, 20_000);
});

describe('shutdown', () => {
  it('is prompt while the API server is unreachable', async () => {
    await using child = startProgram(program, { KUBECONFIG: await deadKubeconfig() });
    const line = await child.logged(({ msg }) => msg === 'the API server is unavailable; retrying');
    expect(line).toMatchObject({ level: 'warn', err: { message: expect.stringContaining('127.0.0.1:1') } });
    const { code, afterMs } = await child.stop();
    expect({ code, inTime: afterMs < 7_000 }).toEqual({ code: 0, inTime: true });
  }, 30_000);

  it('is not caused by a closed stdout', async () => {
    await using child = startProgram(program, { KUBECONFIG: cluster.kubeconfig });
    await child.leads();
    child.closeOutput();
    for (const name of ['a', 'b']) {
      await cluster.create(paths.webapps, webApp(name));
      await cluster.until(paths.services, (all) => all.has(name));
    }
    expect((await child.stop()).code).toBe(0);
  }, 30_000);
});

describe('signals', () => {
  it('SIGTERM lets the reconcile in progress finish, also if a second signal follows within milliseconds', async () => {
    await using operator = startProgram('./slow-main.ts', { KUBECONFIG: cluster.kubeconfig });
    await operator.leads();
    await cluster.create(paths.webapps, webApp('a'));
    await operator.logged(({ msg }) => msg === 'reconcile has begun');
    operator.signal('SIGTERM');
    operator.signal('SIGINT');
    expect(await operator.ended()).toBe(0);
    expect(await cluster.get(`${paths.deployments}/a`)).toBeDefined();
  }, 60_000);

  it('a second signal half a second later exits with 1 immediately', async () => {
    const env = { KUBECONFIG: cluster.kubeconfig, BEHAVE: 'ignore-signal', K8SOP_LOG_LEVEL: 'debug' };
    await using operator = startProgram('./operator-main.ts', env);
    await operator.leads();
    await cluster.create(paths.webapps, webApp('bad'));
    await operator.logged(({ msg }) => msg === 'misbehaves');
    operator.signal('SIGINT');
    await operator.logged(({ msg }) => msg === 'manager stops');
    await delay(550); // the time between the signals is the input
    operator.signal('SIGINT');
    expect(await operator.ended()).toBe(1);
  }, 60_000);
});
