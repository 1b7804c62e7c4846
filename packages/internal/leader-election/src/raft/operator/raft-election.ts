/**
 * Leadership by Raft among the operator's own replicas: the consensus thread elects, shared memory holds the lease, and the
 * gate lets the controllers work while it lasts.
 */
import { isRaftError, ordinalOf, RaftError } from '@k8sop/raft-core';
import {
  type CheckResult,
  type Counter,
  type Gauge,
  type Logger,
  type ReplicatedState,
  RuntimeError,
  sleep,
} from '@k8sop/runtime';
import { containerLimitBytes, redactedMessageOf } from '@k8sop/runtime/internal';
import type { ElectionPorts, OpenElection } from '../../election.ts';
import { ApiSilence } from './api-silence.ts';
import { discardAdvice } from '../bootstrap/recovery-advice.ts';
import { KubernetesMembership } from '../kubernetes/kubernetes-membership.ts';
import { type GrantedLease, LeaseGate } from '../../lease-gate.ts';
import { mapSizeReport } from './map-size-report.ts';
import type { LeaderWork } from '../protocol/node-api.ts';
import type { ElectionReport, NodeReport } from '../protocol/node-report.ts';
import type { OpenedStorage } from '../protocol/participating-node.ts';
import type { RaftSettings } from '../settings/raft-settings.ts';
import { longestHoldMs, raftHealth, raftReadiness, startHoldMs } from './raft-readiness.ts';
import { RaftThread } from '../thread/raft-thread.ts';
import type { LapseEvent, NodeView, RoleChange } from '../thread/raft-thread-protocol.ts';
import { ReplicatedMap, withoutWrites } from './replicated-map.ts';
import { serveControl } from '../restore/control-server.ts';
import { RoleLog } from './role-log.ts';
import { quarantineMessage, startupWarnings } from '../settings/startup-warnings.ts';
import type { ReplicaReading } from '../membership/wanted-replicas.ts';

/** How long a leader waits to learn whether a peer reaches the API server. */
const identifyLimitMs = 1_000;
/** How often a process that stops asks whether its peers stop too. */
const peersStopIntervalMs = 250;
/** A consensus thread that hangs for this long needs a new process. */
const threadLimitMs = 30_000;

/** For the errors of calls that fail only with the node, which reports its failure itself. */
const reportedByNode = (): undefined => undefined;

/** Opens the node, which then bootstraps or joins in the background. Rejects only if the storage is unusable. */
export async function openRaftElection(settings: RaftSettings, ports: ElectionPorts): Promise<OpenElection> {
  const election = new RaftElection(settings, ports);
  await election.open();
  return election;
}

class RaftElection implements OpenElection {
  readonly gate: LeaseGate;
  readonly #settings: RaftSettings;
  readonly #ports: ElectionPorts;
  readonly #logger: Logger;
  readonly #problems: Counter;
  readonly #lapses: Counter;
  readonly #expiry: Gauge;
  /** Aborted once the node must not ask to join again. */
  readonly #stop = new AbortController();
  /** Aborted after the departure, which may have to read the StatefulSet and to record a successor. */
  readonly #closed = new AbortController();
  readonly #silence: ApiSilence;
  readonly #roleLog = new RoleLog();
  #thread: RaftThread | undefined;
  #membership: KubernetesMembership | undefined;
  #control: Disposable | undefined;
  #view: NodeView | undefined;
  #problem = 'the node is starting';
  #failure: Error | undefined;
  #wasReady = false;
  #hasKeys = false;
  readonly #openedAtMs: number;
  /** Undefined until the API server has responded. */
  #holdMs: number | undefined;
  #background: Promise<unknown> = Promise.resolve();

  constructor(settings: RaftSettings, ports: ElectionPorts) {
    this.#settings = settings;
    this.#ports = ports;
    this.#logger = ports.logger;
    this.#openedAtMs = ports.clock.nowMs();
    this.#silence = new ApiSilence(this.#openedAtMs);
    this.#problems = ports.metrics.counter({
      name: 'k8sop_raft_problems_total',
      help: 'Warnings that need an administrator, such as rejected peers and unusable certificates.',
      labels: [],
    });
    this.#lapses = ports.metrics.counter({
      name: 'k8sop_raft_lease_lapses_total',
      help: 'Leases that expired because this leader or a majority stalled or was unreachable. A lapse usually aborts the running reconciles.',
      labels: [],
    });
    this.#expiry = ports.metrics.gauge({
      name: 'k8sop_raft_certificate_expiry_timestamp_seconds',
      help: 'When the peer certificate and the CA that issued it expire, as Unix time in seconds.',
      labels: ['file'],
    });
    this.gate = new LeaseGate({
      clock: ports.clock,
      takeoverGraceMs: settings.takeoverGraceMs,
      confirm: () => this.#started.node.confirm(),
      transfer: () => void this.#thread?.node.transfer('ends').catch(reportedByNode),
      onStopped: ({ term }) => this.#thread?.stopped(term),
      // Caches and connections are closed afterwards: that work would take CPU from the election.
      onEnded: ({ stopped }) => this.#beginDeparture(stopped ? 'over' : 'ends'),
    });
  }

  readonly replicated: ReplicatedState = new ReplicatedMap(() =>
    this.#settings.dataDir === undefined ? withoutWrites(this.#started.map) : this.#started.map,
  );

  readonly readyChecks = [{ name: 'raft', check: (): CheckResult => this.#ready() }];
  readonly liveChecks = [
    {
      name: 'raft',
      check: (): CheckResult => {
        if (this.#failure !== undefined) return { ok: false, detail: this.#failure.message };
        const silentMs = this.#thread?.lease.sinceBeatMs('consensus') ?? 0;
        if (silentMs < threadLimitMs) return { ok: true };
        return { ok: false, detail: `the consensus thread has been blocked for ${Math.round(silentMs / 1_000)} s` };
      },
    },
  ];

  /** What `k8sop-raft status` shows. */
  readonly pages = {
    '/raft': async (): Promise<ElectionReport> => ({ ...(await this.#report()), health: this.#health() }),
  };

  async open(): Promise<void> {
    for (const { message, remedy } of startupWarnings(this.#settings)) this.#logger.warn(message, { remedy });
    const reportSize = mapSizeReport({ ...this.#ports, memoryLimitBytes: containerLimitBytes });
    const { thread, storage } = await RaftThread.open(this.#settings, {
      leadership: ({ clusterId, generation, term }) => this.#granted({ clusterId, generation, term }),
      revoke: (term) => {
        if (!this.gate.revoke(`term ${term} is over`)) this.#thread?.stopped(term);
      },
      view: (view, changes) => this.#seen(view, changes),
      lapse: (event) => this.#reportLapse(event),
      size: (size) => {
        this.#hasKeys = size.keys > 0;
        reportSize(size);
      },
      slowWrite: (pendingMs) =>
        this.#logger.warn('raft: a write to the disk is slow', { directory: this.#settings.dataDir, pendingMs }),
      problem: (message) => this.#warn(message),
      certificates: ({ certExpiresAtMs, caExpiresAtMs }) => {
        this.#expiry.set(certExpiresAtMs / 1000, { file: 'cert' });
        this.#expiry.set(caExpiresAtMs / 1000, { file: 'ca' });
      },
      kubernetes: {
        record: (change) => membership.recordVoters(change, this.#closed.signal),
        readWanted: () => membership.readWanted(this.#closed.signal),
      },
    });
    if (storage.isRestored) {
      await thread[Symbol.asyncDispose]();
      throw new RaftError(
        'RAFT_INVALID_OPTION',
        `data directory ${this.#settings.dataDir} was restored from a backup file, and an operator cannot start on it. ` +
          'Move the directory aside, start the replica, and give it the backup with k8sop-raft restore',
      );
    }
    this.#thread = thread;
    if (storage.setAside !== undefined) this.#logger.error(quarantineMessage, { kept: storage.setAside });
    void thread.ended.then((error) => this.#ended(error));
    const membership: KubernetesMembership = this.#createMembership(thread, storage);
    this.#membership = membership;
    this.#background = membership.run().catch((error: unknown) => this.#ended(error as Error));
    this.#control = await this.#serveControl(thread, membership);
  }

  /** A silent peer may be partitioned and serve webhooks, so only responses count. */
  async allReplicasStop(): Promise<boolean> {
    const { node } = this.#started;
    await node.beginStopping();
    const { ordinal: own, members } = await this.#report();
    const running = new Set(members.map(({ ordinal }) => ordinal).filter((ordinal) => ordinal !== own));
    if (running.size === 0) return false;
    while (running.size > 0) {
      const ask = async (ordinal: number): Promise<unknown> =>
        (await node.identify(ordinal + 1, identifyLimitMs))?.cannotWork && running.delete(ordinal);
      await Promise.all([...running].map(ask));
      await sleep(this.#ports.clock, peersStopIntervalMs, { signal: this.#stop.signal }); // also after the last round: the peers ask too
    }
    this.#logger.info('raft: all replicas stop');
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const thread = this.#thread;
    if (this.#stop.signal.aborted || thread === undefined) return;
    this.#control?.[Symbol.dispose]();
    const reason = new RuntimeError('SHUTTING_DOWN', 'the process stops');
    this.#stop.abort(reason);
    if (this.#failure === undefined) {
      await this.#beginDeparture('ends'); // the gate has not begun it if it never ran
      const result = await thread.node.finishDeparture().catch(reportedByNode);
      this.#logger.info('raft: node stops', { ...result });
    }
    this.#closed.abort(reason);
    await thread[Symbol.asyncDispose]();
    await this.#background;
  }

  get #started(): RaftThread {
    if (this.#thread !== undefined && this.#failure === undefined) return this.#thread;
    throw new RuntimeError('REPLICATION_UNAVAILABLE', this.#failure?.message ?? 'the node has not started');
  }

  /** Call it once the leader's work has stopped. Resolves when the leadership transfer is over. */
  async #beginDeparture(work: LeaderWork): Promise<void> {
    const node = this.#thread?.node;
    const storage = this.#settings.dataDir === undefined ? 'stateless' : 'disk';
    await Promise.all([node?.beginDeparture(storage, work), node?.reportWorkStopped()]).catch(reportedByNode);
  }

  #report(): Promise<NodeReport> {
    const { node, lease } = this.#started;
    return node.report(lease.read().remainingMs);
  }

  #createMembership(thread: RaftThread, storage: OpenedStorage): KubernetesMembership {
    const { clock, client } = this.#ports;
    return new KubernetesMembership({
      node: thread.node,
      restores:
        this.#settings.dataDir === undefined
          ? undefined
          : { node: thread.onDisk, memoryLimitBytes: containerLimitBytes },
      storage,
      settings: this.#settings,
      client,
      clock,
      signal: this.#stop.signal,
      recoveryAdvice: discardAdvice,
      confirmVoters: (voters) => this.#started.node.confirmVoters(voters),
      found: (replicas) => void thread.node.setReplicas(replicas).catch(reportedByNode),
      read: (reading) => this.#apiRead(reading),
      denied: (message) => this.#warn(message),
      holdsState: () => this.#hasKeys,
      doing: (text) => {
        this.#problem = text;
      },
      log: (level, message, fields) => this.#logger[level](message, fields),
    });
  }

  /** An operator that cannot create the socket works without it. */
  async #serveControl({ onDisk }: RaftThread, { restore }: KubernetesMembership): Promise<Disposable | undefined> {
    const { dataDir } = this.#settings;
    if (dataDir === undefined || restore === undefined) return undefined;
    try {
      return await serveControl({ dataDir, node: onDisk, restore, clock: this.#ports.clock });
    } catch (error) {
      const fields = { error: redactedMessageOf(error), remedy: 'mount a writable /dev/shm' };
      this.#logger.info('raft: no control socket, so k8sop-raft cannot back up or restore this replica', fields);
      return undefined;
    }
  }

  /** Handles each read of the StatefulSet, which happens every few seconds. */
  #apiRead(reading: ReplicaReading | Error): void {
    void this.#thread?.node.setCannotWork(reading instanceof Error).catch(reportedByNode);
    if (reading instanceof Error) {
      void this.#transferIfCutOff(reading).catch(reportedByNode);
      return;
    }
    this.#silence.end(this.#ports.clock.nowMs());
    this.#holdMs ??= startHoldMs(this.#membership?.set);
  }

  /** An outage that hits all voters leaves leadership where it is. */
  async #transferIfCutOff({ message }: Error): Promise<void> {
    const { node } = this.#started;
    const { role, ordinal: own, members } = await this.#report();
    const others = members.filter((member) => role === 'leader' && member.role === 'voter' && member.ordinal !== own);
    const peers = await Promise.all(others.map(({ ordinal }) => node.identify(ordinal + 1, identifyLimitMs)));
    const canOthersWork = peers.some((peer) => peer !== undefined && peer.cannotWork !== true);
    if (others.length > 0 && !canOthersWork)
      this.#logger.debug('raft: no voter reaches the API server; keeping the leadership');
    if (!this.#silence.shouldTransfer(this.#ports.clock.nowMs(), { canOthersWork })) return;
    this.#logger.warn('raft: no usable response from the API server; transferring leadership', { error: message });
    await node.transfer('ends');
  }

  #warn(problem: string): void {
    this.#problems.inc();
    this.#logger.warn('raft: needs attention', { problem });
  }

  #reportLapse(event: LapseEvent): void {
    const gapMs = Math.round(event.gapMs);
    if (event.type === 'lapse') {
      this.#lapses.inc();
      this.#logger.warn('raft: the lease lapsed, which usually aborts running reconciles', { gapMs, term: event.term });
    } else {
      this.#logger.warn('raft: raising the timeouts after repeated lapses', { gapMs, ...event.timing });
    }
  }

  #granted(lease: Omit<GrantedLease, 'remainingMs'>): void {
    const { lease: shared } = this.#started;
    this.gate.grant({ ...lease, remainingMs: () => shared.remainingMsOf(lease) });
  }

  #seen(view: NodeView | undefined, changes: readonly RoleChange[]): void {
    this.#view = view;
    for (const { role, term, leaderId, atMs } of changes.filter((change) => this.#roleLog.shouldLog(change)))
      this.#logger.info('raft: role changed', { role, term, leader: leaderId - 1, at: new Date(atMs).toISOString() });
  }

  #health(): CheckResult {
    if (this.#failure !== undefined) return { ok: false, detail: this.#failure.message };
    return raftHealth(this.#view, this.#problem);
  }

  #ready(): CheckResult {
    if (this.#failure !== undefined) return this.#health();
    const { id, maxVoters } = this.#settings;
    if (this.#view?.member === 'none') this.#wasReady = false;
    const readiness = raftReadiness(this.#view, {
      ordinal: ordinalOf(id),
      maxVoters,
      doing: this.#problem,
      outlook: this.#membership?.lifecycle.outlook,
      set: this.#membership?.set,
      wasReady: this.#wasReady,
      isHeld: this.#ports.clock.nowMs() - this.#openedAtMs < (this.#holdMs ?? longestHoldMs),
    });
    this.#wasReady ||= readiness.ok && this.#health().ok && this.#membership?.set !== undefined;
    const denial = this.#view?.role === 'leader' ? this.#membership?.denial : undefined;
    return denial === undefined ? readiness : { ...readiness, detail: `${readiness.detail}; ${denial}` };
  }

  #ended(error: Error | undefined): void {
    if (error === undefined || this.#stop.signal.aborted || this.#failure !== undefined) return;
    this.#failure = error;
    this.gate.fail(error); // the process exits, and the kubelet restarts it
    this.#logger.error('raft: node failed; this process cannot lead', {
      code: isRaftError(error) ? error.code : 'INTERNAL',
      error: error.message,
    });
  }
}
