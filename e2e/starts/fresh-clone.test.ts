/** Starting a project in a fresh clone. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkout, EmptyProject, mustRun } from '../../packages/tools/cli/test/empty-project.ts';
import { quickStart } from '../../packages/tools/k8sop/test/new-operator.ts';

const reconciled = 'patch deployments.apps default/shop';

it("a fresh clone starts a project with the README's command, although npx may not install", {
  timeout: 600_000,
}, async () => {
  await using project = await EmptyProject.create();
  const [clone, folder] = [join(project.folder, 'clone'), join(project.folder, 'my-operator')];
  await mustRun(project.folder, 'git', 'clone', '--quiet', checkout, clone);
  const [create] = (await quickStart()).split('\n');

  const stdout = await mustRun(clone, 'env', 'npm_config_yes=false', 'sh', '-c', `${create} --ha`);

  expect(stdout).toContain('cd ../my-operator');
  expect(await readFile(join(folder, 'src/operator.ts'), 'utf8')).toContain('RaftConfig');
  const { dependencies, optionalDependencies } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'));
  expect(optionalDependencies).toBeUndefined(); // this Node is recent
  const packed = String(dependencies['@k8sop/operator']).replace('file:', '');
  expect(packed).toMatch(/^packed\/k8sop-operator-[\d.]+\.tgz$/);
  await mustRun(folder, 'npm', 'install', '--prefer-offline');
  expect(await mustRun(folder, 'npm', 'run', 'dev', '--', '--once')).toContain(reconciled);
});
