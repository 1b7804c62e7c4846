/** The installed package that this file belongs to, and how a new project gets the same copy of a package. */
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
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** The folder of the package `k8sop`, or of an installed `@k8sop/cli`. A clone counts as `k8sop`. */
export function packageRoot(): string {
  const root = ancestors(import.meta.dirname).find((folder) => {
    const { name } = readManifest(folder);
    return name === 'k8sop' || (name === '@k8sop/cli' && isInstalled(folder));
  });
  if (root !== undefined) return root;
  throw new CommandError('PACKAGE_INCOMPLETE', 'the package k8sop or @k8sop/cli is incomplete; install it again');
}

function isInstalled(root: string): boolean {
  return root.split(sep).includes('node_modules');
}

/**
 * The version specifier with which the new project in `folder` installs the package at `root`. It names a registry only if this copy
 * came from one. A packed file is put into `folder`, so that the project and its image build need nothing else.
 */
export async function dependencyOn(root: string, folder: string): Promise<string> {
  if (!isInstalled(root)) return `file:${root}`; // a checkout
  const { name = '', version } = readManifest(root);
  for (const project of ancestors(dirname(root))) {
    const { dependencies, devDependencies } = readManifest(project);
    const declared = { ...devDependencies, ...dependencies };
    const source = declared[name];
    if (source === undefined && isIndirectlyFromRegistry(name, declared)) return `^${version}`;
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

/** As after `npx @k8sop/cli`. */
function isIndirectlyFromRegistry(name: string, declared: Readonly<Record<string, string>>): boolean {
  return name !== 'k8sop' && isRegistrySpecifier(declared['@k8sop/cli'] ?? '');
}

/** Unlike a path or a URL, a range or a tag has neither a colon nor a slash. */
export function isRegistrySpecifier(specifier: string): boolean {
  return /^[^:/]+$/.test(specifier);
}

/** Packs the installed package into `folder`, and returns the file's name. */
async function repack(root: string, folder: string): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), 'k8sop-'));
  try {
    await cp(root, copy, { recursive: true, filter: (path) => path !== join(root, 'node_modules') });
    const { scripts: _, ...manifest } = readManifest(root); // `prepare` needs the sources
    await writeFile(join(copy, 'package.json'), JSON.stringify(manifest));
    execSync('npm pack --silent', { cwd: copy, stdio: 'pipe' });
    const file = `${manifest.name?.replace('@k8sop/', 'k8sop-')}-${manifest.version}.tgz`;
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
