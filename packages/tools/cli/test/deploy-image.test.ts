/** The calls of a container engine, recorded by a script of its name. `npm run test:cluster` runs the real buildah. */
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { buildAndPush, type ImageOptions } from '../src/commands/installation/deploy/image.ts';
import { chooseContainerfile } from '../src/commands/installation/deploy/image-containerfile.ts';
import { imageProblem } from '../src/commands/installation/deploy/image-reference.ts';
import { signal } from './deployer.ts';

const digest = `sha256:${'ab'.repeat(32)}`;
const image = 'registry.example.com/shop:1';
const tagged = 'registry.example.com/shop:UNIQUE';
const template = new URL('../../../../apps/webapp-operator/.dockerignore', import.meta.url);
let folder = '';
let project = '';

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'k8sop-engine-'));
  project = join(folder, 'my $(project); x');
  await mkdir(join(project, 'src'), { recursive: true });
  await writeFile(join(project, 'Containerfile'), '');
});
afterEach(() => rm(folder, { recursive: true }));

/** The engine fails for the subcommand `failing`, and for a push to that image. */
async function install(engine: string, failing = '', rejection = 'the tag is immutable'): Promise<void> {
  const script = `#!/bin/sh
    (IFS='|'; echo "${engine}|$*") >>"$PATH/calls"
    [ "$1" != '${failing}' ] || { echo 'step 1'; echo '${failing} has failed' >&2; exit 1; }
    case "$*" in *push*' ${failing}' | *push*'//${failing}') echo '${rejection}' >&2; exit 1 ;; esac
    for arg; do case $arg in --digestfile=*) echo ${digest} >"\${arg#*=}" ;; esac; done
    echo '1: digest: ${digest} size: 1234'`;
  await writeFile(join(folder, engine), script, { mode: 0o755 });
}

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(project, path)), { recursive: true });
    await writeFile(join(project, path), text);
  }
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
    onWarning() {},
    signal,
    ...options,
  });
}

async function calls(): Promise<readonly string[]> {
  const text = await readFile(join(folder, 'calls'), 'utf8');
  return text
    .replaceAll(project, 'PROJECT')
    .replaceAll(/[^=|]*k8sop-[\da-f-]{36}/g, 'TEMPORARY')
    .replaceAll(/k8sop-\d{8}T\d{6}Z-[\da-f]{8}/g, 'UNIQUE')
    .trim()
    .split('\n');
}

const dockerPushes = [`push|${tagged}`, `push|${image}`, `rmi|${tagged}`];

it.each([
  ['docker', ['linux/arm64'], `--tag=${image}|--tag=${tagged}|--load`, dockerPushes],
  ['docker', ['linux/amd64,linux/arm64'], `--tag=${image}|--tag=${tagged}|--load`, dockerPushes],
  [
    'podman',
    ['linux/arm64'],
    `--layers|--tag=${image}`,
    [`push|--digestfile=TEMPORARY|${image}|docker://${tagged}`, `push|${image}|docker://${image}`],
  ],
  [
    'buildah',
    ['linux/amd64', 'linux/arm64'],
    '--layers|--manifest=TEMPORARY',
    [
      `manifest|push|--all|--digestfile=TEMPORARY|TEMPORARY|docker://${tagged}`,
      `manifest|push|--all|TEMPORARY|docker://${image}`,
      'manifest|rm|TEMPORARY',
    ],
  ],
])('passes %s each argument whole for %j, and returns the digest', async (engine, builds, target, pushes) => {
  await install(engine);
  expect(await build({ platform: builds.join() })).toMatchObject({ engine, image: `${image}@${digest}` });
  expect(await calls()).toEqual([
    `${engine}|version`,
    ...builds.map((one) => `${engine}|build|--file=PROJECT/Containerfile|--platform=${one}|${target}|PROJECT`),
    ...pushes.map((push) => `${engine}|${push}`),
  ]);
});

it.each([
  ['localhost:5000/shop', 'localhost:5000/shop'],
  ['localhost:5000/shop:1', 'localhost:5000/shop'],
  ['shop:latest', 'shop'],
])('pushes each build of %s under a tag that no other build gets', async (name, repository) => {
  await install('podman');
  const [first, second] = [await build({ image: name }), await build({ image: name })];
  expect(first.tag).not.toBe(second.tag);
  expect(await readFile(join(folder, 'calls'), 'utf8')).toContain(`|docker://${repository}:${first.tag}\n`);
});

it.each([
  ['docker', 'linux/arm64'],
  ['podman', 'linux/arm64'],
  ['buildah', 'linux/amd64,linux/arm64'],
])('warns and returns the digest without the tag if %s cannot move an immutable tag', async (engine, platform) => {
  await install(engine, image);
  const warnings: string[] = [];
  const built = await build({ platform, onWarning: (text) => warnings.push(text) });
  expect(built.image).toBe(`registry.example.com/shop@${digest}`);
  expect(warnings).toEqual([expect.stringContaining('the tag is immutable')]);
});

it.each([
  'cannot be updated as asset already exists and redeploy is not allowed',
  'received unexpected HTTP status: 503 Service Unavailable',
  'denied',
])('warns and returns the digest if only the second push fails, with %j', async (rejection) => {
  await install('docker', image, rejection);
  const warnings: string[] = [];
  const built = await build({ onWarning: (text) => warnings.push(text) });
  expect(built.image).toBe(`registry.example.com/shop@${digest}`);
  expect(warnings).toEqual([expect.stringContaining(rejection)]);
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

it("builds without the key files of src, which the template's .dockerignore names, and keeps similar names", async () => {
  await install('docker');
  const keys = ['src/credentials.json', 'src/id_rsa', 'src/tls/client.p12'];
  const files = [...keys, 'src/credentials/schema.json', 'src/id_rsa.pub'];
  await write({
    '.dockerignore': await readFile(template, 'utf8'),
    ...Object.fromEntries(files.map((file) => [file, ''])),
  });
  const warnings: string[] = [];
  await build({ onWarning: (text) => warnings.push(text) });
  expect(warnings).toEqual([expect.stringContaining(`keeps ${keys.join(', ')} out of the image`)]);
});

it("warns of the files of src that the template's .dockerignore keeps out, until a line lets them in", async () => {
  await install('docker');
  const ignore = await readFile(template, 'utf8');
  const files = ['src/ca.pem', 'src/templates/kubeconfig.tpl', 'src/welcome.md', 'src/kubeconfig.ts', 'src/.env'];
  await write({ '.dockerignore': ignore, ...Object.fromEntries(files.map((file) => [file, ''])) });
  const warnings: string[] = [];
  await build({ onWarning: (text) => warnings.push(text) });
  await write({ '.dockerignore': `${ignore}!src/ca.pem\n!src/templates/kubeconfig.tpl\n` });
  await build({ onWarning: (text) => warnings.push(text) });
  expect(warnings).toEqual([
    expect.stringMatching(/keeps src\/ca.pem, src\/templates\/kubeconfig.tpl out .* !src\/ca.pem$/),
  ]);
});

it('names the missing Containerfile', async () => {
  await rm(join(project, 'Containerfile'));
  await expect(build()).rejects.toThrow('found no Containerfile above');
});

it('builds without --load where Docker has only its legacy builder', async () => {
  await install('docker');
  const script = await readFile(join(folder, 'docker'), 'utf8');
  const legacy = `#!/bin/sh\ncase "$*" in *--load*) echo 'unknown flag: --load' >&2; exit 125 ;; esac\n${script}`;
  await writeFile(join(folder, 'docker'), legacy);
  expect(await build()).toMatchObject({ engine: 'docker', image: `${image}@${digest}` });
});

it('names the Containerfile before a build that fails', async () => {
  await install('podman', 'build');
  const lines: string[] = [];
  await expect(build({ onBuild: (line) => lines.push(line) })).rejects.toMatchObject({ code: 'BUILD_FAILED' });
  expect(lines).toEqual([expect.stringMatching(/x\/Containerfile with podman, for linux\/arm64$/)]);
});

describe('the check for secrets', () => {
  it('names the ignore file that has an invalid pattern', async () => {
    await install('docker');
    await write({ '.env': '', '.dockerignore': '.env[' });
    await expect(build()).rejects.toThrow(`${project}/.dockerignore has an invalid pattern`);
  });

  it.each<[string, Record<string, string>]>([
    ['docker', { '.dockerignore': '.env*\n!.env.production' }],
    ['docker', { '.dockerignore': '*\n!.*' }],
    ['docker', { '.dockerignore': '*\n!**.production' }],
    ['docker', { '.dockerignore': '*\n! ./**production\r\n' }],
    ['buildah', { '.dockerignore': '**.production' }],
    ['docker', { '.dockerignore': '# .env.production' }],
    ['buildah', { '.dockerignore': '.env{,.production}' }],
    ['docker', { '.dockerignore': '.env.production{1}' }],
    ['docker', { '.dockerignore': '.env.@(production|local)' }],
    ['docker', { '.dockerignore': '.env.(production|local)' }],
    ['docker', { '.dockerignore': '.env.production+' }],
    ['docker', { '.dockerignore': '.env.[!x]roduction' }],
    ['docker', { '.dockerignore': '.ENV.production' }],
    ['docker', { '.dockerignore': '.env*', 'Containerfile.dockerignore': 'dist' }],
    ['podman', { '.dockerignore': '.env*', 'Containerfile.containerignore': 'dist' }],
    ['podman', { '.dockerignore': '.env*', '.containerignore': 'dist' }],
    ['docker', { '.dockerignore': '.env*\n.kube\n!.kube/config', '.kube/config': '' }],
    ['docker', { '.dockerignore': '.env*\n.kube\n!**.yaml', '.kube/prod.yaml': '' }],
    ['podman', { '.dockerignore': '*\n!**/*.yaml', 'kubeconfigs/eu/prod.yaml': '' }],
    ['docker', { '.dockerignore': '.env*', 'src/package.json': '{}', 'src/.env': '' }],
  ])('stops %s with %j', async (engine, files) => {
    await install(engine);
    await write({ '.env.production': '', ...files });
    await expect(build({ containerfile: join(project, 'Containerfile') })).rejects.toMatchObject({
      code: 'SECRET_IN_CONTEXT',
    });
  });

  it.each<Record<string, string>>([
    { '.dockerignore': '!.env.production\n.env*' },
    { '.dockerignore': '.env*\n!.env.example', '.env.example': '' },
    { 'Containerfile.dockerignore': './.env.production' },
    { '.dockerignore': '.env.[^x]ro?uction' },
    { '.dockerignore': '**.production' },
    { '.dockerignore': '.env*\n!**/*.example', '.envs/.env.example': '' },
    { '.dockerignore': '.env*\n.kube\n!**.yaml', '.kube/config': '' },
    { '.dockerignore': '.env.production\n.env(1)\n.env\\+', '.env(1)': '', '.env+': '' },
    { '.dockerignore': '**/.env*', 'src/package.json': '{}', 'src/.env': '' },
  ])('passes with %j', async (files) => {
    await install('docker');
    await write({ '.env.production': '', ...files });
    expect(await build({ containerfile: join(project, 'Containerfile') })).toMatchObject({ engine: 'docker' });
  });
});

describe('a Containerfile above the package', () => {
  const choose = async (text: string, answer = false): Promise<string> => {
    await write({ Containerfile: text, 'apps/op/package.json': '{"name":"@shop/operator"}' });
    return chooseContainerfile({ file: join(project, 'apps/op/src/operator.ts'), ask: async () => answer });
  };

  it.each([
    'COPY apps/op /app',
    'copy --chown=node \\\n ["./apps/op/src/", "/app/src"]',
    'COPY . .\nRUN pnpm --filter=@shop/operator deploy /app',
    'COPY apps apps\nWORKDIR /apps/op',
  ])('is used if it has %j', async (text) => {
    expect(await choose(text)).toBe(join(project, 'Containerfile'));
  });

  it.each([
    'COPY . /usr/share/nginx/html',
    '# COPY apps/op /app',
    'COPY apps/op/package.json apps/op/\nCOPY apps/web apps/web',
    'COPY apps/opera /app',
  ])('needs consent if it has %j', async (text) => {
    await expect(choose(text)).rejects.toThrow("is outside the operator's package");
    expect(await choose(text, true)).toBe(join(project, 'Containerfile'));
  });

  it('is not found beyond the git repository', async () => {
    await write({ 'apps/.git/HEAD': '' });
    await expect(choose('COPY apps/op /app', true)).rejects.toMatchObject({ code: 'CONTAINERFILE_MISSING' });
  });
});

it.each<[Record<string, string>, RegExp]>([
  [{ 'pnpm-lock.yaml': '' }, /uses pnpm; allow pnpm-lock.yaml in .dockerignore, COPY it, and replace "npm ci"/],
  [{ 'yarn.lock': '' }, /uses Yarn; .* yarn install/],
  [{ '../package.json': '{"workspaces":["*"]}' }, /the workspace .* has the lock file; move the Containerfile/],
  [{ '../pnpm-workspace.yaml': '' }, /the workspace .* has the lock file/],
])('says what to change in a Containerfile with npm ci beside %j', async (files, message) => {
  await install('podman');
  await write({ Containerfile: 'RUN npm ci', ...files });
  await expect(build()).rejects.toThrow(message);
  await write({ 'package-lock.json': '' });
  expect(await build()).toMatchObject({ engine: 'podman' });
});

it.each([
  'shop',
  'a/b__c/d--e.f:v1.2_x',
  'localhost:5000/shop',
  'Example.com/shop',
  '[::1]:5000/shop:1',
  `shop:1@${digest}`,
])('accepts the image %s', (reference) => {
  expect(imageProblem(reference)).toBeUndefined();
});

it.each([
  ['https://example.com/shop', 'leave out the scheme'],
  ['example.com/Team/shop', 'its path has lower-case'],
  ['example.com//shop', 'its path'],
  ['example.com/', 'its path'],
  ['shop\n', 'its path'],
  ['shop:', 'a tag has'],
  ['shop:1+2', 'a tag has'],
  ['shop@sha256:9f2c', 'a digest is'],
  ['shop@', 'a digest is'],
])('rejects the image %j', (reference, problem) => {
  expect(imageProblem(reference)).toContain(problem);
});
