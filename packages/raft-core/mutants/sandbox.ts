/** A copy of one package in a temporary directory, where rules are broken one at a time. The work tree stays as it is. */
import { existsSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { PackageName } from './mutant.ts';
import type { Place } from './places.ts';

const root = resolve(import.meta.dirname, '../../..');

export function directoryOf(name: PackageName): string {
  return join(root, 'packages', name);
}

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
    await rm(dirname(this.directory), { recursive: true, force: true });
  }
}

export async function openSandbox(name: PackageName): Promise<Sandbox> {
  const directory = await mkdtemp(join(tmpdir(), `${name}-mutant-`));
  const copy = join(directory, name);
  for (const folder of ['src', 'test', 'mutants', 'node_modules']) {
    const from = join(directoryOf(name), folder);
    if (existsSync(from)) await cp(from, join(copy, folder), { recursive: true });
  }
  await symlink(join(root, 'node_modules'), join(directory, 'node_modules'));
  await writeFile(join(copy, 'package.json'), '{ "type": "module", "private": true }\n');
  await writeFile(join(copy, 'vitest.config.ts'), `export default ${JSON.stringify(configurationOf(name))};\n`);
  return new Sandbox(copy);
}

function configurationOf(name: PackageName): object {
  const include = ['{src,test}/**/*.test.ts'];
  const exclude = name === 'raft-level' ? ['**/*.e2e.test.ts'] : [];
  const isolate = name === 'raft-level'; // its tests replace modules of Node
  return { ssr: { resolve: { conditions: ['@k8sop/source', 'node'] } }, test: { include, exclude, isolate } };
}
