/**
 * One complete consensus node: storage, transport, discovery, driver, and the leader's membership loop. Runs in the
 * consensus thread; `RaftNodeManager` runs it in the caller's.
 *
 * It opens its storage first and returns its state; only then does the caller decide how the node begins.
 */
import { randomInt, randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { HeadlessServiceDiscovery } from '@k8sop/discovery-dns';
import { podDnsName, podName } from '@k8sop/discovery-dns/internal';
import { monotonicClock } from '@k8sop/raft-core/node';
import {
  type BackupSource,
  type BootstrapOptions,
  type CallOptions,
  type ConfigurationChange,
  type EnterOptions,
  type IdentifyAnswer,
  isRaftError,
  type ClusterName,
  type JoinAnswer,
  type JoinRequest,
  type LeadershipListener,
  type LogStore,
  type Member,
  type NodeId,
  openMemoryLogStore,
  ordinalOf,
  type PeerDiscovery,
  RaftError,
  type RaftDriver,
  type RaftDriverOptions,
  type RaftStatus,
  startRaftDriver,
  type StateMachine,
  type TraceEvent,
} from '@k8sop/raft-core';
import { isNewlyRestored, OncePerMinute } from '@k8sop/raft-core/internal';
import { type CertificateExpiry, GrpcTransport, type NodeAddress } from '@k8sop/raft-grpc';
import { openLevelLogStore, setAsideDataDirectory } from '@k8sop/raft-level';
import { findQuarantinedState } from '@k8sop/raft-level/internal';
import { AddressFile } from './address-file.ts';
import { type ChangeOptions, confirmVoters, MembershipLoop, type RecordVoters } from './membership-loop.ts';
import { isWanted, type WantedReplicas } from '../membership/membership-plan.ts';
import type { OpenedStorage, MemberState } from '../protocol/participating-node.ts';
import { askToJoin, identifyPeer } from './peer-requests.ts';
import { PeerReachability } from './peer-reachability.ts';
import { replacementProblem } from './replacement-problem.ts';
import { withHandler } from './with-handler.ts';
import { wantedVoters } from '../membership/wanted-voters.ts';
import { WriteGate } from './write-gate.ts';
import { fewestReplicas, listedIds, type RaftSettings } from '../settings/raft-settings.ts';
import { staticDiscovery } from '../settings/static-discovery.ts';
import { Departure, type DepartureOptions, type ReadWanted, type RunningNode } from '../departure/departure.ts';
import type { LeaderWork, StorageKind } from '../protocol/node-api.ts';

export interface RaftNodePorts {
  readonly stateMachine: StateMachine;
  /** @default those of raft-core */
  readonly logLimits?: Pick<RaftDriverOptions, 'snapshotBytes' | 'trailingBytes'>;
  readonly leadership: LeadershipListener;
  /** Called with each problem that a person has to solve. */
  readonly problem: (message: string) => void;
  /** Called with the driver's report of a missing leader. Beside a membership ConfigMap, `NodeLifecycle` reports that instead. */
  readonly noLeader?: (message: string) => void;
  /** Called with the expiry of the certificates in use, at the start and after each change. */
  readonly certificates?: (expiry: CertificateExpiry) => void;
  /** The node has failed and can no longer participate. Called once per start. */
  readonly failed: (error: Error) => void;
  readonly trace?: (event: TraceEvent) => void;
  /** Writes the voters into the membership ConfigMap, before and after each change. */
  readonly record: RecordVoters;
  /** For a node that stops. @default no StatefulSet decides about the members */
  readonly readWanted?: ReadWanted;
}

/**
 * A node that asks to replace a member waits 5 s for the response. The leader first waits until that member has been silent for long
 * enough, and then asks its address to identify itself. This limit lets both fit.
 */
const identifyLimitMs = 2_000;

export class RaftNode implements AsyncDisposable {
  readonly #settings: RaftSettings;
  readonly #ports: RaftNodePorts;
  /**
   * One for the life of the process, even when `start` runs again: peers would mistake another id for a copy of the
   * directory.
   */
  readonly #bootId: string = randomUUID();
  readonly #limiter = new OncePerMinute(monotonicClock);
  /** The peers that have responded to Identify. Before a bootstrap, all are asked. */
  readonly #identified = new Set<NodeId>();
  readonly #stopping = new AbortController();
  #store: LogStore;
  #storage: OpenedStorage;
  #cloned = false;
  #cannotWork = false;
  /** This process has begun the cluster, so its first writes wait for further voters (`write-gate.ts`). */
  #hasBootstrapped = false;
  #enterAdvice: string | undefined;
  /** The storage was restored by this process, so its first writes wait like those after a bootstrap. */
  #beginsCluster = false;
  #describe: (() => IdentifyAnswer) | undefined;
  #initialState: readonly Uint8Array[] | undefined;
  #transport: GrpcTransport | undefined;
  #driver: RaftDriver | undefined;
  #membership: MembershipLoop | undefined;
  #writes: WriteGate | undefined;
  #running: RunningNode | undefined;
  #replicas: WantedReplicas = { admitted: undefined, kept: undefined };

  private constructor(settings: RaftSettings, ports: RaftNodePorts, store: LogStore, storage: OpenedStorage) {
    this.#settings = settings;
    this.#ports = ports;
    this.#store = store;
    this.#storage = storage;
  }

  /** @throws `STORAGE_*`: in use, not writable, newer format, or (with `onCorruptStorage: 'stop'`) corrupt. */
  static async open(settings: RaftSettings, ports: RaftNodePorts): Promise<RaftNode> {
    const { store, setAside } = await openStore(settings);
    return new RaftNode(settings, ports, store, await describeStorage(store, settings, setAside));
  }

  /** The storage's state when it was opened. */
  get storage(): OpenedStorage {
    return this.#storage;
  }

  /** The storage in use, for reading. */
  get store(): BackupSource {
    return this.#store;
  }

  /** Listens and participates. With `bootstrap` an empty storage bootstraps the cluster. */
  async start(bootstrap: BootstrapOptions | undefined): Promise<void> {
    const { id, dataDir, port, host, tls, electionTimeoutMs, heartbeatMs, maxVoters } = this.#settings;
    const { stateMachine, leadership, problem, certificates, trace, record, logLimits } = this.#ports;
    const stopping = this.#stopping.signal;
    this.#initialState ??= await snapshotOf(stateMachine);
    this.#hasBootstrapped = bootstrap !== undefined || this.#beginsCluster;
    const addresses = dataDir === undefined ? undefined : new AddressFile(dataDir);
    this.#transport = new GrpcTransport({
      discovery: discoveryFor(this.#settings, stopping),
      learnAddresses: this.#settings.peers === undefined, // a user's list names the addresses to use
      ...(addresses && {
        knownAddresses: await addresses.read(),
        onAddresses: (known: readonly NodeAddress[]) => addresses.write(known),
      }),
      port,
      ...(host === undefined ? {} : { host }),
      tls,
      ...(tls.mode === 'disabled' ? {} : { peerName: (peer: NodeId) => podDnsName(this.#settings, ordinalOf(peer)) }),
      nodeName: (peer) => this.#podOf(peer),
      ...(certificates === undefined ? {} : { onCertificates: certificates }),
      onCloned: (error) => this.#stopAsClone(error),
    });
    const reachability = new PeerReachability(monotonicClock);
    const driver = await startRaftDriver({
      id,
      store: this.#store,
      transport: withHandler(reachability.watch(this.#transport), (handler) => {
        this.#describe = () => handler.identify();
        return {
          problem: (message) => this.#reportPeer(message),
          identify: () => {
            const own = handler.identify();
            const holdsQuarantine = own.empty && this.#storage.quarantinedState !== undefined;
            return { ...own, cannotWork: this.#cannotWork || stopping.aborted, holdsQuarantine };
          },
        };
      }),
      stateMachine,
      clock: monotonicClock,
      seed: randomInt(2 ** 47),
      bootId: this.#bootId,
      electionTimeoutMs,
      heartbeatMs,
      ...logLimits,
      leadership: {
        ...leadership,
        lease: (lease) => {
          this.#writes?.observe();
          if (this.#membership?.permitsLease(lease.validUntilMs)) leadership.lease(lease); // else the last one expires
        },
      },
      joinProblem: (request) => this.#joinProblem(request),
      nodeName: (peer) => this.#podOf(peer),
      onProblem: (message, kind) => {
        if (kind === 'noLeader') this.#ports.noLeader?.(message);
        else if (kind === 'waiting' && this.#enterAdvice !== undefined) problem(`${message}. ${this.#enterAdvice}`);
        else if (kind !== 'failure') problem(message); // `failed` gets the error itself
      },
      rejoinAdvice: 'restart it on the same data directory',
      changeMembership: (change) => this.#changeForPeer(change),
      ...(trace === undefined ? {} : { tracer: { trace } }),
      ...(bootstrap === undefined ? {} : { bootstrap }),
    });
    this.#driver = driver;
    const membership = new MembershipLoop({
      driver,
      maxVoters,
      hasDisks: dataDir !== undefined,
      record,
      problem,
      stopping,
      replicas: () => this.#replicas,
    });
    this.#membership = membership;
    membership.start();
    this.#writes = new WriteGate({
      driver,
      clock: monotonicClock,
      hasBootstrapped: () => this.#hasBootstrapped,
      wantedVoters: ({ isForming }) => this.#wantedVoters(isForming),
      isDisplaced: () => membership.displaced,
      problem,
      stopping,
    });
    this.#running = { driver, membership, unreachableSinceMs: reachability.unreachableSinceMs };
    void driver.closed.then(() => {
      const { failure } = driver;
      if (failure === undefined) return;
      const stopped = new RaftError('RAFT_STOPPED', 'the node has failed', { cause: failure });
      this.#ports.failed(failure instanceof Error ? failure : stopped);
    });
  }

  /** Another process votes in this node's name, from a copy of its storage: this one must neither vote nor lead again. */
  #stopAsClone({ message }: RaftError): void {
    if (this.#cloned) return;
    this.#cloned = true;
    const { dataDir = 'memory' } = this.#settings;
    const error = new RaftError(
      'RAFT_STORAGE_CLONED',
      `data directory ${dataDir}: another process runs on a copy of it (${message}). Stop one of the two. If this is the copy, ` +
        `give this node an empty directory; if it is the original, start it again once the other has stopped`,
    );
    this.#ports.failed(error);
    void this.stop();
  }

  /** The running driver. @throws `RAFT_STOPPED` before `start`. */
  get driver(): RaftDriver {
    if (this.#driver === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started');
    return this.#driver;
  }

  get port(): number {
    return this.#transport?.port ?? 0;
  }

  /** Whether this leader has stopped writing, because the membership ConfigMap has named another cluster that may be alive. */
  get displaced(): boolean {
    return this.#membership?.displaced ?? false;
  }

  /** Undefined before `start`. */
  status(): RaftStatus | undefined {
    return this.#driver?.status();
  }

  /** This node's own view of its cluster, its membership and its leader. @throws `RAFT_STOPPED` before `start`. */
  memberState(): MemberState {
    const { id, uuid, configuration, leaderId, leaderSeenMsAgo } = this.driver.status();
    const { clusterId, generation } = this.driver.identity;
    const { voters, learners } = configuration;
    const member = [...voters, ...learners].some((other) => other.id === id && other.uuid === uuid);
    return { clusterId, generation, member, configuration, leaderId, leaderSeenMsAgo };
  }

  /** This node's own response to Identify. @throws `RAFT_STOPPED` before `start`. */
  describe(): IdentifyAnswer {
    if (this.#describe === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started');
    return this.#describe();
  }

  /** The voters and learners; none before `start`. */
  memberIds(): readonly NodeId[] {
    return this.#members().map(({ id }) => id);
  }

  /** Nothing acts on the lease of that term any more. Of no interest once the node has stopped. */
  reconcilerStopped(term: number): void {
    this.#driver?.reconcilerStopped(term);
  }

  /** Wanted replicas, from the StatefulSet. */
  setReplicas(replicas: WantedReplicas): void {
    this.#replicas = replicas;
  }

  /**
   * Records that this replica could not reconcile as the leader, because it does not reach the API server. Peers learn that through
   * Identify, and do not transfer leadership to it.
   */
  setCannotWork(cannotWork: boolean): void {
    this.#cannotWork = cannotWork;
  }

  /** @throws `RAFT_STOPPED` before `start`. */
  async identify(to: NodeId, limitMs: number, signal: AbortSignal): Promise<IdentifyAnswer | undefined> {
    if (this.#transport === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started');
    const response = await identifyPeer(this.#transport, to, { limitMs, signal });
    if (response !== undefined) this.#identified.add(to);
    return response;
  }

  /** Asks one node to admit this one, to `cluster` if that is known. @throws `RAFT_STOPPED` before `start`. */
  async ask(contact: NodeId, signal: AbortSignal, cluster?: ClusterName): Promise<JoinAnswer | undefined> {
    return await askToJoin(this.driver, contact, { signal, cluster, problem: (message) => this.#reportPeer(message) });
  }

  /**
   * @param advice follows each report of a long wait.
   * @throws `RAFT_WRONG_CLUSTER`, `RAFT_INVALID_OPTION`, `RAFT_STOPPED`, the signal's reason.
   */
  async enter(options: EnterOptions, advice?: string): Promise<void> {
    this.#enterAdvice = advice;
    const outcome = await this.driver.enter(options).finally(() => (this.#enterAdvice = undefined));
    this.#hasBootstrapped = outcome === 'bootstrapped';
  }

  /** The only way to write. @throws RaftError whose code says whether the command may still commit; `RAFT_STOPPED` before `start`. */
  async propose(command: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    if (this.#writes === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started');
    return await this.#writes.propose(command, options);
  }

  /** Transfers leadership, and resolves with whether another node leads now. @throws `RAFT_STOPPED` before `start`. */
  async transferLeadership(options: { readonly work: LeaderWork; readonly signal?: AbortSignal }): Promise<boolean> {
    if (this.#running === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started');
    const { work, signal = never.signal } = options;
    const { transferred } = await this.#beginDeparture({ goal: { type: 'transfer' }, work, signal }).finish();
    return transferred;
  }

  /** Leaves the cluster permanently. @throws `RAFT_CHANGE_REFUSED` with the reason, `RAFT_STOPPED`, the signal's reason. */
  async leave(signal: AbortSignal): Promise<void> {
    const { left, problem } = await this.#beginDeparture({ goal: { type: 'leave' }, work: 'ends', signal }).finish();
    if (problem !== undefined) throw new RaftError('RAFT_CHANGE_REFUSED', `the node could not leave: ${problem}`);
    if (!left) throw new RaftError('RAFT_STOPPED', 'the node does not run');
  }

  /** The process has begun to stop, which ends DNS lookups and the planning of membership changes. */
  beginStopping(): void {
    this.#stopping.abort();
  }

  /** Begins the departure of a node whose process stops. */
  depart(options: {
    readonly storage: StorageKind;
    readonly work: LeaderWork;
    readonly signal: AbortSignal;
  }): Departure {
    const { storage, work, signal } = options;
    this.beginStopping();
    return this.#beginDeparture({ goal: { type: 'stop', storage }, work, signal });
  }

  /** Stops the running node, and bootstraps a cluster on the storage, which must still be empty. */
  async restart(bootstrap: BootstrapOptions): Promise<void> {
    await this.stop();
    await this.start(bootstrap);
  }

  /**
   * Forgets the cluster: the node stops, its state machine is reset, and an empty storage is opened under a new uuid. A
   * data directory is quarantined, not deleted. `start` may follow. @throws `STORAGE_*`.
   */
  async discard(): Promise<OpenedStorage> {
    return await this.reopen(setAsideDataDirectory, { beginsCluster: false });
  }

  /**
   * Stops the node, resets its state machine, and opens the storage again. In between, `move` changes the closed data directory, and
   * returns the folder that it has quarantined. `start` may follow. @throws `STORAGE_*`.
   */
  async reopen(
    move: (dataDir: string) => Promise<string | undefined>,
    { beginsCluster }: { readonly beginsCluster: boolean },
  ): Promise<OpenedStorage> {
    const { dataDir } = this.#settings;
    await this.stop();
    await this.#store[Symbol.asyncDispose]();
    const setAside = dataDir === undefined ? undefined : await move(dataDir);
    this.#beginsCluster = beginsCluster;
    const { store } = await openStore(this.#settings);
    this.#store = store;
    this.#storage = await describeStorage(store, this.#settings, setAside);
    if (this.#initialState !== undefined)
      await this.#ports.stateMachine.restore(Readable.from(this.#initialState), never);
    return this.#storage;
  }

  /** @throws `RAFT_NOT_LEADER` unless a quorum still follows this node, with exactly these voters. */
  async confirmVoters(voters: readonly Member[]): Promise<void> {
    await confirmVoters(this.driver, voters);
  }

  /** Makes one membership change as leader. @throws `RAFT_NOT_LEADER`, `RAFT_CHANGE_REFUSED`, any error of writing the ConfigMap. */
  async changeMembership(change: ConfigurationChange, options?: ChangeOptions): Promise<void> {
    if (this.#membership === undefined) throw new RaftError('RAFT_STOPPED', 'the node was not started');
    await this.#membership.change(change, options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await this.#store[Symbol.asyncDispose]();
  }

  /** Stops participating, and keeps the storage open. `start` may follow. */
  async stop(): Promise<void> {
    this.#describe = undefined;
    this.#running = undefined;
    this.#membership?.stop();
    await this.#driver?.[Symbol.asyncDispose]();
    await this.#transport?.[Symbol.asyncDispose]();
    this.#membership = undefined;
    this.#driver = undefined;
    this.#writes = undefined;
    this.#transport = undefined;
  }

  #beginDeparture(request: Pick<DepartureOptions, 'goal' | 'work' | 'signal'>): Departure {
    const { problem, readWanted = async () => undefined } = this.#ports;
    return new Departure({
      ...request,
      node: () => (this.#running?.driver.failure === undefined ? this.#running : undefined),
      replicas: () => this.#replicas,
      readWanted,
      problem,
      clock: monotonicClock,
    });
  }

  #members(): readonly Member[] {
    const { voters = [], learners = [] } = this.status()?.configuration ?? {};
    return [...voters, ...learners];
  }

  /** Makes the one step that a request to join or to leave asks for, unless another storage gets that ordinal first. */
  async #changeForPeer(change: ConfigurationChange): Promise<void> {
    const [step] = change.steps;
    const id = step?.type === 'remove' ? step.id : step?.member.id;
    const currentUuid = (): string | undefined => this.#members().find((member) => member.id === id)?.uuid;
    const uuid = currentUuid();
    if (step?.type === 'addLearner' && uuid !== undefined) await this.#assertMayReplace(step.member);
    await this.changeMembership(change, { isOutdated: () => currentUuid() !== uuid });
  }

  async #assertMayReplace({ id, uuid }: Member): Promise<void> {
    const response = await this.identify(id, identifyLimitMs, this.#stopping.signal);
    const problem = replacementProblem({ uuid, response, hasListedPeers: this.#settings.peers !== undefined });
    if (problem === undefined) return;
    throw new RaftError(
      'RAFT_CHANGE_REFUSED',
      `a node with another data directory is already the member ${this.#podOf(id)}, and ${problem}`,
    );
  }

  #podOf(id: NodeId): string {
    return podName({ set: this.#settings.set, ordinal: ordinalOf(id) });
  }

  /** The transport and a join request can find the same problem, and requests are retried. */
  #reportPeer(message: string): void {
    this.#limiter.run(message, () => this.#ports.problem(message));
  }

  /** The members of a new cluster have yet to join, so it also counts the nodes that it has reason to expect. */
  #wantedVoters(isForming: boolean): number {
    const isNew = isForming && (this.#hasBootstrapped || this.#storage.isRestored === true);
    return wantedVoters({
      replicas: this.#replicas,
      known: [...this.memberIds(), ...(isNew ? this.#identified : [])],
      assumed: isNew ? (listedIds(this.#settings)?.length ?? fewestReplicas) : 1,
      maxVoters: this.#settings.maxVoters,
    });
  }

  #joinProblem({ member }: JoinRequest): string | undefined {
    const { admitted, isFromProgram } = this.#replicas;
    if (admitted === undefined || isWanted(admitted, member.id)) return undefined;
    const { start, end } = admitted;
    const cause = isFromProgram
      ? `the leader's program has called followReplicas(${end})`
      : `the StatefulSet has ordinals.start ${start} and replicas ${end - start}`;
    return `ordinal ${ordinalOf(member.id)} is not wanted: ${cause}`;
  }
}

const never = { signal: new AbortController().signal };

async function describeStorage(
  store: LogStore,
  { id, dataDir }: RaftSettings,
  setAside: string | undefined,
): Promise<OpenedStorage> {
  const stored = await store.load(never);
  const { identity, hardState, lastIndex } = stored;
  const empty = identity.clusterId === '' && hardState.term === 0 && lastIndex === 0;
  const quarantinedState = empty && dataDir !== undefined ? await findQuarantinedState(dataDir) : undefined;
  return { identity, id, empty, lastIndex, isRestored: isNewlyRestored(stored), setAside, quarantinedState };
}

/** The state machine's content, with which `reopen` resets it. */
async function snapshotOf(stateMachine: StateMachine): Promise<readonly Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of stateMachine.snapshot(never)) chunks.push(Uint8Array.from(chunk));
  return chunks;
}

function discoveryFor(settings: RaftSettings, stopping: AbortSignal): PeerDiscovery {
  if (settings.peers !== undefined) return staticDiscovery(settings.peers);
  return new HeadlessServiceDiscovery({ ...settings, stopping });
}

async function openStore(settings: RaftSettings): Promise<{ store: LogStore; setAside: string | undefined }> {
  const { dataDir: directory, onCorruptStorage } = settings;
  if (directory === undefined) return { store: openMemoryLogStore({ uuid: randomUUID() }), setAside: undefined };
  try {
    return { store: await openLevelLogStore({ directory }), setAside: undefined };
  } catch (error) {
    if (!isRaftError(error, 'STORAGE_CORRUPT') || onCorruptStorage === 'stop') throw error;
    const setAside = await setAsideDataDirectory(directory);
    return { store: await openLevelLogStore({ directory }), setAside };
  }
}
