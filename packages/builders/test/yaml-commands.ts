/** Runs `k8sop-manifests import` and `types` in a folder that exists for the tests of one file. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type KubeObject, manifests, type ManifestsInput } from '@k8sop/builders';
import type { KindWithCrd } from '@k8sop/builders/kinds';
import { afterAll } from 'vitest';
import { runManifests } from '../src/bin/run-manifests.ts';

interface YamlCommands {
  readonly directory: string;
  readonly run: (
    command: 'import' | 'types',
    content: string | Uint8Array,
    ...flags: string[]
  ) => Promise<{ code: number; out: string; err: string }>;
  readonly objectsOf: (module: string) => Promise<readonly KubeObject[]>;
}

const isKind = (value: unknown): value is KindWithCrd<unknown> => value instanceof Object && 'crd' in value;

export async function yamlCommands(): Promise<YamlCommands> {
  const directory = await mkdtemp(join(tmpdir(), 'from-yaml-'));
  afterAll(() => rm(directory, { recursive: true }));
  return { directory, run, objectsOf };

  async function run(command: 'import' | 'types', content: string | Uint8Array, ...flags: string[]) {
    const file = join(directory, 'input.yaml');
    await writeFile(file, content);
    let [out, err] = ['', ''];
    const output = { out: (text: string) => void (out += text), err: (text: string) => void (err += text) };
    const code = await runManifests([command, ...flags, file], output);
    return { code, out, err: err.replaceAll(file, 'input.yaml') };
  }

  /** The objects that a printed module exports. */
  async function objectsOf(module: string): Promise<readonly KubeObject[]> {
    const file = join(directory, `printed-${performance.now()}.ts`);
    const source = (entry: string): string => new URL(`../src/${entry}`, import.meta.url).href;
    const absolute = module
      .replace("'@k8sop/builders'", `'${source('index.ts')}'`)
      .replace("'@k8sop/builders/kinds'", `'${source('kinds/index.ts')}'`);
    await writeFile(file, absolute);
    const exported = (await import(pathToFileURL(file).href)) as Readonly<
      Record<string, ManifestsInput | KindWithCrd<unknown>>
    >;
    return Object.values(exported).flatMap((value) => manifests(isKind(value) ? value.crd() : value).objects);
  }
}
