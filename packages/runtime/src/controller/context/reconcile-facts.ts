import type { Leadership } from '../../leadership-gate.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import type { Trigger } from '../../queue/trigger.ts';
import type { ActiveReconcile } from '../loop/active-reconcile.ts';

/** What belongs to one run only. */
export interface ReconcileFacts {
  readonly object: KubeObject;
  readonly attempt: number;
  readonly triggers: readonly Trigger[];
  /** Tells whether the run is over, and ends it. */
  readonly run: Pick<
    ActiveReconcile,
    'signal' | 'settled' | 'handlesObject' | 'endWithObject' | 'outliveObject' | 'noteRestored'
  >;
  readonly leadership: Leadership;
  readonly reconcileId: string;
}
