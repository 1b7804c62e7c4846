/**
 * Has a cluster lost so many of its voters for good that it can never elect again? Pure: it sees the cluster's record and what
 * nodes said about themselves.
 *
 * A voter is lost when its ordinal answers as an empty storage of another uuid: one pod per ordinal means that the voter's
 * memory, or disk, is gone. So is the memory of one whose pod was scaled away and has ended. Silence proves nothing. The cluster
 * is lost when, of the recorded voters and of those that a pending change would leave, fewer than a majority can remain, and
 * no reachable node has lately heard from a leader. Both must hold for twice the vote promise.
 *
 * A silent voter may be a leader that is cut off, under timing that none of those who answer knows. While there is one, both must
 * hold for as long as any timing lets a lease last.
 */
import { maxElectionTimeoutMs, type Member, type NodeId } from '@k8sop/raft-core';
import type { MembershipRecord } from './membership-config-map.ts';

/** What one node said when asked who it is. */
export interface SelfDescription {
  readonly id: NodeId;
  readonly uuid: string;
  /** Empty string while it belongs to none. */
  readonly clusterId: string;
  readonly generation: number;
  /** No cluster, no vote, no entry. */
  readonly empty: boolean;
  /** 0: unknown. */
  readonly leaderId: NodeId;
  /** Milliseconds since it heard of a leader; -1 for never. */
  readonly leaderSeenMsAgo: number;
  /** Its vote promise. */
  readonly promiseMs: number;
}

/** - `alive`: nothing is proven. - `suspected`: lost, not for long enough yet. - `lost`: found the next generation. */
export interface LossVerdict {
  readonly type: 'alive' | 'suspected' | 'lost';
  /** One sentence, for readiness and logs. */
  readonly why: string;
}

export interface LossFacts {
  /** By the id that was asked; a node that did not answer is absent. */
  readonly answers: ReadonlyMap<NodeId, SelfDescription>;
  /** Whether the pod is gone and kept what it knew in memory only. */
  readonly isGone: (id: NodeId) => boolean;
  /** For how long every round of answers before this one said the same. */
  readonly heldMs: number;
  /** Our own vote promise. */
  readonly promiseMs: number;
}

/** @see `begin-node.ts` for who may found a cluster in the first place. */
export function lostMajority(record: MembershipRecord, facts: LossFacts): LossVerdict {
  const { answers, heldMs, promiseMs } = facts;
  const others = [...answers.values()];
  const newer = others.find((answer) => isOf(record, answer) && answer.generation > record.generation);
  if (newer !== undefined) return alive(`${newer.id - 1} is of generation ${newer.generation} already`);
  const longestPromiseMs = Math.max(promiseMs, ...others.map((answer) => answer.promiseMs));
  const led = others.find((answer) => isOf(record, answer) && hearsLeader(answer, longestPromiseMs));
  if (led !== undefined) return alive(`${led.id - 1} has a leader: ${led.leaderId - 1}`);
  for (const voters of [record.voters, record.pendingVoters]) {
    if (voters !== null && !isLost(voters, facts)) return alive(describe(record, voters, facts));
  }
  const why = describe(record, record.voters, facts);
  const maySomeoneLead = [...record.voters, ...(record.pendingVoters ?? [])].some((voter) => isSilent(voter, facts));
  const enoughMs = maySomeoneLead ? maxElectionTimeoutMs : 2 * longestPromiseMs;
  return { type: heldMs >= enoughMs ? 'lost' : 'suspected', why };
}

function isVoterLost({ id, uuid }: Member, { answers, isGone }: LossFacts): boolean {
  const answer = answers.get(id);
  return answer === undefined ? isGone(id) : answer.id === id && answer.empty && answer.uuid !== uuid;
}

function isSilent({ id }: Member, { answers, isGone }: LossFacts): boolean {
  return !answers.has(id) && !isGone(id);
}

/** Fewer remain than must agree. Without voters nothing is said. */
function isLost(voters: readonly Member[], facts: LossFacts): boolean {
  const lost = voters.filter((voter) => isVoterLost(voter, facts)).length;
  const needed = Math.floor(voters.length / 2) + 1;
  return voters.length > 0 && voters.length - lost < needed;
}

function isOf({ clusterId }: MembershipRecord, answer: SelfDescription): boolean {
  return answer.clusterId === clusterId;
}

function hearsLeader({ leaderId, leaderSeenMsAgo }: SelfDescription, withinMs: number): boolean {
  return leaderId !== 0 && leaderSeenMsAgo >= 0 && leaderSeenMsAgo < withinMs;
}

function describe(record: MembershipRecord, voters: readonly Member[], facts: LossFacts): string {
  const ordinals = (members: readonly Pick<Member, 'id'>[]): string =>
    members.map(({ id }) => id - 1).join(', ') || 'none';
  const lost = voters.filter((voter) => isVoterLost(voter, facts));
  const silent = voters.filter((voter) => isSilent(voter, facts));
  const strangers = [...facts.answers.values()].filter((answer) => answer.clusterId !== '' && !isOf(record, answer));
  const foreign = strangers.length === 0 ? '' : `; of a cluster that the record does not name: ${ordinals(strangers)}`;
  return `of the voters ${ordinals(voters)}, lost: ${ordinals(lost)}; silent: ${ordinals(silent)}${foreign}`;
}

function alive(why: string): LossVerdict {
  return { type: 'alive', why };
}
