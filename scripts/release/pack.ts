/**
 * Builds and packs, and prints the name of each file. Progress goes to stderr.
 *
 *     npm run pack                 the package k8sop, which contains all others
 *     npm run pack -- --all        also every separate package
 *     npm run pack -- --out DIR    into DIR instead of the repository's root
 */
import { relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildPackages, pack, publishedPackages, root } from '../packages.ts';

try {
  const { values } = parseArgs({ options: { all: { type: 'boolean' }, out: { type: 'string', default: '.' } } });
  if (values.all) {
    console.error('Building the separate packages…');
    buildPackages();
  }
  for (const one of publishedPackages().filter(({ name }) => values.all || name === 'k8sop')) {
    console.error(`Packing ${one.name} ${one.version}…`);
    const file = pack(one, resolve(root, values.out));
    console.log(file.startsWith(`${root}/`) ? relative(root, file) : file);
  }
} catch (error) {
  console.error(`pack: ${(error as Error).message}`);
  process.exitCode = 1;
}
