/** The first commands on Node 20, with an npm that declines whatever it would ask about. The clones have the last commit. */
import { existsSync, globSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkout, EmptyProject, mustRun, type Outcome, run } from '../../packages/tools/cli/test/empty-project.ts';
import { quickStart } from '../../packages/tools/k8sop/test/new-operator.ts';
import { runImageSteps } from '../../packages/tools/k8sop/test/image-steps.ts';

const timeout = 1_200_000;
const passed = { code: 0 };
let scratch: EmptyProject;
let path = '';

beforeAll(async () => {
  scratch = await EmptyProject.create();
  const binary = `node-${process.platform}-${process.arch}@20`;
  const node = await mustRun(scratch.folder, 'npx', '--yes', binary, '--print', 'process.execPath');
  const others = (process.env['PATH'] ?? '').split(':').filter((folder) => !folder.includes('node_modules'));
  path = [dirname(node), ...others].join(':'); // without the tools of this checkout
  await rm(join(scratch.folder, 'package.json'));
}, timeout);
afterAll(() => scratch[Symbol.asyncDispose](), timeout);

function onOldNode(folder: string, commands: string): Promise<Outcome> {
  const script = `node --version | grep -q '^v20'\n${commands}`;
  return run(folder, 'env', `PATH=${path}`, 'npm_config_yes=false', 'bash', '-ec', script);
}

async function freshClone(name: string): Promise<string> {
  await mustRun(scratch.folder, 'git', 'clone', '--quiet', checkout, name);
  return join(scratch.folder, name);
}

describe('on Node 20', { timeout }, () => {
  it("the quick start works as written, and the project's Node stays out of its image", async () => {
    const outcome = await onOldNode(await freshClone('quick-start'), `${await quickStart()} -- --once`);
    expect(outcome).toMatchObject({
      ...passed,
      stdout: expect.stringMatching(/Tests.*\d passed[^]*default\/shop reconciled/),
      stderr: expect.stringContaining('the project installs its own'),
    });

    await using image = await EmptyProject.create();
    await runImageSteps(join(scratch.folder, 'my-operator'), image.folder);
    expect(existsSync(join(image.folder, 'dist/main.js'))).toBe(true);
    expect(globSync('node_modules/{node-{bin,darwin,linux}-*,.bin/node}', { cwd: image.folder })).toEqual([]);
  });

  it('npm pack and npm run build work in a fresh clone', async () => {
    const clone = await freshClone('build');
    expect(await onOldNode(clone, 'npm pack\ntar tzf k8sop-*.tgz package/dist/index.js')).toMatchObject(passed);
    expect(await onOldNode(clone, 'npm run build -- --filter=@k8sop/raft-core')).toMatchObject(passed);
    expect(existsSync(join(clone, 'packages/raft-core/dist/index.js'))).toBe(true);
  });

  it('an install from git fails, and succeeds after the command that its message names', async () => {
    const folder = join(scratch.folder, 'from-git');
    await mkdir(folder);
    const install = `npm install --allow-git=root git+file://${checkout}`;
    const { code, stderr } = await onOldNode(folder, `npm init -y\n${install}`);
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('k8sop needs Node >= 22.19') });

    const wayOut = String(/export PATH=.*/.exec(stderr));
    expect(await onOldNode(folder, `${wayOut}\n${install}\nnpx k8sop --version`)).toMatchObject(passed);
  });
});
