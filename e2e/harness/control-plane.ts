/**
 * A real Kubernetes control plane on loopback, from the programs `etcd`, `kube-apiserver` and `kube-controller-manager` of this machine.
 * It has no nodes, so pods stay pending. `kubernetes-version.ts` selects another version.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdtemp, open, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type ApiAccess, ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { freePorts } from '../../packages/raft-grpc/test/free-ports.ts';
import { kubeconfigText } from './kubeconfig-text.ts';
import { serverPrograms, usePrograms } from './kubernetes-programs.ts';
import { selectedKubernetes } from './kubernetes-version.ts';

const names = ['etcd', 'kube-apiserver', 'kube-controller-manager'] as const;

const token = 'control-plane-administrator';
const host = '127.0.0.1';

/** They need a node or a cloud. Every version knows them by these names. */
const idleControllers = ['nodeipam', 'cloud-node-lifecycle', 'service'];

interface ControlPlaneOptions {
  /** False leaves out kube-controller-manager. */
  readonly controllers?: boolean;
  /** Beyond those that are on by default. */
  readonly admissionPlugins?: readonly string[];
  /** Turns on the beta and alpha features of the API server, so that it drops no field of theirs. */
  readonly allFeatures?: boolean;
  /** Such as `1.30.3`. @default selectedKubernetes() */
  readonly version?: string | undefined;
}

export class ControlPlane implements AsyncDisposable {
  /** Names its administrator. */
  readonly kubeconfig: string;
  readonly access: ApiAccess;
  readonly #directory: string;
  readonly #processes: ChildProcess[];

  private constructor(access: ApiAccess, directory: string, processes: ChildProcess[]) {
    this.access = access;
    this.kubeconfig = join(directory, 'kubeconfig');
    this.#directory = directory;
    this.#processes = processes;
  }

  /** Resolves when the API server is ready. */
  static async start(
    limit: AbortSignal,
    {
      controllers = true,
      admissionPlugins = [],
      allFeatures = false,
      version = selectedKubernetes(),
    }: ControlPlaneOptions = {},
  ): Promise<ControlPlane> {
    usePrograms(version === undefined ? names : ['etcd']);
    const servers = version === undefined ? '' : serverPrograms(version);
    const program = (name: string): string => (name === 'etcd' ? name : join(servers, name));
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-control-plane-'));
    const [clients = 0, peers = 0, port = 0] = await freePorts(3);
    const processes: ChildProcess[] = [];
    const ended = new AbortController();
    const signal = AbortSignal.any([limit, ended.signal]);
    const run = async (name: (typeof names)[number], options: Readonly<Record<string, string>>): Promise<void> => {
      const log = await open(join(directory, `${name}.log`), 'w');
      const args = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
      const child = spawn(program(name), args, { cwd: directory, stdio: ['ignore', log.fd, log.fd] });
      child.once('exit', (code) => ended.abort(new Error(`${name} exited with code ${code}`)));
      processes.push(child);
      await log.close();
    };
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    await writeSecret(join(directory, 'accounts.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
    await writeSecret(join(directory, 'accounts.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
    await writeSecret(join(directory, 'tokens.csv'), `${token},administrator,administrator,system:masters\n`);
    const [store, peer] = [`http://${host}:${clients}`, `http://${host}:${peers}`];
    await run('etcd', {
      'data-dir': 'etcd',
      'listen-client-urls': store,
      'advertise-client-urls': store,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': `default=${peer}`,
    });
    await run('kube-apiserver', {
      'etcd-servers': store,
      'bind-address': host,
      'advertise-address': host,
      'secure-port': String(port),
      'cert-dir': 'certificates',
      'endpoint-reconciler-type': 'none',
      'service-cluster-ip-range': '10.96.0.0/16',
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': 'accounts.pub',
      'service-account-signing-key-file': 'accounts.key',
      'token-auth-file': 'tokens.csv',
      'authorization-mode': 'RBAC',
      ...(admissionPlugins.length > 0 && { 'enable-admission-plugins': admissionPlugins.join() }),
      ...(allFeatures && { 'feature-gates': 'AllAlpha=true,AllBeta=true', 'runtime-config': 'api/all=true' }),
    });
    try {
      const ca = await readWhenThere(join(directory, 'certificates/apiserver.crt'), signal);
      const plane = new ControlPlane({ url: `https://${host}:${port}`, ca, token }, directory, processes);
      await writeSecret(plane.kubeconfig, kubeconfigOf(plane.access));
      await plane.#ready(signal);
      if (!controllers) return plane;
      await run('kube-controller-manager', {
        kubeconfig: 'kubeconfig',
        controllers: ['*', ...idleControllers.map((name) => `-${name}`)].join(),
        'leader-elect': 'false',
        'secure-port': '0',
        'service-account-private-key-file': 'accounts.key',
      });
      return plane;
    } catch (error) {
      const log = await readFile(join(directory, 'kube-apiserver.log'), 'utf8').catch(() => '');
      await end(processes, directory);
      throw new Error(`the control plane did not start: ${log.slice(-2_000)}`, { cause: error });
    }
  }

  get pids(): number[] {
    return this.#processes.flatMap(({ pid }) => pid ?? []);
  }

  /** Copies the data of etcd, which is frozen meanwhile. */
  async backUp(): Promise<void> {
    const [etcd] = this.#processes;
    etcd?.kill('SIGSTOP');
    await cp(join(this.#directory, 'etcd'), join(this.#directory, 'backup'), { recursive: true });
    etcd?.kill('SIGCONT');
  }

  /** Restarts all programs on the data of `backUp`, so that resourceVersions go backwards. Resolves when the API server is ready. */
  async restore(signal: AbortSignal): Promise<void> {
    const stopped = this.#processes.splice(0);
    await kill(stopped);
    await rm(join(this.#directory, 'etcd'), { recursive: true });
    await rename(join(this.#directory, 'backup'), join(this.#directory, 'etcd'));
    for (const [i, { spawnfile, spawnargs }] of stopped.entries()) {
      this.#processes.push(spawn(spawnfile, spawnargs.slice(1), { cwd: this.#directory, stdio: 'ignore' }));
      if (names[i] === 'kube-apiserver') await this.#ready(signal);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await end(this.#processes, this.#directory);
  }

  async #ready(signal: AbortSignal): Promise<void> {
    await using api = new ApiClient(this.access, signal);
    while (!(await api.isReady().catch(() => false))) await delay(100, undefined, { signal });
  }
}

async function end(processes: readonly ChildProcess[], directory: string): Promise<void> {
  await kill(processes);
  await rm(directory, { recursive: true });
}

/** The newest first: a server that loses its store writes pages of errors. */
async function kill(processes: readonly ChildProcess[]): Promise<void> {
  for (const child of processes.toReversed()) {
    if (child.exitCode !== null || child.signalCode !== null) continue;
    child.kill('SIGKILL'); // nothing of it is kept
    await once(child, 'exit');
  }
}

function writeSecret(file: string, content: string | Buffer): Promise<void> {
  return writeFile(file, content, { mode: 0o600 });
}

async function readWhenThere(file: string, signal: AbortSignal): Promise<string> {
  for (;;) {
    const text = await readFile(file, 'utf8').catch(() => '');
    if (text.trimEnd().endsWith('-----END CERTIFICATE-----')) return text;
    await delay(50, undefined, { signal });
  }
}

function kubeconfigOf({ url, ca, token: secret }: ApiAccess): string {
  return kubeconfigText({ server: url, 'certificate-authority-data': Buffer.from(ca).toString('base64') }, secret);
}
