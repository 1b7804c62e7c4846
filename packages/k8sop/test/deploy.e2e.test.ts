/** The command `k8sop deploy`, as a process, against an embedded API server with simulated pods. */
import { type ChildProcess, execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Kubectl } from '../../apiserver/test/kubectl-binary.ts';

const command = [process.execPath, '--conditions=@k8sop/source', join(import.meta.dirname, '../src/bin/k8sop.ts')];
const module = join(import.meta.dirname, 'fixtures/shop-operator.ts');
const shop = JSON.stringify({ apiVersion: 'shop.example.com/v1', kind: 'Shop', metadata: { name: 'main' }, spec: {} });
vi.setConfig({ testTimeout: 180_000 }); // each test starts up to ten processes
let folder = '';
let api: ApiServer;
let kubectl: Kubectl;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'k8sop-deploy-'));
  api = await startApiServer({ workloads: true });
  kubectl = await Kubectl.open(api.kubeconfig());
  await writeFile(join(folder, 'kubeconfig'), api.kubeconfig());
});
afterEach(async () => {
  await kubectl[Symbol.asyncDispose]();
  await api.stop();
  await rm(folder, { recursive: true });
});

interface Result {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

function start([program = '', ...args]: readonly string[]): { child: ChildProcess; ended: Promise<Result> } {
  const ended = Promise.withResolvers<Result>();
  const env = { ...process.env, KUBECONFIG: join(folder, 'kubeconfig') };
  const child = execFile(program, args, { env }, (_, out, err) => ended.resolve({ code: child.exitCode, out, err }));
  return { child, ended: ended.promise };
}

const flags = (image: string, ...more: string[]): string[] => [
  module,
  '--image',
  image,
  '--env=ELECTION=lease',
  ...more,
];
const deploying = (image: string, ...more: string[]): string[] => [
  ...command,
  'deploy',
  ...flags(image, '--no-build', ...more),
];
const deploy = (image: string, ...more: string[]): Promise<Result> => start(deploying(image, ...more)).ended;
const installedImage = async (): Promise<string> =>
  (await kubectl.run(['get', 'deployment/shop', '-n', 'shop', '-o', 'jsonpath={..image}'])).stdout;

it('alternates with kubectl apply, and writes nothing in a run without changes', async () => {
  const manifests = await start([...command, 'manifests', ...flags('shop:1', '--env=SECRETS=true')]).ended;
  await kubectl.run(['apply', '--server-side', '-f', '-'], manifests.out);
  await kubectl.run(['apply', '-f', '-'], shop);
  expect(await deploy('shop:2', '--replicas=1')).toEqual({
    code: 0,
    err: '',
    out: expect.stringMatching(
      /^cluster .*, namespace shop\nimage {4}shop:2\nplan {5}creates 1 ConfigMap; nothing disruptive\napply {4}\d+ changed, 0 unchanged, 1 removed \(PodDisruptionBudget shop\)\nready {4}1 of 1 pods after \d+ s\n$/,
    ) as string,
  });
  api.trace.clear();
  expect(await deploy('shop:2', '--replicas=1')).toMatchObject({ code: 0, out: expect.stringContaining(' 0 changed') });
  const writes = api.trace.requests().filter(({ method }) => method !== 'GET');
  expect(writes.filter(({ query }) => !query.includes('dryRun=All'))).toEqual([]);
  expect(await kubectl.run(['apply', '--server-side', '-f', '-'], manifests.out)).toMatchObject({
    code: 0,
    stderr: '',
  });
});

it('stops at a disruptive plan unless the user agrees on a terminal or passes --yes', async () => {
  await deploy('shop:1');
  await kubectl.run(['apply', '-f', '-'], shop);
  expect(await deploy('shop:2', '--env=FAILS=true')).toEqual({
    code: 1,
    out: expect.stringMatching(/fails +1 Shop +.*out of stock/) as string,
    err: 'k8sop deploy: the plan is disruptive, so nothing was changed; pass --yes to deploy anyway\n',
  });
  const answer = async (text: string): Promise<Result> => {
    const line = deploying('shop:2', '--env=FAILS=true').map((arg) => `'${arg}'`);
    const { child, ended } = start(['script', '--quiet', '--return', '--command', line.join(' '), '/dev/null']);
    child.stdin?.write(text);
    return await ended;
  };
  expect(await answer('\n')).toMatchObject({ code: 1, out: expect.stringContaining('nothing was changed') });
  expect(await installedImage()).toBe('shop:1');
  expect(await answer('y\n')).toMatchObject({ code: 0 });
  expect(await deploy('shop:3', '--env=FAILS=true', '--yes')).toMatchObject({ code: 0 });
  expect(await installedImage()).toBe('shop:3');
});

it('continues after Ctrl-C, and prints the way back from a failed rollout', async () => {
  const slow = api.simulate({ image: 'shop:1' }, { readyAfter: 'never' });
  const { child, ended } = start(deploying('shop:1'));
  await vi.waitFor(async () => expect(await installedImage()).toBe('shop:1'), { timeout: 60_000, interval: 250 });
  child.kill('SIGINT');
  expect(await ended).toMatchObject({
    code: 130,
    err: 'k8sop deploy: interrupted; run the same command to continue\n',
  });
  slow.remove();
  await kubectl.run(['delete', 'pods', '--all', '-n', 'shop']);
  expect(await deploy('shop:1')).toMatchObject({ code: 0 });

  api.simulate({ image: 'shop:2' }, { pullFails: true });
  const { code, err } = await deploy('shop:2', '--env=PASSWORD=hunter2', '--context=k8sop');
  expect({ code, err }).toEqual({
    code: 1,
    err: expect.stringMatching(/^k8sop deploy: the pod shop-\S+ cannot start: ImagePullBackOff/),
  });
  expect(err).toContain(`\n  k8sop deploy ${module} --image shop:1 --no-build --context k8sop\n`);
  expect(err).not.toContain('hunter2');
});

it('names the server that it cannot reach', async () => {
  await api.stop();
  expect(await deploy('shop:1')).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^k8sop deploy: .*127\.0\.0\.1.*\n$/),
  });
});
