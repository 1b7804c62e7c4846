/** Each app as a plain copy outside the checkout, after the install line of its README. */
import { existsSync, readdirSync } from 'node:fs';
import { cp, readFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkout, EmptyProject, mustRun } from '../../packages/tools/cli/test/empty-project.ts';
import { runImageSteps } from '../../packages/tools/k8sop/test/image-steps.ts';

const timeout = 1_200_000;
const apps = readdirSync(join(checkout, 'apps'));
const operators = apps.filter((app) => existsSync(join(checkout, 'apps', app, 'Containerfile')));
let scratch: EmptyProject;

beforeAll(async () => {
  scratch = await EmptyProject.create();
  await rm(join(scratch.folder, 'package.json')); // the copies belong to no other project
}, timeout);
afterAll(() => scratch[Symbol.asyncDispose](), timeout);

/** Runs each command of a README that packs only once. Resolves with the folder of its files. */
async function filesOf(command: string): Promise<string> {
  const [, , , , ...flags] = command.split(' ');
  const folder = join(scratch.folder, `packed${flags.join('')}`);
  if (!existsSync(folder)) await mustRun(checkout, 'npm', 'run', 'pack', '--', ...flags, '--out', folder);
  return folder;
}

async function installCopy(app: string): Promise<string> {
  const folder = join(scratch.folder, app);
  if (existsSync(folder)) return folder;
  const filter = (path: string): boolean => !['node_modules', 'pnpm-workspace.yaml'].includes(basename(path));
  await cp(join(checkout, 'apps', app), folder, { recursive: true, filter });
  const readme = await readFile(join(folder, 'README.md'), 'utf8');
  await cp(await filesOf(String(/npm run pack[^`]*/.exec(readme))), join(folder, 'packed'), {
    recursive: true,
    filter,
  });
  await mustRun(folder, 'sh', '-c', String(/^npm install .*/m.exec(readme)));
  return folder;
}

describe('a copy of an app', { timeout }, () => {
  it.each(apps)('%s compiles and passes its tests', async (app) => {
    const folder = await installCopy(app);
    await mustRun(folder, 'npm', 'run', 'typecheck');
    expect(await mustRun(folder, 'npm', 'test')).toMatch(/Tests.*\d passed/);
  });

  it.each([
    ['manifests', ['@k8sop/builders']],
    ['replicated-kv', ['@k8sop/raft-core', '@k8sop/raft-level']],
  ])('%s depends only on %j', async (app, packages) => {
    const { dependencies } = JSON.parse(await readFile(join(await installCopy(app), 'package.json'), 'utf8'));
    expect(Object.keys(dependencies)).toEqual(packages);
  });

  it('manifests prints its stack', async () => {
    expect(await mustRun(await installCopy('manifests'), 'npm', 'start', '-s')).toContain('kind: StatefulSet');
  });

  it.each(operators)('%s runs under k8sop dev', async (app) => {
    expect(await mustRun(await installCopy(app), 'npm', 'run', 'dev', '--', '--once')).toContain('KUBECONFIG=');
  });

  it.each(operators)("%s loads after its image's steps", async (app) => {
    await using image = await EmptyProject.create();
    await runImageSteps(await installCopy(app), image.folder);
    const script = "const { operator } = await import('./dist/operator.js'); console.log(typeof operator.run);";
    expect(await image.module(script)).toMatchObject({ code: 0, stdout: 'function\n' });
    expect(existsSync(join(image.folder, 'node_modules/@k8sop/cli'))).toBe(false);
  });

  // A deploy waits for a webhook's CA, which a simulated pod does not issue. `npm run test:cluster` has real pods.
  it.each(operators.filter((app) => app !== 'sidecar-injector'))('%s deploys', async (app) => {
    await using api = await startApiServer({ workloads: true });
    await scratch.write('kubeconfig', api.kubeconfig());
    const flags = ['--no-build', '--image', 'registry.example.com/a:1', '--kubeconfig', '../kubeconfig', '--yes'];
    expect(await mustRun(await installCopy(app), 'npm', 'run', 'deploy', '--', ...flags)).toMatch(/^ready /m);
  });
});

it.each(apps.filter((app) => app !== 'postgres-operator'))(
  'k8sop new --sample %s writes a project that passes its tests',
  { timeout },
  async (sample) => {
    const folder = join(scratch.folder, `my-${sample}`);
    await mustRun(await installCopy('webapp-operator'), 'node_modules/.bin/k8sop', 'new', folder, '--sample', sample);
    await mustRun(folder, 'npm', 'install');
    expect(await mustRun(folder, 'npm', 'test')).toMatch(/Tests.*\d passed/);
  },
);

it('k8sop new --sample postgres-operator writes a project that passes its tests, and runs on its stand-in', {
  timeout,
}, async () => {
  const folder = join(scratch.folder, 'my-databases');
  await mustRun(
    await installCopy('webapp-operator'),
    'node_modules/.bin/k8sop',
    'new',
    folder,
    '--sample',
    'postgres-operator',
  );
  await mustRun(folder, 'npm', 'install');
  await mustRun(folder, 'npm', 'run', 'typecheck');
  expect(await mustRun(folder, 'npm', 'test')).toMatch(/Tests.*\d passed/);
  expect(await mustRun(folder, 'npm', 'run', 'dev', '--', '--once')).toContain('default/shop reconciled');
});
