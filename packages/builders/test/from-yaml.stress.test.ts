/** From YAML to code, with input that is large or expands. */
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { readDocuments } from '../src/bin/read-documents.ts';
import { yamlCommands } from './yaml-commands.ts';

const { directory, run, objectsOf } = await yamlCommands();

describe('large input', () => {
  const head = 'apiVersion: example.com/v1\nkind: Thing\nmetadata: { name: a }\nspec:\n';
  const lines = (count: number, line: (index: number) => string): string =>
    Array.from({ length: count }, (_, index) => `  ${line(index)}\n`).join('');

  async function specOf(text: string): Promise<Record<string, unknown>> {
    const file = join(directory, 'large.yaml');
    await writeFile(file, head + text);
    const [object] = await readDocuments(file, () => {});
    return Object(object).spec;
  }

  it.each([
    ['9223372036854775807', '9223372036854776000'],
    ['-9_007_199_254_740_993', '-9007199254740992'],
    ['0x7fffffffffffffff', '9223372036854776000'],
  ])('imports %s, and warns with its path that it is rounded', async (written, rounded) => {
    const { code, err } = await run('import', `${head}  limits: [9007199254740992, 1e30, { max: ${written} }]`);
    expect(code).toBe(0);
    expect(err.match(/input.yaml.*(?=;)/g)).toEqual([
      `input.yaml:5: spec.limits[2].max: ${written} exceeds 2^53 and is rounded to ${rounded}`,
    ]);
  });

  it('resolves an alias to the latest anchor before it, also in merges', async () => {
    const spec = await specOf(
      '  a: &x { p: 1 }\n  b: &y { <<: *x, q: 2 }\n  c: &x { r: 3 }\n  d: { <<: [*x, *y], q: 4 }',
    );
    expect(spec['d']).toEqual({ p: 1, q: 4, r: 3 });
  });

  // In quadratic time, this takes four minutes or more, which exceeds the test's timeout.
  it('reads 30,000 aliases', async () => {
    const spec = await specOf(`  a: &a two words\n${lines(30_000, (index) => `k${index}: *a`)}`);
    expect(Object.values(spec)).toEqual(Array(30_001).fill('two words'));
  });

  it.each(['ConfigMap', 'Secret'])('imports a %s with 8,000 keys in one call', async (kind) => {
    const keys = ['__proto__', ...Array.from({ length: 7_999 }, (_, index) => `k${index}`)];
    const data = Object.fromEntries(keys.map((key) => [key, 'dGV4dA==']));
    const object = { apiVersion: 'v1', kind, metadata: { name: 'large' }, data };
    const { out } = await run('import', JSON.stringify(object));
    expect(out.match(/\.data\(/g)).toHaveLength(1);
    expect(Object(await objectsOf(out))[0].data).toEqual(data);
  });

  it.each(['import', 'types'] as const)('%s rejects a file above 32 MiB', async (command) => {
    const { code, err } = await run(command, new Uint8Array(32 * 2 ** 20 + 1));
    expect([code, err]).toEqual([
      1,
      expect.stringContaining('input.yaml is larger than the limit of 32 MiB; split it'),
    ]);
  });

  const nested = (levels: number, value = '1'): string => `${'['.repeat(levels)}${value}${']'.repeat(levels)}`;

  it('imports values at the limit of nesting', async () => {
    const { out } = await run('import', `${head}  a: ${nested(198)}`);
    expect(await objectsOf(out)).toMatchObject([{ spec: { a: JSON.parse(nested(198)) as unknown } }]);
  });

  /** Runs the command in a process with a small heap. */
  async function withHeap(mebibytes: number, command: string, text: string) {
    const file = join(directory, 'heap.yaml');
    await writeFile(file, text);
    const program = fileURLToPath(new URL('../src/bin/k8sop-manifests.ts', import.meta.url));
    const args = ['--conditions=@k8sop/source', `--max-old-space-size=${mebibytes}`, program, command, file];
    return spawnSync(process.execPath, args, { encoding: 'utf8' });
  }

  it('rejects a million levels before they fill a heap of 100 MB', async () => {
    const { status, stderr } = await withHeap(100, 'import', `${head}  a: ${nested(1e6)}`);
    expect([status, stderr]).toEqual([1, expect.stringContaining('heap.yaml:5: values are nested beyond the limit')]);
  });

  it('holds the nodes of only one document at a time', async () => {
    const document = `${head}  a: [${'1,'.repeat(5000)}]\n---\n`;
    const { status, stderr } = await withHeap(100, 'types', document.repeat(150));
    expect([status, stderr]).toEqual([1, expect.stringContaining('CustomResourceDefinition')]);
  });

  const doubling = (count: number): string =>
    `  a0: &a0 []\n${lines(count, (at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]`)}`;

  it.each([
    ['the limit of 200 times its values', doubling(40)],
    ['aliases expand this document', doubling(1100)],
    ['the limit of 100000000 characters', `  a: &a ${'x'.repeat(200_000)}\n  b: [${'*a,'.repeat(600)}]`],
    ['an alias is inside its own anchor', '  a: &a [*a]'],
    ['the limit of 200 levels', `  a: ${nested(199)}`],
    ['the limit of 200 levels', `  a: &a ${nested(150)}\n  b: ${nested(150, '*a')}`],
  ])('fails in one line with "%s"', async (message, text) => {
    const { code, err } = await run('import', head + text);
    expect([code, ...err.trim().split('\n')]).toEqual([1, expect.stringContaining(message)]);
  });
});
