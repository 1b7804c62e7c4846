/** After the state machine applied entries: configurations and timings among them take effect. */
import { decodeConfiguration } from '../configuration.ts';
import { decodeTiming, entryTypeCode } from '../entry.ts';
import type { LogIndex } from '../ids.ts';
import { invariant } from '../invariant.ts';
import { applyConfiguration } from './conf-change.ts';
import { isConfirmation } from './implied-commit.ts';
import { isLeading, setTiming, trace, type RaftState } from './raft-state.ts';
import { sendHeartbeats } from './replication.ts';

const commandCode = entryTypeCode('command');

/** Entries up to `index` are applied; `index` was requested by a drain. Older reports change nothing. */
export function handleApplied(state: RaftState, index: LogIndex): void {
  if (index <= state.applied) return;
  const from = state.applied + 1;
  state.applied = index;
  for (let at = from; at <= index; at++) {
    if (state.log.typeCodeAt(at) !== commandCode) applyEntry(state, at);
  }
  const { trailingEntries, trailingBytes } = state.options;
  const last = Math.min(state.applied, state.durableIndex);
  state.log.trimData(last - trailingEntries);
  state.log.trimToSize(last, trailingBytes);
}

/** The last index of the next apply: committed, durable, within the byte limit. 0: nothing new. */
export function nextApply(state: RaftState): LogIndex {
  const { log, applied, options } = state;
  if (state.installing !== null || state.applyingTo !== applied) return 0;
  const limit = Math.min(state.commit, state.durableIndex);
  return limit > applied ? log.lastWithin(applied + 1, limit, options.maxApplyBytes) : 0;
}

function applyEntry(state: RaftState, index: LogIndex): void {
  const { log } = state;
  const type = log.typeAt(index);
  if (type === 'configuration') {
    const configuration = decodeConfiguration(log.dataAt(index));
    invariant(configuration !== undefined, 'a configuration entry decodes', { index });
    applyConfiguration(state, configuration, index);
  } else if (type === 'timing') {
    const timing = decodeTiming(log.dataAt(index));
    invariant(timing !== undefined, 'a timing entry decodes', { index });
    setTiming(state, timing);
    trace(state, { type: 'timing', index, timing });
    // The lease and the vote promises rest on the earlier timeout, which may be shorter than the new heartbeat interval.
    if (isLeading(state)) sendHeartbeats(state);
  } else if (isConfirmation(type, log.termAt(index), log.termAt(index - 1))) {
    state.appliedConfirmationIndex = index;
  }
}
