/** `k8sop dev` with an operator that has a `RaftConfig`. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkout, run } from './empty-project.ts';

it('gives the operator ctx.replicated', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-dev-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(
    join(folder, 'shop.yaml'),
    '{ apiVersion: shop.example.com/v1, kind: Shop, metadata: { name: a }, spec: {} }',
  );
  const k8sop = ['--conditions=@k8sop/source', join(checkout, 'packages/cli/src/bin/k8sop.ts')];
  const operator = join(import.meta.dirname, 'fixtures/replicated-operator.ts');
  const outcome = await run(folder, process.execPath, ...k8sop, 'dev', operator, '--once', '--samples', 'shop.yaml');
  expect(outcome).toMatchObject({ code: 0, stdout: expect.stringContaining('default/a reconciled') });
}, 120_000);
