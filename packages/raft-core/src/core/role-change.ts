/** The four roles and what each transition resets. Every other file changes roles through these functions. */
import type { NodeId, Term } from '../ids.ts';
import { appendOwn } from './log-append.ts';
import { beginRound, revokeLease } from './lease.ts';
import { createLeading } from './leading.ts';
import { withdrawVoteRequests } from './outbox.ts';
import { createProgress } from './peers.ts';
import { redrawElectionWait, trace, type LeaderState, type RaftState } from './raft-state.ts';

const noData = new Uint8Array(0);

/** Follows `leaderId` (0: not known yet) in `term`, which is at least the current one. */
export function becomeFollower(state: RaftState, term: Term, leaderId: NodeId, reason: string): void {
  if (state.leading !== null) {
    revokeLease(state, reason);
    state.leading = null;
  }
  if (state.role === 'candidate') withdrawVoteRequests(state);
  if (term > state.term) enterTerm(state, term, 0);
  if (leaderId !== 0) state.votes.clear();
  resetTimers(state);
  if (state.leaderId !== leaderId) {
    state.leaderId = leaderId;
    if (leaderId !== 0) trace(state, { type: 'leader', leaderId, term: state.term });
  }
  setRole(state, 'follower', reason);
}

/** Asks whether an election could be won; changes neither term nor vote. */
export function becomePreCandidate(state: RaftState, reason: string): void {
  resetTimers(state);
  state.successor = 0; // the successor has priority only once; then it waits like the others
  state.leaderId = 0;
  setRole(state, 'preCandidate', reason);
}

/** Starts a new term with a vote for itself, which counts once it is durable (O6). */
export function becomeCandidate(state: RaftState, reason: string): void {
  enterTerm(state, state.term + 1, state.id);
  resetTimers(state);
  state.leaderId = 0;
  setRole(state, 'candidate', reason);
}

/** Leads the current term: fresh progress of every member and an empty entry, without which nothing commits. */
export function becomeLeader(state: RaftState): void {
  resetTimers(state);
  state.votes.clear();
  state.leaderId = state.id;
  state.leaderSeenMs = state.nowMs;
  state.backoffFactor = 1;
  const { commit, log } = state;
  const uncommittedBytes = log.sizeBytes(commit + 1, log.lastIndex);
  const leading = createLeading(log.lastIndex + 1, uncommittedBytes, state.appliedConfirmationIndex);
  const leader: LeaderState = Object.assign(state, { leading });
  createProgress(leader);
  beginRound(leader);
  appendOwn(leader, 'empty', noData);
  setRole(state, 'leader', 'won the election');
  trace(state, { type: 'leader', leaderId: state.id, term: state.term });
}

function setRole(state: RaftState, role: RaftState['role'], reason: string): void {
  if (state.role === role && role === 'follower') return;
  state.role = role;
  trace(state, { type: 'role', role, term: state.term, reason });
}

/** A higher term voids all unsent responses of the old term (O4). This node's vote promise is stored along with it. */
function enterTerm(state: RaftState, term: Term, vote: NodeId): void {
  state.term = term;
  state.vote = vote;
  state.promiseMs = Math.max(state.promiseMs, state.timing.electionTimeoutMs);
  state.held = [];
  state.votes.clear();
}

function resetTimers(state: RaftState): void {
  state.electionElapsed = 0;
  state.suspect = false;
  state.ticksPastPromise = 0;
  state.retryAtMs = 0;
  state.preVotes.clear();
  redrawElectionWait(state);
}
