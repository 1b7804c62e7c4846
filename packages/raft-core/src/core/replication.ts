/**
 * Sending the log to peers: one probe at a time where logs are not known to match, pipelined appends within the window
 * where they do, a snapshot where the log no longer reaches back far enough.
 */
import type { Entry } from '../entry.ts';
import { entriesSizeBytes } from '../entry.ts';
import type { LogIndex, Term } from '../ids.ts';
import type { AppendAccepted, AppendRejected } from '../message.ts';
import { beginRound, currentRound, renewLease } from './lease.ts';
import { send } from './outbox.ts';
import { bestSuccessor } from './peers.ts';
import type { Progress } from './progress/progress.ts';
import { trace, type LeaderState } from './raft-state.ts';
import { announceReads, hasUnannouncedReads, releaseReads } from './read-index.ts';

/**
 * Sends every peer the entries that it may receive now. Called once per drain, so that proposals stepped together share
 * a message.
 */
export function replicateToAll(state: LeaderState): void {
  for (const progress of state.leading.progress.values()) {
    if (progress.id !== state.id) replicateTo(state, progress);
  }
  if (hasUnannouncedReads(state)) sendHeartbeats(state);
}

/**
 * Starts a lease round and sends every peer the commit index, vote promise and successor. An only voter is its own
 * quorum.
 */
export function sendHeartbeats(state: LeaderState): void {
  const round = beginRound(state);
  const successor = bestSuccessor(state);
  const promiseMs = state.askedPromiseMs;
  announceReads(state, round);
  for (const progress of state.leading.progress.values()) {
    if (progress.id === state.id) continue;
    const commit = Math.min(progress.match, state.commit);
    progress.commitKnowledge.sent(round, commit);
    const { id: from, term } = state;
    send(state, { type: 'heartbeat', from, to: progress.id, term, commit, round, promiseMs, successor });
  }
  state.leading.heartbeatElapsed = 0;
  renewLease(state);
  releaseReads(state);
}

/** Handles an acknowledgement. True when the peer's match moved. */
export function acceptAppend(state: LeaderState, progress: Progress, message: AppendAccepted): boolean {
  const advanced = progress.maybeUpdate(message.matchIndex);
  if (progress.state === 'replicate') {
    progress.inflights.freeTo(message.matchIndex);
    return advanced;
  }
  if (progress.state === 'probe' ? message.matchIndex >= progress.match : canResume(state, progress)) {
    progress.becomeReplicate();
  }
  return advanced;
}

/** Handles a rejection: finds the next place to probe. */
export function rejectAppend(state: LeaderState, progress: Progress, message: AppendRejected): void {
  const { rejectedIndex, hintIndex, hintTerm } = message;
  const hint = hintTerm > 0 ? state.log.lastNotAbove(hintIndex, hintTerm).index : hintIndex;
  if (progress.maybeDecrement(rejectedIndex, hint) && progress.state === 'replicate') {
    const next = Math.max(Math.min(rejectedIndex, hint + 1), progress.match + 1);
    progress.becomeProbe();
    progress.next = next;
  }
}

/**
 * Detects lost appends by sending an empty one, unless a regular append is about to be sent. The peer rejects it if
 * appends were lost, and otherwise acknowledges them. Only an acknowledgement frees a full window; otherwise a peer
 * with a stalled disk would be sent the whole log.
 */
export function probeLostAppend(state: LeaderState, progress: Progress): void {
  if (progress.state !== 'replicate' || (!progress.isPaused && progress.next <= state.log.lastIndex)) return;
  const prevTerm = state.log.termAt(progress.next - 1);
  if (prevTerm === undefined) progress.becomeProbe();
  else sendAppend(state, progress, [], prevTerm);
}

/** Entries arrived from storage, beginning with `progress.next` or, where its term was unknown, the one before. */
export function sendLoaded(state: LeaderState, progress: Progress, loaded: readonly Entry[]): void {
  const withPrevious = loaded[0]?.index === progress.next - 1;
  const entries = withPrevious ? loaded.slice(1) : loaded;
  const prevTerm = withPrevious ? loaded[0]?.term : state.log.termAt(progress.next - 1);
  if (entries.length === 0 || prevTerm === undefined) {
    offerSnapshot(state, progress);
    if (progress.state !== 'snapshot') waitForHeartbeat(progress);
    return;
  }
  if (!progress.isPaused) sendAppend(state, progress, entries, prevTerm);
}

/** Nothing can be sent now; reading storage again immediately would spin. */
function waitForHeartbeat(progress: Progress): void {
  progress.becomeProbe();
  progress.probeSent = true;
}

function replicateTo(state: LeaderState, progress: Progress): void {
  const { log } = state;
  // Bounded: each pass fills the window, pauses the peer or reaches the end of the log.
  while (!progress.isPaused && !progress.loading) {
    if (progress.state === 'replicate' && progress.next > log.lastIndex) return;
    const prevTerm = log.termAt(progress.next - 1);
    if (prevTerm === undefined || progress.next < log.firstIndex) {
      fetchOrSnapshot(state, progress);
      return;
    }
    const entries =
      progress.next > log.lastIndex ? [] : log.slice(progress.next, log.lastIndex, state.options.maxMessageBytes);
    sendAppend(state, progress, entries, prevTerm);
  }
}

function sendAppend(state: LeaderState, progress: Progress, entries: readonly Entry[], prevTerm: Term): void {
  const prevIndex = progress.next - 1;
  send(state, {
    type: 'append',
    from: state.id,
    to: progress.id,
    term: state.term,
    prevIndex,
    prevTerm,
    entries,
    commit: state.commit,
    round: currentRound(state),
    promiseMs: state.askedPromiseMs,
  });
  if (progress.state === 'probe') {
    progress.probeSent = true;
  } else if (entries.length > 0) {
    progress.next = prevIndex + entries.length + 1;
    progress.inflights.add(progress.next - 1, entriesSizeBytes(entries));
  }
}

/** The entries that the peer needs are no longer in memory: read them from storage, or else send a snapshot. */
function fetchOrSnapshot(state: LeaderState, progress: Progress): void {
  const from = state.log.termAt(progress.next - 1) === undefined ? progress.next - 1 : progress.next;
  if (from < state.storeFirst) {
    offerSnapshot(state, progress);
    return;
  }
  progress.loading = true;
  state.leading.needEntries.push({ peer: progress.id, from, maxBytes: state.options.maxMessageBytes });
}

/**
 * Only to active peers, because every attempt for a dead peer costs a transfer, and only if it is ahead of their log.
 */
function offerSnapshot(state: LeaderState, progress: Progress): void {
  const { snapshot } = state;
  if (snapshot === null || !progress.recentActive || snapshot.index <= progress.match) return;
  progress.becomeSnapshot(snapshot.index);
  trace(state, { type: 'snapshotSent', peer: progress.id, index: snapshot.index });
  const { id: from, term } = state;
  const round = currentRound(state);
  send(state, {
    type: 'snapshot',
    from,
    to: progress.id,
    term,
    snapshot,
    round,
    promiseMs: state.askedPromiseMs,
  });
}

/** A peer in snapshot state can resume replication once the leader's log reaches back to its match index. */
function canResume(state: LeaderState, progress: Progress): boolean {
  const reached: LogIndex = progress.match;
  return reached >= progress.snapshotIndex || state.log.termAt(reached) !== undefined;
}
