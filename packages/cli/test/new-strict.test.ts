import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { newCommandWith } from '../src/commands/new.ts';

const apps = join(import.meta.dirname, '../../../apps');
const command = newCommandWith({ apps, isSeparate: false, dependencyOn: async () => '*' });

it.each([
  ['webapp-operator', 'src/operator.ts'],
  ['ha-webapp-operator', 'src/operator.ts'],
  ['sidecar-injector', 'src/operator.ts'],
  ['manifests', 'src/shop.ts'],
])('a new %s calls strict() first in %s, and its README says so', async (sample, file) => {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-new-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await command.run([join(folder, 'shop'), '--sample', sample], { out: () => {}, err: () => {} });

  expect(await readFile(join(folder, 'shop', file), 'utf8')).toMatch(/, strict } from .*\n(import .*\n)*\nstrict\(\);/);
  expect(await readFile(join(folder, 'shop/README.md'), 'utf8')).toContain(`\`${file}\` calls \`strict()\``);
});
