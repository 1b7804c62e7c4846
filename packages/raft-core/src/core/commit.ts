/**
 * The commit rule (Raft §5.4.2): a majority has stored the entry durably, and the entry is of the leader's own term.
 */
import type { LogIndex, NodeId } from '../ids.ts';
import { jointValue } from './quorum/majority.ts';
import type { LeaderState, RaftState } from './raft-state.ts';
import { releaseReads } from './read-index.ts';

/** Advances the leader's commit index as far as the rule allows. True when it moved. */
export function advanceCommit(state: LeaderState): boolean {
  const index = jointValue(state.voterIds, state.outgoingIds, (id) => matchOf(state, id));
  if (index <= state.commit || state.log.termAt(index) !== state.term) return false;
  state.leading.uncommittedBytes -= state.log.sizeBytes(state.commit + 1, index);
  state.commit = index;
  releaseReads(state);
  return true;
}

/** Advances a follower's commit index to the leader's, as far as its log is known to match the leader's. */
export function followCommit(state: RaftState, index: LogIndex): void {
  if (index > state.commit) state.commit = index;
}

function matchOf(state: LeaderState, id: NodeId): LogIndex {
  return state.leading.progress.get(id)?.match ?? 0;
}
