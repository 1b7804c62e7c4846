/**
 * May this replica begin the next generation with a state? Pure. No other replica must be able to lead, so either the majority is
 * lost, or a backup replaces the state of the only voter. A recovery from the replica's own log also needs the newest known log.
 */
import { isDeepStrictEqual } from 'node:util';
import { ordinalOf } from '@k8sop/raft-core';
import {
  hearsLeader,
  lostMajority,
  ordinalsOf,
  quarantineHolders,
  type SelfDescription,
  survivorsOf,
} from '../bootstrap/lost-majority.ts';
import type { MembershipRecord } from '../bootstrap/membership-config-map.ts';

/** `backup`: `k8sop-raft restore`. `ownLog`: `k8sop-raft recover --keep-state`. */
export type RestoreSource = 'backup' | 'ownLog';

export interface RestoreFacts {
  readonly source: RestoreSource;
  /** As stored, or as presumed if the ConfigMap is missing. */
  readonly record: MembershipRecord;
  /** If the ConfigMap is missing: why a cluster may be alive, whatever the presumed record says. */
  readonly doubt?: string | undefined;
  readonly self: SelfDescription;
  /** By the id that was asked, with our own. A node that did not respond is absent. */
  readonly responses: ReadonlyMap<number, SelfDescription>;
  /** The StatefulSet's replicas, if they are known. */
  readonly replicas: number | undefined;
  /** For how long each round of responses has shown the majority as lost. */
  readonly heldMs: number;
}

/**
 * - `proven`: no other replica can lead.
 * - `suspected`: it is proven once the facts have held for long enough.
 * - `pending`: it may be proven once pods have started or stopped.
 * - `rejected`: waiting does not help.
 */
export interface RestoreVerdict {
  readonly type: 'proven' | 'suspected' | 'pending' | 'rejected';
  readonly why: string;
}

export function restoreVerdict(facts: RestoreFacts): RestoreVerdict {
  const { source, record, doubt, self, responses, heldMs } = facts;
  if (doubt !== undefined) return { type: 'pending', why: `the membership ConfigMap is missing, and ${doubt}` };
  if (source === 'backup' && isOnlyVoter(facts)) return { type: 'proven', why: 'this replica is the only voter' };
  const loss = lostMajority(record, { responses, isGone: () => false, heldMs, promiseMs: self.promiseMs });
  const isLed = [...responses.values()].some((response) => hearsLeader(response, response.promiseMs));
  if (isLed) return ledVerdict(facts, loss.why);
  const problem = source === 'ownLog' ? ownLogProblem(facts) : undefined;
  if (problem !== undefined) return { type: 'rejected', why: problem };
  if (loss.type !== 'alive') return { type: loss.type === 'lost' ? 'proven' : 'suspected', why: loss.why };
  const advice = 'start the silent replicas, on empty volumes only if their own are permanently lost';
  return { type: 'pending', why: `the majority is not proven to be lost (${loss.why}); ${advice}` };
}

/**
 * Whether the ConfigMap has only gained `holdsState` or `statefulSet` from this replica. The only voter leads until the restore stops it,
 * and may write these at any time. In a larger cluster, the same write shows that another replica leads.
 */
export function isMarkedByOwnLeader(facts: RestoreFacts, current: MembershipRecord): boolean {
  const unmarked = (record: MembershipRecord): object => ({ ...record, holdsState: undefined, statefulSet: undefined });
  const hasChanged = !isDeepStrictEqual(facts.record, current);
  return isOnlyVoter(facts) && hasChanged && isDeepStrictEqual(unmarked(facts.record), unmarked(current));
}

/** Which writes the command can lose, for the person who confirms it. */
export function possibleLoss({ source, record, self, responses }: RestoreFacts): string {
  const survivors = survivorsOf(record, responses).filter(({ id }) => id !== self.id);
  if (source === 'backup') {
    const loss = 'The backup replaces ctx.replicated. Every write after the backup is lost.';
    const isLed = hearsLeader(self, self.promiseMs);
    const holders = isLed ? [] : survivorsOf(record, responses);
    if (holders.length === 0) return loss;
    return `${loss} These replicas may have newer writes, which recover --keep-state keeps: ${ordinalsOf(holders)}.`;
  }
  return [
    `The log of replica ${ordinalOf(self.id)}, up to index ${self.lastIndex}, becomes ctx.replicated.`,
    'Writes that only other disks had are lost: none if this replica led last, and any number if it lagged.',
    'Writes that were never acknowledged can appear.',
    ...survivors.flatMap((other) => doubtAbout(self, other) ?? []),
    ...quarantineDoubt(responses),
  ].join(' ');
}

/** Copies of running pods are taken at different times, so an intact copy can be older than a quarantined one, even if its replica led. */
function quarantineDoubt(responses: RestoreFacts['responses']): readonly string[] {
  const holders = quarantineHolders(responses);
  if (holders.length === 0) return [];
  return [
    `These replicas have quarantined a state, which can be newer even if this replica led last: ${ordinalsOf(holders)}.`,
    'Compare their backups first; their logs have the command.',
  ];
}

/**
 * Why `other` may be the better survivor. A deposed leader can have the longer log and lack acknowledged writes, and after a power loss
 * the best log can have the lower commit index. Identify cannot tell these apart, so neither is rejected.
 */
function doubtAbout(self: SelfDescription, other: SelfDescription): string | undefined {
  const { commit = 0, lastIndex = 0 } = other;
  const { commit: ownCommit = 0, lastIndex: ownLastIndex = 0 } = self;
  const name = `Replica ${ordinalOf(other.id)}`;
  if (lastIndex > ownLastIndex) {
    const longer = `${name} has a longer log, up to index ${lastIndex}`;
    if (commit >= ownCommit) return `${longer}.`;
    return `${longer}, but has committed only up to index ${commit}. If it is a deposed leader, it lacks acknowledged writes.`;
  }
  if (commit <= ownCommit) return undefined;
  return `${name} has committed up to index ${commit}, and this replica only up to ${ownCommit}. If this replica is a deposed leader, it lacks acknowledged writes.`;
}

function isOnlyVoter({ record, self }: RestoreFacts): boolean {
  const recorded = [...record.voters, ...(record.pendingVoters ?? [])];
  const known = [...self.electorate.voters, ...self.electorate.outgoing];
  return recorded.length > 0 && recorded.every(({ uuid }) => uuid === self.uuid) && known.every((id) => id === self.id);
}

/** A StatefulSet of one or two replicas has one voter, once the leader has removed the others. */
function ledVerdict({ source, replicas, record, self }: RestoreFacts, why: string): RestoreVerdict {
  if (source === 'ownLog') return { type: 'rejected', why: `the majority is not lost (${why})` };
  const voters = `the cluster has a leader, and its voters are ${ordinalsOf(record.voters)}`;
  const isShrinking = replicas === 1 || (replicas === 2 && record.voters.length > 1);
  if (isShrinking) return { type: 'pending', why: `${voters}; the scale-down has not finished` };
  const advice = `scale it to one replica, and restore in that pod; this is replica ${ordinalOf(self.id)}`;
  return { type: 'rejected', why: `${voters}; ${advice}` };
}

/** Only a commit index proves that another log has writes that ours lacks. A longer log may end in entries of a failed leader. */
function ownLogProblem({ record, self, responses }: RestoreFacts): string | undefined {
  const survivors = survivorsOf(record, responses);
  const [best] = survivors;
  if (best === undefined)
    return `no running replica has the state of generation ${record.generation}; start one that has its volume, or restore a backup`;
  const advice = `run the command in replica ${ordinalOf(best.id)}`;
  if (!survivors.includes(self)) return `this replica lacks the state of generation ${record.generation}; ${advice}`;
  const isBehind = survivors.some(({ commit = 0 }) => commit > (self.lastIndex ?? 0));
  return isBehind ? `this replica lacks committed writes that another has; ${advice}` : undefined;
}
