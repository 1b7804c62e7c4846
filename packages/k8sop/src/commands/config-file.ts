/** Finds, loads and checks `k8sop.config.ts`. `settings.ts` combines it with a target and the flags. */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { loadModule } from '@k8sop/builders/command';
import type { V1EnvVar } from '@k8sop/builders/k8s/core/v1';
import { closest } from '@k8sop/builders/schema';
import type { Config, TargetConfig } from '../config.ts';
import { CommandError } from './command-error.ts';
import { messageOf } from './command.ts';
import { foldersInPackage } from './own-package.ts';

export interface ConfigFile {
  /** Relative to the working directory. */
  readonly path: string;
  readonly config: Config;
}

const fileNames = ['ts', 'mts', 'js', 'mjs'].map((extension) => `k8sop.config.${extension}`);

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
  context: string,
  name: string,
  image: string,
  namespace: string,
  replicas: number,
  certificates: string,
  clusterDomain: string,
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

async function loadNearest(folder: string): Promise<ConfigFile | undefined> {
  const found = foldersInPackage(folder)
    .flatMap((one) => fileNames.map((name) => join(one, name)))
    .find((path) => existsSync(path));
  if (found === undefined) return undefined;
  const path = relative('', found);
  const { exports } = await loadModule(path).catch((cause: unknown) => {
    throw new CommandError('CONFIG_INVALID', messageOf(cause), { cause });
  });
  const [problem] = configProblems(exports['default']);
  if (problem !== undefined) throw new CommandError('CONFIG_INVALID', `${path}: ${problem}`);
  return { path, config: exports['default'] as Config };
}

function* configProblems(config: unknown): Generator<string> {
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

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
