/** Packs the `@k8sop/*` packages, and installs them outside the checkout with the README's commands. */
import { globSync, readFileSync, realpathSync } from 'node:fs';
import { cp, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { codeBlocks } from '../../../../scripts/docs/markdown.ts';
import { checkout, EmptyProject, mustRun, type Outcome, packageManager } from '../../cli/test/empty-project.ts';

export const names: readonly string[] = [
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
export const passed = { code: 0, stderr: '' };

/** The command that the README's table gives for this package. */
function installCommand(name: string): string {
  const rows = readFileSync(join(checkout, 'README.md'), 'utf8').split('\n');
  const [command] = rows.filter((row) => row.includes(name)).flatMap((row) => row.match(/npm install [^`]+/) ?? []);
  if (command === undefined) throw new Error(`the README has no command that installs ${name}`);
  return command;
}

/** One entry for each installed copy of a package of ours, whichever package manager installed it. */
export function installedIn({ folder }: { readonly folder: string }): readonly string[] {
  const paths = globSync('{,.pnpm/*/node_modules/,@k8sop/*/node_modules/}{k8sop,@k8sop/*}', {
    cwd: join(folder, 'node_modules'),
  });
  const copies = new Set(paths.map((path) => realpathSync(join(folder, 'node_modules', path))));
  return Array.from(copies, (path) => basename(path)).sort();
}

/** The TypeScript blocks of an installed package's README. */
export function examplesOf({ folder }: EmptyProject, name: string): readonly string[] {
  const readme = readFileSync(join(folder, 'node_modules/@k8sop', name, 'README.md'), 'utf8');
  return codeBlocks(readme).flatMap(({ language, code }) => (language === 'ts' ? [code] : []));
}

export async function runExample(project: EmptyProject, code = 'throw new Error("no example")'): Promise<Outcome> {
  await project.write('example.ts', code);
  return project.run(process.execPath, 'example.ts');
}

export async function packSeparately(): Promise<EmptyProject> {
  const packed = await EmptyProject.create();
  await mustRun(checkout, 'npm', 'run', 'pack', '--', '--separate', '--out', packed.folder);
  return packed;
}

/** A project with all packed files, after the README's command for one package. */
export async function projectWith(packed: EmptyProject, name: string, manager = 'npm'): Promise<EmptyProject> {
  const project = await EmptyProject.create();
  await cp(packed.folder, join(project.folder, 'packed'), { recursive: true });
  await rename(join(project.folder, 'packed/pnpm-workspace.yaml'), join(project.folder, 'pnpm-workspace.yaml'));
  await runWith(manager, project.folder, installCommand(name));
  return project;
}

/** Runs the command of the install page that keeps the tools out of the image. */
export async function makeToolsDevDependencies({ folder }: EmptyProject, manager: string): Promise<void> {
  const page = readFileSync(join(checkout, 'docs/how-to/install.md'), 'utf8');
  const command = /^npm install -D \.\/packed\/.+/m.exec(page)?.[0];
  if (command === undefined) throw new Error('the install page has no command that makes the tools devDependencies');
  await runWith(manager, folder, command);
}

/** Runs shell commands that are written for npm. */
async function runWith(manager: string, folder: string, commands: string): Promise<void> {
  const install = manager === 'npm' ? 'npm install' : `npx --yes ${packageManager} add`;
  await mustRun(folder, 'sh', '-ec', commands.replaceAll('npm install', `${install} --prefer-offline`));
}

/** The packed files that match `pattern`, as the release 99.0.0. */
export async function nextRelease(packed: EmptyProject, pattern: string): Promise<EmptyProject> {
  const next = await EmptyProject.create();
  const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  for (const file of globSync(pattern, { cwd: packed.folder })) {
    await using unpacked = await EmptyProject.create();
    await unpacked.write('entries', await mustRun(unpacked.folder, 'tar', '-tzf', join(packed.folder, file)));
    await mustRun(unpacked.folder, 'tar', '-xzf', join(packed.folder, file));
    const manifest = readFileSync(join(unpacked.folder, 'package/package.json'), 'utf8');
    await unpacked.write('package/package.json', manifest.replaceAll(`"${version}"`, '"99.0.0"'));
    await mustRun(unpacked.folder, 'tar', '-czf', join(next.folder, file.replace(version, '99.0.0')), '-T', 'entries');
  }
  return next;
}

/** Runs the commands of the upgrade page with the files of `next`. */
export async function upgrade({ folder }: EmptyProject, next: EmptyProject, manager: string): Promise<void> {
  const [block] = codeBlocks(readFileSync(join(checkout, 'docs/how-to/upgrade-k8sop.md'), 'utf8'));
  await runWith(manager, folder, String(block?.code).replace('../k8sop/packed .', `${next.folder} packed`));
}

/** The versions of the `@k8sop/*` packages that the project imports, and of the copies that these import. */
export function versionsIn({ folder }: { readonly folder: string }): readonly string[] {
  const imported = globSync(join(folder, 'node_modules/@k8sop/*')).map((path) => realpathSync(path));
  const manifests = imported.flatMap((path) =>
    globSync(['../*/package.json', 'node_modules/@k8sop/*/package.json'].map((pattern) => join(path, pattern))),
  );
  return [...new Set(manifests.map((file): string => JSON.parse(readFileSync(file, 'utf8')).version))];
}

interface NewProject {
  /** The flags of `k8sop new`. */
  readonly flags: readonly string[];
  readonly install: string;
  readonly projectSteps: (folder: () => string) => void;
}

/** The tests of an installed facade, which are the same for each package manager. */
export function facadeSteps(project: () => EmptyProject, { flags, install, projectSteps }: NewProject): void {
  it('has one copy of each package, and not k8sop', () => {
    expect(installedIn(project())).toEqual(names);
  });

  it('runs the examples of its README, and Raft with LevelDB', async () => {
    const [operator, raft] = examplesOf(project(), 'operator');
    expect(await runExample(project(), operator)).toMatchObject({ ...passed, stdout: "{ text: 'Hello, world' }\n" });
    const onDisk = raft?.replace(
      'withMemory(config.nodeId(ordinal)',
      'withLevel(config.nodeId(ordinal), `data/${ordinal}`',
    );
    expect(await runExample(project(), onDisk)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^done$/m) });
    expect(globSync('data/0/**/CURRENT', { cwd: project().folder })).toHaveLength(1);
  });

  describe('a project from its k8sop new', () => {
    let outside: EmptyProject;
    const folder = (): string => join(outside.folder, 'my-operator');

    beforeAll(async () => {
      outside = await EmptyProject.create();
      await mustRun(project().folder, 'node_modules/.bin/k8sop', 'new', folder(), ...flags);
      await mustRun(folder(), 'sh', '-c', `${install} --prefer-offline`);
    }, 300_000);
    afterAll(() => outside[Symbol.asyncDispose]());

    it('installs one copy of each package, and not k8sop', () => {
      expect(installedIn({ folder: folder() })).toEqual(names);
    });

    projectSteps(folder);
  });
}
