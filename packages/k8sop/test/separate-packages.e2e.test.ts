/** Each `@k8sop/*` package packed as it would be published, and installed outside the checkout as its README says. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { codeBlocks } from '../../../scripts/docs/markdown.ts';
import { checkout, EmptyProject, mustRun, pnpm, run } from '../../cli/test/empty-project.ts';
import { readWithOidc } from './oidc-kubeconfig.ts';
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

describe('the separate packages', { timeout: 300_000 }, () => {
  let project: EmptyProject;
  let files: readonly string[] = [];
  const packed = (name: string): string =>
    join(project.folder, `${files.find((file) => file.startsWith(`k8sop-${name}-`))}`);

  beforeAll(async () => {
    project = await EmptyProject.create();
    files = await project.pack('./packages/*', '!@k8sop/k8sop');
    const packages = Object.fromEntries(names.map((name) => [`@k8sop/${name}`, `file:${packed(name)}`]));
    const dependencies = { ...packages, typebox: '^1.4.0', 'prom-client': '^15', '@types/node': '^24' };
    await project.write('package.json', JSON.stringify({ type: 'module', dependencies }));
    // pnpm would ask a registry for the packages' dependencies on each other. No build script of a dependency is needed.
    await project.write(
      'pnpm-workspace.yaml',
      JSON.stringify({ overrides: packages, allowBuilds: { 'classic-level': false, protobufjs: false } }),
    );
    await pnpm(project.folder, 'install', '--prefer-offline');
  }, 300_000);
  afterAll(() => project[Symbol.asyncDispose]());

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

  it.each([
    { use: 'builders', packages: ['builders'] },
    { use: 'raft-core with its store and transport', packages: ['raft-core', 'raft-level', 'raft-grpc'] },
  ])('$use: npm installs only those packages, and the first example of each README runs', async ({ packages }) => {
    await using alone = await EmptyProject.create();
    await mustRun(alone.folder, 'npm', 'install', '--prefer-offline', '--no-audit', ...packages.map(packed));
    for (const name of packages) {
      const readme = readFileSync(join(alone.folder, 'node_modules/@k8sop', name, 'README.md'), 'utf8');
      const example = codeBlocks(readme).find(({ language }) => language === 'ts')?.code;
      expect(example).toContain(`from '@k8sop/${name}'`);
      await alone.write('example.ts', `${example}`);
      expect(await alone.run(process.execPath, 'example.ts')).toMatchObject(passed);
    }
  });

  it("run the counter of raft-core's README after npm init, with a fourth voter and through crashes", async () => {
    await using alone = await EmptyProject.create();
    await rm(join(alone.folder, 'package.json'));
    await mustRun(alone.folder, 'npm', 'init', '-y');
    await mustRun(alone.folder, 'npm', 'pkg', 'set', 'type=module');
    const packages = ['raft-core', 'raft-level', 'raft-grpc'].map(packed);
    await mustRun(alone.folder, 'npm', 'install', '--prefer-offline', '--no-audit', ...packages);
    const readme = readFileSync(join(alone.folder, 'node_modules/@k8sop/raft-core/README.md'), 'utf8');
    await alone.write('counter.ts', `${codeBlocks(readme).find(({ code }) => code.includes('class Counter'))?.code}`);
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
