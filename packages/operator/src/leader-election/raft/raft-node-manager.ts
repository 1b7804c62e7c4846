/**
 * One consensus node for programs other than operators: storage, transport, membership and leadership in this thread.
 *
 * Operators use `.withLeaderElection(new RaftConfig(…))`, which runs the same node in a thread of its own.
 */
import { randomUUID } from 'node:crypto';
import { monotonicClock, parsePodName } from '@k8sop/discovery-dns';
import { configurationOf, nodeIdOf, RaftError, type RaftStatus, type StateMachine } from '@k8sop/raft-core';
import { type KubeClient, sleep, systemClock } from '@k8sop/runtime';
import { ClusterManager } from './cluster-manager.ts';
import { readRaftEnvironment } from '../../env.ts';
import { MembershipConfigMap } from './bootstrap/membership-config-map.ts';
import { LeaseGate } from '../lease-gate.ts';
import { NodeLifecycle } from './bootstrap/node-lifecycle.ts';
import type { RecordVoters } from './raft-thread/membership-loop.ts';
import type { RaftNode } from './raft-thread/raft-node.ts';
import type { RaftSettings } from './protocol/raft-settings.ts';
import { readReplicas } from './main-thread/wanted-replicas.ts';
import { LeaderElection, rejected } from '../leader-election.ts';
import type { RaftConfig } from './raft-config.ts';

/** Options of a `RaftNodeManager`. */
export interface RaftNodeOptions {
  /** What committed commands are applied to. @default none: commands are ordered and replicated, and return nothing */
  readonly stateMachine?: StateMachine;
  /** Called with each problem that a person has to solve. */
  readonly onProblem?: (message: string) => void;
  /** Called when the node has stopped because its storage failed, or because a copy of the storage is in use elsewhere. */
  readonly onFailure?: (error: Error) => void;
}

/** Options for starting the node of a `RaftNodeManager`. */
export interface BeginNodeOptions {
  readonly signal?: AbortSignal;
  /** Client for the membership ConfigMap; an only voter leads only while it can read it. Without a client the node needs `.bootstrap('expect')`. */
  readonly client?: KubeClient;
}

/** One Raft node in this thread, for programs other than operators. Operators use `.withLeaderElection(new RaftConfig(…))`. */
export class RaftNodeManager implements AsyncDisposable {
  readonly #settings: RaftSettings;
  readonly #options: RaftNodeOptions;
  readonly #stop = new AbortController();
  readonly #leaving = new AbortController();
  readonly #gate: LeaseGate;
  /** Whether this node leads, and work that only the leader may do. */
  readonly election: LeaderElection;
  /** Undefined without a client: no ConfigMap is kept. */
  #recordVoters: RecordVoters | undefined;
  #node: RaftNode | undefined;
  #lifecycleRun: Promise<void> = Promise.resolve();
  #lease = { term: 0, validUntilMs: 0 };

  private constructor(settings: RaftSettings, options: RaftNodeOptions) {
    this.#settings = settings;
    this.#options = options;
    this.#gate = new LeaseGate({
      clock: systemClock,
      takeoverGraceMs: settings.takeoverGraceMs,
      confirm: async () => void (await this.#opened.driver.readIndex({ byQuorum: true })),
      onStopped: ({ term }) => this.#acknowledge(term),
    });
    this.election = new LeaderElection(this.#gate);
  }

  /**
   * Ordinal of this pod: 2 in `my-operator-2`. Read from `POD_NAME`, else the host's name.
   * @throws `POD_NAME_INVALID` for a name without an ordinal.
   */
  static nodeIdFromHostname(): number {
    return parsePodName(readRaftEnvironment().hostname).ordinal;
  }

  /** A node whose log is in a directory of its own, synced before it acknowledges. @throws `RAFT_INVALID_OPTION`. */
  static withLevel(config: RaftConfig, dataDir: string, options: RaftNodeOptions = {}): RaftNodeManager {
    return new RaftNodeManager({ ...config.settings(), dataDir }, options);
  }

  /** A node whose log is only in memory; a restart is a new member. @throws `RAFT_INVALID_OPTION`. */
  static withMemory(config: RaftConfig, options: RaftNodeOptions = {}): RaftNodeManager {
    return new RaftNodeManager({ ...config.settings(), dataDir: undefined }, options);
  }

  /** Opens the storage. Nothing is listened on yet. @throws `STORAGE_*`. */
  async start(): Promise<void> {
    if (this.#node !== undefined) throw new RaftError('RAFT_INVALID_OPTION', 'the node was started already');
    this.#node = await this.#open();
  }

  /**
   * Resumes as the member that the storage knows, bootstraps the cluster, or joins it. Resolves once the node is a member.
   * @throws `RAFT_INVALID_OPTION` when no bootstrap method is configured, or the signal's reason.
   */
  async bootstrapOrJoin({ signal, client }: BeginNodeOptions = {}): Promise<void> {
    const ended = signal === undefined ? this.#stop.signal : AbortSignal.any([signal, this.#stop.signal]);
    const { identity, lastIndex } = this.#opened.storage;
    const mayBootstrap = lastIndex === 0 && this.#settings.bootstrap === 'expect'; // a crash may have interrupted its bootstrap
    if (client !== undefined) await this.#beginByRecord(client, ended);
    else if (identity.clusterId !== '' && !mayBootstrap) await this.#opened.start(undefined);
    else await this.#beginAmongPeers(ended);
  }

  /** Resolves with the state machine's result once the command is committed. @throws `RAFT_NOT_LEADER` and as the driver. */
  async propose(command: Uint8Array, options: { readonly signal?: AbortSignal } = {}): Promise<Uint8Array> {
    const { result } = await this.#opened.driver.propose(command, options);
    return result;
  }

  /** @throws `RAFT_STOPPED` before `bootstrapOrJoin`. */
  status(): RaftStatus {
    return this.#opened.driver.status();
  }

  /** Port that peers connect to, after `bootstrapOrJoin`. */
  get port(): number {
    return this.#node?.port ?? 0;
  }

  /** The membership of the cluster, to look at and to change. */
  get cluster(): ClusterManager {
    return new ClusterManager(this.#opened, () =>
      this.#leaving.abort(new RaftError('RAFT_STOPPED', 'the node leaves')),
    );
  }

  /** Stops the leader's work, transfers leadership, and closes everything. Idempotent. */
  async shutdown(): Promise<void> {
    if (this.#stop.signal.aborted) return;
    this.#stop.abort(new RaftError('RAFT_STOPPED', 'the node was shut down'));
    await using _node = this.#node; // closed whatever happens before
    if (this.#node?.status()?.role === 'leader') await this.#node.transferLeadership({ work: 'ends' });
    await this.#leaveFromMemory();
    await this.election[Symbol.asyncDispose]();
    await this.#lifecycleRun;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.shutdown();
  }

  get #opened(): RaftNode {
    if (this.#node === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started: call start() first');
    return this.#node;
  }

  async #open(): Promise<RaftNode> {
    const { RaftNode } = await import('./raft-thread/raft-node.ts'); // loads gRPC and LevelDB, which only a process that runs a node needs
    return await RaftNode.open(this.#settings, {
      stateMachine: this.#options.stateMachine ?? noState,
      leadership: {
        lease: (lease) => this.#granted(lease),
        revoke: (term) => {
          this.#lease = { term: 0, validUntilMs: 0 };
          if (!this.#gate.revoke(`term ${term} is over`)) this.#acknowledge(term);
        },
      },
      problem: (message) => this.#options.onProblem?.(message),
      failed: (error) => this.#failed(error),
      record: async (change) => await this.#recordVoters?.(change),
    });
  }

  #failed(error: Error): void {
    this.#leaving.abort(error);
    this.#gate.revoke(error.message);
    this.#options.onFailure?.(error);
  }

  /** After the reducer's step: it must not be entered again from within. */
  #acknowledge(term: number): void {
    queueMicrotask(() => this.#node?.reconcilerStopped(term));
  }

  #granted(lease: { readonly term: number; readonly validUntilMs: number }): void {
    this.#lease = lease;
    const { term } = lease;
    const { clusterId, generation } = this.#opened.driver.identity;
    const remainingMs = (): number =>
      this.#lease.term === term ? this.#lease.validUntilMs - monotonicClock.nowMs() : 0;
    this.#gate.grant({ clusterId, generation, term, remainingMs });
  }

  /** Keeps the node in its cluster in the background, until the node is shut down. */
  async #beginByRecord(client: KubeClient, signal: AbortSignal): Promise<void> {
    const node = this.#opened;
    const refused = new AbortController(); // the caller gave up before this node was a member
    const ended = AbortSignal.any([this.#stop.signal, this.#leaving.signal, refused.signal]);
    const configMap = new MembershipConfigMap(client, this.#settings);
    const lifecycle = new NodeLifecycle({
      node: {
        start: (bootstrap) => node.start(bootstrap),
        restart: (bootstrap) => node.restart(bootstrap),
        discard: () => node.discard(),
        standing: async () => node.standing(),
        identify: (id, limitMs) => node.identify(id, limitMs, ended),
        ask: (contact, cluster) => node.ask(contact, ended, cluster),
      },
      storage: node.storage,
      configMap,
      settings: this.#settings,
      replicas: (until) => readReplicas(client, this.#settings, until),
      clock: systemClock,
      signal: ended,
      doing: () => {},
      log: (level, message, fields) => {
        if (level !== 'info') this.#options.onProblem?.(`${message} ${JSON.stringify(fields)}`);
      },
    });
    this.#recordVoters = (change) =>
      configMap.recordVoters(change, {
        signal: this.#stop.signal,
        confirm: () => node.confirmVoters(change.voters),
        signOfLife: (record) => lifecycle.signOfLife(record),
      });
    this.#lifecycleRun = lifecycle.run().catch((error: unknown) => {
      this.#options.onProblem?.(`the node can no longer participate in the cluster: ${(error as Error).message}`);
    });
    try {
      await Promise.race([lifecycle.joined, rejected(signal)]);
    } catch (error) {
      refused.abort(error);
      throw error;
    }
  }

  /** The lowest node bootstraps the cluster once every other one reports that it is empty too; all others join. */
  async #beginAmongPeers(signal: AbortSignal): Promise<void> {
    const { peers, bootstrap, id } = this.#settings;
    if (bootstrap !== 'expect' || peers === undefined) {
      throw new RaftError(
        'RAFT_INVALID_OPTION',
        "no bootstrap method is configured: pass a client to bootstrapOrJoin, or configure .peers(…) and .bootstrap('expect')",
      );
    }
    const others = Object.keys(peers)
      .map((ordinal) => nodeIdOf(Number(ordinal)))
      .filter((other) => other !== id);
    await this.#opened.start(undefined);
    if (others.some((other) => other < id) || !(await this.#allEmpty(others, signal))) {
      return await this.#opened.join(others, signal);
    }
    await this.#opened[Symbol.asyncDispose]();
    this.#node = await this.#open(); // an empty storage is opened again: it had nothing, so it lost nothing
    const { uuid, clusterId, generation } = this.#node.storage.identity;
    await this.#node.start({
      clusterId: clusterId || randomUUID(),
      generation: generation || 1,
      configuration: configurationOf([{ id, uuid }]),
    });
  }

  /** False as soon as one of the peers belongs to a cluster: then this node joins it. */
  async #allEmpty(others: readonly number[], signal: AbortSignal): Promise<boolean> {
    const waiting = new Set(others);
    for (;;) {
      for (const other of waiting) {
        const response = await this.#opened.identify(other, 1_000, signal);
        if (response?.empty === false) return false;
        if (response?.empty === true) waiting.delete(other);
      }
      if (waiting.size === 0) return true;
      await sleep(systemClock, 200, { signal });
    }
  }

  /** A log in memory never comes back, so the node leaves, and no longer counts toward the majority. */
  async #leaveFromMemory(): Promise<void> {
    const status = this.#node?.status();
    if (this.#settings.dataDir !== undefined || status === undefined || status.role === 'leader') return;
    const { voters, learners } = status.configuration;
    if (status.leaderId === 0 || ![...voters, ...learners].some(({ uuid }) => uuid === status.uuid)) return;
    await this.#opened.leave(1_000, new AbortController().signal).catch(() => {}); // they do without it some time later
  }
}

const noState: StateMachine = {
  apply: async (commands) => commands.map(() => new Uint8Array(0)),
  async *snapshot() {},
  restore: async () => {},
};
