/** The command `k8sop plan`, as a process, against an embedded API server in which the installed version has run. */
import { type ChildProcess, execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigMap, Namespace, Secret, StatefulSet } from '@k8sop/builders';
import { type OperatorTest, type Plan, testOperator } from '@k8sop/operator/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { k8sopArguments } from '../../../../e2e/harness/package-sources.ts';
import { runCommand } from '../src/commands/run-command.ts';
import { Database, databaseOperator } from './fixtures/database-operator.ts';

const database = join(import.meta.dirname, 'fixtures/database-operator.ts');
const blockedCalls = join(import.meta.dirname, 'fixtures/blocked-calls-operator.ts');
const password = 'correct horse battery';
let folder = '';
let t: OperatorTest;

interface Result {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

function start(...args: string[]): { readonly child: ChildProcess; readonly ended: Promise<Result> } {
  const ended = Promise.withResolvers<Result>();
  const env = { ...process.env, KUBECONFIG: join(folder, 'kubeconfig'), SHELL_SECRET: 'x', IMAGE: 'of-the-shell' };
  const child = execFile(process.execPath, [...k8sopArguments, 'plan', ...args], { env, cwd: folder }, (_, out, err) =>
    ended.resolve({ code: child.exitCode, out, err }),
  );
  return { child, ended: ended.promise };
}

const plan = (...args: string[]): Promise<Result> => start(...args).ended;
const summaries = (out: string): readonly string[] =>
  (JSON.parse(out) as Plan).findings.map(
    ({ action, subject, summary }) => `${action} ${subject?.name ?? '-'}: ${summary}`,
  );

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'k8sop-plan-test-'));
  const installed = databaseOperator({ IMAGE: 'registry.example.com/db:1', TOKEN: 'token-of-the-pod' });
  t = await testOperator(installed, { within: '30s' });
  await writeFile(join(folder, 'kubeconfig'), t.api.kubeconfig('tester'));
  await t.apply(new Namespace('ops'));
  await t.apply(new ConfigMap('settings').namespace('ops').data('REGISTRY', 'registry.example.com'));
  await t.apply(new Secret('api').namespace('ops').stringData('token', 'token-of-the-pod'));
  const { objects } = await installed.manifests({
    namespace: 'ops',
    envFrom: [{ configMapRef: { name: 'settings' } }],
    env: [
      { name: 'IMAGE', value: '$(REGISTRY)/db:1' },
      { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'api', key: 'token' } } },
    ],
  });
  for (const object of objects) await t.apply(object);
  await t.apply(new Secret('password').stringData('password', password));
  for (const name of ['orders', 'users']) {
    await t.apply(Database.manifest(name, { spec: { replicas: 1 } }));
    await t.until(StatefulSet, name);
  }
});
afterAll(async () => {
  await t[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

describe('k8sop plan', { timeout: 180_000 }, () => {
  it("gives the handlers the installed pod's environment, and leaves no file behind", async () => {
    expect(await plan(database, '--exit-code')).toEqual({
      code: 0,
      err: '',
      out: `Read 2 Databases, 4 children and 3 other objects from cluster k8sop. Nothing there was changed.

No changes in 10 min of simulated time.
`,
    });
    expect(await readdir(folder)).toEqual(['kubeconfig']);
  });

  it('prints a table, masks the log, and exits with 3 for a disruptive plan', async () => {
    const env = ['--env=IMAGE=registry.example.com/db:2', '--env=VERSION=1.5', '--env=FAILS=users'];
    const { code, out, err } = await plan(database, '--name=database-operator', ...env, '--exit-code', '--logs');
    expect(out.split('\n').slice(2)).toEqual([
      '  restarts pods  1 StatefulSet  image: …/db:1 → …/db:2                      default/orders',
      '  fails          1 Database     <b>|`***` is wrong\\u{1b}[2J                 default/users',
      '  changes        2 Services     label app.kubernetes.io/version: 1.4 → 1.5  default/orders, default/users',
      '',
      'Plan: 2 disruptive, 2 other, 0 unknown, in 10 min of simulated time. Details: --diff, --json',
      '',
    ]);
    expect(err).toContain('url=postgres://app:***@orders');
    expect(['horse', '\x1b'].filter((text) => err.includes(text))).toEqual([]);
    expect(code).toBe(3);
  });

  it('sends a server-side dry run, and runs the baseline without the values of --env', async () => {
    t.api.trace.clear();
    const args = ['--name=database-operator', '--env=IMAGE=db:2', '--server-dry-run', '--json'];
    const { out } = await plan(database, ...args, `--baseline=${database}`);
    expect(summaries(out)).toEqual(
      ['orders', 'users'].map((name) => `restarts ${name}: image: registry.example.com/db:1 → db:2`),
    );
    const writes = t.api.trace.requests().filter(({ method }) => method !== 'GET');
    const write = { user: 'system:serviceaccount:ops:database-operator', query: expect.stringContaining('dryRun=All') };
    expect(writes).toMatchObject([write, write]);
  });

  it('plans from a saved snapshot, in which what depends on Secret data is unknown', async () => {
    const live = await plan(database, '--name=database-operator', '--save=saved.json', '--json');
    expect(summaries(live.out)).toEqual([]);
    const file = join(folder, 'saved.json');
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    expect(await readFile(file, 'utf8')).not.toMatch(new RegExp(`${btoa(password)}|${btoa('token-of-the-pod')}`));

    const args = ['--name=database-operator', '--from=saved.json', '--env=VERSION=1.5', '--json', '--exit-code'];
    const { code, out } = await plan(database, ...args);
    expect(summaries(out)).toEqual([
      'changes orders: label app.kubernetes.io/version: 1.4 → 1.5',
      'changes users: label app.kubernetes.io/version: 1.4 → 1.5',
      'unknown -: env TOKEN of the operator: the snapshot omits the data of Secret ops/api; set it with --env',
      'unknown orders: reads a Secret whose data the snapshot omits',
      'unknown users: reads a Secret whose data the snapshot omits',
      'unknown orders: may restart pods: env CHECKSUM changed',
      'unknown users: may restart pods: env CHECKSUM changed',
    ]);
    expect(code).toBe(4);
  });

  it('blocks the network, processes, workers and files, and lists each call with its object', async () => {
    let contacts = 0;
    const [tcp, unix] = [createServer(), createServer()].map((server) =>
      server.on('connection', (socket) => void (contacts++, socket.destroy())),
    ) as [ReturnType<typeof createServer>, ReturnType<typeof createServer>];
    const udp = createSocket('udp4').on('message', () => contacts++);
    const listening = [tcp.listen(0, '127.0.0.1'), unix.listen(join(folder, 'socket')), udp.bind(0, '127.0.0.1')];
    onTestFinished(() => listening.forEach((server) => server.close()));
    await Promise.all(listening.map((server) => once(server, 'listening')));
    const { port } = tcp.address() as AddressInfo;
    const env = [`--env=TCP_PORT=${port}`, `--env=UDP_PORT=${udp.address().port}`, `--env=FOLDER=${folder}`];

    const { out, err } = await plan(blockedCalls, '--name=not-installed', ...env, '--json', '--logs');
    expect(summaries(out)).toEqual([
      'unknown orders: blocked: DNS db.test; skip the call if ctx.planning is true',
      `unknown orders: blocked: TCP 127.0.0.1:${port}; skip the call if ctx.planning is true`,
      'unknown orders: blocked: UDP; skip the call if ctx.planning is true',
      `unknown orders: blocked: fetch http://127.0.0.1:${port}; skip the call if ctx.planning is true`,
      `unknown orders: blocked: socket ${folder}/socket; skip the call if ctx.planning is true`,
      'unknown users: blocked: a worker thread',
      'unknown users: blocked: node:sqlite',
      `unknown users: blocked: reading ${folder}/kubeconfig`,
      `unknown users: blocked: starting ${process.execPath}`,
      `unknown users: blocked: writing ${folder}/written`,
    ]);
    expect(err).toContain('environment: FOLDER,NODE_ENV,POD_NAME,TCP_PORT,UDP_PORT\n');
    expect({ contacts, written: existsSync(join(folder, 'written')) }).toEqual({ contacts: 0, written: false });
  });

  it('exits on Ctrl-C with one line, and leaves no process behind', async () => {
    const { child, ended } = start(blockedCalls, '--name=none', '--env=HANGS=yes', '--save=interrupted.json', '--logs');
    await expect.poll(() => existsSync(join(folder, 'interrupted.json')), { timeout: 150_000 }).toBe(true);
    child.kill('SIGINT');
    const { code, out, err } = await ended;
    const [pid, ...lines] = err.split('\n'); // the operator logs its PID
    expect({ code, out, lines }).toEqual({
      code: 130,
      out: '',
      lines: ['k8sop plan: interrupted; nothing was changed', ''],
    });
    expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
  });

  it('fails with one line if it may not list the objects', async () => {
    t.api.deny('tester', [{}]);
    onTestFinished(() => t.api.deny('tester', []));
    expect(await plan(database)).toEqual({
      code: 1,
      out: '',
      err: 'k8sop plan: cannot list databases.example.com in cluster k8sop (forbidden); use a context with permission to list them, or --from [PLAN_FAILED]\n',
    });
  });
});

describe('k8sop plan, before it loads the operator', () => {
  async function run(...args: string[]): Promise<{ code: number; err: string }> {
    let err = '';
    const code = await runCommand(['plan', database, ...args], { out: () => {}, err: (text) => void (err += text) });
    return { code, err };
  }

  it('fails with one line if the cluster does not respond', async () => {
    const fault = t.api.inject({}, { drop: 'before' });
    onTestFinished(() => fault.remove());
    const { code, err } = await run('--kubeconfig', join(folder, 'kubeconfig'), '--name=database-operator');
    expect(err).toMatch(
      /^k8sop plan: cannot read \S+ from cluster k8sop: .*; check the kubeconfig and context, or use --from \[PLAN_FAILED\]\n$/,
    );
    expect(code).toBe(1);
  });

  it.each([
    [['--json', '--markdown'], '--json and --markdown exclude each other'],
    [['--from=a', '--context=b'], '--from reads no cluster; leave out --kubeconfig and --context'],
    [['--env', 'hunter2'], '--env number 1 must be NAME=VALUE'],
    [['--from=a', '--server-dry-run'], '--server-dry-run needs a cluster'],
    [['--harmless', 'a=b'], '--harmless: "a=b" must be'],
    [['--for', 'soon'], '--for: "soon"'],
  ])('rejects %j', async (args, message) => {
    expect(await run(...args)).toEqual({ code: 2, err: expect.stringContaining(message) });
  });
});
