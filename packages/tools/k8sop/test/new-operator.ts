/**
 * The README's steps with the installed package: testing a new operator, running it outside a cluster, and deploying
 * it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { expect } from 'vitest';
import { codeBlocks } from '../../../../scripts/docs/markdown.ts';
import { Kubectl } from '../../apiserver/test/kubectl-binary.ts';
import { onAllInOne } from '../../cli/src/commands/all-in-one.ts';
import { checkout, type EmptyProject, mustRun, type Outcome, run } from '../../cli/test/empty-project.ts';
import { deadLinksOf } from './dead-links.ts';

export const fromHere: NodeJS.Require = createRequire(import.meta.url);

const program = (name: string, file: string): string => join(dirname(fromHere.resolve(`${name}/package.json`)), file);
const compiler = program('typescript-7', 'bin/tsc');

/** The commands of the README's shell block that starts a project, without comments. */
export async function quickStart(): Promise<string> {
  const blocks = codeBlocks(await readFile(join(checkout, 'README.md'), 'utf8'));
  const { code } = blocks.find((block) => block.code.startsWith('npm run create')) ?? { code: '' };
  return code.replaceAll(/ +#.*$/gm, '').trim();
}

/** The compiler's errors for a project inside another one, whose packages it finds. Only the types of Vitest are missing. */
export async function compile(folder: string): Promise<string> {
  return (await run(folder, process.execPath, compiler, '--pretty', 'false')).stdout;
}

/** The expected result of `compile` for a new operator. */
export const onlyVitestMissing = expect.stringMatching(/^test.*Cannot find module 'vitest'.*\n$/) as string;

/** Gives a project on `k8sop` the README's operator, and the guide's test of it. */
export async function copyExample(project: EmptyProject): Promise<void> {
  for (const file of ['operator.ts', 'check.ts'])
    await project.write(file, onAllInOne(file, await readFile(join(import.meta.dirname, 'project', file), 'utf8')));
}

/** Shows that a build from git has the modules, commands and template. Resolves with the output of `k8sop dev`. */
export async function useInstalled(project: EmptyProject): Promise<string> {
  await copyExample(project);
  await mustRun(project.folder, process.execPath, 'check.ts');
  await mustRun(project.folder, 'node_modules/.bin/k8sop', 'new', 'my-operator');
  const folder = join(project.folder, 'my-operator'); // it finds the package in the folder above
  expect(await compile(folder)).toEqual(onlyVitestMissing);
  expect(deadLinksOf(join(project.folder, 'node_modules/k8sop/README.md'))).toEqual([]);
  return await mustRun(folder, 'npm', 'run', 'dev', '--', '--once');
}

export interface Deployment {
  readonly applied: Outcome;
  readonly dryRun: Outcome;
  /** The result of waiting for the Deployment that the operator creates for its sample. */
  readonly created: Outcome;
  /** The operator's exit code and signal. */
  readonly exited: unknown;
}

/** Compiles the operator as its Containerfile does. */
async function build(folder: string): Promise<void> {
  const options = /^RUN npx tsc (.*)$/m.exec(await readFile(join(folder, 'Containerfile'), 'utf8'))?.[1];
  if (options === undefined) throw new Error('the Containerfile does not call tsc');
  const source = join(folder, 'image');
  for (const part of ['src', 'tsconfig.json']) await cp(join(folder, part), join(source, part), { recursive: true });
  await mustRun(source, process.execPath, compiler, ...options.split(' '));
}

/**
 * Deploys the operator as the guide does, but without an image. It then runs the operator as its service account, with that account's RBAC permissions.
 */
export async function deploy(folder: string): Promise<Deployment> {
  await using api = await startApiServer({ auth: 'rbac', workloads: true });
  await using kubectl = await Kubectl.open(api.kubeconfig());
  await writeFile(join(folder, 'admin'), api.kubeconfig());
  const guide = await readFile(join(checkout, 'docs/guide/first-operator.md'), 'utf8');
  const command = String(/(?<=^\$ )npx k8sop deploy.*/m.exec(guide));
  const applied = await run(folder, 'bash', '-ec', `${command} --no-build --kubeconfig admin`);
  const manifests = await mustRun(folder, 'bash', '-ec', command.replace('k8sop deploy', 'k8sop manifests'));
  const dryRun = await kubectl.run(['apply', '--server-side', '--dry-run=server', '-f', '-'], manifests);

  await writeFile(join(folder, 'account'), api.kubeconfig('system:serviceaccount:my-operator:my-operator'));
  const pod = { KUBERNETES_SERVICE_HOST: '127.0.0.1', POD_NAMESPACE: 'my-operator' };
  const env = { ...process.env, ...pod, KUBECONFIG: 'account', K8SOP_PROBE_PORT: '0' };
  await build(folder);
  const operator = spawn(process.execPath, ['image/dist/main.js'], { cwd: folder, env, stdio: 'ignore' });
  const exited = once(operator, 'exit');
  try {
    await kubectl.run(['apply', '-f', join(folder, 'samples')]);
    const created = await kubectl.run(['wait', '--for=create', 'deployment/shop', '--timeout=60s']);
    return { applied, dryRun, created, exited: await end() };
  } finally {
    await end();
  }

  function end(): Promise<unknown> {
    operator.kill('SIGTERM');
    return exited;
  }
}

const done = { code: 0, stderr: '' };

/** The expected result of `deploy` for a new operator. */
export const deployed: Deployment = {
  applied: expect.objectContaining(done) as Outcome,
  dryRun: expect.objectContaining(done) as Outcome,
  created: expect.objectContaining(done) as Outcome,
  exited: [0, null],
};
