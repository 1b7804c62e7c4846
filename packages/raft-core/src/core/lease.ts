/**
 * Lease rounds: how a leader knows until when no other leader can exist (docs/concepts/leases.md).
 *
 * Every heartbeat and append carries a round number; responses echo it. The leader records when each round began, on
 * its own clock, and the vote promise that it asked for. The newest round that a quorum of voters acknowledged (both
 * halves when joint, learners never) gives
 *
 *     validUntil = begin + promise · (1 − ρ) / (1 + ρ) − margin
 *
 * where ρ bounds each clock's rate error. Times of different machines are never compared: only round numbers are sent.
 */
import type { NodeId } from '../ids.ts';
import { roundCapacity } from './leading.ts';
import { jointValue } from './quorum/majority.ts';
import { isLeading, trace, type LeaderState, type RaftState } from './raft-state.ts';

/**
 * Begins a new round now and returns its number. The vote promise that a leader asks for grows with the timing and
 * never shrinks: a voter that acknowledges a round counts for all earlier ones, and has promised at least what those
 * asked for. Shorter timing therefore shortens vote promises from the next election on.
 */
export function beginRound(state: LeaderState): number {
  state.leading.askedPromiseMs = Math.max(state.leading.askedPromiseMs, state.timing.electionTimeoutMs);
  state.leading.round += 1;
  const at = state.leading.round % roundCapacity;
  state.leading.roundStartMs[at] = state.nowMs;
  state.leading.roundPromiseMs[at] = state.leading.askedPromiseMs;
  return state.leading.round;
}

/** The round for an append: a new one once per millisecond, so that the recorded rounds span seconds. */
export function currentRound(state: LeaderState): number {
  const startMs = state.leading.roundStartMs[state.leading.round % roundCapacity] as number;
  return state.leading.round > 0 && state.nowMs - startMs < 1 ? state.leading.round : beginRound(state);
}

/** Newest round acknowledged by a quorum, the leader itself included when it votes. */
export function quorumRound(state: LeaderState): number {
  return jointValue(state.voterIds, state.outgoingIds, (id) => ackedRound(state, id));
}

/** How long a lease lasts that rests on vote promises of `promiseMs`. */
export function leaseDurationMs(state: RaftState, promiseMs: number): number {
  const { clockRateError, leaseMarginMs } = state.options;
  return (promiseMs * (1 - clockRateError)) / (1 + clockRateError) - leaseMarginMs;
}

/** Extends the lease after acknowledgements. It never shrinks; a revoked lease is not published (`takeLease`). */
export function renewLease(state: LeaderState): void {
  const round = quorumRound(state);
  if (round === 0 || round <= state.leading.round - roundCapacity) return;
  const at = round % roundCapacity;
  const heldMs = leaseDurationMs(state, state.leading.roundPromiseMs[at] as number);
  state.leading.leaseFromMs = state.leading.roundStartMs[at] as number;
  state.leading.leaseUntilMs = Math.max(
    state.leading.leaseUntilMs,
    (state.leading.roundStartMs[at] as number) + heldMs,
  );
}

/** True when leadership of this term was revoked permanently: nothing renews or publishes a lease again. */
export function isRevoked(state: RaftState): boolean {
  return state.revokedTerm === state.term;
}

/**
 * The lease to publish now, or null: only if its expiry has advanced, and only once the term's first entry is applied.
 */
export function takeLease(state: RaftState): { readonly term: number; readonly validUntilMs: number } | null {
  if (!isLeading(state) || isRevoked(state) || state.applied < state.leading.noopIndex) return null;
  if (state.leading.leaseUntilMs <= state.leading.publishedLeaseMs || state.leading.leaseUntilMs <= state.nowMs)
    return null;
  if (state.leading.publishedLeaseMs <= state.nowMs) {
    trace(state, { type: 'lease', term: state.term, validUntilMs: state.leading.leaseUntilMs });
  }
  state.leading.publishedLeaseMs = state.leading.leaseUntilMs;
  return { term: state.term, validUntilMs: state.leading.leaseUntilMs };
}

/**
 * True while no other leader can exist, by this node's clock. A target that was sent TimeoutNow may lead at any time.
 */
export function holdsLease(state: RaftState): boolean {
  return isLeading(state) && !isRevoked(state) && state.nowMs < state.leading.leaseUntilMs;
}

/**
 * Permanently revokes the lease of this term. Work under the lease must stop, and report that with `reconcilerStopped`.
 */
export function revokeLease(state: RaftState, reason: string): void {
  if (isRevoked(state)) return;
  state.revokedTerm = state.term;
  state.revokeOut = state.term;
  state.ownLeaseUntilMs = Math.max(state.ownLeaseUntilMs, state.leading?.publishedLeaseMs ?? 0);
  trace(state, { type: 'revoke', term: state.term, reason });
}

/** True once nothing can act on the revoked lease: the revocation was acknowledged, or the lease has expired. */
export function isLeaseOver(state: RaftState): boolean {
  return isRevoked(state) && (state.stoppedTerm === state.term || state.nowMs >= state.ownLeaseUntilMs);
}

function ackedRound(state: LeaderState, id: NodeId): number {
  if (id === state.id) return state.leading.round;
  return state.leading.progress.get(id)?.ackedRound ?? 0;
}
