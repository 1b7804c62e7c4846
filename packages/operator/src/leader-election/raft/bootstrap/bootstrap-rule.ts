/**
 * May an empty node found the cluster when there is no record of one? Pure: it sees what nodes said about themselves.
 *
 * A missing record means a new set of replicas, or that a user deleted it. A cluster that any node knows of is joined; its leader
 * writes the record again. If so many replicas say that they are empty that the silent ones are too few to elect, there is none,
 * and the node founds. Else it waits, longer than a living leader takes to write the record again; then it founds where nothing can
 * come back: in memory, or without a StatefulSet. A set's volumes outlive it, so that its age proves nothing: a person has to agree.
 */
import type { NodeId } from '@k8sop/raft-core';
import type { SelfDescription } from './lost-majority.ts';
import { voterTarget } from '../raft-thread/membership-plan.ts';

export interface BootstrapFacts {
  readonly selfId: NodeId;
  /** By the id that was asked, with our own; a node that did not answer is absent. */
  readonly answers: ReadonlyMap<NodeId, SelfDescription>;
  /** Ids of the replicas that there should be. */
  readonly replicas: readonly NodeId[];
  readonly maxVoters: number;
  /** For how long no round of answers has shown a cluster. */
  readonly heldMs: number;
  /** A silent replica may come back with the volume that it had. */
  readonly volumesReturn: boolean;
  /** A user says that no cluster is left. */
  readonly agreed: boolean;
}

export type BootstrapVerdict =
  /** It has members: ask them. */
  | { readonly type: 'join'; readonly clusterId: string; readonly generation: number; readonly why: string }
  | { readonly type: 'bootstrap'; readonly why: string }
  | { readonly type: 'wait'; readonly why: string }
  /** Nothing changes until the silent replicas answer, or a person agrees. */
  | { readonly type: 'ask'; readonly why: string };

/** Longer than a leader takes to write a deleted record again: it looks every 30 s. */
export const recordBackMs = 40_000;

export function bootstrapVerdict(facts: BootstrapFacts): BootstrapVerdict {
  const { selfId, answers, replicas, maxVoters, heldMs, volumesReturn, agreed } = facts;
  const members = [...answers.values()].filter(({ clusterId }) => clusterId !== '');
  const clusters = [...new Set(members.map(({ clusterId }) => clusterId))].sort();
  const [clusterId] = clusters;
  if (clusters.length > 1) return { type: 'ask', why: `there are several clusters: ${clusters.join(', ')}` };
  if (clusterId !== undefined) {
    const generation = Math.max(...members.map((member) => member.generation));
    const why = `${ordinals(members.map(({ id }) => id))} of cluster ${clusterId}, generation ${generation}`;
    return { type: 'join', clusterId, generation, why };
  }
  if (!replicas.includes(selfId)) return { type: 'wait', why: `${selfId - 1} is not among the wanted replicas` };
  const silent = replicas.filter((id) => answers.get(id)?.empty !== true);
  const why = `of the replicas ${ordinals(replicas)}, silent: ${ordinals(silent)}`;
  const needed = Math.floor(voterTarget(replicas.length, maxVoters) / 2) + 1;
  if (agreed || silent.length < needed) return { type: 'bootstrap', why };
  if (heldMs < recordBackMs) return { type: 'wait', why };
  return { type: volumesReturn ? 'ask' : 'bootstrap', why };
}

function ordinals(ids: readonly NodeId[]): string {
  return ids.map((id) => id - 1).join(', ') || 'none';
}
