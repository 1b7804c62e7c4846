/** A consensus node as the rules of bootstrap and joining see it, whichever thread it runs in. Its values cross threads. */
import type {
  BootstrapOptions,
  ClusterName,
  Configuration,
  IdentifyAnswer,
  JoinAnswer,
  LogIndex,
  NodeId,
  StoreIdentity,
} from '@k8sop/raft-core';

/** The storage's state when it was opened. */
export interface OpenedStorage {
  readonly identity: StoreIdentity;
  readonly id: NodeId;
  /** No cluster, no vote, no entry. */
  readonly empty: boolean;
  /** 0 even where bootstrap or joining was interrupted. */
  readonly lastIndex: LogIndex;
  /** It holds a backup, and has not led since the restore. */
  readonly isRestored?: boolean;
  /** Where a corrupt directory's files were quarantined; undefined when it was healthy. */
  readonly setAside: string | undefined;
  /** Only of an empty storage: the newest quarantine folder that holds a state. An earlier start may have made it. */
  readonly quarantinedState?: string | undefined;
}

/** A node's own view of its membership and its leader. */
export interface MemberState {
  readonly clusterId: string;
  readonly generation: number;
  /** Voter or learner of the newest configuration it has applied. */
  readonly member: boolean;
  readonly configuration: Configuration;
  readonly leaderId: NodeId;
  /** -1: never. */
  readonly leaderSeenMsAgo: number;
}

/** Calls fail with `RAFT_STOPPED` once the node has stopped. */
export interface ParticipatingNode {
  start(bootstrap: BootstrapOptions | undefined): Promise<void>;
  restart(bootstrap: BootstrapOptions): Promise<void>;
  discard(): Promise<OpenedStorage>;
  memberState(): Promise<MemberState>;
  /** Undefined: no response within the limit. */
  identify(id: NodeId, limitMs: number): Promise<IdentifyAnswer | undefined>;
  /** Asks one node to admit us to `cluster`. Undefined: no response, or one of another cluster. */
  ask(contact: NodeId, cluster: ClusterName): Promise<JoinAnswer | undefined>;
}
