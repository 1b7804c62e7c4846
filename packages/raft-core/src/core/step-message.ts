/**
 * What every role does with a message before its own rules: well-formedness, terms, promises, membership.
 *
 * Refusals throw and change nothing; irrelevant messages are ignored with a trace event that says why.
 */
import { RaftError } from '../errors.ts';
import type { LogIndex, NodeId, Term } from '../ids.ts';
import type { Heartbeat, LeaseEnded, Message } from '../message.ts';
import { answerPreVote, answerVote, learnCommit, takePreVote, takeVote } from './election.ts';
import { takeAppend, takeGoodbye, takeHeartbeat, takeSnapshotOffer, takeTimeoutNow } from './follower.ts';
import { answerProblem, takeAnswer } from './leader.ts';
import { send } from './outbox.ts';
import { refusalMs } from './promise.ts';
import { isLeading, trace, type RaftState } from './raft-state.ts';
import { missLateVote, missVote } from './rival.ts';
import { becomeFollower } from './role-change.ts';
import { decodeConfiguration, memberOf } from '../configuration.ts';
import { messageProblem } from './validate-message.ts';

/** Processes one message. @throws `RAFT_INVALID_INPUT`, or `STORAGE_CORRUPT` when it proves that the log lost entries. */
export function stepMessage(state: RaftState, message: Message, senderUuid: string): void {
  const problem = messageProblem(message) ?? addressProblem(state, message) ?? claimProblem(state, message);
  if (problem !== undefined) {
    throw new RaftError('RAFT_INVALID_INPUT', `${String(message.type)} from ${message.from} rejected: ${problem}`);
  }
  if (message.term >= state.term) assertHistory(state, message);
  if (message.type === 'leaseEnded') {
    ignore(state, message, 'no election rests on it');
    return;
  }
  if (isAnswer(message) && memberOf(state.configuration, message.from)?.uuid !== senderUuid) {
    ignore(state, message, 'sender is not a member');
    return;
  }
  if (message.type === 'preVoteRequest' || message.type === 'preVoteResponse') learnCommit(state, message);
  if (message.term > state.term && !enterHigherTerm(state, message)) return;
  if (message.term < state.term && message.type !== 'preVoteRequest') {
    answerStale(state, message);
    return;
  }
  dispatch(state, message);
}

function dispatch(state: RaftState, message: CurrentMessage): void {
  switch (message.type) {
    case 'preVoteRequest':
      answerPreVote(state, message);
      break;
    case 'voteRequest':
      answerVote(state, message);
      break;
    case 'preVoteResponse':
      if (state.role === 'preCandidate') takePreVote(state, message);
      break;
    case 'voteResponse':
      if (state.role === 'candidate') takeVote(state, message);
      else if (state.role !== 'leader' && message.granted) missLateVote(state);
      break;
    case 'appendAccepted':
    case 'appendRejected':
    case 'heartbeatResponse': {
      const progress = state.leading?.progress.get(message.from);
      if (isLeading(state) && progress !== undefined) takeAnswer(state, progress, message);
      break;
    }
    case 'append':
    case 'heartbeat':
    case 'snapshot':
    case 'timeoutNow':
    case 'goodbye':
      dispatchLeaderMessage(state, message);
      break;
  }
}

/** What this version says; `leaseEnded` comes from earlier ones. */
type CurrentMessage = Exclude<Message, LeaseEnded>;

type LeaderMessage = Extract<Message, { type: 'append' | 'heartbeat' | 'snapshot' | 'timeoutNow' | 'goodbye' }>;

/** Only the leader of this term sends these, as `claimProblem` made sure of: candidates of the term have lost. */
function dispatchLeaderMessage(state: RaftState, message: LeaderMessage): void {
  if (state.role !== 'follower' || state.leaderId === 0) {
    becomeFollower(state, state.term, message.from, `heard the leader ${message.from}`);
  }
  switch (message.type) {
    case 'append':
      takeAppend(state, message);
      break;
    case 'heartbeat':
      takeHeartbeat(state, message);
      break;
    case 'snapshot':
      takeSnapshotOffer(state, message);
      break;
    case 'timeoutNow':
      takeTimeoutNow(state, message);
      break;
    case 'goodbye':
      takeGoodbye(state);
      break;
  }
}

/** Takes over a higher term where the message proves it. False when the message ends here. */
function enterHigherTerm(state: RaftState, message: CurrentMessage): boolean {
  switch (message.type) {
    case 'preVoteRequest':
      return true;
    case 'preVoteResponse':
      return takePreVoteOfHigherTerm(state, message);
    case 'voteRequest':
      return enterTermOfCandidate(state, message);
    case 'append':
    case 'heartbeat':
    case 'snapshot':
    case 'timeoutNow':
    case 'goodbye':
      becomeFollower(state, message.term, message.from, `leader ${message.from} has a higher term`);
      return true;
    case 'voteResponse':
    case 'appendAccepted':
    case 'appendRejected':
    case 'heartbeatResponse':
      becomeFollower(state, message.term, 0, `peer ${message.from} has a higher term`);
      return false;
  }
}

/** A grant names the term we would campaign in; a refusal may teach us the real one. */
function takePreVoteOfHigherTerm(state: RaftState, message: Extract<Message, { type: 'preVoteResponse' }>): boolean {
  if (!message.granted) {
    const stood = state.role === 'preCandidate';
    becomeFollower(state, message.term, 0, `peer ${message.from} has a higher term`);
    if (stood) missVote(state);
    return false;
  }
  if (state.role === 'preCandidate' && message.term === state.term + 1) takePreVote(state, message);
  return false;
}

/** A promise protects the leader even from a higher term: the request is as good as lost, unless that leader has stopped and sent the candidate. */
function enterTermOfCandidate(state: RaftState, message: Extract<Message, { type: 'voteRequest' }>): boolean {
  const waitMs = refusalMs(state, message.transfer);
  const leads = state.role === 'leader' && !message.transfer;
  if (waitMs > 0 || leads) {
    ignore(state, message, leads ? 'leads' : `a vote promise lasts ${Math.ceil(waitMs)} ms more`);
    return false;
  }
  becomeFollower(state, message.term, 0, `candidate ${message.from} has a higher term`);
  return true;
}

/** A deposed leader learns of the newer term, and so is freed from a term that has no followers. */
function answerStale(state: RaftState, message: Message): void {
  if (message.type !== 'append' && message.type !== 'heartbeat' && message.type !== 'snapshot') {
    ignore(state, message, `term ${message.term} is over`);
    return;
  }
  const { id: from, term } = state;
  send(state, { type: 'heartbeatResponse', from, to: message.from, term, round: 0, lateMs: 0 });
}

/** Answers count only from members, by id and uuid; that is checked once for all of these. */
const answers: ReadonlySet<Message['type']> = new Set([
  'preVoteResponse',
  'voteResponse',
  'appendAccepted',
  'appendRejected',
  'heartbeatResponse',
]);

function isAnswer(message: Message): boolean {
  return answers.has(message.type);
}

function addressProblem(state: RaftState, message: Message): string | undefined {
  if (message.to !== state.id) return `it is for ${message.to}, this is ${state.id}`;
  return message.from === state.id ? 'it claims to be from this node' : undefined;
}

/** Claims that only a broken peer can make; accepting one would break an invariant. */
function claimProblem(state: RaftState, message: Message): string | undefined {
  if (message.term < state.term) return undefined;
  switch (message.type) {
    case 'appendAccepted':
    case 'appendRejected':
    case 'heartbeatResponse':
      return isLeading(state) && message.term === state.term ? answerProblem(state, message) : undefined;
    case 'append':
    case 'heartbeat':
    case 'snapshot':
    case 'timeoutNow':
    case 'goodbye':
      return leaderClaimProblem(state, message);
    case 'preVoteRequest':
    case 'preVoteResponse':
    case 'voteRequest':
    case 'voteResponse':
    case 'leaseEnded':
      return undefined;
  }
}

function leaderClaimProblem(state: RaftState, message: LeaderMessage): string | undefined {
  const { role, leaderId, term } = state;
  if (message.term === term && role === 'leader') return `this node leads term ${term}`;
  if (message.term === term && leaderId !== 0 && leaderId !== message.from) return `${leaderId} leads term ${term}`;
  return undefined;
}

/** What a leader says is compared with what is committed here, before anything follows from it. */
function assertHistory(state: RaftState, message: Message): void {
  if (message.type === 'heartbeat') assertLogWhole(state, message);
  if (message.type === 'append') assertCommittedKept(state, message.from, message.entries);
  if (message.type === 'snapshot') assertCommittedKept(state, message.from, [message.snapshot]);
}

/**
 * Committed entries never change. A leader that has others in their place was elected by a node that had lost them; to acknowledge
 * its entries would be to claim what is not here. `told`: in order of their indexes.
 */
function assertCommittedKept(
  { commit, log }: RaftState,
  from: NodeId,
  told: readonly { readonly index: LogIndex; readonly term: Term }[],
): void {
  if (told[0] === undefined || told[0].index > commit) return;
  const other = told.find(({ index, term }) => index <= commit && (log.termAt(index) ?? term) !== term);
  if (other === undefined) return;
  const { index, term } = other;
  throw new RaftError(
    'STORAGE_CORRUPT',
    `entry ${index} of term ${log.termAt(index)} is committed here, and the leader ${from} has one of term ${term} in its place: ` +
      'another node lost what it had synced, or an older copy of its disk was put back',
  );
}

/**
 * A leader names a commit index only as far as the receiver has acknowledged the log. An entry that is missing all the same was
 * lost by the disk, or is not in the older copy that was put back: with such a log this node might elect a leader that lacks what
 * is committed, so it must not vote again. Where the log does not name this storage as a member yet, the one whose place it takes
 * may have acknowledged the entry.
 */
function assertLogWhole(state: RaftState, { from, commit }: Heartbeat): void {
  const { lastIndex } = state.log;
  if (commit <= lastIndex) return;
  const problem = `the log ends at entry ${lastIndex}, and the leader ${from} holds an acknowledgement of entry ${commit}`;
  if (!isNamedMember(state)) {
    throw new RaftError('RAFT_INVALID_INPUT', `heartbeat rejected: ${problem}, given by another storage`);
  }
  const cause = 'the disk lost what it had synced, or an older copy of it was put back';
  throw new RaftError('STORAGE_CORRUPT', `${problem}: ${cause}`);
}

/** True when a configuration in force here, or still to be applied, names this very storage. */
function isNamedMember({ configuration, log, applied, id, uuid }: RaftState): boolean {
  if (memberOf(configuration, id)?.uuid === uuid) return true;
  for (let index = applied + 1; index <= log.lastIndex; index++) {
    const later = log.typeAt(index) === 'configuration' ? decodeConfiguration(log.dataAt(index)) : undefined;
    if (later !== undefined && memberOf(later, id)?.uuid === uuid) return true;
  }
  return false;
}

function ignore(state: RaftState, message: Message, reason: string): void {
  trace(state, { type: 'ignored', message: message.type, from: message.from, reason });
}
