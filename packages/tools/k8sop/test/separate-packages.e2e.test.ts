/** Each `@k8sop/*` package packed as it would be published, and installed outside the checkout with the README's commands. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { codeBlocks } from '../../../../scripts/docs/markdown.ts';
import { DevSession } from '../../cli/test/dev-session.ts';
import { checkout, EmptyProject, mustRun, packageManager, run } from '../../cli/test/empty-project.ts';
import { deadLinksOf, deadLinksOfPackage } from './dead-links.ts';
import { deploy, deployed, quickStart } from './new-operator.ts';
import { readWithOidc } from './oidc-kubeconfig.ts';
import { developmentSteps, firstTest, releaseSteps } from './project-steps.ts';
import { ReplicatedCounter } from './replicated-counter.ts';
import {
  examplesOf,
  facadeSteps,
  installedIn,
  names,
  nextRelease,
  packSeparately,
  passed,
  projectWith,
  runExample,
  upgrade,
  versionsIn,
} from './separate-install.ts';
import { emitLibrary } from './user-declarations.ts';

let packed: EmptyProject;
/** It has the facade, installed with pnpm. */
let project: EmptyProject;

beforeAll(async () => {
  packed = await packSeparately();
  project = await projectWith(packed, '@k8sop/operator', 'pnpm');
}, 600_000);
afterAll(() => packed[Symbol.asyncDispose]());
afterAll(() => project[Symbol.asyncDispose]());

it("packing keeps a pnpm-workspace.yaml of the user's, and names the way out", async () => {
  await using project = await EmptyProject.create();
  await project.write('pnpm-workspace.yaml', 'packages: [mine]\n');
  const pack = join(checkout, 'scripts/release/pack.ts');
  const outcome = await project.run(process.execPath, pack, '--separate', '--out', project.folder);
  expect(outcome).toMatchObject({ code: 1, stderr: expect.stringContaining('merge the two files') });
  expect(readFileSync(join(project.folder, 'pnpm-workspace.yaml'), 'utf8')).toBe('packages: [mine]\n');
});

describe('the facade, installed with pnpm', { timeout: 300_000 }, () => {
  facadeSteps(() => project, {
    flags: ['--ha'],
    install: `npx --yes ${packageManager} install --config.hoist=false`,
    projectSteps: (folder) => developmentSteps(folder, firstTest),
  });
});

describe('the first hour, with npm', () => {
  let started: EmptyProject;
  const folder = (): string => join(started.folder, 'my-operator');

  beforeAll(async () => {
    started = await EmptyProject.create();
    // `e2e/starts/git-install.test.ts` runs the README's first command, which needs a clone.
    const [install = ''] = (await quickStart()).split('\nnpm test');
    const installed = install.replace('npm run create --', `${project.folder}/node_modules/.bin/k8sop new`);
    await mkdir(join(started.folder, 'checkout'));
    await mustRun(join(started.folder, 'checkout'), 'bash', '-ec', installed);
  }, 300_000);
  afterAll(() => started[Symbol.asyncDispose]());

  it("continues in the README with the project's tests and k8sop dev", async () => {
    expect(await quickStart()).toMatch(/\nnpm install\nnpm test\nnpm run dev$/);
  });

  it('links its README to the installed manual', () => {
    expect(readFileSync(join(folder(), 'README.md'), 'utf8')).toContain('](node_modules/@k8sop/operator/docs/');
    expect(deadLinksOf(join(folder(), 'README.md'))).toEqual([]);
  });

  it('fails its tests on a warning, and passes with the switch that the failure names', async () => {
    const copy = join(folder(), 'warned'); // it finds the packages in the folder above
    await cp(join(folder(), 'src'), join(copy, 'src'), { recursive: true });
    await using _removal = { [Symbol.asyncDispose]: () => rm(copy, { recursive: true }) };
    const edited = async (file: string, from: string, to: string): Promise<void> =>
      writeFile(join(copy, file), (await readFile(join(folder(), file), 'utf8')).replace(from, to));
    const undeclared = "{ apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true }";
    await edited('src/operator.ts', 'await ctx.setStatus(', `await ctx.list(${undeclared}); await ctx.setStatus(`);
    await mkdir(join(copy, 'test'));
    await edited('test/operator.test.ts', "rights: 'manifests'", "rights: 'all'");
    const test = () => run(copy, '../node_modules/.bin/vitest', 'run', '--testNamePattern=turns a');

    await edited('vitest.config.ts', '', '');
    const { code, stderr } = await test();
    expect(code).toBe(1);
    expect(stderr).toMatch(/K8SOP_LIVE_READ: .*declare it with owns\(\)/);
    const option = String(/'--disable-warning=K8SOP_\w+'/.exec(stderr));
    await edited('vitest.config.ts', 'execArgv: []', `execArgv: [${option}]`);
    expect(await test()).toMatchObject({ code: 0 });
  });

  developmentSteps(folder, firstTest);
  releaseSteps(folder);

  it('continues under k8sop dev when the kind is renamed, broken and fixed', async () => {
    await using dev = new DevSession(folder());
    await dev.prints(
      /default\/shop reconciled in \d+ ms, because .*\n( .*\n)* {2}Deployment shop +created\n {2}Service shop +created/,
    );

    await dev.save('src/operator.ts', 'WebApp', 'Shop');
    await dev.prints(/controller leads.*kind=Shop/);
    await dev.prints(/^k8sop dev: samples\/shop\.yaml: WebApp shop is skipped: .*example\.com\/v1 Shop/m);
    await dev.save('samples/shop.yaml', 'WebApp', 'Shop');
    await dev.prints(/default\/shop reconciled in \d+ ms, because .*\n( .*\n)* {2}Deployment shop +created/);

    await dev.save('src/operator.ts', 'export const operator', "throw new Error('half done'); export const operator");
    await dev.prints(/operator\.ts:\d+: half done; the operator restarts when you save/);
    await dev.save('src/operator.ts', "throw new Error('half done'); ", '');
    await dev.prints(/default\/shop reconciled/);
    await dev.save('src/operator.ts', 'ctx.resource.spec;', 'ctx.resource.spec.typo;');
    await dev.prints(/shop failed in \d+ ms; .*\n {2}TypeError.*\n {2}at .*src\/operator\.ts:\d+[^]*shop failed again/);
    await dev.prints(/type errors:\n {2}src\/operator\.ts.*Property 'typo' does not exist/);
    await dev.save('src/operator.ts', 'spec.typo;', 'spec;');
    await dev.prints(/default\/shop reconciled in \d+ ms, because the controller started/);

    expect(await dev.interrupt()).toEqual([0, null]);
    expect(dev.output).not.toContain('manager stops');
    expect(existsSync(dirname(`${dev.output.match(/(?<=KUBECONFIG=).*/)?.[0]}`))).toBe(false);
  }, 300_000);

  it('deploys it with the RBAC permissions that it needs', { timeout: 180_000 }, async () => {
    expect(await deploy(folder())).toEqual(deployed);
  });
});

describe('the separate packages', { timeout: 300_000 }, () => {
  it.each([
    { flags: ['--sample', 'manifests'], packages: ['apiserver', 'builders'] },
    { flags: ['--sample', 'replicated-kv'], packages: ['raft-core', 'raft-level'] },
    { flags: ['--sample', 'ha-webapp-operator'], packages: names },
    { flags: ['--crd', join(checkout, 'e2e/takeover/crd.yaml')], packages: names },
  ])('write a project with only the packed files that it needs: k8sop new $flags', async ({ flags, packages }) => {
    await using outside = await EmptyProject.create();
    const cwd = join(outside.folder, 'mine');
    await mustRun(project.folder, 'node_modules/.bin/k8sop', 'new', cwd, ...flags);
    const files = globSync('*.tgz', { cwd: join(cwd, 'packed') }).sort();
    expect(files.map((file) => file.replaceAll(/^k8sop-|-\d.*/g, ''))).toEqual(packages);
    const texts = globSync('**/*.{ts,md}', { cwd }).map((file) => readFileSync(join(cwd, file), 'utf8'));
    expect(texts.join('')).not.toMatch(/from 'k8sop|packages\/tools\/cli/);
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

    it('Operator.for() names the Node that it needs, as the commands do', async () => {
      const script = `import { customResource, Operator, Type } from '@k8sop/operator';
        delete Map.groupBy;
        const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
        try { Operator.for(Site); } catch (error) { console.error(error.message); }`;
      const command = await project.run(process.execPath, oldNode, 'node_modules/@k8sop/cli/dist/bin/k8sop.js');
      expect(await project.module(script, oldNode)).toEqual({ ...command, code: 0 });
    });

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

  it('have each file that their pages link, and each page that their messages and docstrings cite', () => {
    expect(names.flatMap((name) => deadLinksOfPackage(project.folder, `@k8sop/${name}`))).toEqual([]);
  });

  it.each(names)('have no long line of code in %s, which Node would print before an uncaught error', (name) => {
    const files = globSync(join(project.folder, 'node_modules/@k8sop', name, 'dist/**/*.js'));
    const lines = files.flatMap((file) => readFileSync(file, 'utf8').split('\n'));
    // The builders' table of the API is one string, which cannot throw.
    const code = lines.filter((line) => !/^var definitionsText='[^']*'$/.test(line));
    expect(code.length).toBeGreaterThan(0);
    expect(code.map((line) => line.length).filter((length) => length > 2_000)).toEqual([]);
  });

  it.each([
    ['runtime/dist/parts', 'undici'],
    ['operator/dist', 'typebox'],
  ])('list the libraries that are bundled into %s', (folder, library) => {
    const list = readFileSync(join(project.folder, 'node_modules/@k8sop', folder, 'bundled.cdx.json'), 'utf8');
    expect(list).toContain(`pkg:npm/${library}@`);
  });

  it('accept a kubeconfig with an auth-provider, although @kubernetes/client-node is not installed', async () => {
    expect(globSync('node_modules/.pnpm/@kubernetes*', { cwd: project.folder })).toEqual([]);
    expect(await readWithOidc(project, '@k8sop')).toEqual({ ...passed, stdout: 'default\n' });
  });
});

describe('with a package manager that installs no peers, as Yarn', { timeout: 300_000 }, () => {
  let alone: EmptyProject;

  beforeAll(async () => {
    alone = await EmptyProject.create();
    const files = globSync(join(packed.folder, '*.tgz'));
    await mustRun(
      alone.folder,
      'npm',
      'install',
      '--prefer-offline',
      '--ignore-scripts',
      '--legacy-peer-deps',
      ...files,
    );
  }, 300_000);
  afterAll(() => alone[Symbol.asyncDispose]());

  it('the facade brings typebox, which has the types of its schemas', async () => {
    expect(await alone.module("import 'typebox';")).toMatchObject(passed);
  });

  it("a project's declarations name the types of a second typebox below the facade, as Yarn 1 installs it", async () => {
    const modules = join(alone.folder, 'node_modules');
    await cp(join(modules, 'typebox'), join(modules, '@k8sop/operator/node_modules/typebox'), { recursive: true });
    const manifest = JSON.parse(readFileSync(join(modules, 'typebox/package.json'), 'utf8')) as object;
    await alone.write('node_modules/typebox/package.json', JSON.stringify({ ...manifest, version: '1.4.0' }));
    await alone.write(
      'spec.ts',
      "import { Type } from '@k8sop/operator'; export const spec = Type.Object({ id: Type.String() });",
    );
    const { emitted, errors } = await emitLibrary(
      alone,
      "import { spec } from './spec.js'; export const parts = spec.properties;",
    );
    expect({ emitted, errors }).toEqual({ emitted: expect.stringContaining('.TString'), errors: '' });
  });

  it.each([
    ['manifests', 'operator.ts'],
    ['new', 'mine'],
  ])('k8sop %s names the install line if the facade is missing', async (...args) => {
    await rm(join(alone.folder, 'node_modules/@k8sop/operator'), { recursive: true, force: true });
    expect(await alone.run('node_modules/.bin/k8sop', ...args)).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/^k8sop \w+: .*@k8sop\/operator is not installed; run npm install .*\n$/),
    });
    expect(existsSync(join(alone.folder, 'mine'))).toBe(false);
  });
});

it('pnpm add installs the next release', { timeout: 300_000 }, async () => {
  await using raft = await projectWith(packed, '@k8sop/raft-core', 'pnpm');
  await using next = await nextRelease(packed, 'k8sop-raft-*.tgz');
  await upgrade(raft, next, 'pnpm');
  expect(versionsIn(raft)).toEqual(['99.0.0']);
});

it('the builders install without any other package, and run the first example of their README', {
  timeout: 300_000,
}, async () => {
  await using alone = await projectWith(packed, '@k8sop/builders');
  expect(globSync('node_modules/{*,@*/*}/package.json', { cwd: alone.folder })).toEqual([
    'node_modules/@k8sop/builders/package.json',
  ]);
  expect(await runExample(alone, examplesOf(alone, 'builders')[0])).toMatchObject(passed);
});

describe('raft-core with its store and transport', { timeout: 300_000 }, () => {
  const packages = ['raft-core', 'raft-grpc', 'raft-level'];
  let alone: EmptyProject;

  beforeAll(async () => {
    alone = await projectWith(packed, '@k8sop/raft-core');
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

    counter.start(1, 2, 3);
    for (const id of [1, 2, 3]) {
      expect(await counter.count(id)).toBe(`${id - 1}`);
      expect(await counter.increment(id)).toBe(`${id}`);
    }
    await counter.until(1, 'POST /voters/4', /node 4 is not a member/);
    counter.start(4);
    await counter.until(1, 'POST /voters/4', /^added$/);
    for (const id of [2, 3, 4]) await counter.until(id, 'POST /snapshot', /^[1-9]\d*$/);
    await counter.kill(1, 2, 3, 4);
    counter.start(2, 3, 4);
    expect(await counter.count(4)).toBe('3');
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
