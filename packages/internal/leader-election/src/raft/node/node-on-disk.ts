/** Backups and restores of an operator's node, in the consensus thread. `state-restore.ts` decides; this does the work on disk. */
import { randomUUID } from 'node:crypto';
import {
  type ClusterName,
  createBackup,
  type IdentifyAnswer,
  isRaftError,
  ordinalOf,
  RaftError,
  restoreBackup,
} from '@k8sop/raft-core';
import { openLevelLogStore } from '@k8sop/raft-level';
import { StagedStorages } from '@k8sop/raft-level/internal';
import type { OpenedStorage } from '../protocol/participating-node.ts';
import type { RaftSettings } from '../settings/raft-settings.ts';
import type { RestorableNode, StagedStorage } from '../protocol/restorable-node.ts';
import { verifyBackup } from '../restore/verify-backup.ts';
import { RaftNode, type RaftNodePorts } from './raft-node.ts';

type Settings = RaftSettings & { readonly dataDir: string };

export class NodeOnDisk implements RestorableNode {
  readonly node: RaftNode;
  readonly #settings: Settings;
  readonly #staged: StagedStorages;
  readonly #wait: { readonly signal: AbortSignal };

  private constructor(node: RaftNode, settings: Settings, signal: AbortSignal) {
    this.node = node;
    this.#settings = settings;
    this.#staged = new StagedStorages(settings.dataDir);
    this.#wait = { signal };
  }

  /** As `RaftNode.open`. It also does what a crash left of a restore, as far as that needs no API server. */
  static async open(settings: Settings, ports: RaftNodePorts, signal: AbortSignal): Promise<NodeOnDisk> {
    await new StagedStorages(settings.dataDir).finishAdoption();
    const opened = new NodeOnDisk(await RaftNode.open(settings, ports), settings, signal);
    await opened.unstage();
    return opened;
  }

  async describe(): Promise<IdentifyAnswer> {
    return this.node.describe();
  }

  async backup(): Promise<ReadableStream<Uint8Array>> {
    if (this.node.displaced) {
      const problem = 'this leader has stopped writing, because the membership ConfigMap names another cluster';
      throw new RaftError('RAFT_NOT_LEADER', `${problem}; back up the leader of that one`);
    }
    try {
      return ReadableStream.from(await this.node.driver.backup(this.#wait));
    } catch (error) {
      throw isRaftError(error, 'RAFT_NOT_LEADER') ? this.#notLeader() : error;
    }
  }

  async stage(cluster: ClusterName, backup: ReadableStream<Uint8Array> | undefined): Promise<StagedStorage> {
    const wait = this.#wait;
    const uuid = randomUUID();
    await using store = await openLevelLogStore({ directory: this.#staged.partialPath(uuid), newUuid: () => uuid });
    const source = backup ?? createBackup(this.node.store, wait);
    await restoreBackup(source, store, { id: this.#settings.id, restoreId: uuid, ...wait });
    const size = backup && (await verifyBackup(createBackup(store, wait), wait));
    const { identity } = await store.load(wait);
    const generation = Math.max(cluster.generation, identity.generation);
    await store.saveCluster({ clusterId: cluster.clusterId, generation }, wait);
    return { uuid, generation, size };
  }

  async unstage(): Promise<void> {
    await this.#staged.removePartial();
  }

  async seal(uuid: string): Promise<void> {
    await this.node.stop();
    await this.#staged.seal(uuid);
  }

  async sealed(): Promise<readonly string[]> {
    return await this.#staged.sealed();
  }

  async unseal(uuid: string, decision: 'adopt' | 'reject'): Promise<OpenedStorage> {
    const move = (): Promise<string | undefined> => this.#staged[decision](uuid);
    return await this.node.reopen(move, { beginsCluster: decision === 'adopt' });
  }

  #notLeader(): RaftError {
    const { id, set } = this.#settings;
    const { leaderId } = this.node.memberState();
    const advice =
      leaderId === 0 || leaderId === id
        ? 'no leader is known. Retry, or after a lost majority run recover --keep-state'
        : `run the command in ${set}-${ordinalOf(leaderId)}`;
    return new RaftError('RAFT_NOT_LEADER', `only the leader writes a backup; ${advice}`);
  }
}
