/** The README's first example. `installed.e2e.test.ts` runs its twin in `project`, with the test that the guide shows. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifests } from '@k8sop/builders';
import { expect, it, onTestFinished } from 'vitest';
import { codeBlocks } from '../../../../scripts/docs/markdown.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');
const blocks = codeBlocks(read('../../../../README.md'));
const first = (language: string): string => blocks.find((block) => block.language === language)?.code ?? '';

const start = '\nawait operator.run();\n';

it('the first example is the tested operator, and starts it', () => {
  expect(first('ts')).toBe(read('project/operator.ts') + start);
});

it('the added line turns the first example into a StatefulSet of three replicas', async () => {
  const [unchanged = '', added = ''] = first('diff').split(/^[ +]/m).slice(1);
  const source = first('ts')
    .replace(start, '')
    .replace(' Operator,', ' Operator, RaftConfig,')
    .replace(unchanged, unchanged + added);
  const parent = join(import.meta.dirname, '../results'); // git ignores it, and a module there finds the packages
  mkdirSync(parent, { recursive: true });
  const folder = mkdtempSync(join(parent, 'readme-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'operator.ts'), source);

  const { operator }: { operator: { manifests(): Promise<Manifests> } } = await import(join(folder, 'operator.ts'));

  expect((await operator.manifests()).objects).toContainEqual(
    expect.objectContaining({ kind: 'StatefulSet', spec: expect.objectContaining({ replicas: 3 }) }),
  );
});
