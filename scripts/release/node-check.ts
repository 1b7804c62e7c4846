/** Makes built files check Node's version. Imports are evaluated first and in order, so the check precedes any code that depends on it. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { editSourceMap, oneLineLower } from './source-maps.ts';

/** Writes the check into `folder`, and imports it at the top of each of `files`. */
export function addNodeCheck(files: readonly string[], folder: string): void {
  const check = join(folder, 'require-node.js');
  copyFileSync(new URL('../require-node.mjs', import.meta.url), check);
  for (const file of files) {
    const line = `import '${relative(dirname(file), check).replace(/^(?!\.)/, './')}';\n`;
    const code = readFileSync(file, 'utf8').replace(/^(#!.*\n)?/, (shebang) => shebang + line);
    writeFileSync(file, code);
    editSourceMap(`${file}.map`, oneLineLower);
  }
}

/** For the package in `folder`. Its library entries get no check, because an import must not exit the process. */
export function addNodeCheckToCommands(folder: string): void {
  const { bin = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  for (const path of Object.values<string>(bin)) addNodeCheck([join(folder, path)], join(folder, dirname(path)));
}
