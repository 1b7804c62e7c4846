/**
 * The project that the pods run: the template of `k8sop new` from a packed file, with the modules of `operators/` in place of its
 * operator. The environment variable `OPERATOR` selects one, so one image serves all scenarios.
 */
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { run } from './shell.ts';

/** The release whose installations this version must update, and roll back to. */
const previousRelease = 'ebdbf4c1';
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

/** Packs the working tree, and writes the project `folder/current`. */
export async function writeCurrentProject(folder: string, signal: AbortSignal): Promise<void> {
  const packed = await run([process.execPath, 'scripts/release/pack.ts', '--out', folder], { cwd: root, signal });
  await writeProject(
    folder,
    'current',
    resolve(root, packed.trim()),
    [...(await readdir(operators)), ...Object.keys(samples)],
    signal,
  );
}

/** Writes the project `folder/previous`. It builds that release from the history, unless `packed` is its packed file. */
export async function writePreviousProject(
  folder: string,
  packed: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  await writeProject(folder, 'previous', packed ?? (await packPrevious(folder, signal)), ['database.ts'], signal);
}

async function packPrevious(folder: string, signal: AbortSignal): Promise<string> {
  const cwd = await emptied(join(folder, 'previous-sources'));
  await run(['git', 'archive', '--output', join(cwd, 'sources.tar'), previousRelease], { cwd: root, signal });
  await run(['tar', '-xf', 'sources.tar'], { cwd, signal });
  const installsFirst = ['env', '-u', 'pnpm_config_verify_deps_before_run']; // the pnpm that runs this has turned that off
  const output = await run([...installsFirst, 'npm', 'run', '--silent', 'pack'], { cwd, signal });
  return resolve(cwd, output.trim().split('\n').at(-1) ?? '');
}

async function writeProject(
  folder: string,
  name: string,
  packed: string,
  modules: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  // Image builds have no network: they install from this cache.
  const install = ['npm', 'install', '--cache', join(folder, 'npm-cache'), '--omit-lockfile-registry-resolved=false'];
  const project = join(folder, name);
  const launcher = await emptied(`${project}-launcher`);
  await writeFile(join(launcher, 'package.json'), JSON.stringify({ dependencies: { k8sop: `file:${packed}` } }));
  await run(install, { cwd: launcher, signal });
  await rm(project, { recursive: true, force: true });
  await run([join(launcher, 'node_modules/.bin/k8sop'), 'new', project], { cwd: launcher, signal });
  await mkdir(join(project, 'src/operators'));
  await writeFile(join(project, 'src/operator.ts'), selector);
  const config = await readFile(join(project, 'k8sop.config.ts'), 'utf8');
  await writeFile(join(project, 'k8sop.config.ts'), config.replace('defineConfig({', `$&${settings}`));
  for (const module of modules) {
    const source = await readFile(samples[module] ?? join(operators, module), 'utf8');
    const adapted = source.replaceAll(/(?<=from ')(@k8sop\/operator|typebox)(?=')/g, 'k8sop');
    await writeFile(join(project, 'src/operators', module), adapted.replaceAll("from '@k8sop/", "from 'k8sop/"));
  }
  await run(install, { cwd: project, signal });
}

async function emptied(folder: string): Promise<string> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder);
  return folder;
}
