/** The project of `k8sop new` without its `.owns()`. Its author learns the line to add before the first deploy. */
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { k8sopArguments } from '../../../../e2e/harness/package-sources.ts';
import { newCommandWith } from '../src/commands/new.ts';
import { DevSession } from './dev-session.ts';
import { checkout, run } from './empty-project.ts';

const apps = join(checkout, 'apps');
const lineToAdd = '.owns(Deployment)';
let scratch = '';
let folder = '';

beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'k8sop-owns-'));
  folder = join(scratch, 'my-operator');
  const command = newCommandWith({ apps, isSeparate: true, dependencyOn: async () => '*' });
  await command.run([folder], { out: () => {}, err: () => {} });
  await symlink(join(apps, 'webapp-operator/node_modules'), join(folder, 'node_modules'));
  const operator = join(folder, 'src/operator.ts');
  await writeFile(operator, (await readFile(operator, 'utf8')).replace('.owns(Deployment, Service)', ''));
});
afterAll(() => rm(scratch, { recursive: true }));

it('the first test of a new project without .owns() fails, and names the line to add', async () => {
  const config = `import own from './vitest.config.ts';
    import { fromSources } from ${JSON.stringify(join(checkout, 'vitest.shared.ts'))};
    export default { ...own, ...fromSources };`;
  await writeFile(join(folder, 'sources.config.ts'), config);
  const flags = ['--config=sources.config.ts', '--bail=1', '--reporter=json', '--outputFile=results.json'];
  const { code } = await run(folder, 'node_modules/.bin/vitest', 'run', ...flags, 'test/operator.test.ts');
  const { testResults } = JSON.parse(await readFile(join(folder, 'results.json'), 'utf8'));
  expect([code, testResults[0].assertionResults[0]]).toMatchObject([
    1,
    { status: 'failed', failureMessages: [expect.stringContaining(lineToAdd)] },
  ]);
}, 180_000);

it('k8sop dev fails in a new project without .owns(), and names the line to add', async () => {
  await using dev = new DevSession(folder, k8sopArguments, '--once', '--timeout=1s');
  await dev.prints(/DEV_FAILED/);
  expect(dev.output).toContain(lineToAdd);
}, 120_000);
