/** Applies specs to one object in a new cluster, and notes how each of them ends. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { type AnyKind, isStatusError, type KubeObject, type StoredCondition } from '@k8sop/runtime';
import { isDenied } from '@k8sop/runtime/internal';
import { isDeepStrictEqual } from 'node:util';
import type { Outcome } from '../recovery/cluster-history.ts';
import type { HandlerFailure } from '../recovery/handler-errors.ts';
import { resyncMs, type RunOptions, ScenarioRun } from '../recovery/scenario-run.ts';
import type { OperatorSource, OperatorTest } from '../test-operator.ts';

export interface SpecRunOptions extends RunOptions {
  readonly setUp?: (t: OperatorTest) => unknown;
}

/** The cluster after one spec has settled. */
export interface Settled {
  readonly outcome: Outcome;
  readonly failures: readonly HandlerFailure[];
  /** The pods that are neither ready nor finished. */
  readonly stuckPods: readonly string[];
  /** The reason of the object's `Ready` condition, unless it is true. */
  readonly unreadyReason: string | undefined;
  /** Whether the operator has a controller, and has reconciled nothing. */
  readonly isIgnored: boolean;
  readonly hasWorkloads: boolean;
  readonly logged: string;
}

/** An operator that keeps changing the cluster, as on a schedule, gets this many resyncs for each spec. */
const maxResyncs = 12;
/** Each spec has its own period of virtual time, so that an operator with a schedule does the same in all runs. */
const periodMs = (maxResyncs + 2) * resyncMs;

/**
 * Applies the specs in consecutive periods, and leaves out the periods of `undefined`. The result ends with the error of the first
 * spec that the API server or a webhook rejects, or that comes after the operator has deleted the object.
 */
export async function runSpecs<K extends AnyKind>(
  operator: OperatorSource<K>,
  example: KubeObject,
  specs: readonly unknown[],
  options: SpecRunOptions,
): Promise<readonly (Settled | Error)[]> {
  await using run = await ScenarioRun.start(operator, options);
  await run.settle();
  const outside = await options.setUp?.(run.t);
  // Only the final state counts, not how often a value changed.
  const outcomeAt = async (wallMs: number): Promise<Outcome> => ({
    ...(await run.outcomeAt(wallMs, outside)),
    values: new Map(),
  });
  let applied: KubeObject | undefined;
  const results: (Settled | Error)[] = [];
  for (const [period, spec] of specs.entries()) {
    if (spec === undefined) continue;
    const startMs = options.startMs + resyncMs + period * periodMs;
    await run.outcomeAt(startMs, undefined);
    try {
      if (applied === undefined) applied = await run.t.apply({ ...example, spec });
      else await run.replaceSpec(applied, spec);
    } catch (error) {
      if (isDenied(error) || isStatusError(error, 422) || isStatusError(error, 400)) return [...results, error];
      if (applied !== undefined && isStatusError(error, 404))
        return [...results, new Error(`the operator has deleted the ${example.kind} before this change`)];
      throw error;
    }
    let outcome = await outcomeAt(0);
    for (let resync = 1, before; resync <= maxResyncs && !isDeepStrictEqual(outcome.state, before); resync++) {
      before = outcome.state;
      outcome = await outcomeAt(startMs + resync * resyncMs);
    }
    outcome = await outcomeAt(startMs + periodMs);
    const { stored } = run.history;
    const { status } = (stored.get(run.history.idOf(applied)) ?? {}) as {
      status?: { conditions?: readonly StoredCondition[] };
    };
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    results.push({
      outcome,
      failures: run.handlers.failures,
      stuckPods:
        options.workloads === true ? [...stored].flatMap(([id, object]) => (isStuckPod(object) ? [id] : [])) : [],
      unreadyReason: ready?.status === 'True' ? undefined : ready?.reason,
      isIgnored: !run.handlers.hasRun && run.log.watched.size > 0,
      hasWorkloads: options.workloads === true,
      logged: run.logged,
    });
  }
  return results;
}

function isStuckPod(object: KubeObject): boolean {
  const { phase, conditions = [] } = (object as V1Pod).status ?? {};
  const isReady = conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
  return object.apiVersion === 'v1' && object.kind === 'Pod' && !isReady && phase !== 'Succeeded' && phase !== 'Failed';
}
