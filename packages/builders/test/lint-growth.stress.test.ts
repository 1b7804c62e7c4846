import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it('lint() does 20 times the work for 20 times the objects', () => {
  const program = join(import.meta.dirname, 'fixtures/lint-growth.ts');
  const printed = execFileSync(process.execPath, ['--conditions=@k8sop/source', program], { encoding: 'utf8' });
  const [small, large] = JSON.parse(printed) as [number, number];
  expect(large / small).toBeGreaterThan(15);
  expect(large / small).toBeLessThan(21);
});
