/**
 * The steps that follow `k8sop new my-operator` and its install. A project on `k8sop` and one on the separate packages take the same
 * steps, each in the test file that has packed its packages.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { Kubectl } from '../../apiserver/test/kubectl-binary.ts';
import { checkout, EmptyProject, mustRun } from '../../cli/test/empty-project.ts';
import { runImageSteps } from './image-steps.ts';

const slow = { timeout: 300_000 };

/** The template's first test. The others take most of the time, and the integration tier runs them in `apps/webapp-operator`. */
export const firstTest = 'turns a WebApp into';

/** `testName` selects some of the project's tests. */
export function developmentSteps(folder: () => string, testName = '.'): void {
  it('compiles and passes its tests', slow, async () => {
    await mustRun(folder(), 'npm', 'run', 'typecheck');
    expect(await mustRun(folder(), 'npm', 'test', '--', '-t', testName)).toMatch(/Tests.*\d passed/);
  });

  it('reconciles its sample under k8sop dev', slow, async () => {
    expect(await mustRun(folder(), 'npm', 'run', 'dev', '--', '--once')).toContain(
      'patch deployments.apps default/shop',
    );
  });

  it("prints manifests under the project's name", slow, async () => {
    const manifests = await mustRun(folder(), 'npm', 'run', '--silent', 'manifests');
    expect(manifests).toContain('image: registry.example.com/my-operator');
    expect(manifests).toMatch(/name: my-operator-(lease|peers)/);
    expect(manifests).not.toContain('webapp-operator');
  });

  it('plans its first release', slow, async () => {
    await using api = await startApiServer();
    await using scratch = await EmptyProject.create();
    await scratch.write('kubeconfig', api.kubeconfig());
    const flags = ['--kubeconfig', join(scratch.folder, 'kubeconfig')];
    expect(await mustRun(folder(), 'node_modules/.bin/k8sop', 'plan', ...flags)).toContain('webapps.example.com');
  });
}

/** For a project that npm has installed, as the Containerfile needs, and that uses a Lease, as a bundle needs. */
export function releaseSteps(folder: () => string): void {
  it('reconciles in its image, which has the command k8sop-raft, no separate tools and no manual', slow, async () => {
    await using image = await EmptyProject.create();
    await runImageSteps(folder(), image.folder);
    expect(
      globSync('node_modules/{@k8sop/apiserver,@k8sop/cli,vitest,@k8sop/*/docs,k8sop/docs}', { cwd: image.folder }),
    ).toEqual([]);
    const pages = ['run-raft.md', 'back-up-and-recover.md'].map((name) => join(checkout, 'docs/how-to', name));
    const manual = (await Promise.all(pages.map((page) => readFile(page, 'utf8')))).join('');
    const commands = Array.from(
      manual.matchAll(/(?<=kubectl exec \S+ --container operator --[\s\\]+)\w.*k8sop-raft\S* \w+/g),
      String,
    );
    expect(commands.join()).toMatch(/status.*recover/);
    for (const command of commands)
      expect(await mustRun(image.folder, 'sh', '-c', `${command} --help`)).toMatch(/^usage/);
    expect(await reconcileSample(folder(), image, 'dist/main.js')).toContain('deployment.apps/shop');
  });

  const requireBanner = "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);";
  it.each(['', requireBanner])('reconciles as an esbuild bundle with the banner %j', slow, async (js) => {
    await using alone = await EmptyProject.create();
    const files = { entryPoints: [join(folder(), 'src/main.ts')], outfile: join(alone.folder, 'main.mjs') };
    await build({ ...files, bundle: true, platform: 'node', format: 'esm', banner: { js }, logLevel: 'error' });
    expect(await reconcileSample(folder(), alone, 'main.mjs')).toContain('deployment.apps/shop');
  });
}

/** Runs the file `main` of `built`. Resolves with kubectl's output once the sample has its Deployment, or with the operator's errors. */
async function reconcileSample(project: string, built: EmptyProject, main: string): Promise<string> {
  await using api = await startApiServer();
  await using kubectl = await Kubectl.open(api.kubeconfig());
  await kubectl.run(['apply', '--server-side', '-f', '-'], await mustRun(project, 'npm', 'run', '--silent', 'crds'));
  await kubectl.run(['apply', '-f', join(project, 'samples')]);
  await built.write('kubeconfig', api.kubeconfig());
  const env = { KUBECONFIG: 'kubeconfig', POD_NAMESPACE: 'default', K8SOP_PROBE_PORT: '0', K8SOP_METRICS_PORT: '0' };
  const operator = spawn(process.execPath, [main], { cwd: built.folder, env, stdio: ['ignore', 'ignore', 'pipe'] });
  const exited = once(operator, 'exit');
  const errors = operator.stderr.toArray();
  const { code, stdout } = await kubectl.run(['wait', '--for=create', 'deployment/shop', '--timeout=60s']);
  operator.kill('SIGTERM');
  await exited;
  return code === 0 ? stdout : (await errors).join('');
}
