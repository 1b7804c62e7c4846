/** What a leader asks to have recorded in the membership ConfigMap, and the result. Both cross threads. */
import type { Member } from '@k8sop/raft-core';

/** The voters that the leader wants to record. */
export interface VotersChange {
  readonly clusterId: string;
  readonly generation: number;
  /**
   * The leader that requests the change. It is named as initial member where the ConfigMap is missing and this process
   * has never read it.
   */
  readonly leader: Member;
  readonly voters: readonly Member[];
  readonly pendingVoters: readonly Member[] | null;
}

/** - `kept`: it was up to date. - `changed`: it is now. - `created`: it was missing. - `replaced`: it named a cluster that is gone. */
export type RecordOutcome = 'kept' | 'changed' | 'created' | 'replaced';
