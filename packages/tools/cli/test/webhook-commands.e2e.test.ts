/** The commands of `k8sop` with an operator that has webhooks. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startApiServer } from '@k8sop/apiserver';
import { afterAll, describe, expect, it } from 'vitest';
import { k8sopArguments } from '../../../../e2e/harness/package-sources.ts';
import { Kubectl } from '../../apiserver/test/kubectl-binary.ts';
import { checkout, type Outcome, run } from './empty-project.ts';

const folder = await mkdtemp(join(tmpdir(), 'k8sop-webhooks-'));
afterAll(() => rm(folder, { recursive: true }));

const url = (path: string): string => JSON.stringify(pathToFileURL(join(checkout, path)).href);
const write = async (name: string, text: string): Promise<string> => {
  await writeFile(join(folder, name), text);
  return join(folder, name);
};
const k8sop = (...args: string[]): Promise<Outcome> => run(folder, process.execPath, ...k8sopArguments, ...args);

const operator = await write(
  'operator.mjs',
  `import { convertedDatabase, guardedOperator } from ${url('packages/operator/test/fixtures/databases.ts')};
const Database = convertedDatabase();
export const operator = guardedOperator(Database).validate(async ({ cache }) => void (await cache.list(Database)));`,
);

it('k8sop manifests moves the webhook port', async () => {
  const { stdout, stderr } = await k8sop('manifests', operator, '--image', 'x:1', '--webhook-port', '10250');
  expect(stdout).toContain('containerPort: 10250');
  expect(stderr).toBe('');
}, 60_000);

it('k8sop manifests fails if versions differ and have no conversion', async () => {
  const file = await write(
    'lossy.mjs',
    `import { customResource, Operator, Type } from ${url('packages/tools/k8sop/src/index.ts')};
const versions = { v1: { spec: Type.Object({ storage: Type.String() }) } };
const Store = customResource({ group: 'example.com', version: 'v2', kind: 'Store', spec: Type.Object({}), versions });
export const operator = Operator.for(Store).reconcile(() => {});`,
  );
  const { code, stderr } = await k8sop('manifests', file, '--image', 'x:1');
  expect([code, stderr]).toEqual([1, expect.stringMatching(/CRD_VERSION +v2 lacks .spec.storage.*up and down/)]);
}, 60_000);

it('k8sop dev passes the samples through the webhooks, and prints why one is rejected', async () => {
  const sample = (name: string, replicas: number): string =>
    JSON.stringify({
      apiVersion: 'example.com/v1',
      kind: 'Database',
      metadata: { name },
      spec: { size: '1Gi', replicas },
    });
  const samples = await write('samples.yaml', `${sample('good', 1)}\n---\n${sample('many', 9)}\n`);
  const { code, stdout, stderr } = await k8sop('dev', operator, '--once', '--samples', samples);
  expect(stderr).toMatch(/Database many is skipped: .*spec\.replicas: at most 5/);
  expect(stderr).toContain('1 of the samples could not be applied');
  expect(stdout).toMatch(/default\/good reconciled/);
  expect(code).toBe(1);
}, 120_000);

describe('a chart with webhooks', () => {
  it('installs in the namespace of the release, migrates, and leaves no admission configuration behind', async () => {
    await using api = await startApiServer({ auth: 'rbac' });
    await using helm = await Kubectl.open(api.kubeconfig(), {}, 'helm');
    await using kubectl = await Kubectl.open(api.kubeconfig());
    const chart = join(folder, 'chart');
    expect(await k8sop('manifests', operator, '--image', 'x:1', '--helm', chart)).toMatchObject({
      code: 0,
      stderr: '',
    });
    expect(await readFile(join(chart, 'templates/operator.yaml'), 'utf8')).not.toContain('caBundle:');
    expect(await helm.run(['install', 'db', chart, '--namespace', '123', '--create-namespace'])).toMatchObject({
      code: 0,
    });
    const admission = 'validatingwebhookconfigurations,mutatingwebhookconfigurations,validatingadmissionpolicies';
    const { stdout } = await kubectl.run(['get', `crd,${admission}`, '-o', 'json']);
    expect(stdout.match(/"namespace": ".*"/g)).toEqual(Array.from({ length: 8 }, () => '"namespace": "123"'));
    expect(stdout).toContain('system:serviceaccount:123:database-operator');

    const migrated = await k8sop('migrate', operator, '--kubeconfig', await write('kubeconfig', api.kubeconfig()));
    expect(migrated).toMatchObject({ code: 0, stdout: expect.stringContaining('v1 is still served') });

    expect(await helm.run(['uninstall', 'db', '--namespace', '123'])).toMatchObject({ code: 0 });
    expect((await kubectl.run(['get', admission, '-o', 'name'])).stdout).toBe('');
  }, 120_000);
});

describe('an operator with only webhooks', () => {
  const injector = join(checkout, 'apps/sidecar-injector/src/operator.ts');

  it('admits its samples under k8sop dev', async () => {
    const { code, stdout } = await k8sop('dev', injector, '--once', '--samples', join(injector, '../../samples'));
    expect([code, stdout]).toEqual([0, expect.stringContaining('the operator started')]);
  }, 120_000);

  it('has a chart with three replicas and no election, which excludes the namespace of the release', async () => {
    await using helm = await Kubectl.open('', {}, 'helm');
    const chart = join(folder, 'injector');
    expect(await k8sop('manifests', injector, '--image', 'x:1', '--helm', chart)).toMatchObject({
      code: 0,
      stderr: '',
    });
    const { stdout } = await helm.run(['template', 'a', chart, '--namespace', '123', '--set', 'replicas=3']);
    expect(stdout).toMatch(/operator: NotIn\s+values:\s+- "123"\s+- kube-system/);
    expect(stdout).toContain('replicas: 3');
  }, 120_000);
});
