/** A leader's proposals: all of a block enter the log, or none does and the error gives the reason. */
import { encodeTiming, maxEntryBytes, type Timing } from '../entry.ts';
import { RaftError } from '../errors.ts';
import { nameOf, timingProblem } from './core-options.ts';
import { appendOwn } from './log-append.ts';
import { isLeading, type LeaderState, type RaftState } from './raft-state.ts';

/** @throws `RAFT_NOT_LEADER` with the leader's id when known. */
export function assertLeader(state: RaftState): asserts state is LeaderState {
  if (isLeading(state)) return;
  const known = state.leaderId === 0 ? 'no leader is known' : `${nameOf(state.options, state.leaderId)} leads`;
  throw new RaftError(
    'RAFT_NOT_LEADER',
    `${nameOf(state.options, state.id)} does not lead term ${state.term}: ${known}`,
    {
      leaderId: state.leaderId,
    },
  );
}

/** Appends commands. @throws `RAFT_PROPOSAL_DROPPED`, `RAFT_ENTRY_TOO_LARGE`, `RAFT_INVALID_INPUT`. */
export function propose(state: LeaderState, commands: readonly Uint8Array[]): void {
  let sizeBytes = 0;
  for (const command of commands) sizeBytes += checkedSize(command);
  if (commands.length === 0) throw new RaftError('RAFT_INVALID_INPUT', 'a proposal needs at least one command');
  assertRoom(state, sizeBytes);
  for (const command of commands) appendOwn(state, 'command', command);
}

/** Appends cluster-wide timing. @throws `RAFT_PROPOSAL_DROPPED`, `RAFT_INVALID_INPUT`. */
export function proposeTiming(state: LeaderState, timing: Timing): void {
  const problem = timingProblem(timing, state.options.tickMs);
  if (problem !== undefined) throw new RaftError('RAFT_INVALID_INPUT', `timing rejected: ${problem}`);
  const data = encodeTiming(timing);
  assertRoom(state, data.byteLength);
  appendOwn(state, 'timing', data);
}

function checkedSize(command: Uint8Array): number {
  if (!(command instanceof Uint8Array)) throw new RaftError('RAFT_INVALID_INPUT', 'a command must be a Uint8Array');
  const sizeBytes = command.byteLength;
  if (sizeBytes <= maxEntryBytes) return sizeBytes;
  throw new RaftError(
    'RAFT_ENTRY_TOO_LARGE',
    `command of ${sizeBytes} B exceeds maxEntryBytes (${maxEntryBytes} B); split it`,
  );
}

/** A leader with no uncommitted data accepts any block, so that a block above the limit is not rejected forever. */
function assertRoom(state: LeaderState, sizeBytes: number): void {
  if (state.leading.transfer !== null) {
    throw new RaftError('RAFT_PROPOSAL_DROPPED', 'a leadership transfer is in progress; retry at the next leader', {
      leaderId: state.leading.transfer.target,
    });
  }
  const { maxUncommittedBytes } = state.options;
  if (state.leading.uncommittedBytes === 0 || state.leading.uncommittedBytes + sizeBytes <= maxUncommittedBytes) return;
  throw new RaftError(
    'RAFT_PROPOSAL_DROPPED',
    `proposal of ${sizeBytes} B exceeds maxUncommittedBytes (${state.leading.uncommittedBytes} of ${maxUncommittedBytes} B pending); retry later`,
  );
}
