/** A node on disk as backups and restores see it, whichever thread it runs in. Its values cross threads. */
import type { ClusterName, IdentifyAnswer } from '@k8sop/raft-core';
import type { MapSize } from './map-size.ts';
import type { OpenedStorage } from './participating-node.ts';

export interface StagedStorage {
  readonly uuid: string;
  readonly generation: number;
  /** Of a backup. The node's own log is not measured, because the node holds that map already. */
  readonly size: MapSize | undefined;
}

export interface RestorableNode {
  /** The node's own response to Identify. */
  describe(): Promise<IdentifyAnswer>;
  /** Has every write that was acknowledged before the call. @throws `RAFT_NOT_LEADER`, `STORAGE_FULL`. */
  backup(): Promise<ReadableStream<Uint8Array>>;
  /**
   * Builds and verifies a storage with this node as the only voter, from `backup` or else from the node's own log. Its generation is
   * that of `cluster`, or the one after the backup's if that is later.
   */
  stage(cluster: ClusterName, backup: ReadableStream<Uint8Array> | undefined): Promise<StagedStorage>;
  /** Removes the staged storages that are not sealed. */
  unstage(): Promise<void>;
  /** Stops the node, and marks the staged storage as complete. */
  seal(uuid: string): Promise<void>;
  /** The uuids of the sealed storages, also those of an earlier process. */
  sealed(): Promise<readonly string[]>;
  /** Quarantines either the storage in use or the sealed one, and opens the other. `start` may follow. */
  unseal(uuid: string, decision: 'adopt' | 'reject'): Promise<OpenedStorage>;
}
