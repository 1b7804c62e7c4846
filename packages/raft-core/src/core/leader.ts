/** A leader: heartbeats, acknowledgements, quorum check. */
import type { AppendAccepted, AppendRejected, HeartbeatResponse } from '../message.ts';
import { coverLapses, noteLateness, tickAdaptiveTiming } from './adaptive-timing.ts';
import { advanceCommit } from './commit.ts';
import type { Tick } from './event.ts';
import { readLapses } from './lapses.ts';
import { renewLease } from './lease.ts';
import { beginTransfer, continueTransfer, tickTransfer } from './leadership-transfer.ts';
import { bestSuccessor } from './peers.ts';
import { isDiskStalled, pendingWriteMs } from './persistence.ts';
import type { Progress } from './progress/progress.ts';
import { noteCaughtUp } from './promotion.ts';
import { jointTally } from './quorum/majority.ts';
import type { LeaderState } from './raft-state.ts';
import { releaseReads } from './read-index.ts';
import { acceptAppend, probeLostAppend, rejectAppend, sendHeartbeats } from './replication.ts';
import { becomeFollower } from './role-change.ts';

/** The responses that a leader handles. */
export type FollowerResponse = AppendAccepted | AppendRejected | HeartbeatResponse;

/** A disk that is not full may take this long for one write before its leader resigns. */
const slowDiskLimitMs = 5_000;

/** Handles a response of the current term from a member. */
export function handleResponse(state: LeaderState, progress: Progress, message: FollowerResponse): void {
  progress.recentActive = true;
  progress.lastActiveMs = state.nowMs;
  progress.ackedRound = Math.max(progress.ackedRound, message.round);
  renewLease(state);
  switch (message.type) {
    case 'appendAccepted':
      if (acceptAppend(state, progress, message)) advanceCommit(state);
      continueTransfer(state);
      break;
    case 'appendRejected':
      rejectAppend(state, progress, message);
      break;
    case 'heartbeatResponse':
      handleHeartbeatResponse(state, progress, message);
      break;
  }
  releaseReads(state);
}

/** The field of the response that contradicts what this leader sent, or undefined. */
export function responseProblem(state: LeaderState, message: FollowerResponse): string | undefined {
  if (message.round > state.leading.round) return `round ${message.round} was never begun`;
  if (message.type !== 'appendAccepted' || message.matchIndex <= state.log.lastIndex) return undefined;
  return `match ${message.matchIndex} is above the last index ${state.log.lastIndex}`;
}

/** One tick of a leader. */
export function tickLeader(state: LeaderState, { lateMs, storageFull = false }: Tick): void {
  state.electionElapsed += 1;
  state.leading.heartbeatElapsed += 1 + Math.floor(lateMs / state.options.tickMs); // heartbeats follow elapsed time, even if ticks were missed
  state.leaderSeenMs = state.nowMs;
  if (state.electionElapsed >= state.electionTicks) {
    state.electionElapsed = 0;
    if (!checkQuorum(state)) {
      becomeFollower(state, state.term, 0, 'heard no quorum for an election timeout');
      return;
    }
  }
  if (shouldResignForDisk(state, storageFull) && state.leading.transfer === null && bestSuccessor(state) !== 0) {
    beginTransfer(state, 0, 'the disk stalls');
  }
  tickTransfer(state);
  if (state.role !== 'leader') return;
  coverLapses(state);
  tickAdaptiveTiming(state, lateMs);
  if (state.leading.heartbeatElapsed >= state.heartbeatTicks) sendHeartbeats(state);
}

/** A stream to the peer broke: pipelined appends may be lost. */
export function peerLost(progress: Progress): void {
  if (progress.state === 'replicate') progress.becomeProbe();
}

/**
 * Resigning aborts all work under the lease, and helps only if the other disks are faster. They have shown that once they
 * have committed what this node has not stored. A full disk does not recover by waiting.
 */
function shouldResignForDisk(state: LeaderState, storageFull: boolean): boolean {
  if (!isDiskStalled(state)) return false;
  return storageFull || (pendingWriteMs(state) > slowDiskLimitMs && state.commit > state.durableIndex);
}

/** True when a majority (of both halves) was heard since the last check; starts the next period. */
function checkQuorum(state: LeaderState): boolean {
  const outcome = jointTally(state.voterIds, state.outgoingIds, (id) => {
    return id === state.id || state.leading.progress.get(id)?.recentActive === true;
  });
  for (const progress of state.leading.progress.values()) progress.recentActive = false;
  return outcome === 'won';
}

function handleHeartbeatResponse(state: LeaderState, progress: Progress, message: HeartbeatResponse): void {
  noteLateness(state, progress, message.lateMs);
  progress.lapses = readLapses(state, message.lapses);
  noteCaughtUp(state, progress);
  progress.commitKnowledge.acknowledged(message.round);
  continueTransfer(state);
  progress.probeSent = false;
  const stuck = progress.match === progress.matchAtHeartbeat && progress.match < state.log.lastIndex;
  if (stuck) probeLostAppend(state, progress);
  progress.matchAtHeartbeat = progress.match;
}
