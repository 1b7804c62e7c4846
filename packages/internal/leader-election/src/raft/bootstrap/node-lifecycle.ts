/**
 * A node's lifecycle in its cluster, from start to stop. The node begins as the membership ConfigMap says, joins,
 * bootstraps the next generation when the majority is lost, and leaves a generation that others have abandoned.
 *
 * While a leader is known, this asks neither the API server nor peers. All waits are bounded, and an unreachable API
 * server only postpones: nothing is ever bootstrapped or abandoned on a guess.
 *
 * After a restore of its volumes, each of three replicas is intact (I), has quarantined a state (Q), is empty (E), or is silent (S). An
 * intact majority elects a leader. For the other mixtures, the first row that fits applies. The ConfigMap is absent, or it is older or
 * newer than the StatefulSet. `restored-volumes.test.ts` runs all mixtures, and `lifecycle-reports.ts` has the log lines.
 *
 * | ConfigMap    | Volumes         | Result                                        | The way out in the log                          |
 * | ------------ | --------------- | --------------------------------------------- | ----------------------------------------------- |
 * | absent       | an I or a Q     | waits                                         | restore or recover                              |
 * | absent       | EEE             | begins empty: a first install                 |                                                 |
 * | absent       | EES             | after 40 s, begins empty if a first install   | start the silent replica, or confirm            |
 * | absent       | ESS             | waits                                         | start the silent replicas, or confirm           |
 * | older        | EEE, no state   | begins empty: a reinstall that loses nothing  |                                                 |
 * | older        | only E and S    | waits                                         | start the silent replicas                       |
 * | older, newer | two of Q or E   | waits: the majority is lost                   | restore or recover                              |
 * | older, newer | at most one     | waits                                         | start the silent replicas                       |
 *
 * "No state" means that no leader has recorded `holdsState` in the ConfigMap. With that mark, EEE is a lost majority.
 *
 * No replica begins empty beside one that responds with a state, and each replica that waits logs a way out.
 */
import { type BootstrapOptions, type ClusterName, configurationOf, type NodeId, ordinalOf } from '@k8sop/raft-core';
import { sleep } from '@k8sop/runtime';
import { beginningOf, decideBeginning, bootstrapRecord } from './begin-node.ts';
import { bootstrapVerdict } from './bootstrap-rule.ts';
import { signOfLife } from './other-cluster.ts';
import {
  isLeftover,
  mayAbandon,
  type MembershipConfigMap,
  type MembershipRecord,
  nextGeneration,
  type StoredRecord,
} from './membership-config-map.ts';
import { LifecycleReports, type LifecycleReportsOptions } from './lifecycle-reports.ts';
import { describeNode, lostMajority, type SelfDescription } from './lost-majority.ts';
import type { OpenedStorage, ParticipatingNode, MemberState } from '../protocol/participating-node.ts';
import { electionGraceMs, fewestReplicas, listedIds, type RaftSettings } from '../settings/raft-settings.ts';
import { type ReplicaReading, wants } from '../membership/wanted-replicas.ts';

export interface NodeLifecycleOptions extends LifecycleReportsOptions {
  readonly node: ParticipatingNode;
  readonly storage: OpenedStorage;
  readonly configMap: MembershipConfigMap;
  /** The StatefulSet as it is now. */
  readonly replicas: (signal: AbortSignal) => Promise<ReplicaReading>;
  readonly signal: AbortSignal;
}

/**
 * What a node without a leader has found out. Undefined: the cluster may have a majority elsewhere.
 *
 * - `forming`: there is no cluster of this install yet, or it has only its initial voter.
 * - `lost`: the majority is proven to be lost.
 */
export type Outlook = 'forming' | 'lost' | undefined;

/** May stop the node, and then resolves with the storage on which it begins again. A rejection is fatal. */
export type StorageChange = () => Promise<OpenedStorage | undefined>;

export interface UnrecordedReplicas {
  readonly wanted: readonly NodeId[];
  /** By the id that was asked, with our own. A node that did not respond is absent. */
  readonly responses: ReadonlyMap<NodeId, SelfDescription>;
}

type CheckOutcome = 'settled' | 'waits' | 'suspects' | 'superseded';

const idleCheckMs = 1_000;
const firstWaitMs = 250;
const lastWaitMs = 2_000;
const identifyLimitMs = 1_000;
/** This many ordinals are asked whether there is a cluster, however few replicas are wanted now. */
const mostVoters = 7;
/** Replicas that start together respond within this time; a replica that waits longer asks less often. */
const promptMs = 10_000;

export class NodeLifecycle {
  readonly #options: NodeLifecycleOptions;
  readonly #reports: LifecycleReports;
  readonly #joined = Promise.withResolvers<void>();
  #storage: OpenedStorage;
  /** Since when each round of responses has shown that the majority is lost. */
  #suspectedAtMs: number | undefined;
  /** Since when each round of responses has shown no cluster, and there was no ConfigMap. */
  #unrecordedAtMs: number | undefined;
  /** Since when no leader is known. */
  #leaderlessAtMs: number | undefined;
  #outlook: Outlook;
  #interruption: StorageChange | undefined;

  constructor(options: NodeLifecycleOptions) {
    this.#options = options;
    this.#storage = options.storage;
    this.#reports = new LifecycleReports(options, () => this.#storage.quarantinedState);
    this.#joined.promise.catch(() => {}); // `run` reports it too
  }

  /** Resolves once the node is a member, for the first time. */
  get joined(): Promise<void> {
    return this.#joined.promise;
  }

  get outlook(): Outlook {
    return this.#outlook;
  }

  /** Runs `prepare`, and then the node until the signal aborts. @throws fatal errors of the node: a storage failure or a broken invariant. */
  async run(prepare?: StorageChange): Promise<void> {
    const { signal } = this.#options;
    try {
      this.#storage = (await prepare?.()) ?? this.#storage;
      while (!signal.aborted) {
        await this.#begin();
        this.#storage = await this.#monitor();
        this.#suspectedAtMs = undefined;
        this.#leaderlessAtMs = undefined;
      }
    } catch (error) {
      this.#joined.reject(error);
      if (!signal.aborted) throw error;
    }
  }

  /** Runs `change` in place of the next check, and resolves with its result. Call it again only after that. */
  interrupt(change: StorageChange): ReturnType<StorageChange> {
    return new Promise((resolve) => {
      this.#interruption = () => {
        this.#interruption = undefined;
        const result = change();
        resolve(result);
        return result;
      };
    });
  }

  /** The Identify responses of the recorded voters and the wanted replicas, and this node's own. */
  async askReplicas(record: MembershipRecord, reading: ReplicaReading): Promise<ReadonlyMap<NodeId, SelfDescription>> {
    const { node, settings } = this.#options;
    return await this.#askAll(idsToAsk(record, settings, reading), await node.memberState());
  }

  /** Without a ConfigMap: the wanted replicas, and the Identify responses of each replica that may belong to a cluster. */
  async askWithoutRecord(reading: ReplicaReading): Promise<UnrecordedReplicas> {
    return await this.#askWithoutRecord(reading, await this.#options.node.memberState());
  }

  /** For a leader that finds another cluster in the ConfigMap: why that cluster may be alive; undefined when it cannot be. */
  async signOfLife(record: MembershipRecord): Promise<string | undefined> {
    const { settings, replicas, signal } = this.#options;
    const reading = await replicas(signal).catch(() => 'denied' as const); // then no pod is known to be gone
    const responses = await this.askReplicas(record, reading);
    const isUnlisted = (id: NodeId): boolean => reading === 'none' && listedIds(settings)?.includes(id) === false;
    return signOfLife(record, { responses, isGone: (id) => isUnlisted(id) || isScaledAway(reading, id) });
  }

  async #begin(): Promise<void> {
    const { node, configMap, clock, signal, log, settings } = this.#options;
    const beginning = await decideBeginning({
      storage: this.#storage,
      configMap,
      signal,
      sleep: (delayMs) => sleep(clock, delayMs, { signal }),
      onRetry: (error, delayMs) => this.#reports.unreadableAtStart(error, delayMs),
    });
    await node.start(beginning.type === 'bootstrap' ? beginning.bootstrap : undefined);
    log('info', 'raft: node runs', { ordinal: settings.id - 1, begins: beginning.type });
    if (beginning.type === 'resume' || beginning.type === 'bootstrap') this.#joined.resolve();
  }

  /** Resolves with the next storage, once others have abandoned this node's generation, or an interruption has stopped the node. */
  async #monitor(): Promise<OpenedStorage> {
    const { clock, signal } = this.#options;
    for (let waitMs = firstWaitMs; ; ) {
      signal.throwIfAborted();
      const changed = await this.#interruption?.();
      if (changed !== undefined) return changed;
      let check: CheckOutcome;
      try {
        check = await this.#check();
      } catch (error) {
        signal.throwIfAborted();
        if (isFatal(error)) throw error;
        this.#suspectedAtMs = undefined;
        // While the API server fails, a leader cannot recreate a missing ConfigMap. So the wait before a bootstrap starts again.
        this.#unrecordedAtMs = undefined;
        this.#outlook = undefined;
        this.#reports.failedCheck(error);
        check = 'waits';
      }
      if (check === 'superseded') return await this.#abandonGeneration();
      waitMs = check === 'waits' ? Math.min(lastWaitMs, waitMs * 1.5) : firstWaitMs;
      await sleep(clock, check === 'settled' ? idleCheckMs : waitMs, { signal });
    }
  }

  async #check(): Promise<CheckOutcome> {
    const { node, configMap, signal, doing } = this.#options;
    const memberState = await node.memberState();
    if (this.#isLed(memberState)) {
      this.#reports.endStates();
      doing('an election is in progress'); // of interest only while none is known
      if (memberState.member) this.#outlook = undefined;
      return 'settled';
    }
    const stored = await configMap.read(signal);
    if (stored === undefined && memberState.clusterId === '') return await this.#seekUnrecorded(memberState);
    this.#unrecordedAtMs = undefined;
    if (stored === undefined) {
      this.#reports.memberWithoutConfigMap();
      return 'waits';
    }
    const { record } = stored;
    if (memberState.clusterId !== '' && memberState.clusterId !== record.clusterId) {
      this.#reports.otherCluster({ storage: memberState.clusterId, configMap: record.clusterId });
      return 'waits';
    }
    if (memberState.clusterId !== '' && record.generation > memberState.generation) return 'superseded';
    return await this.#joinOrRecover(stored, memberState);
  }

  /** Whether a leader is known, or the cluster still has time to elect one. */
  #isLed({ member, leaderId, leaderSeenMsAgo, clusterId }: MemberState): boolean {
    const { clock, settings } = this.#options;
    const nowMs = clock.nowMs();
    const graceMs = electionGraceMs(settings);
    // A learner that was removed, or is partitioned, names its last leader forever: it never campaigns.
    if (member && leaderId !== 0 && leaderSeenMsAgo < graceMs) {
      this.#leaderlessAtMs = undefined;
      this.#suspectedAtMs = undefined;
      return true;
    }
    this.#leaderlessAtMs ??= nowMs;
    return clusterId !== '' && nowMs - this.#leaderlessAtMs < graceMs;
  }

  /** Finds a replica whose cluster has lost its ConfigMap, or evidence that there is no cluster. */
  async #seekUnrecorded(memberState: MemberState): Promise<CheckOutcome> {
    const { configMap, settings, clock, replicas, signal } = this.#options;
    const { id, maxVoters, dataDir } = settings;
    const nowMs = clock.nowMs();
    const reading = await replicas(signal);
    const set = typeof reading === 'object' ? reading : undefined;
    const { wanted, responses } = await this.#askWithoutRecord(reading, memberState);
    const verdict = bootstrapVerdict({
      selfId: id,
      responses,
      replicas: wanted,
      maxVoters,
      heldMs: nowMs - (this.#unrecordedAtMs ?? nowMs),
      volumesReturn: dataDir !== undefined && reading !== 'none',
      isNewSet: set?.isNew ?? false,
      createsPods: set?.waits ?? false,
      hasSurplusPods: set?.hasSurplus ?? false,
      agreed: await configMap.isVacant(signal),
    });
    const why = reading === 'denied' ? `${verdict.why}; cannot get the StatefulSet (forbidden)` : verdict.why;
    if (verdict.type === 'join') {
      this.#unrecordedAtMs = undefined;
      const stored = await configMap.read(signal); // created meanwhile: it decides, and may name another cluster
      if (stored !== undefined) return await this.#joinOrRecover(stored, memberState);
      this.#outlook = undefined;
      this.#reports.joiningWithoutConfigMap(why);
      const admission = await this.#join(verdict, responses);
      if (admission === 'noLeader') this.#reports.leaderlessRemainder(verdict, responses);
      return admission === 'joined' ? 'settled' : 'waits';
    }
    this.#unrecordedAtMs ??= nowMs;
    this.#outlook = verdict.type === 'ask' ? undefined : 'forming';
    if (verdict.type === 'bootstrap') return await this.#bootstrapFirst(why);
    if (verdict.type === 'quarantined') {
      this.#outlook = 'lost';
      this.#reports.quarantinedCluster(why, responses);
    } else if (verdict.type === 'ask') {
      this.#reports.possibleEarlierCluster(why);
    } else {
      this.#reports.waitingToBootstrap(why);
    }
    return nowMs - this.#unrecordedAtMs < promptMs ? 'suspects' : 'waits';
  }

  async #bootstrapFirst(why: string): Promise<CheckOutcome> {
    const { configMap, signal, log } = this.#options;
    const created = await configMap.create(bootstrapRecord(this.#storage), signal);
    const beginning = created === undefined ? undefined : beginningOf(this.#storage, created.record);
    if (beginning?.type !== 'bootstrap') return 'suspects'; // another replica was first: read again
    log('info', 'raft: bootstrapping the cluster', { why });
    await this.#bootstrap(beginning.bootstrap);
    return 'settled';
  }

  /**
   * Joins the replica that leads. If the majority is proven to be lost, it decides whether to bootstrap the next generation, or to wait for
   * a person.
   */
  async #joinOrRecover(stored: StoredRecord, memberState: MemberState): Promise<CheckOutcome> {
    const { settings, replicas, clock, signal, doing } = this.#options;
    const { record } = stored;
    const { clusterId, configuration } = memberState;
    const beginning = clusterId === '' ? beginningOf(this.#storage, record) : undefined;
    if (beginning?.type === 'bootstrap') {
      await this.#bootstrap(beginning.bootstrap); // our write succeeded, and its response was lost
      return 'settled';
    }
    const startedMs = clock.nowMs();
    const reading = clusterId === '' ? await replicas(signal) : 'none';
    const electorate = [...configuration.voters, ...configuration.outgoing].map(({ id }) => id);
    const responses = await this.#askAll([...idsToAsk(record, settings, reading), ...electorate], memberState);
    const admission = await this.#join(record, responses);
    if (admission === 'joined') return 'settled';
    // A StatefulSet that is newer than the ConfigMap is either a reinstall or a restored namespace. It counts as a
    // reinstall only if each replica is empty, and none has quarantined a state.
    const areEmpty = [...responses.values()].every(({ empty, holdsQuarantine }) => empty && !holdsQuarantine);
    const isReinstall = typeof reading === 'object' && isLeftover(stored, reading) && areEmpty;
    this.#outlook = isReinstall || record.voters.length === 1 ? 'forming' : undefined;
    if (clusterId !== '') {
      if (admission === 'noLeader') this.#reports.noLeader(record, memberState, responses);
      return 'waits';
    }
    const heldMs = this.#suspectedAtMs === undefined ? 0 : startedMs - this.#suspectedAtMs;
    const isGone = (id: NodeId): boolean => settings.dataDir === undefined && isScaledAway(reading, id); // a disk comes back
    const verdict = lostMajority(record, { responses, isGone, heldMs, promiseMs: settings.electionTimeoutMs });
    doing(`asking to join; ${verdict.why}`);
    if (verdict.type === 'alive') this.#suspectedAtMs = undefined;
    else this.#suspectedAtMs ??= clock.nowMs();
    const silent = wantedIds(settings, reading).filter((id) => !responses.has(id)); // may have kept its volume
    if (verdict.type !== 'lost') {
      if (admission === 'noLeader') this.#reports.silentReplicas(silent, responses);
      return verdict.type === 'suspected' ? 'suspects' : 'waits';
    }
    this.#outlook = 'lost';
    const { why } = verdict;
    if (settings.dataDir === undefined || mayAbandon(record, clock.wallMs()))
      return await this.#bootstrapNext(stored, why);
    if (isReinstall && silent.length > 0) {
      this.#reports.incompleteReinstall(silent, responses);
      return 'suspects';
    }
    if (isReinstall && record.holdsState !== true)
      return await this.#bootstrapNext(stored, `reinstalled with empty volumes; ${why}`);
    this.#reports.lostMajority(why, record, responses);
    return 'suspects';
  }

  async #bootstrapNext(stored: StoredRecord, why: string): Promise<CheckOutcome> {
    const { configMap, settings, signal, log } = this.#options;
    const { record } = stored;
    const next = nextGeneration(record, { id: settings.id, uuid: this.#storage.identity.uuid });
    if ((await configMap.swap(stored, next, signal)) === undefined) return 'suspects'; // another replica was first: read again
    log('warn', 'raft: the majority is lost; bootstrapping the next generation', {
      why,
      generation: next.generation,
    });
    const { clusterId, generation, founder } = next;
    await this.#bootstrap({ clusterId, generation, configuration: configurationOf([founder]) });
    return 'settled';
  }

  async #bootstrap(bootstrap: BootstrapOptions): Promise<void> {
    await this.#options.node.restart(bootstrap);
    this.#joined.resolve();
  }

  async #abandonGeneration(): Promise<OpenedStorage> {
    const { node, log, doing } = this.#options;
    doing('joining the next generation');
    const storage = await node.discard();
    log('warn', 'raft: this generation was abandoned; joining the next one as a new member', {
      kept: storage.setAside ?? 'nothing (memory)',
    });
    return storage;
  }

  async #askWithoutRecord(reading: ReplicaReading, memberState: MemberState): Promise<UnrecordedReplicas> {
    const { settings } = this.#options;
    const wanted = wantedIds(settings, reading);
    const responses = await this.#askAll([...wanted, ...(listedIds(settings) ?? firstIds(mostVoters))], memberState);
    return { wanted, responses };
  }

  /** The Identify responses of these nodes, and this node's own. */
  async #askAll(
    ids: readonly NodeId[],
    { clusterId, generation }: MemberState,
  ): Promise<ReadonlyMap<NodeId, SelfDescription>> {
    const { node, settings } = this.#options;
    const { id, electionTimeoutMs } = settings;
    const others = [...new Set(ids)].filter((other) => other !== id);
    const asked = others.map(async (other) => [other, await node.identify(other, identifyLimitMs)] as const);
    const responses = new Map<NodeId, SelfDescription>();
    for (const [other, response] of await Promise.all(asked)) {
      if (response !== undefined) responses.set(other, describeNode(response));
    }
    const { identity, empty, quarantinedState } = this.#storage;
    const holdsQuarantine = quarantinedState !== undefined;
    const ours = { id, uuid: identity.uuid, clusterId, generation, empty: empty && clusterId === '', holdsQuarantine };
    const electorate = { voters: [], outgoing: [], settled: false }; // unsettled, so this node may be elected
    return responses.set(id, { ...ours, electorate, leaderId: 0, leaderSeenMsAgo: -1, promiseMs: electionTimeoutMs });
  }

  /** Sends a join request to the leaders that the responses name, then to the other members. */
  async #join(
    { clusterId, generation }: ClusterName,
    responses: ReadonlyMap<NodeId, SelfDescription>,
  ): Promise<'joined' | 'rejected' | 'noLeader'> {
    const { node, settings } = this.#options;
    const members = [...responses.values()].filter(
      (response) => response.clusterId === clusterId && response.generation === generation,
    );
    const named = members.map(({ leaderId }) => leaderId).filter((leader) => leader !== 0);
    const candidates = new Set([...named, ...members.map(({ id }) => id)]);
    for (const contact of candidates) {
      if (contact === settings.id) continue;
      const response = await node.ask(contact, { clusterId, generation });
      if (response?.type === 'joined') {
        this.#joined.resolve();
        this.#reports.endStates();
        return 'joined';
      }
      if (response?.type === 'notLeader' && response.leaderId !== 0) candidates.add(response.leaderId); // still to be visited
      if (response?.type === 'refused') {
        this.#reports.notAdmitted(contact, response.reason);
        return 'rejected';
      }
    }
    return 'noLeader';
  }
}

/** The replicas that there should be, in ascending order. */
function wantedIds(settings: Pick<RaftSettings, 'id' | 'peers'>, reading: ReplicaReading): readonly NodeId[] {
  if (typeof reading === 'object') return firstIds(reading.replicas).map((id) => id + reading.start);
  return listedIds(settings) ?? firstIds(Math.max(fewestReplicas, settings.id));
}

/** Not only the recorded voters: a stale ConfigMap does not name the current leader. */
function idsToAsk(
  { voters, pendingVoters, founder }: MembershipRecord,
  settings: Pick<RaftSettings, 'id' | 'peers'>,
  reading: ReplicaReading,
): readonly NodeId[] {
  const recorded = [...voters, ...(pendingVoters ?? []), founder].map(({ id }) => id);
  return [...recorded, ...wantedIds(settings, reading), ...(listedIds(settings) ?? [])];
}

/** The StatefulSet does not want this pod, and has no pods that it does not want. */
function isScaledAway(reading: ReplicaReading, id: NodeId): boolean {
  return typeof reading === 'object' && reading.trimmed && !wants(reading, ordinalOf(id));
}

function firstIds(count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}

/** Whether the node itself has failed, as opposed to an unreachable API server or peer. */
function isFatal(error: unknown): boolean {
  const { code } = error as { code?: unknown };
  return typeof code === 'string' && (code.startsWith('STORAGE_') || code === 'RAFT_STOPPED');
}
