/** Each `@k8sop/*` package packed as it would be published, and installed outside the checkout with the README's commands. */
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { codeBlocks } from '../../../scripts/docs/markdown.ts';
import {
  checkout,
  EmptyProject,
  mustRun,
  type Outcome,
  packageManager,
  pnpm,
  run,
} from '../../cli/test/empty-project.ts';
import { readWithOidc } from './oidc-kubeconfig.ts';
import { developmentSteps, releaseSteps } from './project-steps.ts';
import { ReplicatedCounter } from './replicated-counter.ts';
import { emitLibrary, libraryOfEveryType } from './user-declarations.ts';

const names = [
  'apiserver',
  'builders',
  'cli',
  'discovery-dns',
  'operator',
  'raft-core',
  'raft-grpc',
  'raft-level',
  'runtime',
];
const passed = { code: 0, stderr: '' };

/** The command of the README's table of uses, for the use that has this package. */
function installCommand(name: string): string {
  const rows = readFileSync(join(checkout, 'README.md'), 'utf8').split('\n');
  const [command] = rows.filter((row) => row.includes(name)).flatMap((row) => row.match(/npm install [^`]+/) ?? []);
  if (command === undefined) throw new Error(`the README has no command that installs ${name}`);
  return command;
}

/** One entry for each installed copy of a package of ours, whichever package manager installed it. */
function installedIn({ folder }: { readonly folder: string }): readonly string[] {
  const paths = globSync('{,.pnpm/*/node_modules/,@k8sop/*/node_modules/}{k8sop,@k8sop/*}', {
    cwd: join(folder, 'node_modules'),
  });
  const copies = new Set(paths.map((path) => realpathSync(join(folder, 'node_modules', path))));
  return Array.from(copies, (path) => basename(path)).sort();
}

/** The TypeScript blocks of an installed package's README. */
function examplesOf({ folder }: EmptyProject, name: string): readonly string[] {
  const readme = readFileSync(join(folder, 'node_modules/@k8sop', name, 'README.md'), 'utf8');
  return codeBlocks(readme).flatMap(({ language, code }) => (language === 'ts' ? [code] : []));
}

async function runExample(project: EmptyProject, code = 'throw new Error("no example")'): Promise<Outcome> {
  await project.write('example.ts', code);
  return project.run(process.execPath, 'example.ts');
}

let packed: EmptyProject;

beforeAll(async () => {
  packed = await EmptyProject.create();
  await mustRun(checkout, 'npm', 'run', 'pack', '--', '--separate', '--out', packed.folder);
}, 600_000);
afterAll(() => packed[Symbol.asyncDispose]());

/** A project with all packed files, after the README's command for one package. */
async function projectWith(name: string, manager = 'npm'): Promise<EmptyProject> {
  const project = await EmptyProject.create();
  await project.copy(packed.folder);
  const command = `${installCommand(name)} --prefer-offline`;
  const forPnpm = command.replace('npm install', `npx --yes ${packageManager} add`);
  await mustRun(project.folder, 'sh', '-c', manager === 'npm' ? command : forPnpm);
  return project;
}

const facades = new Map<string, EmptyProject>();
afterAll(() => Promise.all(Array.from(facades.values(), (project) => project[Symbol.asyncDispose]())));

/** Installs the facade once for each package manager. */
async function facadeWith(manager: string): Promise<EmptyProject> {
  const project = facades.get(manager) ?? (await projectWith('@k8sop/operator', manager));
  facades.set(manager, project);
  return project;
}

it("packing keeps a pnpm-workspace.yaml of the user's, and names the way out", async () => {
  await using project = await EmptyProject.create();
  await project.write('pnpm-workspace.yaml', 'packages: [mine]\n');
  const pack = join(checkout, 'scripts/release/pack.ts');
  const outcome = await project.run(process.execPath, pack, '--separate', '--out', project.folder);
  expect(outcome).toMatchObject({ code: 1, stderr: expect.stringContaining('merge the two files') });
  expect(readFileSync(join(project.folder, 'pnpm-workspace.yaml'), 'utf8')).toBe('packages: [mine]\n');
});

describe.each([
  { manager: 'npm', flags: [], install: 'npm install' },
  {
    manager: 'pnpm',
    flags: ['--ha'],
    install: `npx --yes ${packageManager} install --config.hoist=false`,
  },
])('the facade, installed with $manager', { timeout: 300_000 }, ({ manager, flags, install }) => {
  let project: EmptyProject;

  beforeAll(async () => {
    project = await facadeWith(manager);
  }, 300_000);

  it('has one copy of each package, and not k8sop', () => {
    expect(installedIn(project)).toEqual(names);
  });

  it('runs the examples of its README, and Raft with LevelDB', async () => {
    const [operator, raft] = examplesOf(project, 'operator');
    expect(await runExample(project, operator)).toMatchObject({ ...passed, stdout: "{ text: 'Hello, world' }\n" });
    const onDisk = raft?.replace(
      'withMemory(config.nodeId(ordinal)',
      'withLevel(config.nodeId(ordinal), `data/${ordinal}`',
    );
    expect(await runExample(project, onDisk)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^done$/m) });
    expect(globSync('data/0/**/CURRENT', { cwd: project.folder })).toHaveLength(1);
  });

  describe('a project from its k8sop new', () => {
    let outside: EmptyProject;
    const folder = (): string => join(outside.folder, 'my-operator');

    beforeAll(async () => {
      outside = await EmptyProject.create();
      await mustRun(project.folder, 'node_modules/.bin/k8sop', 'new', folder(), ...flags);
      await mustRun(folder(), 'sh', '-c', `${install} --prefer-offline`);
    }, 300_000);
    afterAll(() => outside[Symbol.asyncDispose]());

    it('installs one copy of each package, and not k8sop', () => {
      expect(installedIn({ folder: folder() })).toEqual(names);
    });

    developmentSteps(folder, 'turns a WebApp into');
    if (manager === 'npm') releaseSteps(folder);
  });
});

describe('the separate packages', { timeout: 300_000 }, () => {
  let project: EmptyProject;

  beforeAll(async () => {
    project = await facadeWith('pnpm');
    await pnpm(project.folder, 'add', '--prefer-offline', 'typebox@^1.4.0', 'prom-client@^15', '@types/node@^24');
  }, 300_000);

  it.each([
    { flags: ['--sample', 'manifests'], packages: ['apiserver', 'builders'] },
    { flags: ['--sample', 'replicated-kv'], packages: ['raft-core', 'raft-level'] },
    { flags: ['--sample', 'ha-webapp-operator'], packages: names },
    { flags: ['--crd', join(checkout, 'e2e/takeover/crd.yaml')], packages: names },
  ])('write a project with only the packed files that it needs: k8sop new $flags', async ({ flags, packages }) => {
    await using outside = await EmptyProject.create();
    const cwd = join(outside.folder, 'mine');
    await mustRun(project.folder, 'node_modules/.bin/k8sop', 'new', cwd, ...flags);
    const files = globSync('*.tgz', { cwd }).sort();
    expect(files.map((file) => file.replaceAll(/^k8sop-|-\d.*/g, ''))).toEqual(packages);
    const texts = globSync('**/*.{ts,md}', { cwd }).map((file) => readFileSync(join(cwd, file), 'utf8'));
    expect(texts.join('')).not.toMatch(/from 'k8sop|packages\/cli/);
  });

  describe('on Node 20', () => {
    const oldNode = "--import=data:text/javascript,Object.defineProperty(process.versions,'node',{value:'20.20.2'})";

    it.each(['apiserver', 'builders', 'cli', 'operator'])(
      'the command of %s names the Node that it needs',
      async (name) => {
        const root = join(project.folder, 'node_modules/@k8sop', name);
        const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
        const outcome = await run(root, process.execPath, oldNode, ...Object.values<string>(bin), '--help');
        expect(outcome).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining('needs Node >= 22.19') });
      },
    );

    it('no library exits the process', async () => {
      const script = names.map((name) => `import '@k8sop/${name}';`).join('\n');
      expect(await project.module(script, oldNode)).toMatchObject(passed);
    });
  });

  it('work together, and carry their licenses', async () => {
    for (const name of names) {
      const installed = join(project.folder, 'node_modules/@k8sop', name);
      expect(readFileSync(join(installed, 'LICENSE-MIT'), 'utf8')).toContain('MIT');
      expect(existsSync(join(installed, 'LICENSE-APACHE'))).toBe(true);
    }
    const script = `import { Operator, StatusError } from '@k8sop/operator';
      import * as runtime from '@k8sop/runtime';
      ${names.map((name) => `await import('@k8sop/${name}');`).join('\n')}
      const { testOperator } = await import('@k8sop/operator/testing');
      console.log(typeof Operator, typeof testOperator, runtime.StatusError === StatusError);`;
    expect(await project.module(script)).toEqual({ ...passed, stdout: 'function function true\n' });
  });

  it('list the libraries that the runtime bundles', () => {
    const list = readFileSync(join(project.folder, 'node_modules/@k8sop/runtime/dist/parts/bundled.cdx.json'), 'utf8');
    expect(list).toContain('pkg:npm/undici@');
  });

  it('accept a kubeconfig with an auth-provider, although @kubernetes/client-node is not installed', async () => {
    expect(globSync('node_modules/.pnpm/@kubernetes*', { cwd: project.folder })).toEqual([]);
    expect(await readWithOidc(project, '@k8sop')).toEqual({ ...passed, stdout: 'default\n' });
  });

  it("let a user's declarations name every type", async () => {
    const library = await libraryOfEveryType(
      project,
      names.map((name) => `@k8sop/${name}`),
    );
    const { emitted, errors } = await emitLibrary(project, library);
    expect(errors).toBe('');
    expect(emitted).toContain('import("@k8sop/builders/k8s/apps/v1").V1Deployment');
  });
});

it('the builders install without any other package, and run the first example of their README', {
  timeout: 300_000,
}, async () => {
  await using alone = await projectWith('@k8sop/builders');
  expect(globSync('node_modules/{*,@*/*}/package.json', { cwd: alone.folder })).toEqual([
    'node_modules/@k8sop/builders/package.json',
  ]);
  expect(await runExample(alone, examplesOf(alone, 'builders')[0])).toMatchObject(passed);
});

describe('raft-core with its store and transport', { timeout: 300_000 }, () => {
  const packages = ['raft-core', 'raft-grpc', 'raft-level'];
  let alone: EmptyProject;

  beforeAll(async () => {
    alone = await projectWith('@k8sop/raft-core');
  }, 300_000);
  afterAll(() => alone[Symbol.asyncDispose]());

  it('install without another package of ours', () => {
    expect(installedIn(alone)).toEqual(packages);
  });

  it('have raft.proto where the README of raft-grpc passes it to grpcurl', () => {
    const readme = readFileSync(join(alone.folder, 'node_modules/@k8sop/raft-grpc/README.md'), 'utf8');
    const path = String(/(?<=-import-path )\S+ -proto \S+/.exec(readme)).replace(' -proto ', '/');
    expect(readFileSync(join(alone.folder, path), 'utf8')).toContain('service RaftService');
  });

  it.each(packages)('run the first example in the README of %s', async (name) => {
    expect(await runExample(alone, examplesOf(alone, name)[0])).toMatchObject(passed);
  });

  it('run the counter of the page Embed Raft, with a fourth voter and through crashes', async () => {
    const blocks = codeBlocks(readFileSync(join(checkout, 'docs/how-to/embed-raft.md'), 'utf8'));
    await alone.write('counter.ts', `${blocks.find(({ code }) => code.includes('class Counter'))?.code}`);
    await using counter = await ReplicatedCounter.in(alone.folder);
    const eventually = (...request: Parameters<typeof counter.request>) =>
      expect.poll(() => counter.request(...request), { timeout: 60_000 });

    counter.start(1, 2, 3);
    for (const id of [1, 2, 3]) {
      await eventually(id, 'GET', '/count').toBe(`${id - 1}`);
      expect(await counter.request(id, 'POST', '/increment')).toBe(`${id}`);
    }
    await eventually(1, 'POST', '/voters/4').toContain('node 4 is not a member');
    counter.start(4);
    await eventually(1, 'POST', '/voters/4').toBe('added');
    for (const id of [2, 3, 4]) await eventually(id, 'POST', '/snapshot').toMatch(/^[1-9]\d*$/);
    await counter.kill(1, 2, 3, 4);
    counter.start(2, 3, 4);
    await eventually(4, 'GET', '/count').toBe('3');
  });
});

it.each([
  { name: 'builders', parts: ['package.json'], reason: 'it has not been built' },
  { name: 'raft-level', parts: ['package.json', 'dist/index.js'], reason: 'only pnpm resolves its workspace:*' },
])('npm pack in $name fails because $reason, and names the right command', async ({ name, parts, reason }) => {
  await using copy = await EmptyProject.create();
  const folder = join(copy.folder, 'packages', name);
  await cp(join(checkout, 'scripts/release/prepack.mjs'), join(copy.folder, 'scripts/release/prepack.mjs'));
  for (const part of parts) await cp(join(checkout, 'packages', name, 'package.json'), join(folder, part));
  const { code, stderr } = await run(folder, 'npm', 'pack');
  expect(code).not.toBe(0);
  expect(stderr).toContain(reason);
  expect(stderr).toContain('npm run pack -- --all');
});
