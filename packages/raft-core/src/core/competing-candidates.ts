/**
 * Competing candidates: two nodes that campaign concurrently would split the vote, and both would then wait for a
 * random time.
 *
 * Of two nodes with equally up-to-date logs the lower id goes first, as when a leader chooses its successor. The other
 * node defers, and retries well after the first should have won; so does a node that granted the first a pre-vote. If
 * the vote is split anyway, both retry soon, the first one sooner. This file decides only when to campaign, never who
 * may be elected.
 */
import type { PreVoteRequest, VoteRequest } from '../message.ts';
import { isVotingId } from './peers.ts';
import type { RaftState } from './raft-state.ts';
import { becomeFollower } from './role-change.ts';

/** Heartbeat intervals before a retry: for the candidate with priority, and for all others. */
const retryHeartbeats = { first: 1, other: 2 } as const;

/** The largest backoff factor, reached when repeated campaigns elect no leader. */
const maxBackoffFactor = 8;

/** Milliseconds for which this node denies a pre-vote because it is campaigning itself and has priority; 0: none. */
export function headStartMs(state: RaftState, request: PreVoteRequest): number {
  if (state.role !== 'preCandidate' || !hasPriority(state, request)) return 0;
  const ticks = state.heartbeatTicks - state.electionElapsed;
  return Math.max(0, ticks) * state.options.tickMs;
}

/** A pre-vote was granted to `candidate`, so this node postpones its own campaign. */
export function deferToCandidate(state: RaftState, candidate: PreVoteRequest): void {
  const isCampaigning = state.role === 'preCandidate';
  const due = isCampaigning || state.suspect || state.retryAtMs > 0;
  if (!due || !isVotingId(state, candidate.from)) return;
  if (isCampaigning) becomeFollower(state, state.term, 0, `gives way to ${candidate.from}`);
  state.suspect = false;
  state.ticksPastPromise = 0;
  state.retryAtMs = state.nowMs + retryHeartbeats.other * state.timing.heartbeatMs * nextBackoffFactor(state);
}

/** Another node requests votes in the term in which this node campaigns, so the vote may be split. */
export function noteCompetingCandidate(state: RaftState, request: VoteRequest): void {
  if (state.role !== 'candidate') return;
  retryIn(state, hasPriority(state, request) ? retryHeartbeats.first : retryHeartbeats.other);
}

/** A vote was denied: another node campaigned in this term, and may not win either. */
export function noteDeniedVote(state: RaftState): void {
  retryIn(state, retryHeartbeats.other);
}

/** A vote arrived after this node's election had timed out, so it did not wait long enough. */
export function noteLateVote(state: RaftState): void {
  state.backoffFactor = Math.min(2 * state.backoffFactor, maxBackoffFactor);
}

/**
 * Returns 1 at first, then a random factor from a growing range. If messages take longer than a heartbeat, two nodes
 * that defer to each other for equal times would do so forever.
 */
function nextBackoffFactor(state: RaftState): number {
  const factor = state.backoffFactor === 1 ? 1 : 1 + state.prng.below(state.backoffFactor);
  state.backoffFactor = Math.min(2 * state.backoffFactor, maxBackoffFactor);
  return factor;
}

function retryIn(state: RaftState, heartbeats: number): void {
  const atMs = state.nowMs + heartbeats * state.timing.heartbeatMs * nextBackoffFactor(state);
  state.retryAtMs = state.retryAtMs === 0 ? atMs : Math.min(state.retryAtMs, atMs);
}

function hasPriority({ id, log }: RaftState, { from, lastTerm, lastIndex }: PreVoteRequest | VoteRequest): boolean {
  return id < from && lastTerm === log.lastTerm && lastIndex === log.lastIndex;
}
