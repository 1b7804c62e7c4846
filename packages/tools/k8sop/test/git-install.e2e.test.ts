/** Installs from this repository's git URL with pnpm, which builds the last commit. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkout, EmptyProject, mustRun, pnpm } from '../../cli/test/empty-project.ts';
import { useInstalled } from './new-operator.ts';

it('pnpm installs the package from a git URL, once its build is allowed', { timeout: 600_000 }, async () => {
  await using project = await EmptyProject.create();
  await using repository = await EmptyProject.create();
  const clone = join(repository.folder, 'clone');
  await mustRun(repository.folder, 'git', 'clone', '--quiet', checkout, clone);
  // pnpm would download the version that is pinned here and check its signature, which not every registry serves.
  const manifest = join(clone, 'package.json');
  const lines = (await readFile(manifest, 'utf8')).split('\n');
  await writeFile(manifest, lines.filter((line) => !line.includes('"packageManager"')).join('\n'));
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  await mustRun(clone, 'git', ...author, 'commit', '--quiet', '--all', '--message', 'take any pnpm');
  const url = `git+file://${clone}#${(await mustRun(clone, 'git', 'rev-parse', 'HEAD')).trim()}`;
  await project.write('pnpm-workspace.yaml', `allowBuilds:\n  "k8sop@${url}": true\n`);
  await pnpm(project.folder, 'add', url);
  expect(await useInstalled(project)).toContain('patch deployments.apps default/shop');
});
