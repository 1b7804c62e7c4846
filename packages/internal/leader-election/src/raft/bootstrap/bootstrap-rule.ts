/**
 * May an empty node bootstrap a cluster when there is no membership ConfigMap? Pure: it sees what nodes reported about themselves.
 *
 * A missing ConfigMap means a first install, or that a user deleted it. A single silent replica can be a whole cluster, because it
 * may be the only voter. So an empty node:
 *
 * 1. joins a cluster that any replica belongs to. The leader of that cluster recreates the ConfigMap.
 * 2. bootstraps immediately if every replica reports that it is empty. If one has quarantined a state, a person decides.
 * 3. otherwise waits for `recreateWaitMs`. By then a leader that reaches the API server has recreated the ConfigMap, and an only
 *    voter that does not has stopped writing (`onlyVoterLimitMs`).
 * 4. then bootstraps if no volume can bring a cluster back, or if this looks like a first install. Otherwise a person decides, but
 *    not while the StatefulSet is still starting its pods.
 *
 * If an earlier cluster comes back after all, its leader finds the new cluster in the ConfigMap and does not write:
 * see `other-cluster.ts`.
 */
import type { NodeId } from '@k8sop/raft-core';
import { ordinalsOf, quarantineHolders, type SelfDescription } from './lost-majority.ts';
import { voterTarget } from '../membership/membership-plan.ts';

export interface BootstrapFacts {
  readonly selfId: NodeId;
  /** By the id that was asked, with our own; a node that did not respond is absent. */
  readonly responses: ReadonlyMap<NodeId, SelfDescription>;
  /** Ids of the wanted replicas, in ascending order. */
  readonly replicas: readonly NodeId[];
  readonly maxVoters: number;
  /** For how long there has been no ConfigMap, and no response has shown a cluster. */
  readonly heldMs: number;
  /** A silent replica may come back with the volume that it had. */
  readonly volumesReturn: boolean;
  /** The StatefulSet was never scaled or updated. */
  readonly isNewSet: boolean;
  /** The StatefulSet has yet to create some pods, and does so once those before them are ready. */
  readonly createsPods: boolean;
  /** The StatefulSet still has pods that it no longer wants. */
  readonly hasSurplusPods: boolean;
  /** A user has confirmed that no cluster is left. */
  readonly agreed: boolean;
}

export type BootstrapVerdict =
  /** The cluster has members: ask them. */
  | { readonly type: 'join'; readonly clusterId: string; readonly generation: number; readonly why: string }
  | { readonly type: 'bootstrap'; readonly why: string }
  | { readonly type: 'wait'; readonly why: string }
  /** Nothing changes until the silent replicas respond, or a person agrees. */
  | { readonly type: 'ask'; readonly why: string }
  /** A replica has quarantined a state. Nothing changes until a person agrees. */
  | { readonly type: 'quarantined'; readonly why: string };

/** How long an only voter may write after it last found its cluster in the ConfigMap, or found the ConfigMap forbidden or invalid. */
export const onlyVoterLimitMs = 30_000;
/** Longer than `onlyVoterLimitMs` on any clock within the allowed drift, and than any release takes to recreate the ConfigMap. */
export const recreateWaitMs = 40_000;

export function bootstrapVerdict(facts: BootstrapFacts): BootstrapVerdict {
  const { selfId, responses, replicas, heldMs, volumesReturn, hasSurplusPods, agreed } = facts;
  const members = [...responses.values()].filter(({ clusterId }) => clusterId !== '');
  const clusters = [...new Set(members.map(({ clusterId }) => clusterId))].sort();
  const [clusterId] = clusters;
  if (clusters.length > 1) return { type: 'ask', why: `there are several clusters: ${clusters.join(', ')}` };
  if (clusterId !== undefined) {
    const generation = Math.max(...members.map((member) => member.generation));
    const why = `${ordinalsOf(members)} of cluster ${clusterId}, generation ${generation}`;
    return { type: 'join', clusterId, generation, why };
  }
  if (!replicas.includes(selfId)) return { type: 'wait', why: `${selfId - 1} is not among the wanted replicas` };
  const silent = replicas.filter((id) => responses.get(id)?.empty !== true);
  const named = (ids: readonly NodeId[]): string => ordinalsOf(ids.map((id) => ({ id })));
  const surplus = hasSurplusPods ? '; pods from before a scale-down still exist' : '';
  const why = `of the replicas ${named(replicas)}, silent: ${named(silent)}${surplus}`;
  if (!agreed && quarantineHolders(responses).length > 0) return { type: 'quarantined', why };
  if (agreed || (silent.length === 0 && !hasSurplusPods)) return { type: 'bootstrap', why };
  if (heldMs < recreateWaitMs) return { type: 'wait', why };
  if (!volumesReturn || isFirstInstall(silent, facts)) return { type: 'bootstrap', why };
  const isStarting = facts.createsPods || (facts.isNewSet && areLast(silent, replicas));
  return { type: isStarting ? 'wait' : 'ask', why };
}

/**
 * Whether the empty replicas may bootstrap without the silent ones. The silent ones must be a minority, and no older than the empty ones.
 *
 * A StatefulSet grows at its end, so its last ordinals are never older than the others. In a set that was never scaled, all pods are
 * equally old. But volumes outlive a set, so that case allows only one silent pod: if it does hold a cluster, it is the only voter, which
 * reads the ConfigMap before it writes.
 */
function isFirstInstall(silent: readonly NodeId[], { replicas, maxVoters, isNewSet }: BootstrapFacts): boolean {
  if (silent.length * 2 > voterTarget(replicas.length, maxVoters)) return false;
  return areLast(silent, replicas) || (isNewSet && silent.length === 1);
}

function areLast(ids: readonly NodeId[], replicas: readonly NodeId[]): boolean {
  const last = replicas.slice(replicas.length - ids.length);
  return ids.every((id) => last.includes(id));
}
