/** Builds and pushes the operator's image with the user's container engine. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { CommandError, type CommandErrorCode } from '../../command-error.ts';
import { messageOf } from '../../command.ts';
import { ask, printable } from '../../terminal.ts';
import { ignoredSourcesWarning } from './ignored-sources.ts';
import { assertInstallable, chooseContainerfile, packageOf } from './image-containerfile.ts';
import { assertNoSecrets } from './image-secrets.ts';

/** Podman comes first, because its package may install a command `docker` that does not print the digest. */
export const engines: readonly string[] = ['podman', 'docker', 'buildah'];

export interface ImageOptions {
  /** The operator's module. */
  readonly file: string;
  /** The one that the configuration names. */
  readonly containerfile?: string | undefined;
  readonly image: string;
  readonly engine: string | undefined;
  /** Such as `linux/amd64,linux/arm64`. */
  readonly platform: string;
  /** The engine's environment. */
  readonly env: NodeJS.ProcessEnv;
  /** Receives one line that names the Containerfile, before the build starts. */
  readonly onBuild?: (line: string) => void;
  readonly onProgress: (line: string) => void;
  readonly onWarning: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface PushedImage {
  readonly engine: string;
  /** With its digest. */
  readonly image: string;
  /** The further tag, which no other build gets. */
  readonly tag: string;
}

/** Why the engine is called, and the code of its failure. */
type Purpose = readonly [code: CommandErrorCode, verb: string];

const building: Purpose = ['BUILD_FAILED', 'build the image'];

/**
 * Unchanged sources give the same digest, as long as the engine keeps its cache. The digest is that of a push under a tag of the build's
 * own, because the next build takes the tag of `image`, and registries delete untagged images.
 */
export async function buildAndPush(options: ImageOptions): Promise<PushedImage> {
  const { file, image, platform, signal } = options;
  const containerfile = await chooseContainerfile({ ...options, ask: (question) => ask(question, signal) });
  assertInstallable(containerfile, file);
  const engine = await findEngine(options);
  const build = (platforms: string): string[] => ['build', `--file=${containerfile}`, `--platform=${platforms}`];
  const context = dirname(containerfile);
  assertNoSecrets(containerfile, packageOf(file), engine);
  const ignored = ignoredSourcesWarning(containerfile, packageOf(file), engine);
  if (ignored !== undefined) options.onWarning(ignored);
  options.onBuild?.(`${relative('', containerfile)} with ${engine}, for ${platform}`);
  const pushing: Purpose = ['PUSH_FAILED', `push ${image}; check the name, and that ${engine} login has run`];
  const tag = `k8sop-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}-${randomUUID().slice(0, 8)}`;
  const tagged = `${repositoryOf(image)}:${tag}`;
  if (engine === 'docker') {
    await buildWithDocker([...build(platform), `--tag=${image}`, `--tag=${tagged}`, context], options);
    try {
      const output = await run(engine, ['push', tagged], options, pushing);
      const name = await pushOwnTag(engine, ['push', image], options);
      return { engine, tag, image: pinned(engine, name, /digest: (\S+) size/.exec(output)?.[1]) };
    } finally {
      // The local tag would keep the image from `docker image prune`.
      await run(engine, ['rmi', tagged], options, pushing).catch(() => {});
    }
  }
  // `--manifest` adds to an existing list, so each build has its own.
  const id = `k8sop-${randomUUID()}`;
  const isList = platform.includes(',');
  const [target, push, source] = isList
    ? [`--manifest=localhost/${id}`, ['manifest', 'push', '--all'], `localhost/${id}`]
    : [`--tag=${image}`, ['push'], image];
  const digestFile = join(tmpdir(), id);
  // In one call, the order of the list would vary, and so its digest.
  for (const one of platform.split(','))
    await run(engine, [...build(one), '--layers', target, context], options, building);
  try {
    await run(engine, [...push, `--digestfile=${digestFile}`, source, `docker://${tagged}`], options, pushing);
    const name = await pushOwnTag(engine, [...push, source, `docker://${image}`], options);
    return { engine, tag, image: pinned(engine, name, (await readFile(digestFile, 'utf8')).trim()) };
  } finally {
    await rm(digestFile, { force: true });
    if (isList) await run(engine, ['manifest', 'rm', source], options, pushing).catch(() => {});
  }
}

/**
 * Resolves with the name to deploy. The first push has succeeded and the digest needs no tag, so any failure of this push is
 * only a warning. Registries with immutable tags reject it, each in its own words.
 */
async function pushOwnTag(engine: string, args: readonly string[], options: ImageOptions): Promise<string> {
  const { image, signal, onWarning } = options;
  try {
    await run(engine, args, options, ['PUSH_FAILED', `move the tag of ${image}`]);
    return image;
  } catch (error) {
    signal.throwIfAborted();
    onWarning(`the image is deployed by its digest alone, because ${messageOf(error)}`);
    return repositoryOf(image);
  }
}

function repositoryOf(image: string): string {
  return image.replace(/:[^/:]*$/, '');
}

function pinned(engine: string, image: string, digest = ''): string {
  if (/^\w+:[\da-f]{32,}$/.test(digest)) return `${image}@${digest}`;
  throw new CommandError(
    'PUSH_FAILED',
    `${engine} pushed ${image}, but reported no digest; pass the image with its digest`,
  );
}

/** Without `--load`, a builder in a container keeps the image, and the push would send the previous one. */
async function buildWithDocker(args: readonly string[], options: ImageOptions): Promise<void> {
  // An attestation has a timestamp, which would change the digest with each build.
  const env = { BUILDX_NO_DEFAULT_ATTESTATIONS: '1', ...options.env };
  const build = (...flags: string[]): Promise<string> =>
    run('docker', args.toSpliced(-1, 0, ...flags), { ...options, env }, building);
  // The legacy builder always loads the image.
  await build('--load').catch((error: Error) =>
    error.message.includes('unknown flag: --load') ? build() : Promise.reject(error),
  );
}

/** `version` also fails if the engine's daemon or machine is stopped. */
async function findEngine(options: ImageOptions): Promise<string> {
  const problems: string[] = [];
  for (const engine of options.engine === undefined ? engines : [options.engine]) {
    try {
      await run(engine, ['version'], options, ['ENGINE_MISSING', 'start']);
      return engine;
    } catch (error) {
      options.signal.throwIfAborted();
      const { code, message } = error as NodeJS.ErrnoException;
      problems.push(`\n  ${engine}: ${code === 'ENOENT' ? 'not installed' : message.split('\n').at(-1)?.trim()}`);
    }
  }
  throw new CommandError(
    'ENGINE_MISSING',
    `no container engine works; install or start one, or push the image yourself and pass --no-build:${problems.join('')}`,
  );
}

/** Resolves with the end of the engine's output. @throws CommandError with its last lines */
async function run(
  engine: string,
  args: readonly string[],
  options: ImageOptions,
  [failure, verb]: Purpose,
): Promise<string> {
  const { env, signal, onProgress } = options;
  const child = spawn(engine, args, { env, signal, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-16_000);
      onProgress(text.trimEnd().split('\n').at(-1) ?? '');
    });
  }
  const [code] = (await once(child, 'close')) as [number | null];
  if (code === 0) return output;
  const lines = output
    .split(/[\r\n]+/)
    .filter(Boolean)
    .slice(-20);
  throw new CommandError(
    failure,
    `${engine} failed to ${verb}:${lines.map((line) => `\n  ${printable(line)}`).join('')}`,
  );
}
