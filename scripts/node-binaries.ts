/** Gives a project the Node on which this repository's scripts run, for a machine whose own Node is too old. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** @throws Error if the project's Containerfile would install the binaries */
export function addNodeBinaries(folder: string): void {
  const { optionalDependencies } = JSON.parse(readFileSync(join(import.meta.dirname, 'package.json'), 'utf8'));
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const withBinaries = { ...manifest, optionalDependencies };
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(withBinaries, undefined, 2)}\n`);

  const containerfile = join(folder, 'Containerfile');
  if (!existsSync(containerfile)) return;
  // `--omit=optional` would also omit the native code of the compiler, and of the user's libraries.
  const keys = Object.keys(optionalDependencies).map((name) => ` \\\n  optionalDependencies.${name}`);
  const removal = `# The image has its own Node.\nRUN npm pkg delete${keys.join('')}\n`;
  const instructions = readFileSync(containerfile, 'utf8');
  const at = instructions.search(/^RUN .*\bnpm ci\b/m);
  if (at === -1)
    throw new Error('the Containerfile has no "RUN npm ci", before which it could remove the Node binaries');
  writeFileSync(containerfile, instructions.slice(0, at) + removal + instructions.slice(at));
}
