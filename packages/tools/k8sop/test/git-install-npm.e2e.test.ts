/** Installs from this repository's git URL with npm, which builds the last commit, and leaves no build tools behind. */
import { expect, it } from 'vitest';
import { checkout, EmptyProject, mustRun } from '../../cli/test/empty-project.ts';
import { useInstalled } from './new-operator.ts';

it('npm installs the package from a git URL', { timeout: 600_000 }, async () => {
  await using project = await EmptyProject.create();
  await mustRun(project.folder, 'npm', 'install', '--allow-git=root', '--prefer-offline', `git+file://${checkout}`);
  expect(await useInstalled(project)).toContain('patch deployments.apps default/shop');
  const megabytes = Number.parseInt(await mustRun(project.folder, 'du', '-sm', 'node_modules'), 10);
  expect(megabytes).toBeLessThan(150);
});
