/** The programs that tests and models run: those on the PATH if their versions fit, or else conda-forge's, installed below `node_modules`. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { delimiter, isAbsolute, join, resolve } from 'node:path';
import { defaultKubernetes } from './kubernetes-version.ts';

const printsDefault = new RegExp(`v${defaultKubernetes}\\.`);

/** For each program: the arguments that print its version, what they must print, and its package. */
const programs = {
  etcd: ['--version', /Version: 3\.([4-9]|\d\d)\./, 'etcd>=3.4,<4'],
  'kube-apiserver': ['--version', printsDefault, `kubernetes-server=${defaultKubernetes}`],
  'kube-controller-manager': ['--version', printsDefault, `kubernetes-server=${defaultKubernetes}`],
  kubectl: ['version --client', printsDefault, `kubernetes-client=${defaultKubernetes}`],
  helm: ['version --short', /^v4\./, 'kubernetes-helm=4'],
  prometheus: ['--version', /^prometheus/, 'prometheus'],
} as const;
type Program = keyof typeof programs;

const all = Object.keys(programs) as readonly Program[];
const cache = resolve(import.meta.dirname, '../../node_modules/.cache');
const checked = new Set<Program>();

/** Changes this process's PATH, if necessary, so that it finds the programs. */
export function usePrograms(names: readonly Program[] = all): void {
  const unfit = names.filter((name) => !checked.has(name) && !fits(name));
  if (unfit.length > 0) {
    const packages = all.map((name) => programs[name][2]);
    const need = `the PATH lacks ${unfit.map((name) => `${name} (${programs[name][2]})`).join(', ')}`;
    process.env['PATH'] = [install('kubernetes', packages, need), process.env['PATH']].join(delimiter);
  }
  for (const name of names) checked.add(name);
}

/** The folder with `kube-apiserver` and `kube-controller-manager`, for a result of `parseKubernetes`. The first call for a version installs it. */
export function serverPrograms(kubernetes: string): string {
  if (isAbsolute(kubernetes)) return kubernetes;
  const need = `Kubernetes ${kubernetes} is not installed`;
  return install(`kubernetes-${kubernetes}`, [`kubernetes-server==${kubernetes}`], need);
}

function fits(name: Program): boolean {
  const [args, version] = programs[name];
  const { status, stdout } = spawnSync(name, args.split(' '), { encoding: 'utf8', timeout: 60_000 });
  return status === 0 && version.test(stdout);
}

/** Returns the folder with the programs. */
function install(name: string, packages: readonly string[], need: string): string {
  const prefix = join(cache, name);
  if (existsSync(prefix)) return join(prefix, 'bin');
  mkdirSync(cache, { recursive: true });
  // Another process must not find half an installation.
  const draft = `${prefix}.${process.pid}`;
  const create = ['create', '--yes', '--quiet', '--prefix', draft, '--override-channels', '--channel', 'conda-forge'];
  const { status } = spawnSync('micromamba', [...create, ...packages], { stdio: ['ignore', 2, 2], timeout: 600_000 });
  try {
    if (status !== 0) throw new Error(`${need}; put a micromamba that can reach conda-forge on the PATH`);
    renameSync(draft, prefix);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    if (!existsSync(prefix)) throw error;
  }
  return join(prefix, 'bin');
}
