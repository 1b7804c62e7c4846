/**
 * The project that the pods run: the template of `k8sop new` from packed files, with the modules of `operators/` in place of its
 * operator. The environment variable `OPERATOR` selects one, so one image serves all scenarios.
 */
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { onAllInOne } from '../../packages/tools/cli/src/commands/all-in-one.ts';
import { run } from './shell.ts';

/** The release whose installations this version must update, and roll back to. */
const previousRelease = 'b90b3d1c';
const root = resolve(import.meta.dirname, '../..');
const operators = join(import.meta.dirname, 'operators');
/** Samples that the current project also has, under their names. */
const samples = { 'sidecar-injector.ts': join(root, 'apps/sidecar-injector/src/operator.ts') } as Record<
  string,
  string
>;
const selector = "export const { operator } = await import(`./operators/${process.env['OPERATOR']}.ts`);\n";
/** `Install` passes its settings in this variable. */
const settings = " ...JSON.parse(process.env['SETTINGS'] ?? '{}'),";

/** Packs the `@k8sop/*` packages of the working tree, and writes the project `folder/current`. */
export async function writeCurrentProject(folder: string, signal: AbortSignal): Promise<void> {
  const files = await pack(await emptied(join(folder, 'packed')), ['--separate'], signal);
  const modules = [...(await readdir(operators)), ...Object.keys(samples)];
  await writeProject(join(folder, 'current'), { files, modules, isAllInOne: false }, signal);
}

/** Packs `k8sop` from the working tree, and writes the project `folder/all-in-one`. */
export async function writeAllInOneProject(folder: string, signal: AbortSignal): Promise<void> {
  const files = await pack(folder, [], signal);
  const modules = await readdir(operators);
  await writeProject(join(folder, 'all-in-one'), { files, modules, isAllInOne: true }, signal);
}

async function pack(out: string, flags: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
  const output = await run([process.execPath, 'scripts/release/pack.ts', ...flags, '--out', out], {
    cwd: root,
    signal,
  });
  return output
    .split('\n')
    .filter((line) => line.endsWith('.tgz'))
    .map((file) => resolve(root, file));
}

/** Writes the project `folder/previous`. It builds that release from the history, unless `packed` is its packed file. */
export async function writePreviousProject(
  folder: string,
  packed: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const files = [packed ?? (await packRelease(previousRelease, join(folder, 'previous-sources'), signal))];
  await writeProject(join(folder, 'previous'), { files, modules: ['database.ts'], isAllInOne: true }, signal);
}

async function packRelease(commit: string, sources: string, signal: AbortSignal): Promise<string> {
  const cwd = await emptied(sources);
  await run(['git', 'archive', '--output', join(cwd, 'sources.tar'), commit], { cwd: root, signal });
  await run(['tar', '-xf', 'sources.tar'], { cwd, signal });
  const installsFirst = ['env', '-u', 'pnpm_config_verify_deps_before_run']; // the pnpm that runs this has turned that off
  const output = await run([...installsFirst, 'npm', 'run', '--silent', 'pack'], { cwd, signal });
  return resolve(cwd, output.trim().split('\n').at(-1) ?? '');
}

interface Contents {
  /** The packed files. */
  readonly files: readonly string[];
  /** The names of the operators' modules. */
  readonly modules: readonly string[];
  readonly isAllInOne: boolean;
}

async function writeProject(
  project: string,
  { files, modules, isAllInOne }: Contents,
  signal: AbortSignal,
): Promise<void> {
  // Image builds have no network: they install from this cache.
  const install = [
    'npm',
    'install',
    '--cache',
    join(project, '../npm-cache'),
    '--omit-lockfile-registry-resolved=false',
  ];
  const launcher = await emptied(`${project}-launcher`);
  await writeFile(join(launcher, 'package.json'), '{}');
  await run([...install, ...files], { cwd: launcher, signal });
  await rm(project, { recursive: true, force: true });
  await run([join(launcher, 'node_modules/.bin/k8sop'), 'new', project], { cwd: launcher, signal });
  await mkdir(join(project, 'src/operators'));
  await writeFile(join(project, 'src/operator.ts'), selector);
  const config = await readFile(join(project, 'k8sop.config.ts'), 'utf8');
  await writeFile(join(project, 'k8sop.config.ts'), config.replace('defineConfig({', `$&${settings}`));
  for (const module of modules) {
    const source = await readFile(samples[module] ?? join(operators, module), 'utf8');
    const adapted = source.replace("from 'typebox'", "from '@k8sop/operator'");
    await writeFile(join(project, 'src/operators', module), isAllInOne ? onAllInOne(module, adapted) : adapted);
  }
  await run(install, { cwd: project, signal });
}

async function emptied(folder: string): Promise<string> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder);
  return folder;
}
