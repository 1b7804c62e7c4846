/** A plan inside a test. `k8sop plan` runs the same simulation in a guarded process. */
import type { ApiServer } from '@k8sop/apiserver';
import {
  type AnyKind,
  type Duration,
  HttpKubeClient,
  type KubeObject,
  type Logger,
  parseDuration,
} from '@k8sop/runtime';
import type { Manager } from '../manager.ts';
import type { Operator } from '../operator.ts';
import { groupKind } from './identity.ts';
import { ClusterReader } from './input/cluster-reader.ts';
import { type OperatorNeeds, operatorNeeds, type PlannedOperator } from './input/operator-needs.ts';
import { assertManagedFields, distinct, readSnapshot } from './input/snapshot-file.ts';
import type { Snapshot } from './input/snapshot.ts';
import type { Plan } from './plan.ts';
import { authOf } from './simulation/cluster-copy.ts';
import { simulate } from './simulation/simulate.ts';

export interface PlanOptions {
  /**
   * The cluster before the upgrade: a running `testOperator`, the path of a snapshot file or directory, or all objects that matter,
   * with their managedFields.
   */
  readonly from: { readonly api: ApiServer } | string | readonly KubeObject[];
  /** How much time to simulate. @default '10m' */
  readonly for?: Duration;
  /** Receives the operator's log. Secret values are not masked there. @default nothing is logged */
  readonly logger?: Logger;
}

/**
 * Shows what `operator` would do to the objects of `from`, and changes nothing there. The handlers run in this process, with its
 * environment and without the guard of `k8sop plan`.
 * @throws RuntimeError `SNAPSHOT_INVALID`, `PLAN_FAILED`
 */
export async function planUpdate<K extends AnyKind>(
  operator: Operator<K, never> | Manager,
  { from, for: horizon = '10m', logger }: PlanOptions,
): Promise<Plan> {
  const planned = operator as PlannedOperator;
  const horizonMs = parseDuration(horizon, 'planUpdate({ for })');
  const snapshot = await snapshotOf(from, await operatorNeeds(planned));
  return simulate(planned, snapshot, { horizonMs, ...(logger === undefined ? {} : { logger }) });
}

async function snapshotOf(from: PlanOptions['from'], needs: OperatorNeeds): Promise<Snapshot> {
  if (typeof from === 'string') return readSnapshot(from);
  if ('api' in from) {
    await using client = new HttpKubeClient({ auth: authOf(from.api) });
    const signal = new AbortController().signal;
    return await new ClusterReader(client, { source: 'the test cluster', signal }).snapshot(needs);
  }
  const source = 'the list of objects';
  assertManagedFields(source, from);
  const coverage = needs.kinds.map(
    (kind) => ({ kind: groupKind(kind), namespaces: [], names: [], result: 'copied' }) as const,
  );
  return { source, objects: distinct(from), coverage };
}
