/** How many voters a cluster is meant to have, as far as its leader knows. Pure. */
import type { NodeId } from '@k8sop/raft-core';
import { isWanted, voterTarget, type WantedReplicas } from './membership-plan.ts';

export interface VoterFacts {
  readonly replicas: WantedReplicas;
  /** The nodes that are known to exist. */
  readonly known: readonly NodeId[];
  /** The number of replicas if no StatefulSet gives it. */
  readonly assumed: number;
  readonly maxVoters: number;
}

export function wantedVoters(facts: VoterFacts): number {
  return voterTarget(wantedMembers(facts), facts.maxVoters);
}

function wantedMembers({ replicas: { admitted, expected }, known, assumed }: VoterFacts): number {
  if (admitted !== undefined) return admitted.end - admitted.start;
  if (expected === undefined) return Math.max(assumed, new Set(known).size);
  const outside = new Set(known.filter((id) => !isWanted(expected, id)));
  return expected.end - expected.start + outside.size;
}
