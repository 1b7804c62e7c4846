/**
 * Whether a replica is healthy, and whether its pod reports ready. Pure.
 *
 * One readiness bit drives the webhook Service, the disruption budget and an ordered StatefulSet, which creates, updates and deletes no
 * pod while another is unready. So an unhealthy replica is normally unready: that keeps updates and drains from taking the majority.
 * It reports ready where there is no majority to protect, and waiting would block the StatefulSet or the webhooks. The last pod then
 * stays unready, so a rollout finishes only with all voters.
 */
import type { CheckResult } from '@k8sop/runtime';
import type { Outlook } from '../bootstrap/node-lifecycle.ts';
import { type NodeView, stuckWriteMs } from '../thread/raft-thread-protocol.ts';
import { voterTarget } from '../membership/membership-plan.ts';
import { type StatefulSetState, wants } from '../membership/wanted-replicas.ts';

export interface ReadinessFacts {
  readonly ordinal: number;
  readonly maxVoters: number;
  /** What the node waits for, in words. */
  readonly doing: string;
  readonly outlook: Outlook;
  /** Undefined: there is no StatefulSet, or it has not been read. */
  readonly set: StatefulSetState | undefined;
  /** The pod has been healthy and ready since it became a member. It then stays ready while another voter is replaced. */
  readonly wasReady: boolean;
  /** The process is younger than its `startHoldMs`. */
  readonly isHeld: boolean;
}

/** A pod without a leader reports ready until it reads that all pods exist, which takes a second, and then fails three probes. */
export const longestHoldMs = 4_000;

/**
 * How long a new process stays unready, given the set that it read first.
 *
 * While pods are missing, an unhealthy pod reports ready, and it needs `longestHoldMs` to stop that. If the last pod became ready sooner,
 * an update could replace a healthy pod beside an unhealthy one. So the last pod waits that long. `minReadySeconds` does that too, but also
 * delays the creation of each pod while there is no majority to protect.
 */
export function startHoldMs(set: StatefulSetState | undefined): number {
  return set === undefined || set.waits || set.replicas < 2 ? 0 : Math.max(0, longestHoldMs - set.minReadyMs);
}

/**
 * A leader is known, and the replica has caught up in the role that it is meant for. With a stuck write it can neither vote nor
 * acknowledge. A leader stays healthy then: all disks may be slow, and the webhooks need a server.
 */
export function raftHealth(view: NodeView | undefined, doing: string): CheckResult {
  if (view === undefined || view.member === 'none') return { ok: false, detail: doing };
  if (view.hasStuckWrite && view.role !== 'leader') {
    return {
      ok: false,
      detail: `the disk is hung or full: a write has been pending for over ${stuckWriteMs / 1_000} s`,
    };
  }
  if (view.leaderId === 0) return { ok: false, detail: `no leader in term ${view.term}: ${doing}` };
  if (view.displaced) return { ok: false, detail: 'stopped writing: the membership ConfigMap named another cluster' };
  if (!view.caughtUp) return { ok: false, detail: 'catching up with the leader' };
  if (view.promotionDue) return { ok: false, detail: 'learner, waiting for promotion to voter' };
  return { ok: true, detail: `${view.role} of term ${view.term}, leader ${view.leaderId - 1}` };
}

export function raftReadiness(view: NodeView | undefined, facts: ReadinessFacts): CheckResult {
  const { ordinal, maxVoters, doing, outlook, set, wasReady, isHeld } = facts;
  const health = raftHealth(view, doing);
  if (isHeld) return { ok: false, detail: `${health.detail}; a new pod is unready for ${longestHoldMs / 1_000} s` };
  if (set === undefined) return health;
  const { member = 'none', leaderId = 0, voters = 0 } = view ?? {};
  const target = voterTarget(set.replicas, maxVoters);
  const gatesRollout = target > 1 && ordinal === set.start + set.replicas - 1;
  if (health.ok) {
    const isComplete = !gatesRollout || wasReady || voters >= target;
    return isComplete ? health : { ok: false, detail: `waiting for ${target} voters; the cluster has ${voters}` };
  }
  const ready = (purpose: string): CheckResult => ({ ok: true, detail: `${health.detail}; ready, so that ${purpose}` });
  if (!wants(set, ordinal)) return ready('the scale-down continues');
  const isLeaderless = member === 'none' ? !gatesRollout : leaderId === 0;
  if (set.waits && isLeaderless) return ready('the other pods are created');
  if (gatesRollout) return health;
  const isForming = target > 1 && (outlook === 'forming' || (member === 'learner' && voters === 1));
  return isForming || outlook === 'lost' ? ready('webhooks are served') : health;
}
