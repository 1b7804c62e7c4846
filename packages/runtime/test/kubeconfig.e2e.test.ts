/**
 * Kubeconfigs mean the same as in kubectl: both clients read one file, and a SelfSubjectReview returns their identity.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Kubectl } from '../../tools/apiserver/test/kubectl-binary.ts';
import { HttpKubeClient } from '../src/client/http-kube-client.ts';
import { openClusterAuth } from '../src/client/open-cluster-auth.ts';
import { silentLogger } from '../src/logger.ts';
import type { KubeObject } from '../src/object/kube-object.ts';
import type { ResourceKind } from '../src/object/resource-kind.ts';
import { ManualClock } from '../src/testing/manual-clock.ts';
import { TcpProxy } from './tcp-proxy.ts';
import { until } from './test-cluster.ts';

interface SelfSubjectReview extends KubeObject {
  readonly status?: { readonly userInfo: { readonly username: string } };
}

const reviewKind: ResourceKind<SelfSubjectReview> = {
  apiVersion: 'authentication.k8s.io/v1',
  kind: 'SelfSubjectReview',
  plural: 'selfsubjectreviews',
  namespaced: false,
};
const execApi = 'client.authentication.k8s.io/v1';
const { signal } = new AbortController();

let server: ApiServer;
let directory: string;
let file: string;
let kubectl: Kubectl | undefined;

beforeAll(async () => {
  const admin = { name: 'admin', groups: ['system:masters'] };
  server = await startApiServer({
    controllers: 'none',
    tokens: { 'inline-token': admin, 'file-token': { name: 'filed' } },
  });
  directory = await mkdtemp(join(tmpdir(), 'k8sop-kubeconfig-'));
  file = join(directory, 'config');
  const credential = { apiVersion: execApi, kind: 'ExecCredential', status: { token: 'inline-token' } };
  await writeFile(join(directory, 'token'), 'file-token\n');
  await writeFile(join(directory, 'empty'), '\n');
  const pair = await server.authority?.issueClient('ann', []);
  await writeFile(join(directory, 'ann.crt'), String(pair?.certificate));
  await writeFile(join(directory, 'ann.key'), String(pair?.key));
  await writeFile(
    join(directory, 'plugin.sh'),
    `#!/bin/sh\necho "$KUBERNETES_EXEC_INFO" > "$INFO"\necho "open the browser" >&2\necho '${JSON.stringify(credential)}'\n`,
  );
  await writeFile(
    join(directory, 'windows.sh'),
    `#!/bin/sh\nprintf '\\357\\273\\277%s\\r\\n' '${JSON.stringify(credential)}'\n`,
  );
  await writeFile(join(directory, 'refuses.sh'), '#!/bin/sh\necho "log in first" >&2\nexit 3\n');
  await writeFile(join(directory, 'hangs.sh'), '#!/bin/sh\necho $$ > "$INFO"\nexec sleep 60\n');
  const plugins = ['plugin.sh', 'windows.sh', 'refuses.sh', 'hangs.sh'];
  await Promise.all(plugins.map((name) => chmod(join(directory, name), 0o755)));
  kubectl = await Kubectl.open('');
});

afterAll(async () => {
  await kubectl?.[Symbol.asyncDispose]();
  await server.stop();
  await rm(directory, { recursive: true, force: true });
});

function kubeconfig(user: object, cluster: object = {}): string {
  const ca = Buffer.from(server.ca).toString('base64');
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'c', cluster: { server: server.url, 'certificate-authority-data': ca, ...cluster } }],
    users: [{ name: 'u', user }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  });
}

/** The user that the API server authenticates this client as. */
async function ourUser(environment: object = {}): Promise<object | undefined> {
  await using client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: file, ...environment }) });
  const review = { apiVersion: reviewKind.apiVersion, kind: reviewKind.kind, metadata: { name: '' } };
  return (await client.create(reviewKind, review, { signal })).object.status?.userInfo;
}

/** The user that kubectl is authenticated as, or its stderr if it fails. */
async function kubectlUser(through: Kubectl | undefined = kubectl): Promise<unknown> {
  const { code, stdout, stderr } = (await through?.run(['--kubeconfig', file, 'auth', 'whoami', '-o', 'json'])) ?? {};
  return code === 0 ? (JSON.parse(stdout ?? '') as SelfSubjectReview).status?.userInfo : { stderr };
}

const exec = (command: string, more: object = {}): object => ({
  exec: { apiVersion: execApi, command, interactiveMode: 'Never', ...more },
});
const infoIn = (name: string): object => ({ env: [{ name: 'INFO', value: join(directory, name) }] });

describe('authenticates as the same user as kubectl', () => {
  const as = { token: 'inline-token', as: 'Zoë' };
  it.each<{ what: string; user: () => object; name: string }>([
    { what: 'a token', user: () => ({ token: 'inline-token' }), name: 'admin' },
    { what: 'a token file beside the kubeconfig', user: () => ({ tokenFile: 'token' }), name: 'filed' },
    { what: 'a token file before a token', user: () => ({ token: 'inline-token', tokenFile: 'token' }), name: 'filed' },
    { what: 'a token, its file missing', user: () => ({ token: 'inline-token', tokenFile: 'gone' }), name: 'admin' },
    { what: 'a token, its file empty', user: () => ({ token: 'inline-token', tokenFile: 'empty' }), name: 'admin' },
    { what: 'another user', user: () => as, name: 'Zoë' },
    {
      what: 'another user with groups, uid and extra fields',
      user: () => ({
        ...as,
        'as-groups': ['a', 'b'],
        'as-uid': '7',
        'as-user-extra': { 'example.com/Team': ['x', 'y'] },
      }),
      name: 'Zoë',
    },
    { what: 'a plugin beside the kubeconfig', user: () => exec('./plugin.sh', infoIn('info')), name: 'admin' },
    {
      what: 'a plugin found in PATH',
      user: () => exec('sh', { args: [join(directory, 'plugin.sh')], ...infoIn('info') }),
      name: 'admin',
    },
    {
      what: 'a token before a plugin',
      user: () => ({ token: 'inline-token', ...exec('./refuses.sh') }),
      name: 'admin',
    },
    {
      what: 'a certificate before a plugin',
      user: () => ({
        'client-certificate': 'ann.crt',
        'client-key': 'ann.key',
        ...exec('./refuses.sh'),
      }),
      name: 'ann',
    },
    { what: 'a plugin that prints a byte-order mark', user: () => exec('./windows.sh'), name: 'admin' },
  ])('$what', async ({ user, name }) => {
    await writeFile(file, kubeconfig(user()));
    const ours = await ourUser();
    expect(ours).toMatchObject({ username: name });
    expect(ours).toEqual(await kubectlUser());
  });

  it('a file in UTF-8 with a byte-order mark', async () => {
    const encode = (text: string): string => `\ufeff${text}`;
    await writeFile(file, encode(kubeconfig({ token: 'inline-token' })));
    expect(await ourUser()).toMatchObject({ username: 'admin' });
    expect(await kubectlUser()).toMatchObject({ username: 'admin' });
  });

  it('the last of duplicate keys wins', async () => {
    const text = kubeconfig({ token: 'wrong' }).replace('"wrong"', '"wrong", "token": "inline-token"');
    await writeFile(file, text);
    expect(await ourUser()).toMatchObject({ username: 'admin' });
    expect(await kubectlUser()).toMatchObject({ username: 'admin' });
  });

  it('an exec plugin receives the same cluster information', async () => {
    const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: { audience: 'here' } }];
    const cluster = { extensions, 'tls-server-name': 'localhost' };
    const read = async (name: string): Promise<unknown> => JSON.parse(await readFile(join(directory, name), 'utf8'));
    const user = (name: string): object => exec('./plugin.sh', { provideClusterInfo: true, ...infoIn(name) });
    await writeFile(file, kubeconfig(user('ours'), cluster));
    await ourUser();
    await writeFile(file, kubeconfig(user('theirs'), cluster));
    await kubectlUser();
    expect(await read('ours')).toEqual(await read('theirs'));
    expect(await read('ours')).toMatchObject({ spec: { cluster: { config: { audience: 'here' } } } });
  });

  it('through the proxy of the environment', async () => {
    await using proxy = await TcpProxy.tunnel();
    await using proxied = await Kubectl.open('', { HTTPS_PROXY: proxy.url });
    const address = `api.example:${server.port}`;
    await writeFile(
      file,
      kubeconfig({ token: 'inline-token' }, { server: `https://${address}`, 'tls-server-name': 'localhost' }),
    );
    expect(await ourUser({ proxies: { httpsProxy: proxy.url } })).toEqual(await kubectlUser(proxied));
    expect(new Set(proxy.targets)).toEqual(new Set([address]));
    expect(proxy.targets.length).toBeGreaterThan(1);
  });
});

describe('rejects what kubectl rejects, naming file, field and fix', () => {
  it.each<{ what: string; user: object; cluster?: object; says: string }>([
    {
      what: 'a number as token',
      user: { token: 12345 },
      says: 'users["u"].token is a number, not a string; put it in quotes',
    },
    {
      what: 'a number among the groups',
      user: { token: 'inline-token', as: 'eve', 'as-groups': [1] },
      says: 'users["u"].as-groups[0] is a number, not a string; put it in quotes',
    },
    {
      what: 'groups without user',
      user: { token: 'inline-token', 'as-groups': ['a'] },
      says: 'users["u"].as-groups is set without a user to act as; add "as: NAME"',
    },
    {
      what: 'an empty token file',
      user: { tokenFile: 'empty' },
      says: 'empty", which is empty',
    },
    {
      what: 'a token and a password',
      user: { token: 'inline-token', username: 'a', password: 'b' },
      says: 'users["u"].token conflicts with username and password; remove one of them',
    },
    {
      what: 'a plugin of an old version',
      user: exec('./plugin.sh', { apiVersion: 'client.authentication.k8s.io/v1alpha1' }),
      says: 'users["u"].exec.apiVersion "client.authentication.k8s.io/v1alpha1" is not supported; write',
    },
    {
      what: 'a plugin without interactiveMode',
      user: exec('./plugin.sh', { interactiveMode: undefined }),
      says: 'users["u"].exec.interactiveMode is missing; write Never, IfAvailable or Always',
    },
    {
      what: 'an interactive plugin without a terminal',
      user: exec('./plugin.sh', { interactiveMode: 'Always' }),
      says: 'it needs user input (interactiveMode: Always), and standard input is not a terminal',
    },
    {
      what: 'a plugin that fails',
      user: exec('./refuses.sh'),
      says: 'users["u"].exec "./refuses.sh" gives no credentials: it exited with code 3: log in first',
    },
    {
      what: 'an unknown identity provider',
      user: { 'auth-provider': { name: 'acme' } },
      says: 'users["u"].auth-provider.name "acme" is not supported; use',
    },
    {
      what: 'a proxy of another protocol',
      user: { token: 'inline-token' },
      cluster: { 'proxy-url': 'ftp://127.0.0.1' },
      says: 'clusters["c"].proxy-url is not the URL of a supported proxy; write http://host:port',
    },
  ])('$what', async ({ user, cluster, says }) => {
    await writeFile(file, kubeconfig(user, cluster));
    await expect(ourUser()).rejects.toMatchObject({
      code: 'KUBECONFIG_INVALID',
      message: expect.stringContaining(says) as string,
    });
    await expect(ourUser()).rejects.toThrow(`kubeconfig "${file}": `);
    expect(await kubectlUser()).toMatchObject({ stderr: expect.stringMatching(/./) as string });
  });
});

describe('without TLS', () => {
  it.each<[string, object]>([
    ['a token', { token: 'secret' }],
    ['a password', { username: 'ann', password: 'secret' }],
    ['the token of a plugin', exec('./windows.sh')],
  ])('%s is sent to loopback only', async (_what, user) => {
    const headersFor = async (host: string): Promise<object> => {
      await writeFile(file, kubeconfig({ ...user, as: 'eve' }, { server: `http://${host}:8080` }));
      return (await (await openClusterAuth({ kubeconfig: file })).credentials({ signal })).headers;
    };
    expect(await headersFor('api.example')).toEqual({ 'impersonate-user': 'eve' });
    for (const host of ['localhost', '127.0.0.1', '[::1]']) {
      expect(await headersFor(host)).toMatchObject({ authorization: expect.stringMatching(/./) as string });
    }
  });
});

describe('a plugin', () => {
  it('has its stderr forwarded while it runs', async () => {
    await writeFile(file, kubeconfig(exec('./plugin.sh', infoIn('info'))));
    const entry = new URL('../src/client/open-cluster-auth.ts', import.meta.url).href;
    const script = `
      const { openClusterAuth } = await import(${JSON.stringify(entry)});
      await (await openClusterAuth({ kubeconfig: ${JSON.stringify(file)} })).credentials({ signal: AbortSignal.timeout(9000) });
    `;
    const args = ['--conditions=@k8sop/source', '--input-type=module', '--eval', script];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    let shown = '';
    child.stderr.on('data', (chunk) => (shown += String(chunk)));
    expect(await once(child, 'close')).toEqual([0, null]);
    expect(shown).toContain('open the browser');
  });

  it('that fails has its reason in the error, although a wrapper forwards it late', async () => {
    await writeFile(file, kubeconfig(exec('sh', { args: ['-c', '(sleep 0.05; echo session expired) >&2 & exit 1'] })));
    const auth = await openClusterAuth({ kubeconfig: file });
    await expect(auth.credentials({ signal })).rejects.toThrow('exited with code 1: session expired');
  });

  it('is not awaited for a program that it has started, and that holds its stderr', async () => {
    const pidFile = join(directory, 'browser');
    const credential = JSON.stringify({ apiVersion: execApi, kind: 'ExecCredential', status: { token: 'issued' } });
    const login = `sleep 600 >&2 & echo $! >${pidFile}; echo '${credential}'`;
    await writeFile(file, kubeconfig(exec('sh', { args: ['-c', login] })));
    onTestFinished(() => void process.kill(Number(readFileSync(pidFile, 'utf8'))));
    const entry = new URL('../src/client/open-cluster-auth.ts', import.meta.url).href;
    const script = `
      const { openClusterAuth } = await import(${JSON.stringify(entry)});
      const auth = await openClusterAuth({ kubeconfig: ${JSON.stringify(file)} });
      console.log((await auth.credentials({ signal: new AbortController().signal })).headers.authorization);
    `;
    const args = ['--conditions=@k8sop/source', '--input-type=module', '--eval', script];
    const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 30_000 });
    expect(stdout).toBe('Bearer issued\n');
  }, 60_000);

  it.runIf(process.platform === 'linux')(
    'that hangs is logged, and is killed once all callers have aborted',
    async () => {
      const pidFile = join(directory, 'pid');
      await writeFile(pidFile, '');
      await writeFile(file, kubeconfig(exec('./hangs.sh', infoIn('pid'))));
      const clock = new ManualClock();
      const warnings: unknown[] = [];
      const logger = { ...silentLogger, warn: (...line: unknown[]) => void warnings.push(line) };
      const auth = await openClusterAuth({ kubeconfig: file, clock, logger });
      const [first, second] = [new AbortController(), new AbortController()];
      const waits = [first, second].map((controller) => auth.credentials({ signal: controller.signal }));
      await until(() => readFileSync(pidFile, 'utf8').endsWith('\n'));
      const isRunning = (): boolean => existsSync(`/proc/${readFileSync(pidFile, 'utf8').trim()}`);
      first.abort(new Error('first left'));
      await expect(waits[0]).rejects.toThrow('first left');
      expect(isRunning()).toBe(true);
      clock.advance(10_000);
      const fields = { plugin: 'users["u"].exec "./hangs.sh"', waitedMs: 10_000 };
      expect(warnings).toEqual([['a credential plugin has not returned yet', fields]]);
      second.abort(new Error('second left'));
      await expect(waits[1]).rejects.toThrow('second left');
      await until(() => !isRunning());
    },
  );
});
