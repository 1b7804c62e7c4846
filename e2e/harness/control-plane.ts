/**
 * A real Kubernetes control plane on loopback, from the programs `etcd`, `kube-apiserver` and `kube-controller-manager` of this machine.
 * It has no nodes, so pods stay pending. `kubernetes-version.ts` selects another version.
 */
import { generateKeyPairSync } from 'node:crypto';
import { cp, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type ApiAccess, ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { freePorts } from '../../packages/raft-grpc/test/free-ports.ts';
import { kubeconfigText } from './kubeconfig-text.ts';
import { serverPrograms, usePrograms } from './kubernetes-programs.ts';
import { selectedKubernetes, serverNames } from './kubernetes-version.ts';
import { ProgramGroup } from './program-group.ts';

const names = ['etcd', ...serverNames] as const;

const token = 'control-plane-administrator';
const host = '127.0.0.1';

interface ControlPlaneOptions {
  /** False leaves out kube-controller-manager. */
  readonly controllers?: boolean;
  /** Beyond those that are on by default. */
  readonly admissionPlugins?: readonly string[];
  /** Turns on the beta and alpha features of the API server, so that it drops no field of theirs. */
  readonly allFeatures?: boolean;
  /** A version or a folder. @default selectedKubernetes() */
  readonly kubernetes?: string | undefined;
  /** Called if a program exits after the start. The control plane is then gone. @default fails the process with an unhandled rejection */
  readonly onExit?: (error: Error) => void;
}

export class ControlPlane implements AsyncDisposable {
  /** Names its administrator. */
  readonly kubeconfig: string;
  readonly access: ApiAccess;
  readonly #directory: string;
  readonly #programs: ProgramGroup;

  private constructor(access: ApiAccess, directory: string, programs: ProgramGroup) {
    this.access = access;
    this.kubeconfig = join(directory, 'kubeconfig');
    this.#directory = directory;
    this.#programs = programs;
  }

  /** Resolves when the API server is ready. */
  static async start(
    limit: AbortSignal,
    {
      controllers = true,
      admissionPlugins = [],
      allFeatures = false,
      kubernetes = selectedKubernetes(),
      onExit = failRun,
    }: ControlPlaneOptions = {},
  ): Promise<ControlPlane> {
    usePrograms(kubernetes === undefined ? names : ['etcd']);
    const servers = kubernetes === undefined ? '' : serverPrograms(kubernetes);
    const program = (name: string): string => (name === 'etcd' ? name : join(servers, name));
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-control-plane-'));
    const [clients = 0, peers = 0, port = 0] = await freePorts(3);
    const ended = new AbortController();
    const signal = AbortSignal.any([limit, ended.signal]);
    let report = (error: Error): void => ended.abort(error);
    const programs = new ProgramGroup(directory, (error) => report(error));
    const run = (name: (typeof names)[number], options: Readonly<Record<string, string>>): void => {
      const args = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
      programs.run(program(name), args);
    };
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    await writeSecret(join(directory, 'accounts.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
    await writeSecret(join(directory, 'accounts.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
    await writeSecret(join(directory, 'tokens.csv'), `${token},administrator,administrator,system:masters\n`);
    const [store, peer] = [`http://${host}:${clients}`, `http://${host}:${peers}`];
    run('etcd', {
      'data-dir': 'etcd',
      'listen-client-urls': store,
      'advertise-client-urls': store,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': `default=${peer}`,
    });
    run('kube-apiserver', {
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
      const plane = new ControlPlane({ url: `https://${host}:${port}`, ca, token }, directory, programs);
      await writeSecret(plane.kubeconfig, kubeconfigOf(plane.access));
      await plane.#ready(signal);
      report = onExit;
      if (!controllers) return plane;
      run('kube-controller-manager', {
        kubeconfig: 'kubeconfig',
        'leader-elect': 'false',
        'secure-port': '0',
        'service-account-private-key-file': 'accounts.key',
      });
      return plane;
    } catch (error) {
      const reason = ended.signal.aborted
        ? (ended.signal.reason as Error).message
        : programs.endOfLog('kube-apiserver');
      await end(programs, directory);
      throw new Error(`the control plane did not start: ${reason}`, { cause: error });
    }
  }

  get pids(): number[] {
    return this.#programs.processes.flatMap(({ pid }) => pid ?? []);
  }

  /** Copies the data of etcd, which is frozen meanwhile. */
  async backUp(): Promise<void> {
    const [etcd] = this.#programs.processes;
    etcd?.kill('SIGSTOP');
    await cp(join(this.#directory, 'etcd'), join(this.#directory, 'backup'), { recursive: true });
    etcd?.kill('SIGCONT');
  }

  /** Restarts all programs on the data of `backUp`, so that resourceVersions go backwards. Resolves when the API server is ready. */
  async restore(signal: AbortSignal): Promise<void> {
    const stopped = await this.#programs.stop();
    await rm(join(this.#directory, 'etcd'), { recursive: true });
    await rename(join(this.#directory, 'backup'), join(this.#directory, 'etcd'));
    for (const { spawnfile, spawnargs } of stopped) {
      this.#programs.run(spawnfile, spawnargs.slice(1));
      if (basename(spawnfile) === 'kube-apiserver') await this.#ready(signal);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await end(this.#programs, this.#directory);
  }

  async #ready(signal: AbortSignal): Promise<void> {
    await using api = new ApiClient(this.access, signal);
    while (!(await api.isReady().catch(() => false))) await delay(100, undefined, { signal });
  }
}

async function end(programs: ProgramGroup, directory: string): Promise<void> {
  await programs.stop();
  await rm(directory, { recursive: true });
}

/** Vitest lists unhandled rejections only at its end, after the failures that they have caused. */
function failRun(error: Error): never {
  console.error(error.message);
  throw error;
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
