/**
 * Lease rounds: how a leader knows until when no other leader can exist (docs/concepts/leases.md).
 *
 * Every heartbeat and append carries a round number; responses echo it. The leader records when each round began, on
 * its own clock, and the election timeout at that time. The newest round that a quorum of voters acknowledged (both
 * halves when joint, learners never) gives
 *
 *     validUntil = begin + timeout · (1 − ρ) / (1 + ρ) − margin
 *
 * where ρ bounds each clock's rate error. Times of different machines are never compared: only round numbers are sent.
 *
 * A voter that acknowledges a round counts for all earlier rounds, also for those that it never received or that began
 * before it was a voter. So each round must ask for a vote promise that outlasts the lease of every earlier round, even
 * if the timeout has become shorter since. It asks for the time until `end`, the latest `begin + timeout` of the term.
 * Rounds without an acknowledgement count too, because one may still arrive.
 *
 * That is enough: a round that begins d after one of timeout T asks for at least T − d. A voter receives it later, never
 * shortens a vote promise, and so denies votes for at least (T − d) / (1 + ρ) of real time. The earlier round's lease
 * has at most T / (1 + ρ) − d / (1 − ρ) of real time left, which is no more.
 *
 * A lease rests on its round's timeout, not on the vote promise that the round asked for. That vote promise is rounded
 * up, so it may reach beyond `end`, which is all that later rounds cover.
 */
import type { NodeId } from '../ids.ts';
import { roundCapacity } from './leading.ts';
import { jointValue } from './quorum/majority.ts';
import { isLeading, trace, type LeaderState, type RaftState } from './raft-state.ts';

/** Begins a new round now and returns its number. */
export function beginRound(state: LeaderState): number {
  const { leading, nowMs } = state;
  const timeoutMs = state.timing.electionTimeoutMs;
  // `now + timeout − now` can exceed the timeout by a rounding error, and followers would have to store the longer promise.
  const earlierMs = Math.min(state.askedPromiseMs, Math.ceil(leading.promiseEndMs - nowMs));
  state.askedPromiseMs = Math.max(timeoutMs, earlierMs);
  leading.promiseEndMs = Math.max(leading.promiseEndMs, nowMs + timeoutMs);
  leading.round += 1;
  const at = leading.round % roundCapacity;
  leading.roundStartMs[at] = nowMs;
  leading.roundTimeoutMs[at] = timeoutMs;
  return leading.round;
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
  const heldMs = leaseDurationMs(state, state.leading.roundTimeoutMs[at] as number);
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
