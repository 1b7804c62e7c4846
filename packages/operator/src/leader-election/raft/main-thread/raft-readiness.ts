/**
 * Whether a replica counts as ready: a leader is known, and it has caught up in the role that it is meant for. Pure.
 *
 * A StatefulSet that creates its pods in order, and updates none while one of them is not ready, never takes the majority. But it
 * creates the next pod only once this one is ready, and without that pod there may never be a leader: so a replica without a
 * leader counts as ready for as long as others wait to be created.
 */
import type { CheckResult } from '@k8sop/runtime';
import type { NodeView } from '../protocol/raft-thread-protocol.ts';

export interface Surroundings {
  /** What the node waits for, in words. */
  readonly doing: string;
  /** The StatefulSet creates further pods only once this one is ready. */
  readonly othersWait: boolean;
}

export function raftReadiness(view: NodeView | undefined, { doing, othersWait }: Surroundings): CheckResult {
  if (view === undefined || view.member === 'none' || view.leaderId === 0) {
    const why = view === undefined || view.member === 'none' ? doing : `no leader in term ${view.term}: ${doing}`;
    return othersWait
      ? { ok: true, detail: `${why}; ready, so that the other pods are created` }
      : { ok: false, detail: why };
  }
  if (view.displaced) return { ok: false, detail: 'stopped writing: the membership ConfigMap named another cluster' };
  if (!view.caughtUp) return { ok: false, detail: 'catching up with the leader' };
  if (view.promotionDue) return { ok: false, detail: 'learner, waiting for promotion to voter' };
  return { ok: true, detail: `${view.role} of term ${view.term}, leader ${view.leaderId - 1}` };
}
