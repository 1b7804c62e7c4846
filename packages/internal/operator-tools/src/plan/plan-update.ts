/** Simulates an operator's upgrade inside a test. `k8sop plan` runs the same simulation in a process that blocks I/O. */
import type { ApiServer } from '@k8sop/apiserver';
import { Role } from '@k8sop/builders/kinds';
import type { Manager, Operator } from '@k8sop/operator-core';
import {
  type AnyKind,
  type Duration,
  HttpKubeClient,
  type KubeObject,
  type Logger,
  RuntimeError,
} from '@k8sop/runtime';
import { parseDuration } from '@k8sop/runtime/internal';
import { withoutBaseline } from './baseline.ts';
import { gateKinds } from './input/gate-kinds.ts';
import { assertHarmlessEntries } from './findings/harmless.ts';
import { groupKind } from './identity.ts';
import { ClusterReader } from './input/cluster-reader.ts';
import {
  inventoryNeeds,
  needsOfBoth,
  type OperatorNeeds,
  operatorNeeds,
  type PlannedOperator,
} from './input/operator-needs.ts';
import { serverDryRun } from './input/server-dry-run.ts';
import { assertManagedFields, distinct, readSnapshot } from './input/snapshot-file.ts';
import type { Snapshot } from './input/snapshot.ts';
import type { Plan } from './plan.ts';
import { authOf } from './simulation/cluster-copy.ts';
import { simulate } from './simulation/simulate.ts';

/** Options of `planUpdate`. */
export interface PlanOptions {
  /**
   * The cluster before the upgrade: a running `testOperator`, the path of a snapshot file or directory, or all objects that matter,
   * with their managedFields.
   */
  readonly from: { readonly api: ApiServer } | string | readonly KubeObject[];
  /** How much time to simulate. @default '10m' */
  readonly for?: Duration;
  /** The installed release. Findings that it has too are left out, such as its routine pruning. */
  readonly baseline?: Pick<Manager, 'manifests'>;
  /** Additions to the allow-list: the key of a label or annotation, `KIND:FIELD` or `KIND:create`. `*` matches any characters. */
  readonly harmless?: readonly string[];
  /** Sends the predicted writes to the `testOperator` in `from`, as dry runs, and reports denials. @default false */
  readonly serverDryRun?: boolean;
  /** Receives the operator's log. Secret values are not masked there. @default nothing is logged */
  readonly logger?: Logger;
}

/**
 * Shows what `operator` would do to the objects of `from`, and changes nothing there. The handlers run in this process, with its
 * environment and without the guard of `k8sop plan`.
 * @throws RuntimeError `OPTION_INVALID`, `SNAPSHOT_INVALID`, `PLAN_FAILED`
 */
export async function planUpdate<K extends AnyKind>(
  operator: Operator<K, never> | Manager,
  { from, for: horizon = '10m', baseline, harmless = [], serverDryRun: asksServer = false, logger }: PlanOptions,
): Promise<Plan> {
  const planned = operator as PlannedOperator;
  const horizonMs = parseDuration(horizon, 'planUpdate({ for })');
  assertHarmlessEntries(harmless, 'planUpdate({ harmless })');
  const api = typeof from === 'object' && 'api' in from ? from.api : undefined;
  if (asksServer && api === undefined) {
    throw new RuntimeError(
      'OPTION_INVALID',
      'planUpdate({ serverDryRun }) needs a server; pass a testOperator as from',
    );
  }
  const needs = await operatorNeeds(planned);
  const snapshot = await snapshotOf(from, needsOfBoth(needs, baseline && (await operatorNeeds(baseline))));
  const dryRun =
    api && asksServer ? serverDryRun(authOf(api), needs.workload, new AbortController().signal) : undefined;
  const options = { horizonMs, harmless, dryRun, startMs: baseline && Date.now() };
  const plan = await simulate(planned, snapshot, { ...options, ...(logger === undefined ? {} : { logger }) });
  return baseline === undefined ? plan : withoutBaseline(plan, await simulate(baseline, snapshot, options));
}

async function snapshotOf(from: PlanOptions['from'], needs: OperatorNeeds): Promise<Snapshot> {
  if (typeof from === 'string') return readSnapshot(from);
  if ('api' in from) {
    await using client = new HttpKubeClient({ auth: authOf(from.api) });
    const signal = new AbortController().signal;
    const snapshot = await new ClusterReader(client, { source: 'the test cluster', signal }).snapshot(needs);
    return { ...snapshot, serverVersion: undefined }; // it has the copy's features, also those beyond the version that it reports
  }
  const source = 'the list of objects';
  assertManagedFields(source, from);
  const coverage = [...needs.kinds, ...inventoryNeeds(needs, from), ...gateKinds, Role].map(
    (kind) => ({ kind: groupKind(kind), namespaces: [], names: [], result: 'copied' }) as const,
  );
  return { source, objects: distinct(from), coverage };
}
