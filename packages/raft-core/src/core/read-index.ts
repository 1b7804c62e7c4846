/**
 * Linearizable reads (Raft §6.4): immediately under a lease, otherwise after a lease round that a quorum acknowledges
 * after the read was requested. No read is served before the leader's own term has committed.
 */
import { RaftError } from '../errors.ts';
import { holdsLease, quorumRound } from './lease.ts';
import type { LeaderState } from './raft-state.ts';

/**
 * Handles a read request at the leader. `byQuorum` ignores the lease, for callers that do not trust clocks.
 * @throws `RAFT_PROPOSAL_DROPPED` when too many wait.
 */
export function requestRead(state: LeaderState, requestId: number, byQuorum: boolean): void {
  if (!byQuorum && hasCommittedOwnTerm(state) && holdsLease(state)) {
    state.leading.readStates.push({ requestId, index: state.commit });
    return;
  }
  const { maxPendingReads } = state.options;
  if (state.leading.reads.length >= maxPendingReads) {
    throw new RaftError(
      'RAFT_PROPOSAL_DROPPED',
      `${state.leading.reads.length} reads wait, limit ${maxPendingReads}; retry later`,
    );
  }
  state.leading.reads.push({ requestId, index: state.commit, round: 0 });
}

/** True when a read waits for a round that is not yet announced. */
export function hasUnannouncedReads(state: LeaderState): boolean {
  return state.leading.reads.length > 0 && state.leading.reads[state.leading.reads.length - 1]?.round === 0;
}

/** Binds all unannounced reads to a round that begins now. */
export function announceReads(state: LeaderState, round: number): void {
  for (let i = state.leading.reads.length - 1; i >= 0; i--) {
    const read = state.leading.reads[i];
    if (read === undefined || read.round !== 0) return;
    read.round = round;
  }
}

/** Releases reads whose round a quorum acknowledged, at an index that covers everything committed when they began. */
export function releaseReads(state: LeaderState): void {
  if (state.leading.reads.length === 0 || !hasCommittedOwnTerm(state)) return;
  const round = quorumRound(state);
  let count = 0;
  for (const read of state.leading.reads) {
    if (read.round === 0 || read.round > round) break;
    state.leading.readStates.push({ requestId: read.requestId, index: Math.max(read.index, state.leading.noopIndex) });
    count += 1;
  }
  if (count > 0) state.leading.reads.splice(0, count);
}

/** True once an entry of the leader's own term is committed; before, its commit index may be stale. */
export function hasCommittedOwnTerm(state: LeaderState): boolean {
  return state.commit >= state.leading.noopIndex;
}
