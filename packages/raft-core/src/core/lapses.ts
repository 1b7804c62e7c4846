/**
 * Lapses: a published lease expires although its holder has not revoked it, because the leader or a majority stalled.
 *
 * The holder measures the gap, which is how long the lease would have had to last: from the round that the lease rested
 * on until the holder hears a quorum or a new leader. A stall often costs the holder its leadership, so each node reports
 * its own lapses to the current leader. A crashed leader reports nothing, so a crash is not a lapse.
 */
import type { LapseReport } from '../message.ts';
import type { Lapse, OpenLapse } from './lapse.ts';
import { isRevoked, leaseDurationMs } from './lease.ts';
import { jointTally } from './quorum/majority.ts';
import { trace, type LeaderState, type RaftState } from './raft-state.ts';

/** Adaptive timing never raises the election timeout above this value. */
export const timeoutCapMs: number = 1000;

/** A lapse counts for ten minutes. Two lapses raise the timeouts, so a node keeps no more than that. */
const lapseRules = { windowMs: 600_000, kept: 2 } as const;

/** Called before each event: opens a lapse, once per lease, if the published lease has expired. */
export function openLapse(state: RaftState): void {
  const { leading } = state;
  if (leading === null || isRevoked(state)) return;
  if (state.nowMs < leading.publishedLeaseMs || leading.lapsedLeaseMs === leading.publishedLeaseMs) return;
  leading.lapsedLeaseMs = leading.publishedLeaseMs;
  state.openLapse ??= { term: state.term, sinceMs: leading.leaseFromMs, heard: new Set([state.id]) };
}

/** Called after each event: closes the open lapse if its gap has ended. A gap that the cap could not cover is not kept. */
export function closeLapse(state: RaftState): void {
  const lapse = state.openLapse;
  if (lapse === null || !isInContact(state, lapse)) return;
  state.openLapse = null;
  const gapMs = state.nowMs - lapse.sinceMs;
  trace(state, { type: 'lapse', term: lapse.term, gapMs });
  if (gapMs >= leaseDurationMs(state, timeoutCapMs)) return;
  state.lapses = [...state.lapses, { atMs: state.nowMs, gapMs }].slice(-lapseRules.kept);
}

/** This node's recent lapses, for a heartbeat response. They carry ages, because clocks are never compared. */
export function reportLapses(state: RaftState): readonly LapseReport[] {
  return recent(state, state.lapses).map(({ atMs, gapMs }) => ({ ageMs: state.nowMs - atMs, gapMs }));
}

/** The lapses that a peer has reported, on this node's clock. */
export function readLapses(state: RaftState, reports: readonly LapseReport[] = []): readonly Lapse[] {
  return reports.slice(-lapseRules.kept).map(({ ageMs, gapMs }) => ({ atMs: state.nowMs - ageMs, gapMs }));
}

/** The recent lapses of all members. */
export function clusterLapses(state: LeaderState): readonly Lapse[] {
  const reported = [...state.leading.progress.values()].flatMap(({ lapses }) => lapses);
  return recent(state, [...state.lapses, ...reported]);
}

function recent(state: RaftState, lapses: readonly Lapse[]): readonly Lapse[] {
  return lapses.filter(({ atMs }) => state.nowMs - atMs <= lapseRules.windowMs);
}

function isInContact(state: RaftState, { heard }: OpenLapse): boolean {
  const followsLeader = state.role === 'follower' && state.leaderId !== 0;
  return followsLeader || jointTally(state.voterIds, state.outgoingIds, (id) => heard.has(id)) === 'won';
}
