/**
 * Leadership transfer (thesis §3.10), in the only order that is safe with leases. The lease is revoked for the rest of
 * the term, the work under it stops, and only then is the target asked to campaign regardless of vote promises.
 *
 * The target must have the whole log and know the current membership. A node that does not yet know that it is a voter
 * would ignore TimeoutNow, and a node that asks former members for votes may lose. If the transfer has not succeeded
 * within two election timeouts, the leader sends Goodbye, which allows an immediate election, and steps down.
 */
import { RaftError } from '../errors.ts';
import type { NodeId } from '../ids.ts';
import { nameOf } from './core-options.ts';
import { isLeaseOver, revokeLease } from './lease.ts';
import { send } from './outbox.ts';
import { bestSuccessor, isVotingId } from './peers.ts';
import { trace, type LeaderState } from './raft-state.ts';
import { sendHeartbeats } from './replication.ts';
import { becomeFollower } from './role-change.ts';

/** Begins a leadership transfer to `target`, 0 for the most up-to-date live voter. @throws `RAFT_TRANSFER_REFUSED`. */
export function beginTransfer(state: LeaderState, target: NodeId, reason: string): void {
  const chosen = target === 0 ? bestSuccessor(state) : target;
  const problem = transferProblem(state, chosen);
  if (problem !== undefined) throw new RaftError('RAFT_TRANSFER_REFUSED', `cannot transfer leadership: ${problem}`);
  if (state.leading.transfer?.target === chosen) return;
  trace(state, { type: 'transfer', target: chosen, step: 'begin' });
  revokeLease(state, reason);
  state.leading.transfer = {
    target: chosen,
    elapsedTicks: state.leading.transfer?.elapsedTicks ?? 0,
    timeoutNowSent: false,
  };
  sendMembership(state, chosen);
  continueTransfer(state);
}

/** Sends TimeoutNow once the lease is released or expired and the target has caught up. */
export function continueTransfer(state: LeaderState): void {
  const { transfer } = state.leading;
  if (transfer === null || transfer.timeoutNowSent || !isLeaseOver(state)) return;
  if (state.leading.progress.get(transfer.target)?.match !== state.log.lastIndex) return;
  if (!knowsMembership(state, transfer.target)) return;
  transfer.timeoutNowSent = true;
  trace(state, { type: 'transfer', target: transfer.target, step: 'timeoutNow' });
  send(state, { type: 'timeoutNow', from: state.id, to: transfer.target, term: state.term });
}

/**
 * One tick of a transfer: resends TimeoutNow each heartbeat, and steps down after two election timeouts, but never
 * before the lease is released or expired.
 */
export function tickTransfer(state: LeaderState): void {
  const { transfer } = state.leading;
  if (transfer === null) return;
  transfer.elapsedTicks += 1;
  if (transfer.elapsedTicks >= 2 * state.electionTicks && isLeaseOver(state)) {
    giveUpLeadership(state, 'the leadership transfer timed out');
    return;
  }
  if (transfer.elapsedTicks % state.heartbeatTicks === 0) transfer.timeoutNowSent = false;
  continueTransfer(state);
}

/** After a membership change, informs the target, or chooses another target if it is no longer a voter. */
export function retargetTransfer(state: LeaderState): void {
  const { transfer } = state.leading;
  if (transfer === null) return;
  if (!isVotingId(state, transfer.target)) {
    const target = bestSuccessor(state);
    if (target === 0) return;
    transfer.target = target;
    transfer.timeoutNowSent = false;
  }
  sendMembership(state, transfer.target);
  continueTransfer(state);
}

/**
 * Sends Goodbye to all members, which voids their vote promises, and steps down. Called only once nothing acts on the
 * lease.
 */
function giveUpLeadership(state: LeaderState, reason: string): void {
  trace(state, { type: 'transfer', target: state.leading.transfer?.target ?? 0, step: 'giveUp' });
  for (const progress of state.leading.progress.values()) {
    if (progress.id === state.id) continue;
    send(state, { type: 'goodbye', from: state.id, to: progress.id, term: state.term });
  }
  becomeFollower(state, state.term, 0, reason);
}

/** A heartbeat carries the commit index; the next regular heartbeat may be a whole interval away. */
function sendMembership(state: LeaderState, target: NodeId): void {
  if (!knowsMembership(state, target)) sendHeartbeats(state);
}

/** True when the target has acknowledged a heartbeat whose commit index covers the current configuration. */
function knowsMembership(state: LeaderState, target: NodeId): boolean {
  return (state.leading.progress.get(target)?.commitKnowledge.known ?? 0) >= state.configurationIndex;
}

function transferProblem(state: LeaderState, target: NodeId): string | undefined {
  if (target === 0) return 'no other voter is live';
  const name = nameOf(state.options, target);
  if (target === state.id) return `${name} is the leader itself`;
  if (!state.leading.progress.has(target)) return `${name} is not a member`;
  return state.voterIds.includes(target) ? undefined : `${name} is not a voter of the new configuration`;
}
