/**
 * One consensus node for programs other than operators: storage, transport, membership and leadership in this thread.
 *
 * Operators use `.withLeaderElection(new RaftConfig(…))`, which runs the same node in a thread of its own.
 */
import { parsePodName } from '@k8sop/discovery-dns';
import { monotonicClock } from '@k8sop/raft-core/node';
import { ordinalOf, RaftError, type RaftStatus, type StateMachine } from '@k8sop/raft-core';
import { HttpKubeClient, type KubeClient, openClusterAuth } from '@k8sop/runtime';
import { redactedMessageOf, systemClock, unlessAborted } from '@k8sop/runtime/internal';
import { restoreAdvice } from './bootstrap/recovery-advice.ts';
import { ClusterManager } from './cluster-manager.ts';
import { readClusterEnvironment, readRaftEnvironment } from '../env.ts';
import { LeaseGate } from '../lease-gate.ts';
import { KubernetesMembership } from './kubernetes/kubernetes-membership.ts';
import { ignoredExpect, managerWarnings, quarantineMessage, type StartupWarning } from './settings/startup-warnings.ts';
import { enterAmongPeers, lostMajorityAdvice, rejoinIfRemoved } from './manager/among-peers.ts';
import { LifecycleReports } from './manager/lifecycle-reports.ts';
import { Readmission } from './manager/readmission.ts';
import { ReplicaSource } from './manager/replica-source.ts';
import { warn } from './manager/warn.ts';
import { localNode } from './node/local-node.ts';
import type { RaftNode } from './node/raft-node.ts';
import type { RaftSettings } from './settings/raft-settings.ts';
import { LeaderElection } from '../leader-election.ts';
import type { RaftConfig } from './raft-config.ts';

/** Options of a `RaftNodeManager`. */
export interface RaftNodeOptions {
  /** What committed commands are applied to. @default none: commands are ordered and replicated, and return nothing */
  readonly stateMachine?: StateMachine;
  /** Called with each problem that a person has to solve. @default a process warning */
  readonly onProblem?: (message: string) => void;
  /**
   * Called when the node has stopped because its storage or its state machine failed, or because a copy of the storage is in use
   * elsewhere. @default `onProblem`
   */
  readonly onFailure?: (error: Error) => void;
}

/** Options for starting the node of a `RaftNodeManager`. */
export interface BeginNodeOptions {
  readonly signal?: AbortSignal;
  /**
   * Client for the membership ConfigMap and the StatefulSet; an only voter leads only while it can read the ConfigMap. A node with
   * `.peers(…)` needs either a client or `.bootstrap('expect')`. @default without `.peers(…)`, the cluster of `KUBECONFIG`, of the pod or of `~/.kube/config`
   */
  readonly client?: KubeClient;
}

/** The status of raft-core, with this node and its leader numbered as in `.nodeId()` and `.peers()`. */
export interface NodeStatus extends Omit<RaftStatus, 'id' | 'leaderId'> {
  readonly ordinal: number;
  /** The leader's ordinal; null while none is known. */
  readonly leader: number | null;
}

/** One Raft node in this thread, for programs other than operators. Operators use `.withLeaderElection(new RaftConfig(…))`. */
export class RaftNodeManager implements AsyncDisposable {
  readonly #settings: RaftSettings;
  readonly #options: RaftNodeOptions;
  readonly #warnings: readonly StartupWarning[];
  readonly #replicas: ReplicaSource;
  readonly #readmission: Readmission;
  /** Aborted when the shutdown begins. */
  readonly #stop = new AbortController();
  /** Aborted when it ends: until then, a leader may have to record its successor. */
  readonly #closed = new AbortController();
  /** Aborted once the node must not ask to join again. */
  readonly #leaving = new AbortController();
  readonly #gate: LeaseGate;
  /** Whether this node leads, and work that only the leader may do. */
  readonly election: LeaderElection;
  /** Undefined without a client: no ConfigMap is kept. */
  #membership: KubernetesMembership | undefined;
  #defaultClient: HttpKubeClient | undefined;
  #node: RaftNode | undefined;
  #background: Promise<void> = Promise.resolve();
  #opening: Promise<RaftNode> | undefined;
  #lease = { term: 0, validUntilMs: 0 };

  private constructor(configured: RaftSettings, dataDir: string | undefined, options: RaftNodeOptions) {
    const settings = { ...configured, dataDir };
    this.#settings = settings;
    this.#options = options;
    this.#warnings = managerWarnings(configured, dataDir);
    this.#readmission = new Readmission(settings.id);
    this.#replicas = new ReplicaSource({
      settings,
      setReplicas: (replicas) => this.#opened.setReplicas(replicas),
      memberIds: () => this.#opened.memberIds(),
      warn,
    });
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

  /**
   * A node whose log is in a directory of its own, synced before it acknowledges. If `dataDir` is unset or empty, the node uses the
   * directory of `config`. @throws `RAFT_INVALID_OPTION`, also if there is none.
   */
  static withLevel(config: RaftConfig, dataDir: string, options: RaftNodeOptions = {}): RaftNodeManager {
    const settings = config.settings();
    const directory = dataDir || settings.dataDir;
    if (!directory) {
      throw new RaftError(
        'RAFT_INVALID_OPTION',
        `withLevel: dataDir is ${JSON.stringify(dataDir)}; pass a directory, set K8SOP_RAFT_DATA_DIR, or use withMemory`,
      );
    }
    return new RaftNodeManager(settings, directory, options);
  }

  /** A node whose log is only in memory; a restart is a new member. @throws `RAFT_INVALID_OPTION`. */
  static withMemory(config: RaftConfig, options: RaftNodeOptions = {}): RaftNodeManager {
    return new RaftNodeManager(config.settings(), undefined, options);
  }

  /** Opens the storage. Nothing is listened on yet. @throws `STORAGE_*`. */
  async start(): Promise<void> {
    if (this.#node !== undefined) throw new RaftError('RAFT_INVALID_OPTION', 'the node was started already');
    this.#opening = this.#open();
    this.#node = await this.#opening;
    for (const warning of this.#warnings) advise(warning);
    const { setAside } = this.#node.storage;
    if (setAside !== undefined) this.#problem(`${quarantineMessage}; its files are in ${setAside}`);
  }

  /**
   * Resumes as the member that the storage knows, bootstraps the cluster, or joins it. Resolves once the node is a member.
   * If the node was removed while it was stopped, the call resolves before it has joined again.
   * @throws `RAFT_INVALID_OPTION` when no bootstrap method is configured, and on a restored directory without `.peers(…)`.
   * `RAFT_WRONG_CLUSTER` on a restored directory while the old cluster has a leader.
   * @throws `RAFT_STOPPED` if `shutdown` is called first, and the signal's reason if it aborts.
   */
  async bootstrapOrJoin({ signal, client }: BeginNodeOptions = {}): Promise<void> {
    this.#stop.signal.throwIfAborted();
    const ended = signal === undefined ? this.#stop.signal : AbortSignal.any([signal, this.#stop.signal]);
    const { peers, bootstrap, dataDir } = this.#settings;
    if (this.#opened.storage.isRestored && peers === undefined) {
      throw new RaftError(
        'RAFT_INVALID_OPTION',
        `data directory ${dataDir} was restored from a backup, and without .peers(…) this node cannot ask whether the old cluster still ` +
          'runs. To rejoin that cluster, move the directory aside. To replace it, list all nodes in .peers(…) or K8SOP_RAFT_PEERS ' +
          'until this node has led once, and then restart all nodes without the list',
      );
    }
    if (client !== undefined) return await this.#beginByRecord(client, ended);
    // Listed peers may run on a developer's machine, whose current cluster must not get a ConfigMap.
    if (peers !== undefined || bootstrap === 'expect') return await this.#beginAmongPeers(ended);
    const auth = await openClusterAuth(readClusterEnvironment());
    ended.throwIfAborted();
    this.#defaultClient ??= new HttpKubeClient({ auth });
    await this.#beginByRecord(this.#defaultClient, ended);
  }

  /**
   * Resolves with the state machine's result once the command is committed. The first commands of a new cluster wait for its other
   * voters, for at most 15 s.
   * @throws `RAFT_NOT_LEADER` on a follower: retry at `status().leader`.
   * @throws `RAFT_PROPOSAL_DROPPED` if the command will not commit, as during a leadership transfer or an overload: a retry is safe.
   * @throws `RAFT_OUTCOME_UNKNOWN` if leadership was lost, and the signal's reason if it aborts: the command may still commit.
   * @throws `RAFT_ENTRY_TOO_LARGE` for a command of 1 MiB or more, and `RAFT_INVALID_INPUT` for a value that is not a `Uint8Array`.
   * @throws `RAFT_STOPPED` before `bootstrapOrJoin`, and after a shutdown or a failure.
   */
  async propose(command: Uint8Array, options: { readonly signal?: AbortSignal } = {}): Promise<Uint8Array> {
    return await this.#opened.propose(command, options);
  }

  /** @throws `RAFT_STOPPED` before `bootstrapOrJoin`. */
  status(): NodeStatus {
    const { id, leaderId, ...status } = this.#opened.driver.status();
    return { ...status, ordinal: ordinalOf(id), leader: leaderId === 0 ? null : ordinalOf(leaderId) };
  }

  /** Port that peers connect to, after `bootstrapOrJoin`. */
  get port(): number {
    return this.#node?.port ?? 0;
  }

  /** The membership of the cluster, to look at and to change. */
  get cluster(): ClusterManager {
    const node = this.#opened;
    return new ClusterManager(
      {
        get driver() {
          return node.driver;
        },
        setReplicas: (replicas) => {
          this.#replicas.fromProgram(replicas);
          this.#readmission.follow(replicas.admitted);
        },
        changeMembership: (change) => node.changeMembership(change),
        leave: (signal) => node.leave(signal),
      },
      () => this.#leaving.abort(new RaftError('RAFT_STOPPED', 'the node leaves')),
    );
  }

  /**
   * Stops the leader's work, transfers leadership, and closes everything. A node whose log is in memory, or that was scaled away, also
   * leaves the cluster. Only the first call waits for that, so guarded work must not await it. A later call resolves immediately.
   */
  async shutdown(): Promise<void> {
    if (this.#stop.signal.aborted) return;
    this.#stop.abort(new RaftError('RAFT_STOPPED', 'the node was shut down'));
    await this.#opening?.catch(() => {}); // `start` gets the error
    await using _client = this.#defaultClient;
    await using node = this.#node; // closed whatever happens before
    const departing = node && localNode(node, this.#settings, this.#closed.signal);
    await departing?.beginDeparture(this.#settings.dataDir === undefined ? 'memory' : 'disk', 'ends');
    await this.election[Symbol.asyncDispose]().catch(() => {}); // the node's failure, which has been reported
    await departing?.finishDeparture();
    this.#closed.abort(this.#stop.signal.reason);
    await this.#background;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.shutdown();
  }

  get #opened(): RaftNode {
    if (this.#node === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started: call start() first');
    return this.#node;
  }

  async #open(): Promise<RaftNode> {
    const { RaftNode } = await import('./node/raft-node.ts'); // loads gRPC and LevelDB, which only a process that runs a node needs
    return await RaftNode.open(this.#settings, {
      stateMachine: this.#options.stateMachine ?? noState,
      leadership: {
        lease: (lease) => this.#granted(lease),
        revoke: (term) => {
          this.#lease = { term: 0, validUntilMs: 0 };
          if (!this.#gate.revoke(`term ${term} is over`)) this.#acknowledge(term);
        },
      },
      problem: (message) => this.#problem(message),
      noLeader: (message) => {
        if (this.#membership === undefined && !this.#leaving.signal.aborted)
          this.#problem(`${message}. ${lostMajorityAdvice}`);
      },
      failed: (error) => this.#failed(error),
      record: async (change) => await this.#membership?.recordVoters(change, this.#closed.signal),
      readWanted: async () =>
        this.#replicas.isStatefulSet ? await this.#membership?.readWanted(this.#closed.signal) : undefined,
    });
  }

  #problem(message: string): void {
    if (this.#options.onProblem) this.#options.onProblem(message);
    else warn(message);
  }

  #failed(error: Error): void {
    this.#leaving.abort(error);
    this.#gate.fail(error);
    if (this.#options.onFailure) this.#options.onFailure(error);
    else this.#problem(`raft: node failed, and has stopped: ${error.message}`);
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
    if (this.#settings.bootstrap === 'expect') advise(ignoredExpect);
    const reports = new LifecycleReports(systemClock, (message) => this.#problem(message));
    this.#membership = new KubernetesMembership({
      node: localNode(node, this.#settings, ended),
      storage: node.storage,
      settings: this.#settings,
      client,
      clock: systemClock,
      signal: ended,
      recoveryAdvice: restoreAdvice,
      holdsState: () => this.#options.stateMachine !== undefined,
      confirmVoters: (voters) => node.confirmVoters(voters),
      found: (replicas) => this.#replicas.fromStatefulSet(replicas),
      denied: (message) => {
        if (this.#replicas.isStatefulSet) warn(`raft: ${message}`);
      },
      doing: (text) => reports.doing(text),
      log: (level, message, fields) => reports.log(level, message, fields),
    });
    const running = this.#membership.run();
    this.#background = running.catch(() => {}); // until the node is a member, the caller gets the error
    try {
      await unlessAborted(this.#membership.lifecycle.joined, signal);
    } catch (error) {
      refused.abort(error);
      throw error;
    }
    reports.joined();
    this.#runInBackground(running, ended);
  }

  async #beginAmongPeers(signal: AbortSignal): Promise<void> {
    const node = this.#opened;
    const { peers, bootstrap } = this.#settings;
    if (node.storage.identity.clusterId === '' && (bootstrap !== 'expect' || peers === undefined)) {
      throw new RaftError(
        'RAFT_INVALID_OPTION',
        "no bootstrap method is configured: pass a client to bootstrapOrJoin, or configure .peers(…) and .bootstrap('expect')",
      );
    }
    const hasStateMachine = this.#options.stateMachine !== undefined;
    await enterAmongPeers(node, this.#settings, { hasStateMachine, signal }).catch((error: unknown) => {
      this.#stop.signal.throwIfAborted(); // a shutdown closes the storage of a node that is starting
      throw error;
    });
    const problem = (message: string): void => this.#problem(message);
    const rejoin = (heardWithinMs: number, ...signals: readonly AbortSignal[]): void => {
      const ended = AbortSignal.any([this.#stop.signal, this.#leaving.signal, ...signals]);
      this.#runInBackground(rejoinIfRemoved(node, this.#settings, { heardWithinMs, signal: ended, problem }), ended);
    };
    rejoin(Number.POSITIVE_INFINITY); // it may have been removed while it was down
    this.#readmission.rejoin = (excluded) => rejoin(this.#settings.electionTimeoutMs, excluded);
  }

  #runInBackground(work: Promise<void>, ended: AbortSignal): void {
    const reported = work.catch((error: unknown) => {
      if (!ended.aborted)
        this.#problem(`the node can no longer participate in the cluster: ${redactedMessageOf(error)}`);
    });
    this.#background = this.#background.then(() => reported);
  }
}

/** Advice on settings never goes to `onProblem`, on which a program may page or exit. */
function advise({ message, remedy }: StartupWarning): void {
  warn(`${message}: ${remedy}`);
}

const noState: StateMachine = {
  apply: async (commands) => commands.map(() => new Uint8Array(0)),
  async *snapshot() {},
  restore: async () => {},
};
