/** Builds and pushes the operator's image with the user's container engine. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, matchesGlob, resolve } from 'node:path';
import { Node } from '@k8sop/builders/kinds';
import { ancestors } from '../own-package.ts';
import { printable } from '../terminal.ts';
import { type Cluster, ignoring } from './cluster.ts';

/** Podman comes first, because its package may install a command `docker` that does not print the digest. */
export const engines: readonly string[] = ['podman', 'docker', 'buildah'];

export interface ImageOptions {
  /** The operator's module. */
  readonly file: string;
  readonly image: string;
  readonly engine: string | undefined;
  /** Such as `linux/amd64,linux/arm64`. */
  readonly platform: string;
  /** The engine's environment. */
  readonly env: NodeJS.ProcessEnv;
  readonly onProgress: (line: string) => void;
  readonly signal: AbortSignal;
}

export async function platformOfNodes(cluster: Cluster): Promise<string> {
  const query = { labelSelector: 'kubernetes.io/os=linux', metadataOnly: true };
  const nodes = await cluster.list(Node, query).catch(ignoring(403));
  const architectures = new Set(nodes?.flatMap(({ metadata }) => metadata.labels?.['kubernetes.io/arch'] ?? []));
  if (architectures.size > 0)
    return [...architectures]
      .sort()
      .map((name) => `linux/${name}`)
      .join();
  const why = nodes === undefined ? 'you may not list nodes' : 'the cluster has no Linux node';
  throw new Error(`the image's architecture is unknown, because ${why}; pass it, as in --platform linux/amd64`);
}

/** Returns the image with its digest. Unchanged sources give the same digest, as long as the engine keeps its cache. */
export async function buildAndPush(options: ImageOptions): Promise<{ engine: string; image: string }> {
  const { image, platform } = options;
  const containerfile = containerfileOf(options.file);
  const engine = await findEngine(options);
  const build = (platforms: string): string[] => ['build', `--file=${containerfile}`, `--platform=${platforms}`];
  const context = dirname(containerfile);
  assertNoSecrets(context, engine);
  const pushing = `push ${image}; check the name, and that ${engine} login has run`;
  if (engine === 'docker') {
    // An attestation has a timestamp, which would change the digest with each build.
    const env = { BUILDX_NO_DEFAULT_ATTESTATIONS: '1', ...options.env };
    await run(engine, [...build(platform), `--tag=${image}`, context], { ...options, env }, 'build the image');
    return pinned(engine, image, /digest: (\S+) size/.exec(await run(engine, ['push', image], options, pushing))?.[1]);
  }
  // `--manifest` adds to an existing list, so each build has its own.
  const id = `k8sop-${randomUUID()}`;
  const [target, push, source] = platform.includes(',')
    ? [`--manifest=localhost/${id}`, ['manifest', 'push', '--all', '--rm'], `localhost/${id}`]
    : [`--tag=${image}`, ['push'], image];
  const digestFile = join(tmpdir(), id);
  // In one call, the order of the list would vary, and so its digest.
  for (const one of platform.split(','))
    await run(engine, [...build(one), '--layers', target, context], options, 'build the image');
  try {
    await run(engine, [...push, `--digestfile=${digestFile}`, source, `docker://${image}`], options, pushing);
    return pinned(engine, image, (await readFile(digestFile, 'utf8')).trim());
  } finally {
    await rm(digestFile, { force: true });
  }
}

function pinned(engine: string, image: string, digest = ''): { engine: string; image: string } {
  if (/^\w+:[\da-f]{32,}$/.test(digest)) return { engine, image: `${image}@${digest}` };
  throw new Error(`${engine} pushed ${image}, but reported no digest; pass the image with its digest`);
}

/** The nearest Containerfile or Dockerfile above the module. Its folder is the build's context. */
function containerfileOf(file: string): string {
  const found = ancestors(dirname(resolve(file)))
    .flatMap((folder) => [join(folder, 'Containerfile'), join(folder, 'Dockerfile')])
    .find((path) => existsSync(path));
  if (found === undefined)
    throw new Error(`found no Containerfile above ${file}; copy that of k8sop new, or pass --no-build`);
  return found;
}

/** Docker reads only `.dockerignore`; the others prefer `.containerignore`. */
function assertNoSecrets(context: string, engine: string): void {
  const entries = readdirSync(context);
  const name = engine !== 'docker' && entries.includes('.containerignore') ? '.containerignore' : '.dockerignore';
  const patterns = entries.includes(name) ? readFileSync(join(context, name), 'utf8').split('\n') : [];
  const isIgnored = (entry: string): boolean =>
    patterns.some((line) => matchesGlob(`x${entry}`, `x${line.trim().replace(/^(\*\*\/|\/)|\/$/g, '')}`)); // `x`: a dot is not special
  const secret = entries.find((entry) => /^\.env|^\.kube$|kubeconfig/.test(entry) && !isIgnored(entry));
  if (secret !== undefined)
    throw new Error(`the build's context would hold ${secret}; list it in ${join(context, name)}`);
}

/** `version` also fails if the engine's daemon or machine is stopped. */
async function findEngine(options: ImageOptions): Promise<string> {
  const problems: string[] = [];
  for (const engine of options.engine === undefined ? engines : [options.engine]) {
    try {
      await run(engine, ['version'], options, 'start');
      return engine;
    } catch (error) {
      options.signal.throwIfAborted();
      const { code, message } = error as NodeJS.ErrnoException;
      problems.push(`\n  ${engine}: ${code === 'ENOENT' ? 'not installed' : message.split('\n').at(-1)?.trim()}`);
    }
  }
  throw new Error(
    `no container engine works; install or start one, or push the image yourself and pass --no-build:${problems.join('')}`,
  );
}

/** Resolves with the end of the engine's output. @throws Error with its last lines */
async function run(engine: string, args: readonly string[], options: ImageOptions, purpose: string): Promise<string> {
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
  throw new Error(`${engine} failed to ${purpose}:${lines.map((line) => `\n  ${printable(line)}`).join('')}`);
}
