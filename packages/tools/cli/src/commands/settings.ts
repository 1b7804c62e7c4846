/** The settings of a command: those of `k8sop.config.ts`, overridden by its target, overridden by the flags. */
import { dirname, relative, resolve } from 'node:path';
import type { V1EnvVar } from '@k8sop/builders/k8s/core/v1';
import type { DeployOptions } from '@k8sop/operator';
import { readEnvironment } from '@k8sop/operator/internal/plan';
import { type ClusterAuth, openClusterAuth } from '@k8sop/runtime';
import type { TargetConfig } from '../config.ts';
import { CommandError } from './command-error.ts';
import { onlyOne, UsageError } from './command.ts';
import { adviceFor, type ConfigFile, findConfig, isRecord } from './config-file.ts';
import { type ManifestValues, manifestOptions, variableList, variableWarnings } from './manifest-options.ts';

export const clusterFlags = {
  target: { type: 'string' },
  context: { type: 'string' },
  kubeconfig: { type: 'string' },
} as const;

/** What selects the cluster of a command. */
export interface ClusterChoice {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  /** By name, the contexts of other targets whose installation the command would overwrite there. */
  readonly otherTargets?: Readonly<Record<string, string>>;
}

/** Paths are relative to the working directory. */
export interface Settings extends ClusterChoice {
  /** The operator's module. */
  readonly file: string | undefined;
  readonly containerfile: string | undefined;
  readonly platform: string | undefined;
  /** `env` is a list, as in a container. */
  readonly manifests: DeployOptions;
  readonly target: string | undefined;
  /** The targets that have a context, their own or that of the top level. */
  readonly boundTargets: readonly string[];
  readonly configFile: string | undefined;
  readonly warnings: readonly string[];
}

type Values = ManifestValues & { readonly [Flag in keyof typeof clusterFlags]?: string | undefined };

const theFile = 'the FILE of the operator, such as src/operator.ts';

/** `positionals` may name the operator's module. @throws CommandError `USAGE`, `CONFIG_INVALID`, `CONTEXT_MISMATCH` */
export async function resolveSettings(values: Values, positionals: readonly string[]): Promise<Settings> {
  const { target, kubeconfig } = values;
  const file = positionals.length === 0 ? undefined : onlyOne(positionals, theFile);
  const flags = manifestOptions(values);
  const found = await findConfig(file);
  const { operator, containerfile, platform, context, ...manifests } = overridden(settingsOf(found, target), flags);
  if (context !== undefined && (values.context ?? context) !== context) {
    const owner = target === undefined ? found?.path : `the target ${target}`;
    const message = `--context ${values.context} differs from the context of ${owner}, ${context}; leave it out`;
    throw new CommandError('CONTEXT_MISMATCH', message);
  }
  const fromConfig = (path: string | undefined): string | undefined =>
    path && relative('', resolve(dirname(found?.path ?? ''), path));
  return {
    file: file ?? fromConfig(operator),
    containerfile: fromConfig(containerfile),
    platform,
    manifests,
    kubeconfig,
    context: context ?? values.context,
    otherTargets: found === undefined || context !== undefined ? {} : targetsOfInstallation(found, manifests),
    target,
    boundTargets: Object.keys(found?.config.targets ?? {}).filter((name) => settingsOf(found, name).context),
    configFile: found?.path,
    warnings: [
      ...(found?.unread ?? []).map(
        (other) =>
          `${other} is not read as a configuration, because ${found?.path} has precedence; delete or rename it`,
      ),
      ...variableWarnings(flags),
    ],
  };
}

/** @throws UsageError if neither the command line nor the configuration names the module */
export function operatorFile({ file, configFile }: Settings): string {
  if (file !== undefined) return file;
  throw new UsageError(`name ${theFile}${configFile === undefined ? '' : `, or set operator in ${configFile}`}`);
}

/**
 * Call it before the operator's module is loaded, whose variables may name another kubeconfig or proxy.
 * @throws CommandError `CONTEXT_MISMATCH`; RuntimeError `KUBECONFIG_INVALID`
 */
export async function openCluster({ kubeconfig, context, otherTargets = {} }: ClusterChoice): Promise<ClusterAuth> {
  const { cluster } = readEnvironment();
  const open = (name: string | undefined): Promise<ClusterAuth> =>
    openClusterAuth({
      ...cluster,
      kubeconfig: kubeconfig ?? cluster.kubeconfig,
      // In a pod, the service account would otherwise win over a named context.
      ...(name === undefined ? {} : { context: name, serviceHost: undefined }),
    });
  const auth = await open(context);
  for (const [target, itsContext] of Object.entries(otherTargets)) {
    const other = await open(itsContext).catch(() => undefined); // few users have the contexts of all targets
    if (other === undefined || other.clusterName !== auth.clusterName) continue;
    const message = `the installation in the cluster ${auth.clusterName} belongs to the target ${target}; pass --target ${target}`;
    throw new CommandError('CONTEXT_MISMATCH', message);
  }
  return auth;
}

function settingsOf(found: ConfigFile | undefined, target: string | undefined): TargetConfig {
  const { targets = {}, ...base } = found?.config ?? {};
  if (target === undefined) return overridden({}, base);
  if (Object.hasOwn(targets, target)) return overridden(overridden({}, base), targets[target] ?? {});
  const names = Object.keys(targets);
  if (found === undefined) throw new UsageError(`--target ${target} needs a k8sop.config.ts in the operator's package`);
  const advice = names.length === 0 ? 'add it under targets' : adviceFor(target, names);
  throw new UsageError(`${found.path} has no target ${target}; ${advice}`);
}

function targetsOfInstallation(found: ConfigFile, { name, namespace }: DeployOptions): Record<string, string> {
  const entries = Object.keys(found.config.targets ?? {}).flatMap((target) => {
    const other = settingsOf(found, target);
    const isSame = other.name === name && other.namespace === namespace;
    return isSame && other.context !== undefined ? [[target, other.context] as const] : [];
  });
  return Object.fromEntries(entries);
}

function overridden(base: TargetConfig, override: TargetConfig): TargetConfig {
  const variables = [base, override].flatMap(({ env }) => variableList(env));
  const byName = new Map(variables.map((variable) => [variable.name, variable]));
  const env = variableList(base.env).length === 0 ? [...byName.values()] : inOrderOfUse(byName);
  return { ...(merged(base, override) as TargetConfig), env };
}

/** The kubelet replaces `$(NAME)` only with an earlier variable, and an override keeps the position of the variable that it replaces. */
function inOrderOfUse(byName: ReadonlyMap<string, V1EnvVar>): V1EnvVar[] {
  const seen = new Set<string>();
  const withUsed = (name = ''): V1EnvVar[] => {
    const variable = seen.has(name) ? undefined : byName.get(name);
    seen.add(name);
    const used = Array.from(variable?.value?.matchAll(/\$\$|\$\(([^)]+)\)/g) ?? [], ([, other]) => other);
    return variable === undefined ? [] : [...used.flatMap(withUsed), variable];
  };
  return [...byName.keys()].flatMap(withUsed);
}

/** Objects merge by key. Any other value replaces the earlier one, and `undefined` counts as absent. */
function merged(base: unknown, override: unknown): unknown {
  if (!isRecord(override)) return override ?? base;
  const earlier = isRecord(base) ? base : {};
  const entries = Object.entries(override).filter(([, value]) => value !== undefined);
  return { ...earlier, ...Object.fromEntries(entries.map(([key, value]) => [key, merged(earlier[key], value)])) };
}
