/** Part of the bench `commits`: three processes of `commits-member.ts`. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../packages/raft-grpc/test/free-ports.ts';
import { nextMessage } from './child-messages.ts';
import type { EtcdTimeouts } from './failover-etcd.ts';

export interface MeasuredCluster extends AsyncDisposable {
  readonly processes: readonly ChildProcess[];
  leaderUrl(): Promise<string>;
}

interface ClusterOptions {
  /** The clone whose packages the members run. */
  readonly checkout: string;
  readonly timeouts: EtcdTimeouts;
  /** A folder for CPU profiles. */
  readonly profile?: string | undefined;
}

export interface MemberSettings extends ClusterOptions {
  readonly id: number;
  readonly directory: string;
  readonly clientPort: number;
  readonly peerPorts: readonly number[];
}

export async function startMembers(options: ClusterOptions): Promise<MeasuredCluster> {
  await using opened = new AsyncDisposableStack();
  const ports = await freePorts(6);
  const root = await mkdtemp(join(tmpdir(), 'k8sop-commits-'));
  opened.defer(() => rm(root, { recursive: true, force: true }));
  const processes = ports.slice(0, 3).map((clientPort, position) => {
    const id = position + 1;
    const member = forkMember({
      ...options,
      id,
      directory: join(root, `${id}`),
      clientPort,
      peerPorts: ports.slice(3),
    });
    return opened.adopt(member, stopMember);
  });
  await Promise.all(processes.map((member) => nextMessage(member, (message) => message === 'listening')));
  const running = opened.move();
  return {
    processes,
    async leaderUrl() {
      const member = processes[0] as ChildProcess;
      member.send('leader');
      const leaderId = await nextMessage<number>(member, Number.isInteger);
      return `http://127.0.0.1:${ports[leaderId - 1]}`;
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

function forkMember(settings: MemberSettings): ChildProcess {
  const profiling = settings.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${settings.profile}`];
  const execArgv = [...process.execArgv, ...profiling];
  // Detached, as etcd's members are, because Linux shares the CPU between sessions.
  return fork(join(import.meta.dirname, 'commits-member.ts'), [JSON.stringify(settings)], { execArgv, detached: true });
}

async function stopMember(member: ChildProcess): Promise<void> {
  if (!member.connected) return;
  member.disconnect();
  await once(member, 'exit');
}
