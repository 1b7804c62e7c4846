/**
 * Which membership change a leader should make next, if any. Pure: it sees the configuration, what the leader knows of
 * each peer, and how many replicas are wanted; never a DNS response.
 *
 * One change at a time. Members join as learners; the best learners become voters until the number of voters is the
 * largest odd one that replicas and `maxVoters` allow; members outside the StatefulSet's ordinals are removed.
 */
import { type Configuration, type ConfigurationChange, type NodeId, ordinalOf } from '@k8sop/raft-core';

/** The ordinals from `start` up to, but not including, `end`. */
export interface OrdinalRange {
  readonly start: number;
  readonly end: number;
}

/** The ordinals that the StatefulSet wants. Undefined: not known, which excludes no ordinal. */
export interface WantedReplicas {
  /** As read last: only these may join and become voters. */
  readonly admitted: OrdinalRange | undefined;
  /** Confirmed by a second reading: all other members are removed. */
  readonly kept: OrdinalRange | undefined;
  /** In place of both where members may run outside the StatefulSet: these will join, and no other is rejected or removed. */
  readonly expected?: OrdinalRange | undefined;
  /** The ranges come from `followReplicas`, not from a StatefulSet. */
  readonly isFromProgram?: boolean;
}

export function isWanted(range: OrdinalRange | undefined, id: NodeId): boolean {
  return range === undefined || (ordinalOf(id) >= range.start && ordinalOf(id) < range.end);
}

export interface PeerView {
  readonly id: NodeId;
  /** Passed the core's promotion gate. */
  readonly caughtUp: boolean;
  /** Heard from recently. */
  readonly live: boolean;
  /** Not live, although this leader has led for long enough to hear from it. */
  readonly isDown: boolean;
}

export interface MembershipView extends WantedReplicas {
  readonly configuration: Configuration;
  readonly selfId: NodeId;
  /** All members, including the leader. */
  readonly peers: readonly PeerView[];
  readonly maxVoters: number;
  /** Members have data directories, so they leave the cluster only when they are scaled away. */
  readonly hasDisks: boolean;
}

/** Largest odd number of voters for so many members. 0 and 1 members: that many. */
export function voterTarget(members: number, maxVoters: number): number {
  const most = Math.min(members, maxVoters);
  return most > 0 && most % 2 === 0 ? most - 1 : most;
}

/** The next change, with the reason to log; undefined when the membership is as it should be. */
export function planMembership(view: MembershipView): { change: ConfigurationChange; reason: string } | undefined {
  const { configuration } = view;
  if (configuration.outgoing.length > 0) return undefined; // a change is in progress
  return removal(view) ?? promotion(view) ?? promotionOfSuccessor(view) ?? demotion(view);
}

/**
 * The member to which an unwanted leader transfers leadership, before anything else: it would remove the others first, and the last
 * voter can neither be removed nor transfer leadership. Undefined: it is wanted, or no wanted voter is live.
 */
export function successorOfUnwanted(view: MembershipView): NodeId | undefined {
  const { configuration, peers, admitted } = view;
  if (!mayBeScaledAway(view) || configuration.outgoing.length > 0) return undefined;
  return configuration.voters.find(
    ({ id }) => isWanted(admitted, id) && peers.some((peer) => peer.id === id && peer.live),
  )?.id;
}

/**
 * Whether a scale-down may remove the leader's pod next. One reading of the StatefulSet is enough, because a needless transfer does no
 * harm.
 *
 * A scale-down removes the highest ordinal first, often before the leader has read the StatefulSet. A leader that is then the highest
 * member, and would have to demote a voter, is probably next. So it transfers leadership instead.
 */
function mayBeScaledAway(view: MembershipView): boolean {
  const { admitted, selfId, peers, hasDisks } = view;
  if (!isWanted(admitted, selfId)) return true;
  const isNext = admitted !== undefined && isWanted(admitted, selfId + 1) && peers.every(({ id }) => id <= selfId);
  return hasDisks && isNext && hasSurplusVoter(view);
}

function hasSurplusVoter({ configuration: { voters, learners }, maxVoters }: MembershipView): boolean {
  return voters.length > voterTarget(voters.length + learners.length, maxVoters);
}

type Plan = ReturnType<typeof planMembership>;

function removal(view: MembershipView): Plan {
  const { configuration, selfId, peers } = view;
  const members = [...configuration.learners, ...configuration.voters];
  const unwanted = members
    .map(({ id }) => id)
    .filter((id) => id !== selfId && mustBeRemoved(view, id))
    .sort((a, b) => b - a);
  for (const id of unwanted) {
    const voters = configuration.voters.filter((member) => member.id !== id);
    const live = voters.filter(
      (member) => member.id === selfId || peers.some((peer) => peer.id === member.id && peer.live),
    );
    if (live.length * 2 <= voters.length) continue; // the rest would have no majority
    return step('auto', [{ type: 'remove', id }], `member ${id - 1} is no longer wanted`);
  }
  return undefined;
}

/**
 * One reading is enough for a member that is down: it cannot leave, and the next pod of the scale-down stops without waiting for a second
 * reading. Scaling to zero removes no member.
 */
function mustBeRemoved({ admitted, kept, peers }: MembershipView, id: NodeId): boolean {
  if (!isWanted(kept, id)) return true;
  const hasReplicas = admitted !== undefined && admitted.end > admitted.start;
  return hasReplicas && !isWanted(admitted, id) && peers.some((peer) => peer.id === id && peer.isDown);
}

function promotion(view: MembershipView): Plan {
  const { configuration, maxVoters } = view;
  const members = configuration.voters.length + configuration.learners.length;
  const missing = voterTarget(members, maxVoters) - configuration.voters.length;
  const ready = readyLearners(view);
  // From an odd number of voters to the next: both in one change, so that an even number never has to agree.
  const count = missing >= 2 && configuration.voters.length % 2 === 1 ? 2 : 1;
  if (missing < 1 || ready.length < count) return undefined;
  const chosen = ready.slice(0, count);
  const names = chosen.map(({ id }) => id - 1).join(' and ');
  return step(
    'auto',
    chosen.map((member) => ({ type: 'addVoter' as const, member })),
    `${names} caught up: promoted to voter`,
  );
}

/** An only voter that is no longer wanted needs another voter, to which it can transfer leadership. */
function promotionOfSuccessor(view: MembershipView): Plan {
  const { configuration, selfId, kept } = view;
  if (configuration.voters.length > 1 || isWanted(kept, selfId)) return undefined;
  const [member] = readyLearners(view);
  return member && step('auto', [{ type: 'addVoter', member }], `${ordinalOf(member.id)} succeeds the only voter`);
}

function readyLearners({ configuration, peers, admitted }: MembershipView): Configuration['learners'] {
  return configuration.learners.filter(
    ({ id }) => isWanted(admitted, id) && peers.some((peer) => peer.id === id && peer.caughtUp && peer.live),
  );
}

function demotion(view: MembershipView): Plan {
  if (mayBeScaledAway(view)) return undefined; // it has to leave, not the others
  const others = view.configuration.voters.filter(({ id }) => id !== view.selfId);
  const last = others.findLast(({ id }) => !isWanted(view.admitted, id)) ?? others.at(-1);
  if (!hasSurplusVoter(view) || last === undefined) return undefined;
  return step(
    'auto',
    [{ type: 'addLearner', member: last }],
    `an odd number of voters: ${last.id - 1} is demoted to learner`,
  );
}

function step(
  transition: ConfigurationChange['transition'],
  steps: ConfigurationChange['steps'],
  reason: string,
): { change: ConfigurationChange; reason: string } {
  return { change: { transition, steps }, reason };
}
