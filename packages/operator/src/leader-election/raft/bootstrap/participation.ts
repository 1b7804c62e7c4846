/**
 * A node's place in its cluster, from its start to its end: it begins as the record says, joins, founds the next generation
 * when the majority is lost, and leaves a generation that others have given up.
 *
 * While a leader is known, neither the API server nor peers are asked. All waits are bounded, and an
 * unreachable API server only postpones: nothing is ever founded or given up on a guess.
 */
import {
  type BootstrapOptions,
  type ClusterName,
  configurationOf,
  type IdentifyAnswer,
  type NodeId,
  nodeIdOf,
  ordinalOf,
} from '@k8sop/raft-core';
import { type Clock, sleep } from '@k8sop/runtime';
import { beginningOf, decideBeginning, bootstrapRecord } from './begin-node.ts';
import { bootstrapVerdict } from './bootstrap-rule.ts';
import { type MembershipConfigMap, nextGeneration, type StoredRecord } from './membership-config-map.ts';
import { lostMajority, type SelfDescription } from './lost-majority.ts';
import type { OpenedStorage, ParticipatingNode, Standing } from '../protocol/participating-node.ts';
import type { RaftSettings } from '../protocol/raft-settings.ts';
import { type ReplicaReading, type ReplicaSet, wants } from '../main-thread/wanted-replicas.ts';

export interface ParticipationOptions {
  readonly node: ParticipatingNode;
  readonly storage: OpenedStorage;
  readonly configMap: MembershipConfigMap;
  readonly settings: Pick<
    RaftSettings,
    'id' | 'electionTimeoutMs' | 'maxVoters' | 'peers' | 'dataDir' | 'clusterName' | 'namespace'
  >;
  /** The StatefulSet as it is now. */
  readonly replicas: (signal: AbortSignal) => Promise<ReplicaReading>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** What is being waited for, in words; the latest holds. */
  readonly doing: (text: string) => void;
  readonly log: (
    level: 'info' | 'warn' | 'error',
    message: string,
    fields: Readonly<Record<string, string | number>>,
  ) => void;
}

type Look = 'settled' | 'waits' | 'suspects' | 'superseded';

const idleCheckMs = 1_000;
const firstWaitMs = 250;
const lastWaitMs = 2_000;
const identifyLimitMs = 1_000;
const repeatWarningMs = 60_000;
/** Taken for granted where neither a StatefulSet nor a list says how many replicas there are. */
const fewestReplicas = 3;
/** Asked whether there is a cluster, however few replicas are wanted now. */
const mostVoters = 7;
/** Replicas that start together answer within this; a replica that waits longer asks less often. */
const promptMs = 10_000;

export class Participation {
  readonly #options: ParticipationOptions;
  readonly #warnedAtMs = new Map<string, number>();
  readonly #joined = Promise.withResolvers<void>();
  #storage: OpenedStorage;
  /** Since when each round of answers has said that the majority is lost. */
  #suspectedAtMs: number | undefined;
  /** Since when each round of answers has shown no cluster, nor a record of one. */
  #unrecordedAtMs: number | undefined;
  /** Since when no leader is known. */
  #leaderlessAtMs: number | undefined;

  constructor(options: ParticipationOptions) {
    this.#options = options;
    this.#storage = options.storage;
    this.#joined.promise.catch(() => {}); // `run` reports it too
  }

  /** Resolves once the node is a member, for the first time. */
  get joined(): Promise<void> {
    return this.#joined.promise;
  }

  /** Until the signal aborts. @throws what makes the node useless: its storage, a broken invariant. */
  async run(): Promise<void> {
    const { signal } = this.#options;
    try {
      while (!signal.aborted) {
        await this.#begin();
        await this.#stay();
        this.#storage = await this.#giveUp();
      }
    } catch (error) {
      this.#joined.reject(error);
      if (!signal.aborted) throw error;
    }
  }

  async #begin(): Promise<void> {
    const { node, configMap, clock, signal, doing, log, settings } = this.#options;
    const beginning = await decideBeginning({
      storage: this.#storage,
      configMap,
      signal,
      sleep: (delayMs) => sleep(clock, delayMs, { signal }),
      onRetry: (error, delayMs) => {
        doing(`waits for the cluster's record: ${messageOf(error)}`);
        log('warn', 'raft: waits for the cluster record', { error: messageOf(error), retryMs: delayMs });
      },
    });
    await node.start(beginning.type === 'bootstrap' ? beginning.bootstrap : undefined);
    log('info', 'raft: node runs', { ordinal: settings.id - 1, begins: beginning.type });
    if (beginning.type === 'resume' || beginning.type === 'bootstrap') this.#joined.resolve();
  }

  /** Resolves when this node's generation was given up by others. */
  async #stay(): Promise<void> {
    const { clock, signal, doing, log } = this.#options;
    for (let waitMs = firstWaitMs; ; ) {
      signal.throwIfAborted();
      let look: Look;
      try {
        look = await this.#look();
      } catch (error) {
        signal.throwIfAborted();
        if (isFatal(error)) throw error;
        this.#suspectedAtMs = undefined;
        this.#unrecordedAtMs = undefined; // the leader cannot write it either
        doing(`waits for the cluster's record: ${messageOf(error)}`);
        this.#warn(log, 'raft: cannot look for the cluster', { error: messageOf(error) });
        look = 'waits';
      }
      if (look === 'superseded') return;
      waitMs = look === 'waits' ? Math.min(lastWaitMs, waitMs * 1.5) : firstWaitMs;
      await sleep(clock, look === 'settled' ? idleCheckMs : waitMs, { signal });
    }
  }

  async #look(): Promise<Look> {
    const { node, configMap, signal, doing, log } = this.#options;
    const standing = await node.standing();
    if (this.#isLed(standing)) {
      doing('one is being elected'); // of interest only while none is known
      return 'settled';
    }
    const stored = await configMap.read(signal);
    if (stored === undefined && standing.clusterId === '') return await this.#seekUnrecorded();
    this.#unrecordedAtMs = undefined;
    if (stored === undefined) {
      doing(`the cluster's record ConfigMap ${configMap.name} is gone`);
      this.#warn(log, 'raft: the cluster record is gone', { configMap: configMap.name });
      return 'waits';
    }
    const { record } = stored;
    if (standing.clusterId !== '' && standing.clusterId !== record.clusterId) {
      doing(`the record belongs to cluster ${record.clusterId}, this storage to ${standing.clusterId}`);
      this.#warn(log, 'raft: storage and record are of different clusters; give this node an empty directory', {
        storage: standing.clusterId,
        record: record.clusterId,
      });
      return 'waits';
    }
    if (standing.clusterId !== '' && record.generation > standing.generation) return 'superseded';
    return await this.#seek(stored, standing);
  }

  /** Whether a leader is known, or the cluster still has time to elect one. */
  #isLed({ member, leaderId, leaderSeenMsAgo, clusterId }: Standing): boolean {
    const { clock, settings } = this.#options;
    const nowMs = clock.nowMs();
    const graceMs = Math.max(2_000, 8 * settings.electionTimeoutMs);
    // A learner that was removed, or is cut off, names its last leader for ever: it never stands for election.
    if (member && leaderId !== 0 && leaderSeenMsAgo < graceMs) {
      this.#leaderlessAtMs = undefined;
      this.#suspectedAtMs = undefined;
      return true;
    }
    this.#leaderlessAtMs ??= nowMs;
    return clusterId !== '' && nowMs - this.#leaderlessAtMs < graceMs;
  }

  /** A replica whose cluster has lost its record, or the proof that there is none. */
  async #seekUnrecorded(): Promise<Look> {
    const { configMap, settings, clock, replicas, signal, doing, log } = this.#options;
    const { id, maxVoters, dataDir, clusterName, namespace } = settings;
    const nowMs = clock.nowMs();
    const reading = await replicas(signal);
    const set = typeof reading === 'object' ? reading : undefined;
    const { wanted, asked } = replicaIds(settings, set);
    const answers = await this.#askAll(asked);
    const verdict = bootstrapVerdict({
      selfId: id,
      answers,
      replicas: wanted,
      maxVoters,
      heldMs: nowMs - (this.#unrecordedAtMs ?? nowMs),
      volumesReturn: dataDir !== undefined && reading !== 'none',
      agreed: await configMap.isVacant(signal),
    });
    const why = reading === 'denied' ? `${verdict.why}; the StatefulSet may not be read` : verdict.why;
    if (verdict.type === 'join') {
      this.#unrecordedAtMs = undefined;
      doing(`asks ${why}, to let it in`);
      // A cluster that was founded since the first look has its record.
      if ((await configMap.read(signal)) === undefined)
        this.#warn(log, 'raft: the cluster record is gone', { configMap: configMap.name, members: why });
      return (await this.#join(verdict, answers)) ? 'settled' : 'waits';
    }
    this.#unrecordedAtMs ??= nowMs;
    if (verdict.type === 'bootstrap') return await this.#bootstrapFirst(why);
    doing(`there is no record ConfigMap ${configMap.name} yet; ${why}`);
    if (verdict.type === 'ask') {
      const command = `k8sop-raft recover ${clusterName} --namespace ${namespace}`;
      this.#warn(log, 'raft: no cluster record, and no replica to ask; start the silent replicas, or run the command', {
        why,
        command,
      });
    }
    return nowMs - this.#unrecordedAtMs < promptMs ? 'suspects' : 'waits';
  }

  async #bootstrapFirst(why: string): Promise<Look> {
    const { configMap, signal, log } = this.#options;
    const created = await configMap.create(bootstrapRecord(this.#storage), signal);
    const beginning = created === undefined ? undefined : beginningOf(this.#storage, created.record);
    if (beginning?.type !== 'bootstrap') return 'suspects'; // another replica was first: read again
    log('info', 'raft: founds the cluster', { why });
    await this.#bootstrap(beginning.bootstrap);
    return 'settled';
  }

  /** A replica that leads, or the proof that none can. */
  async #seek(stored: StoredRecord, { clusterId, generation }: Standing): Promise<Look> {
    const { settings, clock, doing, log } = this.#options;
    const { record } = stored;
    const beginning = clusterId === '' ? beginningOf(this.#storage, record) : undefined;
    if (beginning?.type === 'bootstrap') {
      await this.#bootstrap(beginning.bootstrap); // our record was written, and its answer was lost
      return 'settled';
    }
    const startedMs = clock.nowMs();
    const recorded = [...record.voters, ...(record.pendingVoters ?? []), record.founder].map((member) => member.id);
    const answers = await this.#askAll([...recorded, ...(listedIds(settings) ?? [])]);
    if (await this.#join(record, answers)) return 'settled';
    if (clusterId !== '') {
      const silent = record.voters.filter(({ id }) => !answers.has(id)).map(({ id }) => id - 1);
      const why =
        silent.length === 0
          ? `no leader of generation ${generation} answers`
          : `of the voters ${record.voters.map(({ id }) => id - 1).join(', ')}, no answer from ${silent.join(', ')}: start them, or let them be reached`;
      doing(why);
      this.#warn(log, 'raft: no leader', { why });
      return 'waits';
    }
    const heldMs = this.#suspectedAtMs === undefined ? 0 : startedMs - this.#suspectedAtMs;
    const isGone = await this.#scaledAway();
    const verdict = lostMajority(record, { answers, isGone, heldMs, promiseMs: settings.electionTimeoutMs });
    doing(`asks to join; ${verdict.why}`);
    if (verdict.type === 'alive') this.#suspectedAtMs = undefined;
    else this.#suspectedAtMs ??= clock.nowMs();
    if (verdict.type === 'lost') return await this.#bootstrapNext(stored, verdict.why);
    return verdict.type === 'suspected' ? 'suspects' : 'waits';
  }

  /** Whose memory is gone with its pod. A disk comes back when its pod does. */
  async #scaledAway(): Promise<(id: NodeId) => boolean> {
    const { settings, replicas, signal } = this.#options;
    const set = settings.dataDir === undefined ? await replicas(signal) : undefined;
    return (id) => typeof set === 'object' && set.trimmed && !wants(set, ordinalOf(id));
  }

  /** Founds the next generation, if that may be done without asking a person, or a person was asked. */
  async #bootstrapNext(stored: StoredRecord, why: string): Promise<Look> {
    const { configMap, settings, signal, doing, log } = this.#options;
    const { record } = stored;
    const command = `k8sop-raft recover ${settings.clusterName} --namespace ${settings.namespace}`;
    if (settings.dataDir !== undefined && record.abandon !== record.generation) {
      doing(`the majority is lost (${why}): restore their volumes, or run ${command}`);
      this.#warn(log, 'raft: the majority is lost; restore the volumes, or run the command', { why, command });
      return 'suspects';
    }
    const next = nextGeneration(record, { id: settings.id, uuid: this.#storage.identity.uuid });
    if ((await configMap.swap(stored, next, signal)) === undefined) return 'suspects'; // another replica was first: read again
    log('warn', 'raft: the majority is lost; this node founds the next generation', {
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

  async #giveUp(): Promise<OpenedStorage> {
    const { node, log, doing } = this.#options;
    doing('joins the next generation');
    const storage = await node.discard();
    this.#suspectedAtMs = undefined;
    this.#leaderlessAtMs = undefined;
    log('warn', 'raft: this generation was given up; joining the next one as a new member', {
      kept: storage.setAside ?? 'nothing (memory)',
    });
    return storage;
  }

  /** What they say of themselves, and what we would. */
  async #askAll(ids: readonly NodeId[]): Promise<ReadonlyMap<NodeId, SelfDescription>> {
    const { node, settings } = this.#options;
    const { id, electionTimeoutMs } = settings;
    const others = [...new Set(ids)].filter((other) => other !== id);
    const asked = others.map(async (other) => [other, await node.identify(other, identifyLimitMs)] as const);
    const answers = new Map<NodeId, SelfDescription>();
    for (const [other, answer] of await Promise.all(asked)) {
      if (answer !== undefined) answers.set(other, describe(answer));
    }
    const { identity, empty } = this.#storage;
    const { uuid, clusterId, generation } = identity;
    const ours = { id, uuid, clusterId, generation, empty, leaderId: 0, leaderSeenMsAgo: -1 };
    return answers.set(id, { ...ours, promiseMs: electionTimeoutMs });
  }

  /** Asks the replicas that may lead, as the answers say; then those that follow a leader. */
  async #join({ clusterId, generation }: ClusterName, answers: ReadonlyMap<NodeId, SelfDescription>): Promise<boolean> {
    const { node, settings, log } = this.#options;
    const members = [...answers.values()].filter(
      (answer) => answer.clusterId === clusterId && answer.generation === generation,
    );
    const named = members.map(({ leaderId }) => leaderId).filter((leader) => leader !== 0);
    const candidates = new Set([...named, ...members.map(({ id }) => id)]);
    for (const contact of candidates) {
      if (contact === settings.id) continue;
      const answer = await node.ask(contact, { clusterId, generation });
      if (answer?.type === 'joined') {
        this.#joined.resolve();
        return true;
      }
      if (answer?.type === 'notLeader' && answer.leaderId !== 0) candidates.add(answer.leaderId); // still to be visited
      if (answer?.type === 'refused') {
        this.#options.doing(`${contact - 1} does not admit us: ${answer.reason}`);
        this.#warn(log, 'raft: not admitted', { by: contact - 1, reason: answer.reason });
        return false;
      }
    }
    return false;
  }

  /** The same sentence at most once a minute, whatever numbers it names; another reason is another sentence. */
  #warn(log: ParticipationOptions['log'], message: string, fields: Readonly<Record<string, string | number>>): void {
    const nowMs = this.#options.clock.nowMs();
    const sentence = `${message} ${JSON.stringify(fields)}`.replaceAll(/\d+/g, '#');
    const last = this.#warnedAtMs.get(sentence);
    if (last !== undefined && nowMs - last < repeatWarningMs) return;
    this.#warnedAtMs.set(sentence, nowMs);
    log('warn', message, fields);
  }
}

/** Replicas that there should be, and others that may know of a cluster. */
function replicaIds(
  settings: Pick<RaftSettings, 'id' | 'peers'>,
  set: ReplicaSet | undefined,
): { readonly wanted: readonly NodeId[]; readonly asked: readonly NodeId[] } {
  const listed = listedIds(settings);
  const likely = listed ?? firstIds(Math.max(fewestReplicas, settings.id));
  const wanted =
    set === undefined ? [...new Set([...likely, settings.id])] : firstIds(set.replicas).map((id) => id + set.start);
  return { wanted, asked: [...wanted, ...(listed ?? firstIds(mostVoters))] };
}

function listedIds({ peers }: Pick<RaftSettings, 'peers'>): readonly NodeId[] | undefined {
  return peers === undefined ? undefined : Object.keys(peers).map((ordinal) => nodeIdOf(Number(ordinal)));
}

function firstIds(count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}

function describe({ hello, empty, leaderId, leaderSeenMsAgo }: IdentifyAnswer): SelfDescription {
  const { id, uuid, clusterId, generation, promiseMs } = hello;
  return { id, uuid, clusterId, generation, empty, leaderId, leaderSeenMsAgo, promiseMs };
}

/** The node's own end, as opposed to an API server or a peer that is away. */
function isFatal(error: unknown): boolean {
  const { code } = error as { code?: unknown };
  return typeof code === 'string' && (code.startsWith('STORAGE_') || code === 'RAFT_STOPPED');
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
