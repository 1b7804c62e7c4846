/** The calls of a container engine, recorded by a script of its name. `npm run test:cluster` runs the real buildah. */
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { buildAndPush, type ImageOptions } from '../src/commands/deploy/image.ts';
import { signal } from './deployer.ts';

const digest = `sha256:${'ab'.repeat(32)}`;
const image = 'registry.example.com/shop:1';
const template = new URL('../../../apps/webapp-operator/.dockerignore', import.meta.url);
let folder = '';
let project = '';

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'k8sop-engine-'));
  project = join(folder, 'my $(project); x');
  await mkdir(join(project, 'src'), { recursive: true });
  await writeFile(join(project, 'Containerfile'), '');
});
afterEach(() => rm(folder, { recursive: true }));

/** The engine fails for the subcommand `failing`. */
async function install(engine: string, failing = ''): Promise<void> {
  const script = `#!/bin/sh
    (IFS='|'; echo "${engine}|$*") >>"$PATH/calls"
    [ "$1" != '${failing}' ] || { echo 'step 1'; echo '${failing} has failed' >&2; exit 1; }
    for arg; do case $arg in --digestfile=*) echo ${digest} >"\${arg#*=}" ;; esac; done
    echo '1: digest: ${digest} size: 1234'`;
  await writeFile(join(folder, engine), script, { mode: 0o755 });
}

function build(options: Partial<ImageOptions> = {}): ReturnType<typeof buildAndPush> {
  const file = join(project, 'src/operator.ts');
  const env = { PATH: folder };
  return buildAndPush({
    file,
    image,
    engine: undefined,
    platform: 'linux/arm64',
    env,
    onProgress() {},
    signal,
    ...options,
  });
}

async function calls(): Promise<readonly string[]> {
  const text = await readFile(join(folder, 'calls'), 'utf8');
  return text
    .replaceAll(project, 'PROJECT')
    .replaceAll(/[^=|]*k8sop-[\da-f-]{36}/g, 'TEMPORARY')
    .trim()
    .split('\n');
}

it.each([
  ['docker', ['linux/arm64'], `--tag=${image}`, `push|${image}`],
  ['docker', ['linux/amd64,linux/arm64'], `--tag=${image}`, `push|${image}`],
  ['podman', ['linux/arm64'], `--layers|--tag=${image}`, `push|--digestfile=TEMPORARY|${image}|docker://${image}`],
  [
    'buildah',
    ['linux/amd64', 'linux/arm64'],
    '--layers|--manifest=TEMPORARY',
    `manifest|push|--all|--rm|--digestfile=TEMPORARY|TEMPORARY|docker://${image}`,
  ],
])('passes %s each argument whole for %j, and returns the digest', async (engine, builds, target, push) => {
  await install(engine);
  expect(await build({ platform: builds.join() })).toEqual({ engine, image: `${image}@${digest}` });
  expect(await calls()).toEqual([
    `${engine}|version`,
    ...builds.map((one) => `${engine}|build|--file=PROJECT/Containerfile|--platform=${one}|${target}|PROJECT`),
    `${engine}|${push}`,
  ]);
});

it('skips an engine whose daemon is stopped, unless --engine names it', async () => {
  await install('docker', 'version');
  await expect(build()).rejects.toThrow(
    /no container engine works.*\n {2}podman: not installed\n {2}docker: version has failed\n/,
  );
  await install('buildah');
  expect(await build()).toMatchObject({ engine: 'buildah' });
  await expect(build({ engine: 'docker' })).rejects.toThrow('no container engine works');
});

it.each([
  ['build', /^podman failed to build the image:\n[^]* {2}build has failed/],
  ['push', /^podman failed to push .*; check the name, and that podman login has run:\n[^]* {2}push has failed/],
])('reports the last lines of a failed %s', async (failing, message) => {
  await install('podman', failing);
  await expect(build()).rejects.toThrow(message);
});

it.each(['.env', '.env.local', 'prod.kubeconfig'])(
  'does not send %s to the engine unless its ignore file lists it',
  async (name) => {
    await install('docker');
    await writeFile(join(project, name), '');
    await writeFile(join(project, '.dockerignore'), 'node_modules\n');
    await writeFile(join(project, '.containerignore'), '*\n');
    await expect(build()).rejects.toThrow(
      `the build's context would hold ${name}; list it in ${project}/.dockerignore`,
    );
    for (const text of [name, `\uFEFF/${name}\r\n`, '**/.env*\n*.kubeconfig', await readFile(template, 'utf8')]) {
      await writeFile(join(project, '.dockerignore'), text);
      expect(await build()).toMatchObject({ engine: 'docker' });
    }
  },
);

it('names the missing Containerfile', async () => {
  await rm(join(project, 'Containerfile'));
  await expect(build()).rejects.toThrow('found no Containerfile above');
});
