/**
 * `npm run new -- FOLDER [options]`: `k8sop new` in a clone, where the project gets a freshly packed file.
 * The script of package.json passes two arguments first: the Node that runs npm, and the folder in which npm was called.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { newCommandWith } from '../packages/cli/src/commands/new.ts';
import { runCommand } from '../packages/cli/src/commands/run-command.ts';
import { addNodeBinaries } from './node-binaries.ts';
import { pack, publishedPackages, root } from './packages.ts';

const [callerNode, callerFolder, ...args] = process.argv.slice(2);
const isOldNode = spawnSync(callerNode || process.execPath, [join(root, 'scripts/require-node.mjs')]).status !== 0;
process.chdir(callerFolder || '.');

const command = newCommandWith(async (folder) => {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  for (const one of publishedPackages().filter(({ name }) => name === 'k8sop')) {
    console.error(`Packing ${one.name} ${one.version}…`);
    manifest.dependencies[one.name] = `file:${basename(pack(one, folder))}`;
  }
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  if (!isOldNode) return;
  addNodeBinaries(folder);
  console.error(`Your Node is older than 22.19, so the project installs its own, which npm run and npx use. It is listed in
optionalDependencies, and stays out of the image. npm install warns about your Node with EBADENGINE; you can ignore that.`);
});

process.exitCode = await runCommand(
  ['new', ...args],
  { out: (text) => process.stdout.write(text), err: (text) => process.stderr.write(text) },
  { new: async () => command },
);
