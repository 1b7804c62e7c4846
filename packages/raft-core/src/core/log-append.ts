/** The two ways entries enter the log: a leader appends its own, and a follower appends the leader's. */
import { entryTypeCode, type Entry, type EntryType } from '../entry.ts';
import type { LogIndex } from '../ids.ts';
import { invariant } from '../invariant.ts';
import { trace, type LeaderState, type RaftState } from './raft-state.ts';

/** Appends an entry of the leader's own term. Returns its index. */
export function appendOwn(state: LeaderState, type: EntryType, data: Uint8Array): LogIndex {
  state.leading.uncommittedBytes += data.byteLength;
  return state.log.append(state.term, entryTypeCode(type), data);
}

/** Appends entries that follow the last one. */
export function appendForeign(state: RaftState, entries: readonly Entry[], from: number): void {
  const { log } = state;
  for (let i = from; i < entries.length; i++) {
    const entry = entries[i] as Entry;
    log.append(entry.term, entryTypeCode(entry.type), entry.data);
  }
}

/**
 * Discards entries from `index` on, because they conflict with the leader's log. Committed entries are never discarded.
 * Acknowledgements of these entries that were waiting for storage belonged to an earlier term, and were dropped with
 * it.
 */
export function truncateLog(state: RaftState, index: LogIndex): void {
  invariant(index > state.commit, 'committed entries are never truncated', { index, commit: state.commit });
  trace(state, { type: 'truncate', from: index, lastIndex: state.log.lastIndex });
  state.log.truncateFrom(index);
  state.generation += 1;
  state.durableIndex = Math.min(state.durableIndex, index - 1);
}
