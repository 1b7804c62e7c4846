/**
 * When a learner may become a voter: it responds, and keeps up with the log.
 *
 * Under load, many entries are always in flight, so a lag is also measured in time (thesis §4.2.1). A pass begins when a peer lags, and
 * ends when the peer has the entries that were committed at that moment.
 */
import { isLearner, type Member } from '../configuration.ts';
import { nameOf } from './core-options.ts';
import { isLive } from './peers.ts';
import type { Progress } from './progress/progress.ts';
import type { LeaderState, RaftState } from './raft-state.ts';

/**
 * A learner must keep up in this many consecutive heartbeat responses. It lacks at most `lagEntries`, or its passes take at most `passMs` or an
 * election timeout, whichever is longer. The default election timeout alone is shorter than one sync of a slow disk.
 */
const promotion = { heartbeats: 5, lagEntries: 64, passMs: 1_000 } as const;

/** Counts the consecutive heartbeat responses of a peer that keeps up. */
export function noteCaughtUp(state: RaftState, progress: Progress): void {
  const { nowMs, commit, timing } = state;
  const limitMs = Math.max(promotion.passMs, timing.electionTimeoutMs);
  const { pass } = progress;
  if (pass !== null && progress.match >= pass.index) {
    if (nowMs - pass.sinceMs <= limitMs) progress.keepsUpUntilMs = nowMs + limitMs;
    progress.pass = null;
  }
  const isNear = progress.match + promotion.lagEntries >= commit;
  if (!isNear) progress.pass ??= { index: commit, sinceMs: nowMs };
  const caughtUp = isNear || nowMs < progress.keepsUpUntilMs;
  progress.caughtUpCount = caughtUp ? Math.min(progress.caughtUpCount + 1, promotion.heartbeats) : 0;
}

/** True when the peer kept up in its last responses. */
export function isCaughtUp(progress: { caughtUpCount: number }): boolean {
  return progress.caughtUpCount >= promotion.heartbeats;
}

export function promotionProblem(state: LeaderState, member: Member): string | undefined {
  const name = nameOf(state.options, member.id);
  const progress = state.leading.progress.get(member.id);
  if (progress === undefined || !isLearner(state.configuration, member.id, member.uuid)) {
    return `${name} is not a learner: add it as learner first`;
  }
  if (!isCaughtUp(progress)) {
    return `${name} has not caught up: match ${progress.match}, commit ${state.commit}`;
  }
  return isLive(state, progress) ? undefined : `${name} does not respond`;
}
