/**
 * Builds and packs, and prints the name of each file. Progress goes to stderr.
 *
 *     npm run pack                 the package k8sop, which contains all others
 *     npm run pack -- --separate   the @k8sop/* packages and a pnpm-workspace.yaml, as the only files of the folder packed
 *     npm run pack -- --all        every published package
 *     npm run pack -- --out DIR    into DIR instead, whose other files stay
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { pnpmSettings } from '../../packages/tools/cli/src/commands/separate-packages.ts';
import { buildPackages, type Package, packedName, publishedPackages, root } from '../packages.ts';
import { packPackage } from './pack-package.ts';

try {
  const { values } = parseArgs({
    options: { all: { type: 'boolean' }, separate: { type: 'boolean' }, out: { type: 'string' } },
  });
  if (values.all && values.separate) throw new Error('--all and --separate exclude each other');
  if (values.separate) packSeparate(values.out);
  else {
    const chosen = publishedPackages().filter(({ name }) => values.all || name === 'k8sop');
    packInto(resolve(root, values.out ?? '.'), chosen);
  }
} catch (error) {
  console.error(`pack: ${(error as Error).message}`);
  process.exitCode = 1;
}

function packSeparate(out: string | undefined): void {
  const folder = resolve(root, out ?? 'packed');
  // Users install k8sop-*.tgz, which must not match the files of an earlier version.
  if (out === undefined) rmSync(folder, { recursive: true, force: true });
  const packages = publishedPackages().filter(({ name }) => name.startsWith('@k8sop/'));
  const file = join(folder, 'pnpm-workspace.yaml');
  const settings = pnpmSettings(Object.fromEntries(packages.map((one) => [one.name, `file:${packedName(one)}`])));
  if (existsSync(file) && readFileSync(file, 'utf8') !== settings)
    throw new Error(`${file} exists with other settings; pack into another folder, and merge the two files`);
  packInto(folder, packages);
  writeFileSync(file, settings);
  print(file);
}

function packInto(folder: string, packages: readonly Package[]): void {
  if (packages.some(({ name }) => name !== 'k8sop')) {
    console.error('Building the separate packages…');
    buildPackages();
  }
  for (const one of packages) {
    console.error(`Packing ${one.name} ${one.version}…`);
    print(packPackage(one, folder));
  }
}

function print(file: string): void {
  console.log(file.startsWith(`${root}/`) ? relative(root, file) : file);
}
