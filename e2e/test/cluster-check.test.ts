import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { allKept, type CheckProcess, startCheck } from './check-process.ts';

const namespaces = '/api/v1/namespaces';
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const labels = { 'k8sop.dev/cluster-check': 'true' };

let cluster: ApiServer;
let api: ApiClient;
let directory: string;

beforeAll(async () => {
  const admin = { groups: ['system:masters'] };
  const tokens = { user: { name: 'user', ...admin }, judge: { name: 'judge', ...admin }, guest: { name: 'guest' } };
  cluster = await startApiServer({ auth: 'rbac', serviceAccounts: true, tokens });
  api = new ApiClient({ url: cluster.url, ca: cluster.ca, token: 'judge' }, AbortSignal.timeout(110_000));
  directory = await mkdtemp(join(tmpdir(), 'k8sop-cluster-check-test-'));
});

afterAll(async () => {
  await api[Symbol.asyncDispose]();
  await cluster.stop();
  await rm(directory, { recursive: true });
});

async function start(user: string): Promise<CheckProcess> {
  const kubeconfig = join(directory, user);
  await writeFile(kubeconfig, cluster.kubeconfig(user));
  return startCheck(kubeconfig, directory);
}

/** Names of what the check may create outside of its namespaces. */
async function present(): Promise<readonly string[]> {
  const things = [...(await api.list(namespaces)), ...(await api.list(definitions))];
  return things.map(({ metadata }) => metadata.name);
}

/** Requests that changed something which the check had not created. */
function meddling(): readonly string[] {
  const writes = cluster.trace.requests().filter(({ method, user }) => method !== 'GET' && user !== 'judge');
  const others = writes.filter(({ path }) => !/cluster-check|\/selfsubjectaccessreviews/.test(path));
  return others.map(({ method, path }) => `${method} ${path}`);
}

it('every guarantee holds, and nothing of the check is left', async () => {
  const before = await present();
  await api.create(namespaces, { metadata: { name: 'cluster-check-of-yesterday', labels } });
  const { code, stdout } = await (await start('user')).ended;
  expect(JSON.parse(stdout)).toEqual(allKept);
  expect(code).toBe(0);
  expect(await present()).toEqual(before);
  expect(meddling()).toEqual([]);
}, 120_000);

it('an interrupted check leaves nothing either', async () => {
  const before = await present();
  const { child, ended } = await start('user');
  await api.until('/apis/cluster-check.k8sop.dev/v1/checks', (checks) => checks.size > 0);
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ code: 1, stderr: expect.stringContaining('interrupted') });
  expect(await present()).toEqual(before);
}, 120_000);

it('a user without the permissions gets a one-line error', async () => {
  const { code, stderr } = await (await start('guest')).ended;
  expect(code).toBe(2);
  expect(stderr).toMatch(/^cluster-check: .*User "guest" cannot list.*; name a kubeconfig whose user may create .*\n$/);
}, 60_000);
