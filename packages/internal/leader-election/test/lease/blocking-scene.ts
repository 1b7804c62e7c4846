/** An API server, a leader in another process that reaches it through a proxy, and a standby in this process. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { noMetrics, silentLogger, systemClock } from '@k8sop/runtime/internal';
import { onTestFinished, vi } from 'vitest';
import { TcpProxy } from '../../../../runtime/test/tcp-proxy.ts';
import { LeaseElection } from '../../src/lease/lease-election.ts';
import { leases } from '../../src/lease/lease-record.ts';

export const replicaFile: string = join(import.meta.dirname, '../fixtures/blocking-replica.ts');
const leaseSeconds = 6;
/** Longer than two intervals between renewals. */
const lateMs = 2_000;
export const beyondLeaseMs = 8_000;
export const patiently = { timeout: 40_000 };

export async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-lease-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

interface SceneOptions {
  readonly file?: string;
  readonly maxBlockMs?: number;
  /** How the leader trusts the API server's CA. @default 'kubeconfig' */
  readonly trust?: 'kubeconfig' | 'setDefaultCACertificates' | '--use-openssl-ca';
}

export class BlockingScene {
  readonly api: ApiServer;
  readonly proxy: TcpProxy;
  readonly leader: ChildProcessByStdio<Writable, Readable, Readable>;
  /** What the leader has printed. */
  readonly events: string[] = [];
  /** What the leader has written to stderr. */
  readonly warnings: string[] = [];
  /** The terms in which the standby has led. */
  readonly standbyTerms: number[] = [];
  readonly #client: HttpKubeClient;

  private constructor(api: ApiServer, proxy: TcpProxy, client: HttpKubeClient, leader: BlockingScene['leader']) {
    this.#client = client;
    this.api = api;
    this.proxy = proxy;
    this.leader = leader;
    createInterface({ input: leader.stdout }).on('line', (line) => this.events.push(line));
    createInterface({ input: leader.stderr }).on('line', (line) => this.warnings.push(line));
  }

  /** Resolves once the leader leads. All ends with the test. */
  static async start(options: SceneOptions = {}): Promise<BlockingScene> {
    const { file = replicaFile, maxBlockMs = 60_000, trust = 'kubeconfig' } = options;
    const [api, proxy, folder] = await Promise.all([startApiServer(), TcpProxy.tunnel(), temporaryFolder()]);
    onTestFinished(async () => void (await Promise.all([api, proxy].map((one) => one[Symbol.asyncDispose]()))));
    const [direct, proxied, caFile] = [join(folder, 'direct'), join(folder, 'proxied'), join(folder, 'ca.crt')];
    await writeFile(direct, api.kubeconfig());
    await writeFile(caFile, api.ca);
    const own =
      trust === 'kubeconfig' ? api.kubeconfig() : api.kubeconfig().replace(/^ *certificate-authority.*\n/m, '');
    await writeFile(proxied, own.replace(/^( *)server: .*$/m, `$&\n$1proxy-url: ${proxy.url}`));
    const args = ['--conditions=@k8sop/source', file, proxied, String(leaseSeconds), String(maxBlockMs)];
    if (trust === 'setDefaultCACertificates') args.push(api.ca);
    const openssl = trust === '--use-openssl-ca' && { NODE_OPTIONS: trust, SSL_CERT_FILE: caFile };
    const leader = spawn(process.execPath, args, { env: { ...process.env, ...openssl } });
    const exited = once(leader, 'exit');
    onTestFinished(async () => {
      leader.kill('SIGKILL');
      await exited;
    });
    const client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: direct }) });
    const scene = new BlockingScene(api, proxy, client, leader);
    await scene.printed('leads in term 1');
    await scene.#startStandby();
    return scene;
  }

  /** The leader has blocked once, so its thread runs. */
  static async withThread(options?: SceneOptions): Promise<BlockingScene> {
    const scene = await BlockingScene.start(options);
    scene.send(lateMs);
    await scene.printed('thread runs');
    await scene.renewed();
    scene.events.length = 0;
    return scene;
  }

  /** The leader runs the commands in one turn of its event loop. */
  send(...commands: readonly (number | 'write' | 'check' | 'freeze' | 'transfer')[]): void {
    this.leader.stdin.write(`${commands.join(' ')}\n`);
  }

  async printed(event: string): Promise<void> {
    await vi.waitUntil(() => this.events.includes(event), patiently);
  }

  async renewed(): Promise<void> {
    const count = (): number => this.api.trace.requests({ verb: 'patch', name: 'op', code: 200 }).length;
    const before = count();
    await vi.waitUntil(() => count() >= before + 2, patiently);
  }

  async standbyLeads(): Promise<void> {
    await vi.waitUntil(() => this.standbyTerms.includes(2), patiently);
  }

  async giveLeaseTo(holderIdentity: string): Promise<void> {
    const key = { namespace: 'default', name: 'op' };
    await this.#client.mergePatch(leases, key, { spec: { holderIdentity } }, { signal: new AbortController().signal });
  }

  async #startStandby(): Promise<void> {
    const client = this.#client;
    const ports = { clock: systemClock, client, logger: silentLogger, metrics: noMetrics };
    const election = await new LeaseElection('op').namespace('default').duration(`${leaseSeconds}s`).open(ports);
    const stop = new AbortController();
    const running = election.gate.run(async ({ term }) => void this.standbyTerms.push(term), stop);
    onTestFinished(async () => {
      stop.abort();
      await running;
      await client[Symbol.asyncDispose]();
    });
  }
}
