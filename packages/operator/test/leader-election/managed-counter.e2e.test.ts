/** Follows "Replicate a service" in `docs/how-to/embed-raft.md`, with its program as three processes. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { corruptLog } from '@k8sop/leader-election/test-support';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeArguments } from '../../../../e2e/harness/package-sources.ts';
import { freePorts } from '../../../raft-grpc/test/free-ports.ts';

const argumentsFor = (program: string): string[] => [
  ...nodeArguments,
  join(import.meta.dirname, '../fixtures', program),
];
const run = promisify(execFile);
const ordinals = [0, 1, 2];
const waitMs = 60_000;

class Counters {
  stderr = '';
  readonly #folder: string;
  /** Three for Raft, then three for HTTP. */
  readonly #ports: readonly number[];
  readonly #processes = new Map<number, ChildProcess>();

  constructor(folder: string, ports: readonly number[]) {
    this.#folder = folder;
    this.#ports = ports;
  }

  dataDir(ordinal: number): string {
    return join(this.#folder, `data-${ordinal}`);
  }

  start(...started: readonly number[]): void {
    for (const ordinal of started) {
      const env = {
        K8SOP_RAFT_PEERS: ordinals.map((peer) => `${peer}=127.0.0.1:${this.#ports[peer]}`).join(),
        POD_NAME: `counter-${ordinal}`,
        DATA_DIR: this.dataDir(ordinal),
        HTTP_PORT: `${this.#ports[3 + ordinal]}`,
      };
      const child = spawn(process.execPath, argumentsFor('managed-counter.ts'), { env });
      child.stderr.on('data', (chunk: Buffer) => (this.stderr += chunk.toString()));
      this.#processes.set(ordinal, child);
    }
  }

  async kill(signal: NodeJS.Signals, ...killed: readonly number[]): Promise<void> {
    const running = killed
      .flatMap((ordinal) => this.#processes.get(ordinal) ?? [])
      .filter((child) => child.kill(signal));
    await Promise.all(running.map((child) => once(child, 'exit')));
  }

  exitCode(ordinal: number): number | null | undefined {
    return this.#processes.get(ordinal)?.exitCode;
  }

  async untilPeerPortOpens(ordinal: number): Promise<void> {
    await vi.waitFor(async () => {
      const socket = connect(Number(this.#ports[ordinal]), '127.0.0.1');
      await once(socket, 'connect');
      socket.destroy();
    }, waitMs);
  }

  /** The first successful response of one of these nodes. */
  async request(method: string, path: string, among: readonly number[] = ordinals): Promise<unknown> {
    const ask = async (ordinal: number): Promise<unknown> => {
      const response = await fetch(`http://127.0.0.1:${this.#ports[3 + ordinal]}${path}`, { method });
      return await response.json(); // an error is no JSON
    };
    return await vi.waitFor(() => Promise.any(among.map(ask)), waitMs);
  }
}

/** Waits until these nodes agree that they are the voters. */
async function untilVoters(counters: Counters, ...expected: readonly number[]): Promise<void> {
  await vi.waitFor(async () => {
    const views = await Promise.all(expected.map((ordinal) => counters.request('GET', '/members', [ordinal])));
    expect(views[0]).toMatchObject(expected.map((ordinal) => ({ ordinal, role: 'voter' })));
    expect(views).toEqual(expected.map(() => views[0]));
  }, waitMs);
}

async function openCounters(): Promise<{ readonly folder: string; readonly counters: Counters }> {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-counter-'));
  const counters = new Counters(folder, await freePorts(6));
  onTestFinished(async () => {
    await counters.kill('SIGKILL', ...ordinals);
    await rm(folder, { recursive: true });
  });
  return { folder, counters };
}

it('the counter exits with 0 on SIGTERM before it has joined', async () => {
  const { counters } = await openCounters();
  counters.start(1);
  await counters.untilPeerPortOpens(1);
  await counters.kill('SIGTERM', 1);
  expect(counters.exitCode(1)).toBe(0);
}, 120_000);

it('the counter keeps its writes through a crash, a corrupt disk, scaling and a restore', async () => {
  const { folder, counters } = await openCounters();
  counters.start(0, 1, 2);
  const count = await counters.request('POST', '/increment');
  await counters.kill('SIGKILL', 0);
  expect(await counters.request('GET', '/count')).toBe(count);
  expect(counters.stderr).not.toContain('Raft');

  await corruptLog(counters.dataDir(0));
  counters.start(0);
  await untilVoters(counters, 0, 1, 2);
  expect(counters.stderr).toContain('corrupt data directory quarantined');

  for (const ordinal of ordinals) await counters.request('PUT', '/replicas/1', [ordinal]);
  await untilVoters(counters, 0);
  await counters.kill('SIGTERM', 1, 2);
  expect(await counters.request('GET', '/count')).toBe(count);
  await counters.request('PUT', '/replicas/3');
  counters.start(1, 2); // removed members, on their old directories
  await untilVoters(counters, 0, 1, 2);

  await counters.kill('SIGTERM', 0, 1, 2);
  await run(process.execPath, argumentsFor('managed-counter-backup.ts'), { cwd: folder });
  for (const ordinal of ordinals) await rename(counters.dataDir(ordinal), `${counters.dataDir(ordinal)}.old`);
  await run(process.execPath, argumentsFor('managed-counter-restore.ts'), { cwd: folder });
  counters.start(0, 1, 2);
  await untilVoters(counters, 0, 1, 2);
  expect(await counters.request('GET', '/count')).toBe(count);
}, 240_000);
