/**
 * Names the variables of `k8sop.config.ts` that `k8sop dev` lacks. Their values are for the pods, and may point at production. So a process
 * of its own loads the configuration, which may also set variables, throw or exit.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { TargetConfig } from '../../config.ts';
import { type Command, messageOf } from '../command.ts';
import { type ConfigFile, findConfig } from '../config-file.ts';
import { variableList } from '../manifest-options.ts';

/** A configuration that never finishes loading must not hold up the operator. */
const loadLimitMs = 30_000;

/** Resolves with at most one warning for the operator in `file`. */
export async function unsetVariablesWarnings(file: string): Promise<readonly string[]> {
  const child = fork(process.argv[1] ?? '', ['unset-variables', file], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    timeout: loadLimitMs,
    killSignal: 'SIGKILL',
  });
  const ended = once(child, 'close').then(() => [notChecked('it exits, or does not finish loading')]);
  const [warning] = (await Promise.race([once(child, 'message'), ended])) as [string];
  child.kill('SIGKILL');
  return warning === '' ? [] : [warning];
}

export const unsetVariablesCommand: Command = {
  usage: 'Internal: k8sop dev reads the configuration with this command.\n',
  async run([file = '']) {
    const shell = new Set(Object.keys(process.env));
    const warning = await findConfig(file).then(
      (found) => (found === undefined ? '' : warningFor(found, shell)),
      (error: unknown) => notChecked(messageOf(error)),
    );
    await new Promise((resolve) => process.send?.(warning, resolve));
  },
};

function notChecked(reason: string): string {
  return `cannot check whether the variables of the configuration are set: ${reason}`;
}

/** Empty if nothing is missing. k8sop's own variables have defaults. */
function warningFor({ path, config }: ConfigFile, shell: ReadonlySet<string>): string {
  const settings: readonly TargetConfig[] = [config, ...Object.values(config.targets ?? {})];
  const names = settings.flatMap(({ env }) => variableList(env).map(({ name }) => name));
  const unset = [...new Set(names)].filter((name) => !shell.has(name) && !name.startsWith('K8SOP_'));
  const sources = settings
    .flatMap(({ envFrom = [] }) => envFrom)
    .map(
      ({ secretRef, configMapRef }) =>
        `the keys of ${secretRef ? `Secret ${secretRef.name}` : `ConfigMap ${configMapRef?.name}`}`,
    );
  const missing = [...unset, ...new Set(sources)];
  if (missing.length === 0) return '';
  const example = `${unset[0] ?? 'NAME'}=… npm run dev`;
  return `${path} gives the pods variables that k8sop dev does not set: ${missing.join(', ')}; set local values in your shell, as in ${example}`;
}
