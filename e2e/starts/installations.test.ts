/** Installations that CI lacks: with the other package manager, from the other packed form, from a registry, and as an upgrade. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkout, EmptyProject, mustRun, pnpm, run } from '../../packages/tools/cli/test/empty-project.ts';
import { type LocalRegistry, startLocalRegistry } from '../../packages/tools/k8sop/test/local-registry.ts';
import { deploy, deployed } from '../../packages/tools/k8sop/test/new-operator.ts';
import { developmentSteps, firstTest, releaseSteps } from '../../packages/tools/k8sop/test/project-steps.ts';
import {
  facadeSteps,
  installedIn,
  makeToolsDevDependencies,
  names,
  nextRelease,
  packSeparately,
  projectWith,
  upgrade,
  versionsIn,
} from '../../packages/tools/k8sop/test/separate-install.ts';
import { emitLibrary, libraryOfEveryType } from '../../packages/tools/k8sop/test/user-declarations.ts';

let packed: EmptyProject;

beforeAll(async () => {
  packed = await packSeparately();
}, 600_000);
afterAll(() => packed[Symbol.asyncDispose]());

describe('the facade, installed with npm', { timeout: 300_000 }, () => {
  let project: EmptyProject;

  beforeAll(async () => {
    project = await projectWith(packed, '@k8sop/operator');
  }, 300_000);
  afterAll(() => project[Symbol.asyncDispose]());

  facadeSteps(() => project, {
    flags: [],
    install: 'npm install',
    projectSteps: (folder) => developmentSteps(folder),
  });
});

it("the separate packages let a user's declarations name every type", { timeout: 300_000 }, async () => {
  await using project = await projectWith(packed, '@k8sop/operator', 'pnpm');
  await pnpm(
    project.folder,
    'add',
    '--prefer-offline',
    'typebox@^1.4.0',
    '@prometheus-io/client@^0.16',
    '@types/node@^24',
  );
  const library = await libraryOfEveryType(
    project,
    names.map((name) => `@k8sop/${name}`),
  );
  const { emitted, errors } = await emitLibrary(project, library);
  expect(errors).toBe('');
  expect(emitted).toContain('import("@k8sop/builders/k8s/apps/v1").V1Deployment');
});

it.each(['npm', 'pnpm'])(
  '%s upgrades the facade, and its tools stay devDependencies',
  { timeout: 300_000 },
  async (manager) => {
    await using project = await projectWith(packed, '@k8sop/operator', manager);
    await makeToolsDevDependencies(project, manager);
    await using next = await nextRelease(packed, '*.tgz');
    await upgrade(project, next, manager);
    expect(versionsIn(project)).toEqual(['99.0.0']);
    const { devDependencies } = JSON.parse(readFileSync(join(project.folder, 'package.json'), 'utf8'));
    expect(Object.keys(devDependencies)).toEqual(['@k8sop/apiserver', '@k8sop/cli']);
  },
);

describe('a project from the packed file of k8sop', { timeout: 300_000 }, () => {
  let outside: EmptyProject;
  const folder = (): string => join(outside.folder, 'my-operator');

  beforeAll(async () => {
    outside = await EmptyProject.create();
    const [file] = await outside.pack();
    await mustRun(outside.folder, 'npx', '--yes', `./${file}`, 'new', 'my-operator');
    await mustRun(folder(), 'npm', 'install', '--prefer-offline');
  }, 300_000);
  afterAll(() => outside[Symbol.asyncDispose]());

  developmentSteps(folder, firstTest);
  releaseSteps(folder);

  it('deploys with the RBAC permissions that it needs', async () => {
    expect(await deploy(folder())).toEqual(deployed);
  });
});

describe('from a registry', { timeout: 300_000 }, () => {
  const page = readFileSync(join(checkout, 'docs/how-to/install.md'), 'utf8');
  const commandFor = (use: string): string =>
    String(new RegExp(`(?<=\\| ${use}.* \\| \`)np[mx] [^\`.]+(?=\`)`).exec(page));
  let registry: LocalRegistry;

  beforeAll(async () => {
    registry = await startLocalRegistry(packed.folder);
  });
  afterAll(() => registry[Symbol.asyncDispose]());

  async function after(command: string): Promise<EmptyProject> {
    const project = await EmptyProject.create();
    await project.write('.npmrc', registry.setting);
    await mustRun(project.folder, 'env', 'npm_config_yes=true', 'sh', '-c', command);
    return project;
  }

  it.each([
    { use: 'an operator', packages: names.filter((name) => !['apiserver', 'cli'].includes(name)) },
    { use: 'only the builders', packages: ['builders'] },
    { use: 'Raft without', packages: ['raft-core', 'raft-grpc', 'raft-level'] },
  ])('one command installs one copy of $packages', async ({ use, packages }) => {
    await using project = await after(commandFor(use));
    expect(installedIn(project)).toEqual(packages);
  });

  it('a new project passes its tests, npm update keeps its versions, and npm warns if only the facade gets another', async () => {
    await using outside = await after(commandFor('a new project'));
    const folder = join(outside.folder, 'my-operator');
    const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
    const { dependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    expect(dependencies).toEqual({ '@k8sop/builders': version, '@k8sop/operator': version });

    await using next = await nextRelease(packed, '*.tgz');
    await using later = await startLocalRegistry(next.folder, packed.folder);
    await outside.write('my-operator/.npmrc', later.setting);
    await mustRun(folder, 'npm', 'install');
    await mustRun(folder, 'npm', 'update');
    expect(versionsIn({ folder })).toEqual([version]);
    expect(await mustRun(folder, 'npm', 'test', '--', '-t', firstTest)).toMatch(/Tests.*\d passed/);
    await run(folder, 'npm', 'pkg', 'set', 'dependencies.@k8sop/operator=99.0.0');
    expect(await run(folder, 'npm', 'install')).toMatchObject({ stderr: expect.stringContaining('ERESOLVE') });
  });
});
