/** The packages that this repository publishes, and how to pack them. */
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { mapLinks } from './docs/markdown.ts';

export const root: string = resolve(import.meta.dirname, '..');

export interface Package {
  readonly name: string;
  readonly version: string;
  readonly folder: string;
  /** Names of its dependencies and peer dependencies. */
  readonly needs: readonly string[];
}

/** Every published package, each after the packages that it depends on. */
export function publishedPackages(): Package[] {
  const found = globSync(['package.json', 'packages/*/package.json', 'packages/k8sop/create/package.json'], {
    cwd: root,
  })
    .sort()
    .flatMap((file): Package[] => {
      const manifest = JSON.parse(readFileSync(join(root, file), 'utf8'));
      const needs = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
      const { name, version } = manifest;
      return manifest.private === true ? [] : [{ name, version, folder: join(root, dirname(file)), needs }];
    });
  const withNeeds = (one: Package): Package[] => [
    ...found.filter(({ name }) => one.needs.includes(name)).flatMap(withNeeds),
    one,
  ];
  return [...new Set(found.flatMap(withNeeds))];
}

/** Builds the separate packages. `k8sop` itself is built when it is packed. */
export function buildPackages(): void {
  runQuietly(root, process.execPath, 'scripts/turbo.mjs', 'build', '--filter=./packages/*');
}

/** Packs a built package into `destination`, and returns the file's path. */
export function pack(one: Package, destination: string): string {
  runQuietly(one.folder, 'pnpm', 'pack', '--pack-destination', destination);
  const file = join(destination, packedName(one));
  unlinkWhatIsNotPacked(file, one.folder);
  return file;
}

export function packedName({ name, version }: Package): string {
  return `${name.replace('@', '').replace('/', '-')}-${version}.tgz`;
}

/** In the Markdown of a packed file, a link to a file that is not packed becomes its text and its path in the repository. */
export function unlinkWhatIsNotPacked(file: string, folder: string): void {
  const unpacked = mkdtempSync(join(tmpdir(), 'k8sop-pack-'));
  try {
    runQuietly(unpacked, 'tar', '-xzf', file);
    const entries = runQuietly(unpacked, 'tar', '-tzf', file);
    for (const entry of entries.split('\n').filter((name) => name.endsWith('.md'))) {
      const markdown = mapLinks(readFileSync(join(unpacked, entry), 'utf8'), ({ text, path, hash }) => {
        const target = relative('package', join(dirname(entry), path));
        if (!target.startsWith('..') && existsSync(join(unpacked, 'package', target)))
          return `[${text}](${path}${hash})`;
        const inRepository = relative(root, join(folder, target));
        return inRepository.endsWith(text.replaceAll('`', ''))
          ? `\`${inRepository}\``
          : `${text} (\`${inRepository}\`)`;
      });
      writeFileSync(join(unpacked, entry), markdown);
    }
    // The same entries as before: npm rejects a file that has entries for folders.
    writeFileSync(join(unpacked, 'entries'), entries);
    runQuietly(unpacked, 'env', 'COPYFILE_DISABLE=1', 'tar', '--numeric-owner', '-czf', file, '-T', 'entries');
  } finally {
    rmSync(unpacked, { recursive: true });
  }
}

/** Returns the program's stdout. @throws Error with all of its output if it fails */
export function runQuietly(cwd: string, program: string, ...args: readonly string[]): string {
  const { status, error, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8', maxBuffer: 2 ** 26 });
  if (status !== 0) throw new Error(`${program} ${args.join(' ')} failed:\n${error?.message ?? stdout + stderr}`);
  return stdout;
}
