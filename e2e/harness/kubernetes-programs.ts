/** The programs of the end-to-end tier: those on the PATH, or else conda-forge's builds, installed once below `node_modules`. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';

const programs = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm', 'prometheus'];
const packages = ['etcd', 'kubernetes-client=1.34', 'kubernetes-server=1.34', 'kubernetes-helm', 'prometheus'];
const cache = resolve(import.meta.dirname, '../../node_modules/.cache');

/** Returns a PATH that has all programs, or exits with one sentence. */
export function pathWithPrograms(): string {
  const prefix = join(cache, 'kubernetes');
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), join(prefix, 'bin')];
  const missing = () => programs.filter((name) => !folders.some((folder) => existsSync(join(folder, name))));
  if (missing().length > 0) install(prefix, packages);
  if (missing().length === 0) return folders.join(delimiter);
  console.error(
    `The end-to-end tests need ${missing().join(', ')}: put them on the PATH, or a micromamba that can reach conda-forge.`,
  );
  process.exit(1);
}

/** The folder with `kube-apiserver` and `kube-controller-manager` of that version. The first call installs them. */
export function serverPrograms(version: string): string {
  const prefix = join(cache, `kubernetes-${version}`);
  if (existsSync(prefix)) return join(prefix, 'bin');
  // Another process must not find half an installation.
  const draft = `${prefix}.${process.pid}`;
  if (!install(draft, [`kubernetes-server==${version}`]))
    throw new Error(
      `cannot install kubernetes-server ${version}: micromamba must be on the PATH and find it on conda-forge`,
    );
  try {
    renameSync(draft, prefix);
  } catch (error) {
    rmSync(draft, { recursive: true });
    if (!existsSync(prefix)) throw error;
  }
  return join(prefix, 'bin');
}

function install(prefix: string, wanted: readonly string[]): boolean {
  mkdirSync(cache, { recursive: true });
  const create = ['create', '--yes', '--quiet', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
  const { status } = spawnSync('micromamba', [...create, ...wanted], { stdio: ['ignore', 2, 2], timeout: 600_000 });
  if (status !== 0) rmSync(prefix, { recursive: true, force: true });
  return status === 0;
}
