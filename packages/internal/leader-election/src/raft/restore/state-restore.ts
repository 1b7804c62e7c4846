/**
 * `k8sop-raft restore` and `recover --keep-state`, inside the replica. A recovery is a restore from the replica's own log.
 *
 * 1. **Prove** that no other replica can lead.
 * 2. **Stage** a complete storage of the next generation beside the one in use.
 * 3. **Commit**: check the proof again, stop the node, seal the staged storage, and name it as the initial member in the membership
 *    ConfigMap. That compare-and-swap is the only commit point.
 * 4. **Settle**, before the node listens again: adopt the sealed storage if the ConfigMap names it, and quarantine it otherwise. A start
 *    after a crash does the same.
 *
 * The initial member never exists without its data, so no reconcile sees an empty or partial map. If the ConfigMap is missing, step 3
 * first creates it with the content of `presumed-record.ts`.
 */
import { randomUUID } from 'node:crypto';
import { isRaftError, RaftError } from '@k8sop/raft-core';
import { sleep } from '@k8sop/runtime';
import { redactedMessageOf } from '@k8sop/runtime/internal';
import { withinLimit } from '../../within-limit.ts';
import { describeNode } from '../bootstrap/lost-majority.ts';
import { type MembershipRecord, nextGeneration, type StoredRecord } from '../bootstrap/membership-config-map.ts';
import type { NodeLifecycle, NodeLifecycleOptions } from '../bootstrap/node-lifecycle.ts';
import { forbiddenVerb, rbacAdvice } from '../bootstrap/rbac-advice.ts';
import { type MapSize, memoryShortage } from '../protocol/map-size.ts';
import type { OpenedStorage } from '../protocol/participating-node.ts';
import type { RestorableNode, StagedStorage } from '../protocol/restorable-node.ts';
import { presumedRecord, unrecordedDoubt } from './presumed-record.ts';
import {
  isMarkedByOwnLeader,
  possibleLoss,
  type RestoreFacts,
  type RestoreSource,
  type RestoreVerdict,
  restoreVerdict,
} from './restore-rule.ts';

export interface StateRestoreOptions
  extends Pick<NodeLifecycleOptions, 'configMap' | 'settings' | 'replicas' | 'clock' | 'signal' | 'doing' | 'log'> {
  readonly node: RestorableNode;
  readonly lifecycle: Pick<NodeLifecycle, 'askReplicas' | 'askWithoutRecord' | 'interrupt'>;
  /** The container's memory limit; 0 if there is none. */
  readonly memoryLimitBytes: () => number;
}

/** What the command prints before it changes anything. */
export interface RestorePlan {
  readonly clusterName: string;
  readonly namespace: string;
  readonly verdict: RestoreVerdict;
  readonly loss: string;
}

export interface RestoreResult {
  readonly generation: number;
  /** The folder with the former files. */
  readonly kept: string | undefined;
}

interface Survey {
  /** Undefined: the ConfigMap is missing. */
  readonly stored: StoredRecord | undefined;
  readonly facts: RestoreFacts;
}

const proofIntervalMs = 250;
const requestLimitMs = 10_000;
const retryMs = 1_000;

export class StateRestore {
  readonly #options: StateRestoreOptions;
  readonly #newClusterId = randomUUID();
  #isRunning = false;

  constructor(options: StateRestoreOptions) {
    this.#options = options;
  }

  async plan(source: RestoreSource): Promise<RestorePlan> {
    const { clusterName, namespace } = this.#options.settings;
    try {
      const { facts } = await this.#survey(source, 0);
      return { clusterName, namespace, verdict: restoreVerdict(facts), loss: possibleLoss(facts) };
    } catch (error) {
      if (!isRaftError(error, 'RAFT_STOPPED')) throw unchanged(error);
      const why = 'this replica is starting, or finishing an earlier restore; /readyz?verbose says what it waits for';
      return { clusterName, namespace, verdict: { type: 'pending', why }, loss: '' };
    }
  }

  /**
   * Restores `backup`, or without one the replica's own log. `cancel` has no effect once the node is being stopped.
   * @throws an error that says why nothing was changed; `RAFT_STOPPED` if the process stops or fails, and its next start decides.
   */
  async restore(backup: ReadableStream<Uint8Array> | undefined, cancel: AbortSignal): Promise<RestoreResult> {
    if (this.#isRunning) throw unchanged(new Error('another restore is in progress in this replica'));
    this.#isRunning = true;
    try {
      const signal = AbortSignal.any([cancel, this.#options.signal]);
      const proof = await this.#prove(backup === undefined ? 'ownLog' : 'backup', signal).catch(rethrowUnchanged);
      const staged = await this.#stage(proof, backup).catch((error: unknown) => this.#giveUp(error));
      return await this.#commit(proof, staged, signal);
    } finally {
      this.#isRunning = false;
    }
  }

  /** Step 4. It waits for the API server without a limit, but only if a storage is sealed. @returns undefined if none is. */
  async settle(): Promise<OpenedStorage | undefined> {
    const { node, log } = this.#options;
    let storage: OpenedStorage | undefined;
    for (const uuid of await node.sealed()) {
      const isCommitted = await this.#awaitDecision(uuid);
      storage = await node.unseal(uuid, isCommitted ? 'adopt' : 'reject');
      const { identity, setAside: kept = '' } = storage;
      if (isCommitted) log('warn', 'raft: the state was restored', { generation: identity.generation, kept });
      else log('warn', 'raft: a restore was cancelled, and the state is unchanged', { kept });
    }
    return storage;
  }

  async #prove(source: RestoreSource, signal: AbortSignal): Promise<Survey> {
    const { clock } = this.#options;
    for (let sinceMs: number | undefined; ; await sleep(clock, proofIntervalMs, { signal })) {
      const survey = await this.#survey(source, sinceMs === undefined ? 0 : clock.nowMs() - sinceMs);
      const { type, why } = restoreVerdict(survey.facts);
      if (type === 'proven') return survey;
      if (type !== 'suspected') throw new Error(why);
      sinceMs ??= clock.nowMs();
    }
  }

  /** The generation exceeds each known one, and that of the backup, so fencing tokens grow. */
  async #stage({ facts }: Survey, backup: ReadableStream<Uint8Array> | undefined): Promise<StagedStorage> {
    const { record, responses } = facts;
    const generation = 1 + Math.max(record.generation, ...[...responses.values()].map((node) => node.generation));
    const staged = await this.#options.node.stage({ clusterId: record.clusterId, generation }, backup);
    if (staged.size !== undefined) this.#assertFits(staged.size);
    return staged;
  }

  #assertFits(size: MapSize): void {
    const shortage = memoryShortage(size, this.#options.memoryLimitBytes(), 1);
    if (shortage !== undefined) throw new Error(`the backup is too large: ${shortage}; raise the memory limit first`);
  }

  /** The lifecycle pauses meanwhile, so that it neither joins, bootstraps nor discards. */
  async #commit(proof: Survey, staged: StagedStorage, signal: AbortSignal): Promise<RestoreResult> {
    const { node, lifecycle, configMap } = this.#options;
    let problem: unknown;
    const storage = await lifecycle.interrupt(async () => {
      const stored = await this.#confirm(proof, signal).catch((error: unknown) => void (problem = error));
      if (stored === undefined) return undefined;
      await node.seal(staged.uuid);
      problem = await this.#swap(stored, proof.facts, staged);
      return await this.settle();
    });
    if (storage?.identity.uuid === staged.uuid) return { generation: staged.generation, kept: storage.setAside };
    return await this.#giveUp(problem ?? new Error(`ConfigMap ${configMap.name} has changed; run the command again`));
  }

  /** Staging takes time, in which a lost disk may have come back. @returns the ConfigMap to swap. */
  async #confirm(proof: Survey, signal: AbortSignal): Promise<StoredRecord> {
    const { source, record, self, heldMs } = proof.facts;
    const { stored, facts } = await this.#survey(source, heldMs);
    const { type, why } = restoreVerdict(facts);
    if (type !== 'proven') throw new Error(why);
    const isSameCluster = facts.record.clusterId === record.clusterId && facts.record.generation === record.generation;
    const isSameLog = source === 'backup' || facts.self.lastIndex === self.lastIndex;
    if (!isSameCluster || !isSameLog) throw new Error('the cluster has changed meanwhile; run the command again');
    const writable = await this.#rewrite(stored, facts);
    signal.throwIfAborted();
    return writable;
  }

  /** Writes the content of the proof. A node that stopped, and then may not write the ConfigMap, could neither commit nor cancel. */
  async #rewrite(stored: StoredRecord | undefined, facts: RestoreFacts): Promise<StoredRecord> {
    const { configMap, settings } = this.#options;
    const write =
      stored === undefined
        ? this.#request((signal) => configMap.create(facts.record, signal))
        : this.#update(stored, facts, (record) => record);
    const written = await write.catch((error: unknown) => {
      if (forbiddenVerb(error) === undefined) throw error;
      throw new Error(`${redactedMessageOf(error)}; ${rbacAdvice(settings)}`, { cause: error });
    });
    if (written === undefined) throw new Error(`ConfigMap ${configMap.name} has changed; run the command again`);
    return written;
  }

  /** A failed request may still take effect, so only `settle` knows the outcome. @returns the request's error, if any. */
  async #swap(stored: StoredRecord, facts: RestoreFacts, { uuid, generation }: StagedStorage): Promise<unknown> {
    const restored = (record: MembershipRecord): MembershipRecord => ({
      ...nextGeneration(record, { id: this.#options.settings.id, uuid }),
      generation,
      restored: true,
      // Without it, empty pods could take this for a reinstall, and bootstrap unasked.
      ...(record.statefulSet === undefined ? {} : { statefulSet: record.statefulSet }),
    });
    return await this.#update(stored, facts, restored).then(
      () => undefined,
      (error: unknown) => error,
    );
  }

  /** A compare-and-swap, which is retried if this replica's own leader was first. @returns undefined after any other change. */
  async #update(
    stored: StoredRecord,
    facts: RestoreFacts,
    change: (record: MembershipRecord) => MembershipRecord,
  ): Promise<StoredRecord | undefined> {
    const { configMap } = this.#options;
    const written = await this.#request((signal) => configMap.swap(stored, change(stored.record), signal));
    if (written !== undefined) return written;
    const current = await this.#request((signal) => configMap.read(signal));
    const isOwnWrite =
      current !== undefined && isMarkedByOwnLeader({ ...facts, record: stored.record }, current.record);
    return isOwnWrite ? await this.#update(current, facts, change) : undefined;
  }

  async #awaitDecision(uuid: string): Promise<boolean> {
    const { clock, signal, doing, log } = this.#options;
    for (let attempt = 0; ; attempt++) {
      try {
        return await this.#request((limit) => this.#decide(uuid, limit));
      } catch (error) {
        signal.throwIfAborted();
        const fields = { error: redactedMessageOf(error) };
        doing(`waiting for the membership ConfigMap, to finish a restore: ${fields.error}`);
        if (attempt % 60 === 0) log('warn', 'raft: waiting for the membership ConfigMap, to finish a restore', fields);
        await sleep(clock, retryMs, { signal });
      }
    }
  }

  /**
   * Whether the restore is committed. A swap may still be in flight, also that of a process that crashed, so "no" needs a write of its
   * own: it changes the `resourceVersion` that the swap requires. Repeating the swap instead would rest on an outdated proof.
   */
  async #decide(uuid: string, signal: AbortSignal): Promise<boolean> {
    const { configMap } = this.#options;
    for (;;) {
      const stored = await configMap.read(signal);
      if (stored === undefined || stored.record.cancelledRestore === uuid) return false;
      if (stored.record.founder.uuid === uuid) return true;
      await configMap.swap(stored, { ...stored.record, cancelledRestore: uuid }, signal);
    }
  }

  async #giveUp(error: unknown): Promise<never> {
    await this.#options.node.unstage();
    throw unchanged(error);
  }

  async #survey(source: RestoreSource, heldMs: number): Promise<Survey> {
    const { node, lifecycle, configMap, replicas } = this.#options;
    const stored = await this.#request((signal) => configMap.read(signal));
    const reading = await this.#request(replicas);
    const set = typeof reading === 'object' ? reading : undefined;
    const factsWith = async (others: RestoreFacts['responses']): Promise<Omit<RestoreFacts, 'record'>> => {
      const self = describeNode(await node.describe());
      return { source, self, responses: new Map(others).set(self.id, self), replicas: set?.replicas, heldMs };
    };
    if (stored !== undefined) {
      const { record } = stored;
      return { stored, facts: { ...(await factsWith(await lifecycle.askReplicas(record, reading))), record } };
    }
    const { wanted, responses } = await lifecycle.askWithoutRecord(reading);
    const facts = await factsWith(responses);
    const unrecorded = { wanted, responses: facts.responses, hasSurplusPods: set?.hasSurplus ?? false };
    const record = presumedRecord(unrecorded, this.#newClusterId);
    return { stored, facts: { ...facts, record, doubt: unrecordedDoubt(unrecorded) } };
  }

  #request<T>(send: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock, signal } = this.#options;
    return withinLimit({ clock, limitMs: requestLimitMs }, (limit) => send(AbortSignal.any([signal, limit])));
  }
}

function unchanged(cause: unknown): RaftError {
  return new RaftError('RAFT_CHANGE_REFUSED', `nothing was changed: ${redactedMessageOf(cause)}`, { cause });
}

function rethrowUnchanged(error: unknown): never {
  throw unchanged(error);
}
