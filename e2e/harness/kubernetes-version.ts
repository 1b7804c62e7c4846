/**
 * The Kubernetes of the real control planes. `K8SOP_TEST_KUBERNETES` selects it for every test, model and benchmark: either a version that
 * conda-forge has, such as `1.30.3`, or a folder with the programs `kube-apiserver` and `kube-controller-manager`.
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';

/** The version that runs without a selection: the newest that conda-forge has. */
export const defaultKubernetes = '1.34';

export const serverNames = ['kube-apiserver', 'kube-controller-manager'] as const;

const versionsOfFolders = new Map<string, string>();

/** A version, or the absolute path of a folder. Undefined stands for the programs on the PATH. */
export function selectedKubernetes(env: Partial<NodeJS.ProcessEnv> = process.env): string | undefined {
  const value = env['K8SOP_TEST_KUBERNETES'] ?? '';
  return value === '' ? undefined : parseKubernetes(value);
}

/** Returns a full version as it is, and a folder as its absolute path. */
export function parseKubernetes(value: string): string {
  if (/^1\.\d+\.\d+$/.test(value)) return value;
  const missing = serverNames.filter((name) => !existsSync(join(value, name)));
  if (missing.length === 0) return resolve(value);
  throw new Error(
    `${value} is neither a full version of Kubernetes, such as 1.30.3, nor a folder with ${missing.join(' and ')}`,
  );
}

/** Such as `1.30.3`. For a folder, the version that its API server prints. */
export function versionOf(kubernetes = selectedKubernetes() ?? defaultKubernetes): string {
  if (!isAbsolute(kubernetes)) return kubernetes;
  const version = versionsOfFolders.get(kubernetes) ?? printedVersion(join(kubernetes, 'kube-apiserver'));
  versionsOfFolders.set(kubernetes, version);
  return version;
}

/** For leaving out what a version is not promised to support, as in `it.skipIf(isKubernetesBefore('1.30'))`. */
export function isKubernetesBefore(minor: `1.${number}`, kubernetes?: string): boolean {
  return Number(versionOf(kubernetes).split('.')[1]) < Number(minor.split('.')[1]);
}

function printedVersion(program: string): string {
  const printed = execFileSync(program, ['--version'], { encoding: 'utf8' }).trim();
  const version = /^Kubernetes v(1\.\d+\.\S+)$/.exec(printed)?.[1];
  if (version !== undefined) return version;
  throw new Error(
    `${program} --version prints "${printed}"; use a program that knows its version, such as an official build`,
  );
}
