/** Finds, loads and checks `k8sop.config.ts`. `settings.ts` combines it with a target and the flags. */
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { loadModule } from '@k8sop/builders/internal/command';
import type { V1EnvVar } from '@k8sop/builders/k8s/core/v1';
import { closest } from '@k8sop/builders/internal/schema';
import type { Config, TargetConfig } from '../config.ts';
import { CommandError } from './command-error.ts';
import { messageOf } from './command.ts';
import { foldersInPackage } from './own-package.ts';

export interface ConfigFile {
  /** Relative to the working directory. */
  readonly path: string;
  readonly config: Config;
  /** Other configurations over which this one has precedence. */
  readonly unread: readonly string[];
}

const preferredExtensions = ['ts', 'mts', 'js', 'mjs'];
const readableName = /\bk8sop\.config\.[cm]?[jt]s$/;

type Shape = readonly [description: string, accepts: (value: unknown) => boolean];

const string: Shape = ['a string that is not empty', (value) => typeof value === 'string' && value !== ''];
const number: Shape = ['a number', (value) => typeof value === 'number'];
const boolean: Shape = ['true or false', (value) => typeof value === 'boolean'];
const object: Shape = ['an object', isRecord];
const list: Shape = ['a list of objects', (value) => Array.isArray(value) && value.every(isRecord)];
const strings: Shape = ['an object with strings as values', isRecord];

const shapes: Readonly<Record<keyof TargetConfig, Shape>> = {
  operator: string,
  containerfile: string,
  platform: string,
  context: string,
  name: string,
  image: string,
  namespace: string,
  replicas: number,
  certificates: string,
  clusterDomain: string,
  volumeSize: string,
  storageClass: string,
  webhookPort: number,
  hostNetwork: boolean,
  openshift: boolean,
  monitoring: boolean,
  monitoringLabels: strings,
  env: strings,
  envFrom: list,
  resources: object,
  nodeSelector: strings,
  tolerations: list,
  affinity: object,
  imagePullSecrets: list,
  podAnnotations: strings,
  serviceAccountAnnotations: strings,
  extraVolumes: list,
  extraVolumeMounts: list,
  onWarning: ['a function', (value) => typeof value === 'function'],
};

/**
 * The configuration in the package of `module`, or without a module in that of the working directory. A configuration in another
 * package applies to a module only if it names that module, so one operator never gets the image and name of another.
 * @throws CommandError `CONFIG_INVALID`
 */
export async function findConfig(module: string | undefined): Promise<ConfigFile | undefined> {
  if (module === undefined) return loadNearest(process.cwd());
  const own = await loadNearest(dirname(resolve(module)));
  if (own !== undefined) return own;
  const other = await loadNearest(process.cwd());
  const namesModule = ({ operator }: TargetConfig): boolean =>
    operator !== undefined && resolve(dirname(other?.path ?? ''), operator) === resolve(module);
  return other && [other.config, ...Object.values(other.config.targets ?? {})].some(namesModule) ? other : undefined;
}

/**
 * The file to read, and then the other configurations in its folder or nearer. A longer name, such as `k8sop.config.test.ts` or
 * `k8sop.config.ts.orig`, counts only if the package has no configuration.
 */
async function nearestFiles(folder: string): Promise<readonly string[]> {
  const found: string[] = [];
  const first = (extensions: readonly string[]): string | undefined =>
    extensions.map((extension) => found.find((path) => basename(path) === `k8sop.config.${extension}`)).find(Boolean);
  for (const one of foldersInPackage(folder)) {
    const names = (await readdir(one).catch(() => [])).filter((name) => name.startsWith('k8sop.config.')).sort();
    found.push(...names.map((name) => relative('', join(one, name))));
    if (first(preferredExtensions) !== undefined) break;
  }
  const exact = found.filter((path) => /\.config\.\w+$/.test(path));
  const path = first([...preferredExtensions, 'cts', 'cjs']) ?? exact[0] ?? found[0];
  return path === undefined ? [] : [path, ...exact.filter((other) => other !== path)];
}

async function loadNearest(folder: string): Promise<ConfigFile | undefined> {
  const [path, ...unread] = await nearestFiles(folder);
  if (path === undefined) return undefined;
  if (!readableName.test(path)) {
    const fix = 'move its settings to k8sop.config.ts, as export default defineConfig({ … }), or rename it';
    throw new CommandError('CONFIG_INVALID', `${path} is not a configuration that k8sop can read; ${fix}`);
  }
  const { exports } = await loadModule(path).catch((cause: unknown) => {
    throw new CommandError('CONFIG_INVALID', messageOf(cause), { cause });
  });
  const [problem] = configProblems(exports['default']);
  if (problem !== undefined) throw new CommandError('CONFIG_INVALID', `${path}: ${problem}`);
  return { path, config: exports['default'] as Config, unread };
}

function* configProblems(config: unknown): Generator<string> {
  if (config instanceof Promise) return yield 'its default export is a promise; write export default await …';
  if (typeof config === 'function') return yield 'its default export is a function; call it, and export the result';
  if (!isRecord(config)) return yield 'it exports no settings; write export default defineConfig({ … })';
  const { targets = {}, ...base } = config;
  yield* settingProblems(base, '');
  if (!isRecord(targets)) return yield "targets must be an object, such as { staging: { context: 'staging' } }";
  for (const [name, target] of Object.entries(targets)) {
    if (isRecord(target)) yield* settingProblems(target, `targets.${name}.`);
    else yield `targets.${name} must be an object`;
  }
}

/** No problem quotes a value, which may be secret. */
function* settingProblems(settings: Readonly<Record<string, unknown>>, prefix: string): Generator<string> {
  for (const [key, value] of Object.entries(settings)) {
    if (!Object.hasOwn(shapes, key)) {
      const known = [...Object.keys(shapes), ...(prefix === '' ? ['targets'] : [])];
      yield `${prefix}${key} is not a setting; ${adviceFor(key, known)}`;
      continue;
    }
    // A context from an unset variable must not become the current context.
    if (value === undefined && key !== 'context') continue;
    const shape = key === 'env' && Array.isArray(value) ? list : shapes[key as keyof TargetConfig];
    const [description, accepts] = shape;
    if (!accepts(value)) yield `${prefix}${key} must be ${description}`;
    const isVariableList = key === 'env' && shape === list && accepts(value);
    const literals = isVariableList ? (value as V1EnvVar[]).filter((one) => 'value' in one && !one.valueFrom) : [];
    const members = shape === strings ? Object.entries(Object(value)) : literals.map((one) => [one.name, one.value]);
    for (const [name, member] of members) {
      if (typeof member !== 'string') yield `${prefix}${key}.${name} must be a string, and is ${typeof member}`;
    }
  }
}

/** Names the nearest of `known`, or all of them. */
export function adviceFor(unknown: string, known: readonly string[]): string {
  const nearest = closest(unknown, known) ?? known.find((name) => name.startsWith(unknown));
  return nearest === undefined ? `use one of ${known.join(', ')}` : `did you mean ${nearest}?`;
}

/** A promise or a `Map` has no keys, so it would count as empty. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !(Symbol.iterator in value) && !(value instanceof Promise);
}
