/**
 * How a node gives up its leadership and its membership. Pure: `decide` maps the node's status and the time to one action, and
 * `departure.ts` performs it. All limits and the order of the phases are here. `../README.md` lists the phases.
 */
import type { Configuration, JoinAnswer, LogIndex, Member, NodeId, RaftStatus } from '@k8sop/raft-core';
import { isWanted, type OrdinalRange, type WantedReplicas } from '../membership/membership-plan.ts';
import type { DepartureResult, StorageKind } from '../protocol/node-api.ts';

export type Goal =
  /** Another node leads, and this one keeps running. */
  | { readonly type: 'transfer' }
  /** The leader has removed this member, because its program asked for that. */
  | { readonly type: 'leave' }
  /** The process may exit. The node leaves first if it will not come back: its log is in memory, or its pod was scaled away. */
  | { readonly type: 'stop'; readonly storage: StorageKind };

/** The requests of one kind that the departure has made. */
export interface Requests {
  readonly count: number;
  /** When the last one began. */
  readonly beganAtMs: number;
  /** Infinity while it is pending. */
  readonly endedAtMs: number;
}

export interface DepartureFacts {
  readonly goal: Goal;
  readonly nowMs: number;
  /** When the caller's work stopped; infinity until then. */
  readonly workStoppedAtMs: number;
  /** The caller awaits the result, and no longer asks to join. */
  readonly isFinishing: boolean;
  readonly status: RaftStatus;
  /** A membership change has been requested, and has not ended. */
  readonly isChanging: boolean;
  /** Such a change is in the log, and may not be in force yet. */
  readonly isProposing: boolean;
  /** The peers whose streams have broken, and when. */
  readonly unreachableSinceMs: ReadonlyMap<NodeId, number>;
  /** What the node was last told about the wanted replicas. */
  readonly replicas: WantedReplicas;
  /** The result of the action `read`. `unreadable`: no later read would succeed. */
  readonly reading: OrdinalRange | 'unreadable' | undefined;
  readonly requests: Readonly<Record<'read' | 'promote' | 'askRemoval', Requests>>;
  /** The response to the last request for removal. */
  readonly response: JoinAnswer | undefined;
  /** Why an action was last rejected. */
  readonly rejection: string | undefined;
}

export interface Outcome extends DepartureResult {
  /** Why the node is still a member, although it had to leave or cannot rule that out. */
  readonly problem?: string;
}

export type Action =
  | { readonly type: 'wait' }
  /** Read the StatefulSet. */
  | { readonly type: 'read' }
  | { readonly type: 'promote'; readonly member: Member }
  | { readonly type: 'transfer'; readonly to: NodeId }
  | { readonly type: 'askRemoval'; readonly contact: NodeId }
  | { readonly type: 'stop'; readonly outcome: Outcome };

type Phase = 'begin' | 'transfer' | 'succession' | 'pause' | 'standby' | 'reading' | 'removal' | 'serving' | 'end';

/** What one decision passes to the next. */
export interface Progress {
  readonly phase: Phase;
  readonly sinceMs: number;
  /** The phase after the transfer in progress. */
  readonly afterTransfer: Phase;
  /** The successor that was chosen; 0: none yet. */
  readonly target: NodeId;
  /** An entry of the successor's term; 0: none has arrived. */
  readonly successorIndex: LogIndex;
  readonly transferred: boolean;
  /** The first transfer has succeeded or failed. */
  readonly isFirstTransferOver: boolean;
  /** When the removal began; infinity until then. */
  readonly removalAtMs: number;
  /** How often leadership has returned to this node since. */
  readonly returns: number;
}

export interface Decision {
  readonly action: Action;
  readonly progress: Progress;
}

export const noProgress: Progress = {
  phase: 'begin',
  sinceMs: 0,
  afterTransfer: 'end',
  target: 0,
  successorIndex: 0,
  transferred: false,
  isFirstTransferOver: false,
  removalAtMs: Number.POSITIVE_INFINITY,
  returns: 0,
};

/** What an operator's shutdown has after its reconciles. A test compares it with the runtime, which the consensus thread does not load. */
export const shutdownLimitMs = 20_000;
/** A quarter is left for aborted reconciles to return, and for the exit. */
const departureLimitMs = 0.75 * shutdownLimitMs;
/** The last third of that is kept for the removal. */
const readingLimitMs = (2 / 3) * departureLimitMs;
/** A node that needs no reading has only the removal to wait for. */
const knownLimitMs = 10_000;
/** Replicas that stop together may be unable to remove each other. Without a state, that is not worth a long wait. */
const statelessRemovalLimitMs = 1_000;
/** How long a peer in memory has to reconnect, as it does after a stall. */
const reconnectLimitMs = 1_000;
/** The successor's first writes have priority: on one host, this process's shutdown would take CPU from them. */
const pauseMs = 50;
/** A further read begins although the earlier ones are pending, because their connection may be dead. */
const readIntervalMs = 2_000;
/** Each attempt writes the membership ConfigMap. */
const promotionRetryMs = 500;
const removalRetryMs = 20;
/** The response to a removal follows a write of the membership ConfigMap. */
const responseLimitMs = 1_000;

export function decide(facts: DepartureFacts, progress: Progress): Decision {
  if (facts.response?.type === 'left') return stop(progress, { transferred: true, left: true });
  const decision = phases[progress.phase](facts, progress);
  if (decision.action.type === 'stop' || facts.nowMs < deadlineOf(facts, decision.progress)) return decision;
  const hadToLeave = facts.goal.type === 'leave' || (isPermanent(facts) && !isOnlyMember(facts));
  return stop(decision.progress, hadToLeave ? { problem: obstacleOf(facts) } : {});
}

function deadlineOf({ goal, workStoppedAtMs }: DepartureFacts, { removalAtMs }: Progress): number {
  if (goal.type === 'transfer') return Number.POSITIVE_INFINITY; // its phases end after some election timeouts
  if (goal.type === 'leave' || goal.storage === 'memory') return workStoppedAtMs + knownLimitMs;
  if (goal.storage === 'disk') return workStoppedAtMs + departureLimitMs;
  return Math.min(workStoppedAtMs + knownLimitMs, removalAtMs + statelessRemovalLimitMs);
}

const phases: Readonly<Record<Phase, (facts: DepartureFacts, progress: Progress) => Decision>> = {
  /** Leadership is transferred before the API server is asked anything. */
  begin(facts, progress) {
    const next = { transfer: 'end', leave: 'removal', stop: 'pause' } as const;
    return transferThen(next[facts.goal.type], facts, progress);
  },

  /** Fails after four election timeouts, and immediately if no other voter is connected: replicas that all stop do not wait. */
  transfer(facts, progress) {
    const { status, nowMs, unreachableSinceMs } = facts;
    const isLate = nowMs - progress.sinceMs >= 4 * status.timing.electionTimeoutMs;
    const fail = (): Decision => enter(progress.afterTransfer, facts, { ...progress, transferred: false });
    if (status.role !== 'leader') {
      if (status.leaderId !== 0) return enter('succession', facts, { ...progress, successorIndex: 0 });
      return isLate || isAlone(facts) ? fail() : wait(progress);
    }
    if (needsPromotion(facts)) return promote(facts, { ...progress, sinceMs: nowMs });
    if (isLate) return fail();
    if (progress.target === 0 && isChangingVoters(facts) && !isAlone(facts)) return wait(progress);
    const to = successorOf(facts);
    if (to === undefined) return fail();
    if (progress.target !== 0 && !unreachableSinceMs.has(progress.target)) return wait(progress);
    return { action: { type: 'transfer', to }, progress: { ...progress, target: to } };
  },

  /** Until the successor has committed an entry, it needs every response. That gets at most one election timeout. */
  succession(facts, progress) {
    const { leaderId, term, lastTerm, lastIndex, commit, timing } = facts.status;
    const successorIndex = progress.successorIndex || (lastTerm === term ? lastIndex : 0);
    const hasCommitted = successorIndex > 0 && commit >= successorIndex;
    const isGone = leaderId === 0 || facts.unreachableSinceMs.has(leaderId);
    const isLate = facts.nowMs - progress.sinceMs >= timing.electionTimeoutMs;
    if (hasCommitted || isGone || isLate)
      return enter(progress.afterTransfer, facts, { ...progress, transferred: true });
    return wait({ ...progress, successorIndex });
  },

  pause(facts, progress) {
    if (facts.nowMs - progress.sinceMs < pauseMs) return wait(progress);
    return enter('standby', facts, { ...progress, isFirstTransferOver: true });
  },

  /** The caller cleans up. Meanwhile, another replica that stops may transfer leadership to this node. */
  standby(facts, progress) {
    if (needsPromotion(facts)) return transferThen('standby', facts, progress);
    if (!facts.isFinishing) return awaitsReading(facts) ? read(facts, progress) : wait(progress);
    return progress.transferred ? transferThen('reading', facts, progress) : enter('reading', facts, progress);
  },

  reading(facts, progress) {
    if (!isMember(facts)) return stop(progress);
    if (isOnlyMember(facts)) return enter('end', facts, progress);
    if (awaitsReading(facts)) return read(facts, progress);
    if (isPermanent(facts)) return enter('removal', facts, { ...progress, removalAtMs: facts.nowMs });
    if (facts.reading !== undefined) return stop(progress);
    return stop(progress, { problem: 'the StatefulSet could not be read, so a scale-down may have gone unnoticed' });
  },

  /** The node keeps voting until it is removed, also after a failed transfer: the others may have no majority without it. */
  removal(facts, progress) {
    const { goal, status, nowMs, requests } = facts;
    if (goal.type === 'stop' && isOnlyMember(facts)) return enter('end', facts, progress);
    if (isMajorityGone(facts)) return stop(progress, { problem: 'most voters are disconnected' });
    if (status.role === 'leader')
      return enter('serving', facts, { ...progress, returns: progress.returns + Number(progress.transferred) });
    const contact = contactOf(facts);
    if (contact === undefined || nowMs - requests.askRemoval.endedAtMs < removalRetryMs) return wait(progress);
    return { action: { type: 'askRemoval', contact }, progress };
  },

  /**
   * A leader first removes the others that ask for it. Replicas that stop together would otherwise only pass leadership around, so
   * the time doubles whenever leadership returns, until a removal fits into it.
   */
  serving(facts, progress) {
    const limitMs = removalRetryMs * 2 ** progress.returns;
    if (facts.status.role === 'leader' && facts.nowMs - progress.sinceMs < limitMs) return wait(progress);
    return transferThen('removal', facts, progress);
  },

  /** The last member that this node has removed learns that only from the response. */
  end(facts, progress) {
    const owesResponse = facts.isChanging && isOnlyMember(facts) && facts.nowMs - progress.sinceMs < responseLimitMs;
    return owesResponse ? wait(progress) : stop(progress);
  },
};

function enter(phase: Phase, facts: DepartureFacts, progress: Progress): Decision {
  return phases[phase](facts, { ...progress, phase, sinceMs: facts.nowMs });
}

function transferThen(next: Phase, facts: DepartureFacts, progress: Progress): Decision {
  if (facts.status.role !== 'leader') return enter(next, facts, { ...progress, transferred: true });
  return enter('transfer', facts, { ...progress, afterTransfer: next, target: 0, transferred: false });
}

function wait(progress: Progress): Decision {
  return { action: { type: 'wait' }, progress };
}

function stop(progress: Progress, outcome: Partial<Outcome> = {}): Decision {
  return {
    action: { type: 'stop', outcome: { transferred: progress.transferred, left: false, ...outcome } },
    progress,
  };
}

function read({ nowMs, requests }: DepartureFacts, progress: Progress): Decision {
  return nowMs - requests.read.beganAtMs < readIntervalMs ? wait(progress) : { action: { type: 'read' }, progress };
}

/** A learner that has only just joined has to catch up first, and one that stalls has to respond again. */
function promote(facts: DepartureFacts, progress: Progress): Decision {
  const member = bestLearner(facts);
  if (member === undefined || facts.nowMs - facts.requests.promote.endedAtMs < promotionRetryMs) return wait(progress);
  return { action: { type: 'promote', member }, progress };
}

function awaitsReading({ goal, reading, nowMs, workStoppedAtMs }: DepartureFacts): boolean {
  const hasDisk = goal.type === 'stop' && goal.storage === 'disk';
  return hasDisk && reading === undefined && nowMs < workStoppedAtMs + readingLimitMs;
}

/** Whether the node's log is known not to come back. */
function isPermanent(facts: DepartureFacts): boolean {
  const { goal } = facts;
  if (goal.type !== 'stop') return goal.type === 'leave';
  return goal.storage !== 'disk' || (!awaitsReading(facts) && isScaledAway(facts));
}

/** Without a new reading, the last one counts. A set that is scaled to zero keeps its members, because it restarts from their disks. */
function isScaledAway({ reading, replicas, status }: DepartureFacts): boolean {
  const last = replicas.isFromProgram ? undefined : replicas.admitted;
  const wanted = typeof reading === 'object' ? reading : last;
  return wanted !== undefined && wanted.end > wanted.start && !isWanted(wanted, status.id);
}

/** Without another voter the state would be lost with this node, and its learners would wait for it forever. */
function needsPromotion(facts: DepartureFacts): boolean {
  const { id: own, role, configuration } = facts.status;
  const isOnlyVoter = role === 'leader' && configuration.voters.every(({ id }) => id === own);
  return facts.goal.type === 'stop' && isOnlyVoter && configuration.learners.length > 0 && isPermanent(facts);
}

/**
 * Whether a change of the voters is in progress, or too few of the others know that it is complete. A leader that stops earlier may
 * remove the vote, or the knowledge, without which no member can be elected.
 */
function isChangingVoters({ status, isProposing }: DepartureFacts): boolean {
  const { id: own, configuration, configurationIndex, peers } = status;
  const { voters, outgoing } = configuration;
  const informed = peers.filter(
    ({ id, knownCommit }) => id !== own && includes(voters, id) && knownCommit >= configurationIndex,
  );
  return isProposing || outgoing.length > 0 || informed.length < Math.floor(voters.length / 2);
}

/**
 * Among the other voters that are live: the next after this node that has all committed entries, otherwise the one with the longest
 * log. So leadership rotates until it reaches a replica that has what the others lack, such as a route to the API server.
 */
function successorOf(facts: DepartureFacts): NodeId | undefined {
  const { id: own, configuration, commit } = facts.status;
  const live = livePeers(facts, configuration.voters).toSorted((a, b) => a.id - b.id);
  const next = [...live.filter(({ id }) => id > own), ...live].find(({ match }) => match >= commit);
  return (next ?? live.toSorted((a, b) => b.match - a.match)[0])?.id;
}

/** The learner with the longest log, among those that are live and have caught up. */
function bestLearner(facts: DepartureFacts): Member | undefined {
  const { learners } = facts.status.configuration;
  const ready = livePeers(facts, learners).filter(({ caughtUp }) => caughtUp);
  const [best] = ready.toSorted((a, b) => b.match - a.match);
  return learners.find(({ id }) => id === best?.id);
}

/** The others among `members` that are connected, and have responded recently. */
function livePeers({ status, unreachableSinceMs }: DepartureFacts, members: readonly Member[]): RaftStatus['peers'] {
  return status.peers.filter(({ id, seenMsAgo }) => {
    const hasResponded = seenMsAgo >= 0 && seenMsAgo <= 2 * status.timing.electionTimeoutMs;
    return id !== status.id && includes(members, id) && hasResponded && !unreachableSinceMs.has(id);
  });
}

/** A node that has been removed already hears of no new leader, so it asks the other voters in turn. */
function contactOf({ status, response, requests }: DepartureFacts): NodeId | undefined {
  const isOther = (id: NodeId): boolean => id !== 0 && id !== status.id;
  if (response?.type === 'notLeader' && isOther(response.leaderId)) return response.leaderId;
  const known = [status.leaderId, ...status.configuration.voters.map(({ id }) => id)].filter(isOther);
  return known[requests.askRemoval.count % known.length];
}

/** No other voter is connected. */
function isAlone({ status, unreachableSinceMs }: DepartureFacts): boolean {
  const { voters, outgoing } = status.configuration;
  return [...voters, ...outgoing].every(({ id }) => id === status.id || unreachableSinceMs.has(id));
}

/** A process with a disk can come back as the same member, and one in memory cannot. */
function isMajorityGone({ goal, status, unreachableSinceMs, nowMs }: DepartureFacts): boolean {
  if (goal.type !== 'stop' || goal.storage === 'disk') return false;
  const { voters } = status.configuration;
  const gone = voters.filter(({ id }) => nowMs - (unreachableSinceMs.get(id) ?? nowMs) > reconnectLimitMs);
  return 2 * gone.length >= voters.length;
}

function isMember({ status }: DepartureFacts): boolean {
  return membersOf(status.configuration).some(({ id, uuid }) => id === status.id && uuid === status.uuid);
}

function isOnlyMember({ status }: DepartureFacts): boolean {
  return membersOf(status.configuration).every(({ id }) => id === status.id);
}

function membersOf({ voters, outgoing, learners }: Configuration): readonly Member[] {
  return [...voters, ...outgoing, ...learners];
}

function includes(members: readonly Member[], id: NodeId): boolean {
  return members.some((member) => member.id === id);
}

/** What keeps the node from leaving. */
function obstacleOf(facts: DepartureFacts): string {
  const { status, rejection } = facts;
  if (needsPromotion(facts)) {
    if (bestLearner(facts) === undefined) return 'it is the only voter, and no learner responds and has caught up';
    return `it is the only voter, and the promotion of a learner ${rejection === undefined ? 'has not finished' : `has failed: ${rejection}`}`;
  }
  if (status.role === 'leader')
    return `it is the leader, and no other voter ${successorOf(facts) === undefined ? 'is live' : 'has taken over'}`;
  if (rejection !== undefined) return `its removal has failed: ${rejection}`;
  return status.leaderId === 0 ? 'no leader is known' : 'the leader has not confirmed the removal';
}
