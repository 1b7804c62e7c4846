/**
 * Builders for status conditions: `Condition.ready(true, 'Rolled', 'all replicas are up')`.
 */

import type { ConditionInput, ConditionStatus } from '../../object/conditions.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { readinessOf } from '../children/child-readiness.ts';

/** A condition to set. `reason` is a CamelCase word, `message` a sentence. */
export type Condition = ConditionInput;

type State = boolean | ConditionStatus;

function statusOf(state: State): ConditionStatus {
  if (typeof state === 'string') return state;
  return state ? 'True' : 'False';
}

/** Constructors of conditions. `true` is `'True'`, `false` is `'False'`; `'Unknown'` is written out. */
export const Condition: {
  ready(state: State, reason: string, message?: string): Condition;
  /**
   * `Ready` as a child is: once a Deployment, StatefulSet or DaemonSet has rolled out its latest spec, and for any other kind
   * when its own `Ready` condition is true. Pass what `ctx.apply` returns, and name the kind in `.owns()`, so that its progress triggers a reconcile.
   */
  readyAs(child: KubeObject): Condition;
  available(state: State, reason: string, message?: string): Condition;
  progressing(state: State, reason: string, message?: string): Condition;
  custom(type: string, state: State, reason: string, message?: string): Condition;
} = {
  ready: (state, reason, message) => Condition.custom('Ready', state, reason, message),
  readyAs(child) {
    const { ready, reason, message } = readinessOf(child);
    return Condition.ready(ready, reason, message);
  },
  available: (state, reason, message) => Condition.custom('Available', state, reason, message),
  progressing: (state, reason, message) => Condition.custom('Progressing', state, reason, message),
  custom: (type, state, reason, message = '') => ({ type, status: statusOf(state), reason, message }),
};
