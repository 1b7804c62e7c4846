/** The programs of the end-to-end tier: those on the PATH, or else conda-forge's builds, installed once below `node_modules`. */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';

const programs = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm', 'prometheus'];
const packages = ['etcd', 'kubernetes-client=1.34', 'kubernetes-server=1.34', 'kubernetes-helm', 'prometheus'];
const prefix = resolve(import.meta.dirname, '../node_modules/.cache/kubernetes');

/** Returns a PATH that has all programs, or exits with one sentence. */
export function pathWithPrograms() {
  const folders = [...(process.env.PATH ?? '').split(delimiter), join(prefix, 'bin')];
  const missing = () => programs.filter((name) => !folders.some((folder) => existsSync(join(folder, name))));
  if (missing().length > 0) install();
  if (missing().length === 0) return folders.join(delimiter);
  console.error(
    `The end-to-end tests need ${missing().join(', ')}: put them on the PATH, or a micromamba that can reach conda-forge.`,
  );
  process.exit(1);
}

function install() {
  const create = ['create', '--yes', '--quiet', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
  const { status } = spawnSync('micromamba', [...create, ...packages], { stdio: 'inherit', timeout: 600_000 });
  if (status !== 0) rmSync(prefix, { recursive: true, force: true });
}
