/** The four ways to start a Raft node, each as the manual shows it and without hooks, behind one interface. */
import { randomUUID } from 'node:crypto';
import { StatefulSet } from '@k8sop/builders';
import { type RaftConfig, RaftNodeManager } from '@k8sop/leader-election';
import { listedIds, type NodeGroup, type NodeReport, staticDiscovery } from '@k8sop/leader-election/test-support';
import { Operator } from '@k8sop/operator-core';
import { openMemoryLogStore, type RaftStatus, startRaftDriver } from '@k8sop/raft-core';
import { nodeDefaults } from '@k8sop/raft-core/node';
import { MemoryStateMachine } from '@k8sop/raft-core/testing';
import { GrpcTransport } from '@k8sop/raft-grpc';
import { openLevelLogStore } from '@k8sop/raft-level';
import type { ReplicatedState } from '@k8sop/runtime';
import { RunningOperator } from '../running-operator.ts';

export interface EnteredNode {
  /** Rejects if the node does not start. */
  readonly running: Promise<unknown>;
  /** An operator's warnings and errors. The other entrances emit process warnings. */
  readonly logged?: () => readonly string[];
  write(value: Uint8Array): Promise<unknown>;
  /** The last value, by a linearizable read. */
  read(): Promise<Uint8Array | undefined>;
  view(): Promise<{ readonly leader: number | null; readonly voters: number; readonly uuids: readonly string[] }>;
  /** Only a manager has it. */
  readonly followReplicas?: (count: number) => void;
  stop(): Promise<void>;
}

export interface Entrance {
  readonly name: string;
  start(config: RaftConfig, group: Pick<NodeGroup, 'kube' | 'client'>): Promise<EnteredNode>;
}

/** Throws for the command `unknown`. */
class StrictStateMachine extends MemoryStateMachine {
  override async apply(commands: Parameters<MemoryStateMachine['apply']>[0]): Promise<readonly Uint8Array[]> {
    if (commands.some(({ data }) => Buffer.from(data).toString() === 'unknown')) throw new Error('no such command');
    return await super.apply(commands);
  }
}

export const operator: Entrance = {
  name: 'an operator',
  async start(config, { kube }) {
    const { signal } = new AbortController();
    let replicated: ReplicatedState | undefined;
    const definition = Operator.for(StatefulSet).reconcile(async (ctx) => {
      replicated = ctx.replicated;
    });
    const running = RunningOperator.launch(kube.kubeconfig, definition.probes({ port: 0 }).withLeaderElection(config));
    const state = (): ReplicatedState => {
      if (replicated === undefined) throw new Error('this replica has not reconciled');
      return replicated;
    };
    return {
      running: running.done,
      logged: () =>
        running.log.lines
          .filter(({ level }) => level === 'warn' || level === 'error')
          .map((line) => JSON.stringify(line)),
      write: async (value) => await state().put('key', value, { signal }),
      read: async () => await state().get('key', { signal }),
      view: async () => {
        const { leader, members } = JSON.parse((await running.probe('/raft')).text) as NodeReport;
        const voters = members.filter(({ role }) => role === 'voter').length;
        return { leader, voters, uuids: members.map(({ uuid }) => uuid) };
      },
      stop: () => running[Symbol.asyncDispose](),
    };
  },
};

export const withClient: Entrance = {
  name: 'a manager with a client',
  start: (config, { client }) => startManager(config, { client }),
};

export const withExpect: Entrance = {
  name: 'a manager with expect',
  start: (config) => startManager(config.bootstrap('expect'), {}),
};

export const library: Entrance = {
  name: 'enter of raft-core',
  async start(config) {
    const { id, peers = {}, port, dataDir: directory, electionTimeoutMs, heartbeatMs } = config.settings();
    const stateMachine = new StrictStateMachine();
    const store =
      directory === undefined ? openMemoryLogStore({ uuid: randomUUID() }) : await openLevelLogStore({ directory });
    // As at the other entrances, the list alone gives the addresses.
    const transport = new GrpcTransport({
      discovery: staticDiscovery(peers),
      learnAddresses: false,
      host: '127.0.0.1',
      port,
    });
    const node = await startRaftDriver({
      id,
      store,
      transport,
      stateMachine,
      electionTimeoutMs,
      heartbeatMs,
      nodeName: (named) => `${config.name}-${named - 1}`,
      ...nodeDefaults(),
    });
    const contacts = listedIds({ peers }) ?? [];
    return {
      running: node.enter({ contacts, initialMembers: contacts }),
      write: (value) => node.propose(value),
      read: () => node.readIndex().then(() => stateMachine.commands.at(-1)),
      view: async () => viewOf(node.status()),
      stop: async () => {
        for (const part of [node, transport, store]) await part[Symbol.asyncDispose]();
      },
    };
  },
};

async function startManager(config: RaftConfig, options: Partial<Pick<NodeGroup, 'client'>>): Promise<EnteredNode> {
  const { dataDir } = config.settings();
  const stateMachine = new StrictStateMachine();
  const node =
    dataDir === undefined
      ? RaftNodeManager.withMemory(config, { stateMachine })
      : RaftNodeManager.withLevel(config, dataDir, { stateMachine });
  await node.start();
  return {
    running: node.bootstrapOrJoin(options),
    write: (value) => node.propose(value),
    read: () => node.election.guard(async () => stateMachine.commands.at(-1)),
    view: async () => viewOf({ ...node.status(), leaderId: (node.status().leader ?? -1) + 1 }),
    followReplicas: (count) => node.cluster.followReplicas(count),
    stop: () => node.shutdown(),
  };
}

function viewOf({
  leaderId,
  configuration: { voters, learners },
}: Pick<RaftStatus, 'leaderId' | 'configuration'>): Awaited<ReturnType<EnteredNode['view']>> {
  const uuids = [...voters, ...learners].map(({ uuid }) => uuid);
  return { leader: leaderId === 0 ? null : leaderId - 1, voters: voters.length, uuids };
}
