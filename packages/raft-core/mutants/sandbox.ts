/** A copy of the package in a temporary directory, where rules are broken one at a time. The work tree stays as it is. */
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Place } from './places.ts';

export const packageDirectory: string = resolve(import.meta.dirname, '..');
const root = resolve(packageDirectory, '../..');

const configuration = `export default { test: { include: ['{src,test}/**/*.test.ts'] } };\n`;

export class Sandbox {
  readonly directory: string;
  #whole: { readonly file: string; readonly text: string } | null = null;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Puts `replacement` in a place of the sources. */
  async break(place: Place, replacement: string): Promise<void> {
    const file = join(this.directory, 'src', place.file);
    const text = await readFile(file, 'utf8');
    await writeFile(file, `${text.slice(0, place.start)}${replacement}${text.slice(place.end)}`);
    this.#whole = { file, text };
  }

  /** Restores the original source. */
  async repair(): Promise<void> {
    if (this.#whole !== null) await writeFile(this.#whole.file, this.#whole.text);
    this.#whole = null;
  }

  async remove(): Promise<void> {
    await rm(this.directory, { recursive: true, force: true });
  }
}

export async function openSandbox(): Promise<Sandbox> {
  const directory = await mkdtemp(join(tmpdir(), 'raft-core-mutant-'));
  for (const folder of ['src', 'test', 'mutants']) {
    await cp(join(packageDirectory, folder), join(directory, folder), { recursive: true });
  }
  await symlink(join(root, 'node_modules'), join(directory, 'node_modules'));
  await writeFile(join(directory, 'package.json'), '{ "type": "module", "private": true }\n');
  await writeFile(join(directory, 'vitest.config.ts'), configuration);
  return new Sandbox(directory);
}
