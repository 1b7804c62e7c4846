/**
 * Part of the benches `failover` and `commits`: three etcd processes, as the peer to compare with. Only where `etcd` is
 * installed.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleepMs } from 'node:timers/promises';
import { request } from 'undici';
import { freePorts } from '../packages/raft-grpc/test/free-ports.ts';

export interface EtcdTimeouts {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

const members = [0, 1, 2];

/** Undefined where etcd is not installed. */
export function etcdVersion(): string | undefined {
  const { status, stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return status === 0 ? /etcd Version: (\S+)/.exec(stdout)?.[1] : undefined;
}

interface Status {
  readonly leader: string;
  readonly id: string;
}

export class EtcdCluster implements AsyncDisposable {
  readonly #directory: string;
  readonly #ports: readonly number[];
  readonly #timeouts: EtcdTimeouts;
  readonly #signal: AbortSignal;
  readonly #processes: ChildProcess[] = [];

  private constructor(directory: string, ports: readonly number[], timeouts: EtcdTimeouts, signal: AbortSignal) {
    this.#signal = signal;
    this.#directory = directory;
    this.#ports = ports;
    this.#timeouts = timeouts;
  }

  /** Resolves when there is a leader. Whatever it or `crash` waits for rejects when the signal aborts. */
  static async start(timeouts: EtcdTimeouts, signal: AbortSignal): Promise<EtcdCluster> {
    await using opened = new AsyncDisposableStack();
    const ports = await freePorts(2 * members.length);
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-etcd-'));
    const cluster = opened.use(new EtcdCluster(directory, ports, timeouts, signal));
    for (const member of members) cluster.#run(member);
    await cluster.#leader(members);
    opened.move();
    return cluster;
  }

  get processes(): readonly ChildProcess[] {
    return this.#processes;
  }

  /** Where the leader serves clients. */
  async leaderUrl(): Promise<string> {
    const { member } = await this.#leader(members);
    return `http://127.0.0.1:${this.#ports[member]}`;
  }

  /** Kills the leader, waits for the next, and starts the killed one again. @returns ms from the signal to the next leader. */
  async crash(): Promise<number> {
    const { member, status } = await this.#leader(members);
    const victim = this.#processes[member];
    const exited = once(victim as ChildProcess, 'exit');
    const fromMs = performance.now();
    victim?.kill('SIGKILL');
    const survivors = members.filter((other) => other !== member);
    await this.#leader(survivors, status.id);
    const tookMs = performance.now() - fromMs;
    await exited;
    this.#run(member);
    await this.#all();
    return tookMs;
  }

  /** Pauses the members, to free the CPU. */
  pause(): void {
    for (const child of this.#processes) child.kill('SIGSTOP');
  }

  /** Resolves when the elections that follow are over. */
  async resume(): Promise<void> {
    for (const child of this.#processes) child.kill('SIGCONT');
    await sleepMs(10 * this.#timeouts.electionMs);
    await this.#all();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#processes) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      const exited = once(child, 'exit');
      child.kill('SIGKILL'); // one that has just started may never react to a SIGTERM
      await exited;
    }
    await rm(this.#directory, { recursive: true, force: true });
  }

  /** The member that reports itself as the leader, and is not `former`. */
  async #leader(among: readonly number[], former?: string): Promise<{ member: number; status: Status }> {
    for (;;) {
      for (const member of among) {
        const status = await this.#status(member);
        if (status !== undefined && status.leader === status.id && status.id !== former) return { member, status };
      }
      await sleepMs(1);
    }
  }

  /** Resolves when every member knows a leader. */
  async #all(): Promise<void> {
    for (const member of members) {
      while (((await this.#status(member))?.leader ?? '0') === '0') await sleepMs(5);
    }
  }

  async #status(member: number): Promise<Status | undefined> {
    this.#signal.throwIfAborted();
    try {
      const url = `http://127.0.0.1:${this.#ports[member]}/v3/maintenance/status`;
      const { body } = await request(url, { method: 'POST', body: '{}', headersTimeout: 1_000 });
      const { leader = '0', header } = (await body.json()) as { leader?: string; header?: { member_id?: string } };
      return { leader, id: header?.member_id ?? '' };
    } catch {
      return undefined; // not listening yet
    }
  }

  #run(member: number): void {
    const url = (port: number | undefined): string => `http://127.0.0.1:${port}`;
    const [client, peer] = [url(this.#ports[member]), url(this.#ports[members.length + member])];
    const initial = members.map((other) => `m${other}=${url(this.#ports[members.length + other])}`).join(',');
    const options = {
      name: `m${member}`,
      'data-dir': join(this.#directory, String(member)),
      'initial-cluster': initial,
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'heartbeat-interval': String(this.#timeouts.heartbeatMs),
      'election-timeout': String(this.#timeouts.electionMs),
      'log-level': 'error',
    };
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    this.#processes[member] = spawn('etcd', args, { stdio: 'ignore', detached: true });
  }
}
