/**
 * Has a cluster permanently lost so many voters that it can never elect a leader again? Pure: it sees the membership ConfigMap and
 * what nodes reported about themselves.
 *
 * A voter is lost when its ordinal responds with an empty storage of another uuid: there is one pod per ordinal, so the voter's
 * memory or disk is gone. A voter with memory storage is also lost once its pod was scaled away and has terminated. Silence proves
 * nothing. The cluster is lost when no reachable node has recently heard from a leader, and
 *
 * - fewer than a majority can remain, both of the recorded voters and of the planned ones, or
 * - one of the two sets has lost its majority, every other voter of both responds, and none of them can be elected. The change
 *   never took effect, and without the lost majority it never will.
 *
 * This must hold for twice the vote promise. A silent voter may be a partitioned leader with a longer election timeout than any
 * responding node knows. While there is one, the loss must last for `maxElectionTimeoutMs`.
 *
 * This file only proves the loss. `node-lifecycle.ts` decides whether a bootstrap needs a confirmation.
 */
import type { ClusterName, Electorate, IdentifyAnswer, LogIndex, Member, NodeId } from '@k8sop/raft-core';
import { maxElectionTimeoutMs } from '@k8sop/raft-core/internal';
import type { MembershipRecord } from './membership-config-map.ts';

/** A node's response to Identify. */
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
  readonly electorate: Electorate;
  /** @default 0 */
  readonly lastIndex?: LogIndex;
  /** @default 0 */
  readonly commit?: LogIndex;
  /** It is empty, and has quarantined files with a state. */
  readonly holdsQuarantine?: boolean | undefined;
}

export function describeNode(response: IdentifyAnswer): SelfDescription {
  const { hello, empty, leaderId, leaderSeenMsAgo, electorate, lastIndex, commit, holdsQuarantine } = response;
  const { id, uuid, clusterId, generation, promiseMs } = hello;
  return {
    id,
    uuid,
    clusterId,
    generation,
    empty,
    leaderId,
    leaderSeenMsAgo,
    promiseMs,
    electorate,
    lastIndex,
    commit,
    holdsQuarantine,
  };
}

/** The empty nodes that have quarantined a state. Their voters count as lost, but only a person may discard that state. */
export function quarantineHolders(responses: LossFacts['responses']): readonly SelfDescription[] {
  return [...responses.values()].filter((node) => node.empty && node.holdsQuarantine).sort((a, b) => a.id - b.id);
}

/** The nodes that have a log of the recorded generation: the highest commit index first, and then the longest log. */
export function survivorsOf(record: ClusterName, responses: LossFacts['responses']): readonly SelfDescription[] {
  return [...responses.values()]
    .filter((node) => isOf(record, node) && node.generation === record.generation && (node.lastIndex ?? 0) > 0)
    .sort((a, b) => (b.commit ?? 0) - (a.commit ?? 0) || (b.lastIndex ?? 0) - (a.lastIndex ?? 0));
}

/** - `alive`: nothing is proven. - `suspected`: lost, not for long enough yet. - `lost`: no leader can be elected again. */
export interface LossVerdict {
  readonly type: 'alive' | 'suspected' | 'lost';
  /** One sentence, for readiness and logs. */
  readonly why: string;
}

export interface LossFacts {
  /** By the id that was asked; a node that did not respond is absent. */
  readonly responses: ReadonlyMap<NodeId, SelfDescription>;
  /** Whether the pod is gone and kept what it knew in memory only. */
  readonly isGone: (id: NodeId) => boolean;
  /** For how long every earlier round of responses showed the same. */
  readonly heldMs: number;
  /** Our own vote promise. */
  readonly promiseMs: number;
}

/** @see `begin-node.ts` for who may bootstrap a cluster in the first place. */
export function lostMajority(record: MembershipRecord, facts: LossFacts): LossVerdict {
  const { responses, heldMs, promiseMs } = facts;
  const others = [...responses.values()];
  const newer = others.find((response) => isOf(record, response) && response.generation > record.generation);
  if (newer !== undefined) return alive(`${newer.id - 1} is of generation ${newer.generation} already`);
  const longestPromiseMs = Math.max(promiseMs, ...others.map((response) => response.promiseMs));
  const led = others.find((response) => hearsLeader(response, longestPromiseMs)); // of any cluster: the ConfigMap may be stale
  if (led !== undefined) return alive(`${led.id - 1} has a leader: ${led.leaderId - 1}`);
  const sets = record.pendingVoters === null ? [record.voters] : [record.voters, record.pendingVoters];
  const [intact, ...alsoIntact] = sets.filter((voters) => !isLost(voters, facts));
  const isChangeBlocked = sets.length === 2 && alsoIntact.length === 0 && noneCanBeElected(record, sets.flat(), facts);
  if (intact !== undefined && !isChangeBlocked) return alive(describe(record, intact, facts));
  const why = describe(record, sets.find((voters) => voters !== intact) ?? [], facts);
  const maySomeoneLead = sets.flat().some((voter) => isSilent(voter, facts));
  const enoughMs = maySomeoneLead ? maxElectionTimeoutMs : 2 * longestPromiseMs;
  return { type: heldMs >= enoughMs ? 'lost' : 'suspected', why };
}

function isVoterLost({ id, uuid }: Member, { responses, isGone }: LossFacts): boolean {
  const response = responses.get(id);
  return response === undefined ? isGone(id) : response.id === id && response.empty && response.uuid !== uuid;
}

function isSilent({ id }: Member, { responses, isGone }: LossFacts): boolean {
  return !responses.has(id) && !isGone(id);
}

/** Fewer than a majority remain. An empty list proves nothing. */
function isLost(voters: readonly Member[], facts: LossFacts): boolean {
  return voters.length > 0 && !hasMajority(voters, (voter) => !isVoterLost(voter, facts));
}

export function hasMajority<T>(voters: readonly T[], remains: (voter: T) => boolean): boolean {
  return voters.filter(remains).length * 2 > voters.length;
}

function noneCanBeElected(record: MembershipRecord, voters: readonly Member[], facts: LossFacts): boolean {
  const lost = new Set(voters.filter((voter) => isVoterLost(voter, facts)).map(({ id }) => id));
  return voters.every(({ id }) => {
    const response = facts.responses.get(id);
    return lost.has(id) || (response !== undefined && isOf(record, response) && !mayBeElected(response, lost));
  });
}

/** A candidate needs a majority of the voters that it knows, and of both sets while the configuration is joint. */
export function mayBeElected(response: SelfDescription, lost: ReadonlySet<NodeId>): boolean {
  const { id, electorate } = response;
  const { voters, outgoing, settled } = electorate;
  const canAgree = (ids: readonly NodeId[]): boolean => ids.length === 0 || hasMajority(ids, (one) => !lost.has(one));
  return !settled || ([...voters, ...outgoing].includes(id) && canAgree(voters) && canAgree(outgoing));
}

function isOf({ clusterId }: ClusterName, response: SelfDescription): boolean {
  return response.clusterId === clusterId;
}

export function hearsLeader({ leaderId, leaderSeenMsAgo }: SelfDescription, withinMs: number): boolean {
  return leaderId !== 0 && leaderSeenMsAgo >= 0 && leaderSeenMsAgo < withinMs;
}

function describe(record: MembershipRecord, voters: readonly Member[], facts: LossFacts): string {
  const lost = voters.filter((voter) => isVoterLost(voter, facts));
  const silent = voters.filter((voter) => isSilent(voter, facts));
  const foreignNodes = [...facts.responses.values()].filter(
    (response) => response.clusterId !== '' && !isOf(record, response),
  );
  const foreign =
    foreignNodes.length === 0 ? '' : `; of a cluster that the ConfigMap does not name: ${ordinalsOf(foreignNodes)}`;
  return `of the voters ${ordinalsOf(voters)}, lost: ${ordinalsOf(lost)}; silent: ${ordinalsOf(silent)}${foreign}`;
}

/** `0, 2`, or `none`. */
export function ordinalsOf(members: readonly Pick<Member, 'id'>[]): string {
  return members.map(({ id }) => id - 1).join(', ') || 'none';
}

function alive(why: string): LossVerdict {
  return { type: 'alive', why };
}
