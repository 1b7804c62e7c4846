/** The installed package `k8sop` that this file belongs to, and how a new project gets the same package. */
import { execSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { copyFile, cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { CommandError } from './command-error.ts';

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly description?: string;
  readonly license?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

export function packageRoot(): string {
  const root = ancestors(import.meta.dirname).find((folder) => readManifest(folder).name === 'k8sop');
  if (root !== undefined) return root;
  const isSeparate = ancestors(import.meta.dirname).some((folder) => readManifest(folder).name === '@k8sop/cli');
  throw new CommandError(
    'PACKAGE_INCOMPLETE',
    isSeparate
      ? '@k8sop/cli has no samples; in a clone of k8sop, run "npm run new -- FOLDER", or copy apps/ha-webapp-operator for a project on the separate packages'
      : 'the package k8sop is incomplete; install it again',
  );
}

/**
 * The version specifier with which the new project in `folder` installs the package at `root`. It names a registry only if this copy
 * came from one. A packed file is put into `folder`, so that the project and its image build need nothing else.
 */
export async function dependencyOn(root: string, folder: string): Promise<string> {
  if (!root.split(sep).includes('node_modules')) return `file:${root}`; // a checkout
  for (const project of ancestors(dirname(root))) {
    const { dependencies, devDependencies } = readManifest(project);
    const declared = { ...devDependencies, ...dependencies };
    const source = declared['k8sop'];
    if (source === undefined && 'create-k8sop' in declared) return `^${readManifest(root).version}`; // npm init k8sop
    if (source === undefined) continue;
    if (/^(workspace|catalog|link):/.test(source)) break; // meaningless in another project
    const [, path] = /^(?:file:|(?=\.{0,2}\/))(.*)$/.exec(source) ?? [];
    if (path === undefined) return source;
    const file = resolve(project, path);
    if (!existsSync(file)) break;
    if (!file.endsWith('.tgz')) return `file:${file}`;
    await copyFile(file, join(folder, basename(file)));
    return `file:${basename(file)}`;
  }
  return `file:${await repack(root, folder)}`; // installed globally, or its source is gone
}

/** Packs the installed package into `folder`, and returns the file's name. */
async function repack(root: string, folder: string): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), 'k8sop-'));
  try {
    await cp(root, copy, { recursive: true, filter: (path) => path !== join(root, 'node_modules') });
    const { scripts: _, ...manifest } = readManifest(root); // `prepare` needs the sources
    await writeFile(join(copy, 'package.json'), JSON.stringify(manifest));
    execSync('npm pack --silent', { cwd: copy, stdio: 'pipe' });
    const file = `k8sop-${manifest.version}.tgz`;
    await copyFile(join(copy, file), join(folder, file));
    return file;
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}

export function ancestors(folder: string): readonly string[] {
  const above = dirname(folder);
  return above === folder ? [folder] : [folder, ...ancestors(above)];
}

/** `folder` and its ancestors, up to the root of its git repository. */
export function foldersInRepository(folder: string): readonly string[] {
  const all = ancestors(folder);
  return all.slice(0, all.findIndex((one) => existsSync(join(one, '.git'))) + 1 || all.length);
}

/** `folder` and its ancestors, up to the nearest one with a `package.json`. Outside any package, only `folder`. */
export function foldersInPackage(folder: string): readonly string[] {
  const all = foldersInRepository(folder);
  return all.slice(0, all.findIndex((one) => existsSync(join(one, 'package.json'))) + 1 || 1);
}

/** Empty if `folder` has no `package.json`. */
export function readManifest(folder: string): Manifest {
  const file = join(folder, 'package.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Manifest) : {};
}
