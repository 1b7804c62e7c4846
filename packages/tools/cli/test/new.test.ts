import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { newCommandWith, type Origin } from '../src/commands/new.ts';

const apps = join(import.meta.dirname, '../../../../apps');
const command = newCommandWith({ apps, isSeparate: false, dependencyOn: async () => '*' });
const silent = { out: () => {}, err: () => {} };

async function scratchFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-new-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

it.each(['webapp-operator', 'ha-webapp-operator', 'sidecar-injector'])(
  'a new %s has the safe defaults',
  async (sample) => {
    const folder = await scratchFolder();
    await command.run([join(folder, 'shop'), '--sample', sample], silent);
    expect(await readFile(join(folder, 'shop/src/operator.ts'), 'utf8')).toContain(' = Operator.for(');
  },
);

it.each([
  ['webapp-operator', 'k8sop-manifests check && vitest run'],
  ['ha-webapp-operator', 'k8sop-manifests check && vitest run'],
  ['sidecar-injector', 'k8sop-manifests check && vitest run'],
  ['manifests', 'k8sop-manifests check && vitest run'],
  ['replicated-kv', 'vitest run'],
])('npm test of a new %s runs %s', async (sample, test) => {
  const project = join(await scratchFolder(), 'shop');
  await command.run([project, '--sample', sample], silent);
  expect(JSON.parse(await readFile(join(project, 'package.json'), 'utf8'))).toMatchObject({ scripts: { test } });
});

it.each([
  { isSeparate: false, facade: 'k8sop' },
  { isSeparate: true, facade: '@k8sop/operator' },
])(
  'a new postgres-operator on $facade keeps its libraries, scripts and configuration',
  async ({ isSeparate, facade }) => {
    const project = join(await scratchFolder(), 'shop');
    await newCommandWith({ apps, isSeparate, dependencyOn: async () => '*' }).run(
      [project, '--sample', 'postgres-operator'],
      silent,
    );
    const read = (file: string) => readFile(join(project, file), 'utf8');
    expect(JSON.parse(await read('package.json'))).toMatchObject({
      scripts: { dev: 'k8sop dev test/stand-in.ts', test: 'k8sop-manifests check && vitest run' },
      dependencies: { [facade]: expect.any(String), pg: expect.any(String) },
      devDependencies: { '@electric-sql/pglite': expect.any(String) },
    });
    expect(await read('k8sop.config.ts')).toContain("PGSSLMODE: 'verify-full'");
    expect(await read('src/operator.ts')).toContain(".deployAs('shop')");
  },
);

it('the install page has the pnpm settings that a new project gets for packages from a registry', async () => {
  const project = join(await scratchFolder(), 'shop');
  await newCommandWith({ apps, isSeparate: true, dependencyOn: async () => '^1.0.0' }).run([project], silent);
  const settings = await readFile(join(project, 'pnpm-workspace.yaml'), 'utf8');
  expect(await readFile(join(apps, '../docs/how-to/install.md'), 'utf8')).toContain(`yaml\n${settings}`);
});

/** Stands for packing, which takes seconds for each package. */
async function writeEmptyPackedFile(root: string, folder: string): Promise<string> {
  const file = `k8sop-${basename(root)}.tgz`;
  await writeFile(join(folder, file), '');
  return `file:${file}`;
}

async function newProject(origin: Omit<Origin, 'apps'>, ...flags: readonly string[]) {
  const folder = join(await scratchFolder(), 'shop');
  await newCommandWith({ apps, ...origin }).run([folder, ...flags], silent);
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  return { folder, read, texts: globSync('**/*.{ts,md,json}', { cwd: folder }).map(read).join('\n') };
}

const crd = join(apps, '../e2e/takeover/crd.yaml');
const samples = ['ha-webapp-operator', 'sidecar-injector', 'postgres-operator', 'manifests', 'replicated-kv'];

describe.each([
  { isSeparate: false, facade: 'k8sop', otherNames: /from '@k8sop|node_modules\/@k8sop/ },
  { isSeparate: true, facade: '@k8sop/operator', otherNames: /from 'k8sop|node_modules\/k8sop/ },
])('a new project on $facade', ({ isSeparate, facade, otherNames }) => {
  const origin = { isSeparate, dependencyOn: writeEmptyPackedFile };

  it.each([
    { flags: [], election: 'LeaseElection' },
    { flags: ['--ha'], election: 'RaftConfig' },
    { flags: ['--crd', crd], election: 'LeaseElection' },
    { flags: ['--crd', crd, '--ha'], election: 'RaftConfig' },
  ])('imports and calls Operator.for() and $election: $flags', async ({ flags, election }) => {
    const { read, texts } = await newProject(origin, ...flags);
    const source = read('src/operator.ts');
    expect(source).toMatch(new RegExp(`^import \\{.* ${election},.* \\} from '${facade}';`));
    expect(source).toMatch(new RegExp(`Operator\\.for\\([^]*\\.withLeaderElection\\(new ${election}\\('shop'\\)`, 'm'));
    expect(texts).not.toMatch(otherNames);
  });

  it.each(samples)('of the sample %s has only its own import names, and no link out of the project', async (sample) => {
    const { read, texts } = await newProject(origin, '--sample', sample);
    expect(texts).not.toMatch(otherNames);
    expect(read('README.md')).not.toContain('](../');
  });
});

it('a new project keeps the packed @k8sop/* files in the folder packed, which its image build copies', async () => {
  const { folder, read } = await newProject({ isSeparate: true, dependencyOn: writeEmptyPackedFile });
  expect(await readdir(join(folder, 'packed'))).toHaveLength(9);
  expect(read('package.json')).toContain('"@k8sop/raft-core": "file:packed/k8sop-raft-core.tgz"');
  expect(read('Containerfile')).toContain('COPY packed ./packed\n');
  expect(read('.dockerignore')).toContain('\n!packed\n');
});

it.each([
  { from: 'the packed file of k8sop', isSeparate: false, dependencyOn: writeEmptyPackedFile },
  { from: 'a registry', isSeparate: true, dependencyOn: async () => '^1.0.0' },
])('a new project from $from has no folder packed, and its image build copies none', async (origin) => {
  const { folder, read } = await newProject(origin);
  expect(await readdir(folder)).not.toContain('packed');
  expect(read('Containerfile') + read('.dockerignore')).not.toContain('packed');
});

it('a new project from a registry names exact versions, of only the packages that it uses', async () => {
  const { read } = await newProject({ isSeparate: true, dependencyOn: async () => 'latest' });
  const { version } = JSON.parse(readFileSync(join(apps, '../package.json'), 'utf8'));
  const { dependencies, devDependencies } = JSON.parse(read('package.json'));
  expect(dependencies).toEqual({ '@k8sop/builders': version, '@k8sop/operator': version });
  expect(devDependencies).toMatchObject({ '@k8sop/apiserver': version, '@k8sop/cli': version });
});

it('--crd rejects a file of over 32 MiB', async () => {
  const folder = await scratchFolder();
  const dump = join(folder, 'dump.yaml');
  await writeFile(dump, Buffer.alloc(32 * 2 ** 20 + 1, '#'));
  await expect(command.run([join(folder, 'shop'), '--crd', dump], silent)).rejects.toThrow('limit of 32 MiB');
});
