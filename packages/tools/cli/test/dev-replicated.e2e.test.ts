/** `k8sop dev` with an operator that has a `RaftConfig`. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { k8sopArguments } from '../../../../e2e/harness/package-sources.ts';
import { run } from './empty-project.ts';

it('gives the operator ctx.replicated', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-dev-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(
    join(folder, 'shop.yaml'),
    '{ apiVersion: shop.example.com/v1, kind: Shop, metadata: { name: a }, spec: {} }',
  );
  const operator = join(import.meta.dirname, 'fixtures/replicated-operator.ts');
  const dev = ['dev', operator, '--once', '--samples', 'shop.yaml'];
  const outcome = await run(folder, process.execPath, ...k8sopArguments, ...dev);
  expect(outcome).toMatchObject({ code: 0, stdout: expect.stringContaining('default/a reconciled') });
}, 120_000);
