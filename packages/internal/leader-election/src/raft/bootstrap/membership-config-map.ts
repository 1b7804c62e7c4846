/**
 * The membership ConfigMap `raft-<cluster>`: which cluster exists, and who its voters are. It changes by compare-and-swap only.
 *
 * It decides who may bootstrap: an empty node that finds it joins, and never bootstraps a second cluster. Failover never needs it,
 * so an unreachable API server stops no election.
 */
import type { KubeClient, ResourceKind } from '@k8sop/runtime';
import { type KubeObject, RuntimeError } from '@k8sop/runtime';
import { isOvertaken } from '@k8sop/runtime/internal';
import { isRaftError, type Member, RaftError } from '@k8sop/raft-core';
import { isRestoredCluster } from '@k8sop/raft-core/internal';
import { isServerUnavailable } from '../../within-limit.ts';
import type { RecordOutcome, VotersChange } from '../protocol/voters-change.ts';
import { restoredClusterAdvice } from './recovery-advice.ts';

export interface MembershipRecord {
  readonly clusterId: string;
  /** Raised when the cluster is bootstrapped again after it lost its majority. ≥ 1. */
  readonly generation: number;
  /** The initial member. The name is stored. */
  readonly founder: Member;
  /** Voters after the last committed change. */
  readonly voters: readonly Member[];
  /** The planned voters of a change in progress; null when there is none. */
  readonly pendingVoters: readonly Member[] | null;
  /**
   * A person agrees that this generation may be left, and its state lost, as soon as its majority is proven to be lost. Set by
   * `k8sop-raft discard`; needed for storages on disk only, and void in the next generation.
   */
  readonly abandon?: number;
  /** When `abandon` expires, in ISO 8601. A stored confirmation of k8sop 0.12.0 or earlier has none, and stays. */
  readonly abandonUntil?: string;
  /** Uid of the StatefulSet that the cluster runs in. Recorded only if that StatefulSet is newer than the ConfigMap. */
  readonly statefulSet?: string;
  /** This generation began, or may have begun, with a restored state. No leader of an earlier one replaces it. */
  readonly restored?: boolean;
  /** A leader of this generation has had a state. Empty volumes then replace it only with a person's confirmation. */
  readonly holdsState?: boolean;
  /** The uuid of a staged storage that will never become the initial member. See `state-restore.ts`. */
  readonly cancelledRestore?: string;
}

interface SetIdentity {
  readonly uid: string;
  readonly createdAt: string;
}

export interface RecordOptions {
  readonly signal: AbortSignal;
  /**
   * Confirms leadership with a quorum. It is called after each read and before the write that follows from it: a later leader
   * either wrote before, and then this rejects, or changes the ConfigMap afterwards, and then the swap fails.
   */
  readonly confirm: () => Promise<void>;
  /** The StatefulSet of the leader, if it is known. */
  readonly set?: SetIdentity | undefined;
  /** Whether the leader's program restores states, so that any generation but the first may have begun with one. */
  readonly canRestore?: boolean;
  /** Whether the leader has a state that empty volumes would lose. */
  readonly holdsState?: boolean;
  /** Why the other cluster that the ConfigMap names may be alive; undefined when it cannot be. */
  readonly signOfLife: (record: MembershipRecord) => Promise<string | undefined>;
}

/** The ConfigMap's content for the next generation, with its initial member. */
export function nextGeneration({ clusterId, generation }: MembershipRecord, founder: Member): MembershipRecord {
  return { clusterId, generation: generation + 1, founder, voters: [founder], pendingVoters: null };
}

/** Whether a person's confirmation that this generation may be left is in force. */
export function mayAbandon({ generation, abandon, abandonUntil }: MembershipRecord, wallMs: number): boolean {
  return abandon === generation && (abandonUntil === undefined || wallMs < Date.parse(abandonUntil));
}

/** The ConfigMap's content as read, with the `resourceVersion` that the next swap requires. */
export interface StoredRecord {
  readonly record: MembershipRecord;
  readonly resourceVersion: string;
  /** The ConfigMap's `creationTimestamp`. */
  readonly createdAt: string | undefined;
}

/** Whether an earlier install left the ConfigMap behind: the StatefulSet is newer, and the cluster has had no leader in it. */
export function isLeftover({ record, createdAt }: StoredRecord, set: SetIdentity): boolean {
  return createdAt !== undefined && createdAt < set.createdAt && record.statefulSet !== set.uid;
}

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

const configMaps: ResourceKind<ConfigMap> = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  plural: 'configmaps',
  namespaced: true,
} as ResourceKind<ConfigMap>;
const dataKey = 'record.json';
/** In place of a membership: a person agrees that an empty node bootstraps a new cluster. */
const vacant = '{"vacant":true}';

function isVacant({ data }: ConfigMap): boolean {
  return data?.[dataKey] === vacant;
}

export class MembershipConfigMap {
  readonly #client: KubeClient;
  readonly #namespace: string;
  readonly #name: string;
  /** As this process read it last. */
  #lastRead: MembershipRecord | undefined;

  constructor(client: KubeClient, options: { readonly namespace: string; readonly clusterName: string }) {
    this.#client = client;
    this.#namespace = options.namespace;
    this.#name = `raft-${options.clusterName}`;
  }

  /**
   * Undefined: there is none, or a user has confirmed that the cluster is gone.
   * @throws `RAFT_INVALID_INPUT` for a ConfigMap that does not hold a valid record; errors of the API server unchanged.
   */
  async read(signal: AbortSignal): Promise<StoredRecord | undefined> {
    const found = await this.#get(signal);
    return found === undefined || isVacant(found) ? undefined : this.#parse(found);
  }

  /** Records a new cluster. Undefined: another node was first; read again. */
  async create(record: MembershipRecord, signal: AbortSignal): Promise<StoredRecord | undefined> {
    const created = await this.#create(JSON.stringify(record), signal);
    if (created !== undefined) return this.#parse(created);
    const found = await this.#get(signal);
    if (found === undefined || !isVacant(found)) return undefined;
    return await this.swap({ resourceVersion: String(found.metadata.resourceVersion) }, record, signal);
  }

  /**
   * Records a user's confirmation, through `k8sop-raft discard`, that no node is left of the cluster whose ConfigMap is
   * missing. A leader that is left after all overwrites it. False: the ConfigMap names a cluster.
   */
  async vacate(signal: AbortSignal): Promise<boolean> {
    return (await this.#create(vacant, signal)) !== undefined || (await this.isVacant(signal));
  }

  /** Whether a user has confirmed that no node is left. */
  async isVacant(signal: AbortSignal): Promise<boolean> {
    const found = await this.#get(signal);
    return found !== undefined && isVacant(found);
  }

  /** Replaces the ConfigMap's content unless it has changed since it was read. Undefined: it has; read again. */
  async swap(
    from: Pick<StoredRecord, 'resourceVersion'>,
    to: MembershipRecord,
    signal: AbortSignal,
  ): Promise<StoredRecord | undefined> {
    try {
      const { object } = await this.#client.jsonPatch(
        configMaps,
        { namespace: this.#namespace, name: this.#name },
        [
          { op: 'test', path: '/metadata/resourceVersion', value: from.resourceVersion },
          { op: 'replace', path: `/data/${dataKey}`, value: JSON.stringify(to) },
        ],
        { signal },
      );
      return this.#parse(object);
    } catch (error) {
      if (isOvertaken(error)) return undefined;
      throw error;
    }
  }

  /**
   * Records the current and the planned voters. Recreates the ConfigMap if a user deleted it, and overwrites a stale one.
   * @throws what `confirm` rejects with; RuntimeError `API_UNREACHABLE` when it cannot be done now; `RAFT_WRONG_CLUSTER` when the
   * ConfigMap names another cluster or a later generation that may be alive. The caller must then stop writing.
   */
  async recordVoters(change: VotersChange, options: RecordOptions): Promise<RecordOutcome> {
    try {
      return await this.#record(change, options);
    } catch (error) {
      if (!isServerUnavailable(error)) throw error;
      throw new RuntimeError('API_UNREACHABLE', (error as Error).message, { cause: error });
    }
  }

  async #record(change: VotersChange, options: RecordOptions): Promise<RecordOutcome> {
    const { signal, confirm, signOfLife, set } = options;
    const { clusterId, generation, voters, pendingVoters } = change;
    for (let attempt = 0; attempt < 5; attempt++) {
      const stored = await this.read(signal);
      if (stored === undefined) {
        await confirm();
        if ((await this.create(this.#recreated(change, options), signal)) !== undefined) return 'created';
        continue; // another node was first: read it
      }
      const { record } = stored;
      if (record.restored === true && record.generation > generation)
        throw this.#displaced(record, change, 'no earlier generation replaces a restored one');
      const isForeign = record.clusterId !== clusterId || record.generation > generation;
      const sign = isForeign ? await signOfLife(record) : undefined;
      if (sign !== undefined) throw this.#displaced(record, change, sign);
      const isStale = isForeign || record.generation < generation;
      const next = isStale ? this.#recreated(change, options) : { ...record, voters, pendingVoters };
      const outcome = isStale ? 'replaced' : JSON.stringify(next) === JSON.stringify(record) ? 'kept' : 'changed';
      const inThisSet = set !== undefined && isLeftover({ ...stored, record: next }, set) && { statefulSet: set.uid };
      const withState = options.holdsState === true && next.holdsState !== true && { holdsState: true };
      if (outcome === 'kept' && !inThisSet && !withState) return outcome;
      await confirm();
      if ((await this.swap(stored, { ...next, ...inThisSet, ...withState }, signal)) !== undefined) return outcome;
    }
    throw new RuntimeError('API_UNREACHABLE', `ConfigMap ${this.name} keeps changing`);
  }

  #displaced(record: MembershipRecord, { clusterId, generation }: VotersChange, sign: string): RaftError {
    const advice = isRestoredCluster(clusterId)
      ? restoredClusterAdvice
      : 'To keep the other cluster, restart the replicas of this one with empty data directories';
    return new RaftError(
      'RAFT_WRONG_CLUSTER',
      `ConfigMap ${this.name} names cluster ${record.clusterId}, generation ${record.generation}, which may be alive: ${sign}. ` +
        `This leader belongs to cluster ${clusterId}, generation ${generation}, and has stopped writing. ` +
        `${advice}. To keep this cluster, stop the other's replicas, ` +
        `then delete the ConfigMap: this leader recreates it, and writes again 40 s later`,
    );
  }

  /**
   * The node named as initial member holds the cluster's state already, so no node bootstraps it a second time. Only the ConfigMap
   * records a restore, so a generation whose content is lost keeps the protection of a restored one.
   */
  #recreated(change: VotersChange, { canRestore = false, holdsState = false }: RecordOptions): MembershipRecord {
    const { clusterId, generation, leader, voters, pendingVoters } = change;
    const known = this.#lastRead;
    const isKnown = known?.clusterId === clusterId && known.generation === generation;
    const restored = isKnown ? known.restored === true : canRestore && generation > 1;
    const founder = isKnown ? known.founder : leader;
    return {
      clusterId,
      generation,
      founder,
      voters,
      pendingVoters,
      ...(restored && { restored }),
      ...(holdsState && { holdsState }),
    };
  }

  /** Name of the ConfigMap, with its namespace. */
  get name(): string {
    return `${this.#namespace}/${this.#name}`;
  }

  async #get(signal: AbortSignal): Promise<ConfigMap | undefined> {
    return await this.#client.get(configMaps, { namespace: this.#namespace, name: this.#name }, { signal });
  }

  /** Undefined: the ConfigMap exists already. */
  async #create(text: string, signal: AbortSignal): Promise<ConfigMap | undefined> {
    const configMap = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: this.#name, namespace: this.#namespace },
      data: { [dataKey]: text },
    } as ConfigMap;
    try {
      return (await this.#client.create(configMaps, configMap, { signal })).object;
    } catch (error) {
      if (isOvertaken(error) && error.code === 409) return undefined;
      throw error;
    }
  }

  #parse(configMap: ConfigMap): StoredRecord {
    const text = configMap.data?.[dataKey];
    try {
      const record = parseRecord(JSON.parse(text ?? 'null'));
      this.#lastRead = record;
      const { resourceVersion, creationTimestamp } = configMap.metadata;
      return { record, resourceVersion: String(resourceVersion), createdAt: creationTimestamp };
    } catch (error) {
      const why = isRaftError(error) ? error.message : 'it is not valid JSON';
      throw new RaftError(
        'RAFT_INVALID_INPUT',
        `ConfigMap ${this.#namespace}/${this.#name}, key ${dataKey}: ${why}; restore it, or, if its cluster has a leader, delete it: the leader recreates it`,
        { cause: error },
      );
    }
  }
}

function parseRecord(value: unknown): MembershipRecord {
  const record = value as MembershipRecord | null;
  const isValid =
    typeof record?.clusterId === 'string' &&
    record.clusterId !== '' &&
    Number.isSafeInteger(record.generation) &&
    record.generation >= 1 &&
    isMember(record.founder) &&
    Array.isArray(record.voters) &&
    record.voters.every(isMember) &&
    (record.pendingVoters === null || (Array.isArray(record.pendingVoters) && record.pendingVoters.every(isMember)));
  if (!isValid) throw new RaftError('RAFT_INVALID_INPUT', 'it lacks clusterId, generation, founder or voters');
  return record;
}

function isMember(value: Member | undefined): boolean {
  return Number.isSafeInteger(value?.id) && (value?.id ?? 0) >= 1 && typeof value?.uuid === 'string';
}
