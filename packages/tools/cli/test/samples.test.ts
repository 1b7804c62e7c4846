/** Which samples `k8sop dev` applies when an operator restarts. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KubeObject } from '@k8sop/builders';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Samples } from '../src/commands/samples.ts';
import { SourceWatch } from '../src/commands/dev/source-watch.ts';

const crd = (fields: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Definition',
  metadata: { name: fields },
});
let folder = '';
let samples: Samples;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'samples-'));
  await save('a', 1);
  await save('b', 1);
  samples = await Samples.find(folder);
});
afterEach(() => rm(folder, { recursive: true }));

const save = (name: string, value: number): Promise<void> =>
  writeFile(join(folder, `${name}.yaml`), `apiVersion: v1\nkind: A\nmetadata: { name: ${name} }\nvalue: ${value}\n`);

async function applied(...crds: KubeObject[]): Promise<readonly (string | undefined)[]> {
  const names: (string | undefined)[] = [];
  await samples.apply(crds, async ({ metadata }) => void names.push(metadata.name));
  return names;
}

describe('the samples', () => {
  it('skip a file of over 32 MiB, and name the limit', async () => {
    await writeFile(join(folder, 'dump.yaml'), Buffer.alloc(32 * 2 ** 20 + 1, '#'));
    expect(await samples.apply([], async () => {})).toEqual([expect.stringMatching(/dump\.yaml .* limit of 32 MiB/)]);
  });

  it('are applied once, and again after each change, including a revert', async () => {
    expect(await applied()).toEqual(['a', 'b']);
    expect(await applied()).toEqual([]);
    await save('b', 2);
    expect(await applied()).toEqual(['b']);
    await save('b', 1);
    expect(await applied()).toEqual(['b']);
  });

  it('are all applied again when a CRD changes, because the old schema may have pruned fields', async () => {
    await applied(crd('image'));
    expect(await applied(crd('image, size'))).toEqual(['a', 'b']);
  });

  it('include new files and exclude deleted ones', async () => {
    await applied();
    await rm(join(folder, 'a.yaml'));
    await save('c', 1);
    expect(await applied()).toEqual(['c']);
  });

  it('are applied although one is rejected, which is named and retried', async () => {
    const rejectA = async ({ metadata }: KubeObject): Promise<void> => assert.notEqual(metadata.name, 'a', 'invalid');
    expect(await samples.apply([], rejectA)).toEqual([expect.stringMatching(/\/a\.yaml: A a is skipped: invalid$/)]);
    expect(await applied()).toEqual(['a']);
  });

  it('are applied although one file is not YAML, which is named', async () => {
    await writeFile(join(folder, 'a.yaml'), 'kind: [');
    const names: unknown[] = [];
    const problems = await samples.apply([], async ({ metadata }) => void names.push(metadata.name));
    expect({ names, problems }).toEqual({ names: ['b'], problems: [expect.stringMatching(/a\.yaml:1: .*skipped$/)] });
  });

  it('are applied after the CRDs among them', async () => {
    const text = 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: { name: z }\n';
    await writeFile(join(folder, 'z.yaml'), text);
    expect(await applied()).toEqual(['z', 'a', 'b']);
  });

  it('are one file or a folder, which must exist if it is named', async () => {
    await expect(Samples.find(join(folder, 'gone'))).rejects.toThrow('does not exist');
    samples = await Samples.find(join(folder, 'a.yaml'));
    expect(await samples.files()).toEqual([join(folder, 'a.yaml')]);
  });
});

it('a new sample counts as saved', async () => {
  using sources = new SourceWatch((file) => samples.has(file));
  for (const file of await samples.files()) sources.add(file);
  const saved = sources.saved();
  await save('c', 1);
  await expect(saved).resolves.toEqual({ file: expect.stringMatching(/c\.yaml$/), isOther: false });
});
