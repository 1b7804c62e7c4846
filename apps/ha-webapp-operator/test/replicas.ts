/** Runs `replica.ts` three times, as a StatefulSet would. The processes and their data are removed when the test finishes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFailed, onTestFinished } from 'vitest';

export interface Replica {
  /** Whether this replica leads a cluster of three voters. */
  leadsThreeVoters(): Promise<boolean>;
  /** Sends SIGKILL, and waits for the exit. */
  kill(): Promise<void>;
}

/** The part of the probe server's page `/raft` that the test reads. */
interface RaftReport {
  readonly role: string;
  readonly members: readonly { readonly role: string }[];
}

const ordinals = [0, 1, 2];

export async function startReplicas(kubeconfig: string): Promise<readonly Replica[]> {
  const directory = await mkdtemp(join(tmpdir(), 'replicas-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, 'kubeconfig'), kubeconfig);
  const ports = await freePorts(2 * ordinals.length);
  const peers = ordinals.map((ordinal) => `${ordinal}=127.0.0.1:${ports[ordinal]}`);
  return ordinals.map((ordinal) =>
    startReplica({
      KUBECONFIG: join(directory, 'kubeconfig'),
      POD_NAME: `test-${ordinal}`,
      POD_NAMESPACE: 'default',
      K8SOP_PROBE_PORT: `${ports[ordinals.length + ordinal]}`,
      K8SOP_RAFT_DATA_DIR: join(directory, `data-${ordinal}`),
      K8SOP_RAFT_PEERS: peers.join(),
    }),
  );
}

function startReplica(env: Readonly<Record<string, string>>): Replica {
  const child = spawn(process.execPath, [...process.execArgv, join(import.meta.dirname, 'replica.ts')], { env });
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (log += chunk));
  onTestFailed(() => console.error(`The log of ${env['POD_NAME']}:\n${log}`));
  onTestFinished(() => kill(child));
  return {
    leadsThreeVoters: () => leadsThreeVoters(`http://127.0.0.1:${env['K8SOP_PROBE_PORT']}/raft`),
    kill: () => kill(child),
  };
}

async function leadsThreeVoters(url: string): Promise<boolean> {
  const response = await fetch(url).catch(() => undefined); // the replica may still be starting
  if (response?.ok !== true) return false;
  const { role, members } = (await response.json()) as RaftReport;
  return role === 'leader' && members.filter((member) => member.role === 'voter').length === ordinals.length;
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

/** Stays below the range that the system assigns to outgoing connections, which could take a port before its replica listens. */
async function freePorts(count: number): Promise<readonly number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(21_000, 30_000);
    if (await isFree(port)) ports.add(port);
  }
  return [...ports];
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch {
    return false;
  }
  await once(server.close(), 'close');
  return true;
}
