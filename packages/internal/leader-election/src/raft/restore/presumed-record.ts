/**
 * What a restore presumes when the membership ConfigMap is missing. Pure.
 *
 * The replicas' responses stand in for the ConfigMap. The presumed record describes the lost cluster, and names none of its storages, so
 * no node bootstraps from it. A restore creates the ConfigMap with that record just before it commits, and then continues as any other.
 */
import type { Member, NodeId } from '@k8sop/raft-core';
import { hearsLeader, mayBeElected, ordinalsOf, survivorsOf } from '../bootstrap/lost-majority.ts';
import type { MembershipRecord } from '../bootstrap/membership-config-map.ts';
import type { UnrecordedReplicas } from '../bootstrap/node-lifecycle.ts';

export interface UnrecordedFacts extends UnrecordedReplicas {
  /** The StatefulSet still has pods that it no longer wants. */
  readonly hasSurplusPods: boolean;
}

/**
 * An intact replica gives the record its cluster's id, so that it joins the next generation and quarantines its files.
 * @param newClusterId For replicas that are all empty.
 */
export function presumedRecord({ wanted, responses }: UnrecordedReplicas, newClusterId: string): MembershipRecord {
  const members = [...responses.values()].filter(({ clusterId }) => clusterId !== '');
  const clusterId = members[0]?.clusterId ?? newClusterId;
  const generation = Math.max(1, ...members.map((member) => member.generation));
  const { voters = [], outgoing = [] } = survivorsOf({ clusterId, generation }, responses)[0]?.electorate ?? {};
  const known = voters.length > 0 ? voters : wanted;
  const isJoint = outgoing.length > 0;
  return {
    clusterId,
    generation,
    founder: unknownStorage(known[0] ?? 1),
    voters: (isJoint ? outgoing : known).map(unknownStorage),
    pendingVoters: isJoint ? known.map(unknownStorage) : null,
    holdsState: true,
  };
}

/** Why a cluster may be alive. Nothing says who its voters are, so a single silent replica can be a whole cluster. */
export function unrecordedDoubt({ wanted, responses, hasSurplusPods }: UnrecordedFacts): string | undefined {
  const nodes = [...responses.values()];
  const members = nodes.filter(({ clusterId }) => clusterId !== '');
  const clusters = [...new Set(members.map(({ clusterId }) => clusterId))].sort();
  if (clusters.length > 1)
    return `the replicas belong to several clusters (${clusters.join(', ')}); back them up, and replace the disks of all but one`;
  if (members.some((member) => hearsLeader(member, member.promiseMs))) return 'its leader recreates it within 10 s';
  const silent = wanted.filter((id) => !responses.has(id)).map((id) => ({ id }));
  if (silent.length > 0)
    return `these silent replicas may hold a cluster: ${ordinalsOf(silent)}; start them, on empty volumes only if their own are permanently lost`;
  if (hasSurplusPods) return 'pods from before a scale-down may hold a cluster; wait until they are gone';
  const empty = new Set(nodes.filter((node) => node.empty).map(({ id }) => id));
  const candidates = members.filter((member) => mayBeElected(member, empty));
  if (candidates.length === 0) return undefined;
  return `these replicas may still be elected, and recreate it: ${ordinalsOf(candidates)}; start their other voters, on empty volumes only if their own are permanently lost`;
}

function unknownStorage(id: NodeId): Member {
  return { id, uuid: 'unknown' };
}
